/* SPDX-License-Identifier: Apache-2.0
 * Domains that other tools have started, and how one of them becomes ours.
 *
 * Its blkback cannot change devices, so its valves are borrowed (host.h). The phase stays
 * XEN_UNTOUCHED until the last step: whatever fails before that, the domain runs on as xl's. */
#include "helper.h"

#include "base/clock.h"
#include "hypervisor/slice.h"

#include <stdio.h>
#include <unistd.h>

#define STRAYS_MAX 100 /* of the words that a node may offer */
#define STEP_MIB   16  /* a balloon that moves does not fill the ledger */

static bool is_stray(const char *dir, const struct listed *d)
{
	struct xen_files f = xen_files_at(dir, &d->uuid);
	struct xen_life life;

	return !d->dying && xen_life_read(&f, &life, NULL) == 0 &&
	       (life.phase == XEN_UNTOUCHED || life.phase == XEN_GONE);
}

/* One that is lent leaves room for the guest that takes it over. */
void strays_describe(const struct host *host, const char *dir, const domain_list *all, json_t *line)
{
	_cleanup_(buf_free) struct buf words = { 0 };
	const struct listed *d;
	uint64_t mib = 0;
	unsigned n = 0;

	vec_each(d, all) {
		struct xen_files f = xen_files_at(dir, &d->uuid);
		char name[SPEC_NAME_MAX];
		bool lent;

		if (!is_stray(dir, d))
			continue;
		lent = xen_file_exists(&f, XEN_LENT);
		mib += lent ? 0 : d->memory_bytes >> 20;
		host->ops->name(host->h, d->id, name, sizeof(name));
		if (!spec_name_ok(name) || (n++ >= STRAYS_MAX && !lent))
			continue;
		buf_printf(&words, "stray:%s ", name);
		if (lent)
			buf_printf(&words, "adoptable:%s ", name);
	}
	mib = (mib + STEP_MIB - 1) / STEP_MIB * STEP_MIB;
	json_object_update_new(line, json_pack("{s:s, s:I}", "strays", buf_cstr(&words),
					       "strays_mib", (json_int_t)mib));
}

static int find_named(const struct host *host, const char *dir, const char *wanted,
		      struct listed *ret, struct err *ret_err)
{
	domain_list all = { 0 };
	const struct listed *d;
	int r = host->ops->list(host->h, &all, ret_err);

	vec_each(d, &all) {
		char name[SPEC_NAME_MAX];

		host->ops->name(host->h, d->id, name, sizeof(name));
		if (!d->dying && !strcmp(name, wanted))
			*ret = *d;
	}
	vec_free(&all);
	if (r < 0)
		return r;
	if (!ret->id)
		return err_set(ret_err, -ESRCH, "this host has no domain %s; see `xl list`",
			       wanted);
	if (!is_stray(dir, ret))
		return err_set(ret_err, -EEXIST, "Domus already runs %s", wanted);
	if (ret->paused || ret->shutdown)
		return err_set(ret_err, -EBUSY, "%s is paused or shut down; see `xl list`", wanted);
	return 0;
}

static int serve_named(const struct host *host, const char *dir, const char *name, bool lends)
{
	_cleanup_(buf_free) struct buf cfg = { 0 };
	json_auto_t *answer = NULL;
	struct listed d = { 0 };
	struct err err = { 0 };
	int r = find_named(host, dir, name, &d, &err)
			?: host->ops->describe(host->h, d.id, &cfg, &err);
	struct xen_files f = xen_files_at(dir, &d.uuid);

	if (r == 0 && lends)
		r = host->ops->lend(host->h, d.id, &err) ?: xen_file_touch(&f, XEN_LENT, &err);
	answer = r < 0 ? json_pack("{s:i, s:s}", "errno", -r, "error", err.text)
		       : json_pack("{s:s}", "cfg", buf_cstr(&cfg));
	return json_dumpf(answer, stdout, JSON_COMPACT) < 0 || r < 0;
}

int serve_describe(const struct host *host, const char *dir, const char *name)
{
	return serve_named(host, dir, name, false);
}

int serve_lend(const struct host *host, const char *dir, const char *name)
{
	return serve_named(host, dir, name, true);
}

bool borrow_is_due(const struct helper *h)
{
	return h->life.phase == XEN_UNTOUCHED && xen_file_exists(&h->files, XEN_LENT);
}

int borrow_check(struct helper *h, uint32_t id)
{
	return HOST(h, compare, id, &h->record, &h->status.err);
}

int borrow_domain(struct helper *h)
{
	struct err *err = &h->status.err;
	const struct spec_disk *drive;
	struct listed d = { 0 };
	int r = look_find(h, &d, err) ?: borrow_check(h, d.id) ?: HOST(h, lend, d.id, err) ?: valves_claim(h);

	for (size_t i = 0; r == 0 && (drive = spec_volume(h->record.spec, i)); i++)
		r = HOST(h, valve_borrow, valve_at(h, drive->at.slot).text,
			 h->record.paths[drive->at.slot], err);
	r = r ?: HOST(h, inherit, d.id, h->record.cgroup, err);
	if (r < 0)
		return r;
	h->life.born = clock_now();
	h->life.borrowed = true;
	r = helper_set_phase(h, XEN_STARTED);
	if (r == 0)
		unlink(xen_file(&h->files, XEN_LENT).text);
	return r;
}

/* The guard may have held it meanwhile. While it is a stray, no other node starts the guest. */
int borrow_give_back(struct helper *h)
{
	struct err *err = &h->status.err;
	struct listed d = { 0 };
	int r;

	if (!borrow_is_due(h))
		return 0;
	r = valves_act(h, VALVE_RESUME, err) ?: valves_act(h, VALVE_REMOVE, err);
	r = r ?: HOST(h, valve_act, valve_name(&h->files.uuid, XEN_CLAIM).text, VALVE_REMOVE, err);
	if (r == 0 && xen_file_exists(&h->files, SLICE_MARK) && look_find(h, &d, NULL) == 0 &&
	    d.paused)
		r = HOST(h, unpause, d.id, err);
	if (r == 0)
		unlink(xen_file(&h->files, XEN_LENT).text);
	return r;
}
