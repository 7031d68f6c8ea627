/* SPDX-License-Identifier: Apache-2.0
 * Notices what domains do by themselves, and finds those of an earlier agent. */
#include "xen_priv.h"

#include "base/jsonr.h"

#include <stdlib.h>

/* A line is only a hint, since it may be older than a domain's last status. A run tells its own. */
static void compare(struct xen *x, const json_t *signs)
{
	char uuid[ID_TEXT_SIZE];

	for (size_t i = 0; json_is_object(signs) && i < x->domains.n; i++) {
		struct domain *d = x->domains.v[i];

		if (!d->run && strcmp(d->sign, jsonr_str(signs, id_text(&d->info.uuid, uuid))) != 0)
			domain_wake(d);
	}
}

static void take_strays(struct xen *x, const json_t *line)
{
	const char *strays = json_string_value(json_object_get(line, "strays"));
	uint64_t mib = jsonr_u64(line, "strays_mib");

	if (!strays || (x->strays && !strcmp(strays, x->strays) && mib == x->strays_mib))
		return;
	free(x->strays);
	x->strays = mem_strdup(strays);
	x->strays_mib = mib;
	if (x->events->host_changed)
		x->events->host_changed(x->ctx);
}

static void said(void *ctx, const char *text, size_t len)
{
	struct xen *x = ctx;
	char *line;

	buf_add(&x->watch_text, text, len);
	for (; take_line(&x->watch_text, &line); free(line)) {
		json_auto_t *signs = json_loads(line, 0, NULL);

		compare(x, signs);
		take_strays(x, signs);
	}
}

static void watch_again(void *ctx, const struct child_end *end)
{
	struct xen *x = ctx;

	(void)end;
	x->watch = NULL;
	buf_clear(&x->watch_text);
	env_timer(&x->env, &x->watch_timer, XEN_RETRY_US, xen_watch, x);
}

void xen_watch(void *ctx)
{
	struct xen *x = ctx;
	const char *const argv[] = { x->program, "watch", x->run_dir, NULL };
	const struct child_spec spec = { .argv = argv, .out_max = 1, .said = said };

	if (x->children.ops->spawn(x->children.ctx, &spec, watch_again, x, &x->watch, NULL) < 0)
		watch_again(x, NULL);
}

static void complain(struct xen *x, const struct err *err)
{
	if (!x->complained)
		x->events->cannot_adopt(x->ctx, err->text);
	x->complained = true;
}

static bool is_known(const struct domain *d)
{
	return d->announced || d->end_reason[0] || d->sign[0];
}

void xen_adoption_goes_on(struct xen *x, const struct err *err)
{
	if (err->code)
		complain(x, err);
	if (!x->adopting)
		return;
	for (size_t i = 0; i < x->domains.n; i++)
		if (!is_known(x->domains.v[i]))
			return;
	x->adopting = false;
	for (size_t i = 0; i < x->domains.n; i++)
		if (!x->domains.v[i]->announced) {
			x->domains.v[i]->announced = true;
			x->events->found(x->ctx, x->domains.v[i]);
		}
	x->events->adopted(x->ctx);
}

static int take_record(struct xen *x, const struct id *uuid, struct err *ret_err)
{
	_cleanup_(xen_record_clear) struct xen_record record = { 0 };
	struct xen_files f = xen_files_at(x->guests_dir, uuid);
	int r;

	if (domain_find(x, uuid))
		return 0;
	r = xen_record_read(&f, &record, ret_err);
	if (r == 0)
		domain_wake(domain_new(x, uuid, &record));
	return r;
}

/* A claim without a record is a guest that may run, and of which nothing is known. */
static void read_records(void *ctx)
{
	struct xen *x = ctx;
	struct err err = { 0 };
	xen_ids all = { 0 };
	int r = xen_records(x->guests_dir, &all, &err) ?: xen_claims(&all, &err);

	for (size_t i = 0; r == 0 && i < all.n; i++)
		r = take_record(x, &all.v[i], &err);
	vec_free(&all);
	x->adopting = r == 0;
	if (r < 0)
		env_timer(&x->env, &x->adopt_timer, XEN_RETRY_US, read_records, x);
	xen_adoption_goes_on(x, &err);
}

void xen_adopt(void *ctx)
{
	struct xen *x = ctx;

	env_defer(&x->env, &x->adopt_timer, read_records, x);
}
