/* SPDX-License-Identifier: Apache-2.0
 * The verbs that concern all guests: the host's capacity, the watch, and the guard's hold. */
#include "helper.h"

#include "base/clock.h"
#include "base/resident.h"
#include "hypervisor/slice.h"

#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#define WATCH_US  (200 * US_PER_MS)
#define REPEAT_US (2 * US_PER_S)

static int fail(const struct err *err)
{
	fprintf(stderr, "%s\n", err->text);
	return 1;
}

int serve_facts(const struct host *host, const char *dir)
{
	_cleanup_(buf_free) struct buf offers = { 0 };
	json_auto_t *json = NULL;
	domain_list all = { 0 };
	struct host_facts facts;
	const struct listed *d;
	struct err err;

	(void)dir;
	if (host->ops->facts(host->h, &facts, &offers, &err) < 0 ||
	    host->ops->list(host->h, &all, &err) < 0)
		return fail(&err);
	vec_each(d, &all)
		facts.free_mib += d->memory_bytes >> 20;
	vec_free(&all);
	json = json_pack("{s:I, s:I, s:s, s:b, s:b}", "memory_mib", (json_int_t)facts.free_mib,
			 "cpus", (json_int_t)facts.cpus, "offers", buf_cstr(&offers), "nested",
			 facts.nested, "dom0_fixed", facts.dom0_fixed);
	return json_dumpf(json, stdout, JSON_COMPACT) < 0 || puts("") < 0;
}

static json_t *signs(const domain_list *all)
{
	char uuid[ID_TEXT_SIZE], sign[XEN_SIGN_MAX];
	json_t *json = json_object();
	const struct listed *d;

	vec_each(d, all) {
		look_sign(d, sign);
		if (!d->dying)
			json_object_set_new(json, id_text(&d->uuid, uuid), json_string(sign));
	}
	return json;
}

static bool tell(const struct host *host, const char *dir, domain_list *all)
{
	json_auto_t *line = NULL;
	struct listed *d;

	vec_each(d, all)
		look_model(host, d);
	line = signs(all);
	strays_describe(host, dir, all, line);
	return json_dumpf(line, stdout, JSON_COMPACT) == 0 && puts("") >= 0 && fflush(stdout) == 0;
}

/* The list is cheap. Xen's events are not told again after a cancelled suspend. */
int serve_watch(const struct host *host, const char *dir)
{
	json_auto_t *told = NULL;
	struct mono told_at = { 0 };
	domain_list all = { 0 };
	struct err err = { 0 };

	for (; host->ops->list(host->h, &all, &err) == 0; vec_clear(&all), usleep(WATCH_US)) {
		json_auto_t *now = signs(&all);

		if (json_equal(now, told) && mono_diff_us(clock_now(), told_at) < REPEAT_US)
			continue;
		if (!tell(host, dir, &all))
			break;
		json_decref(told);
		told = json_incref(now);
		told_at = clock_now();
	}
	vec_free(&all);
	return fail(&err);
}

static bool has_valve(const valve_list *valves, const struct listed *d)
{
	const struct valve *v;
	struct id owner;

	vec_each(v, valves)
		if (xen_valve_owner(v->name, &owner) && id_equal(&owner, &d->uuid))
			return true;
	return false;
}

static int pause_ours(const struct host *host, const char *dir, const valve_list *valves,
		      struct err *ret_err)
{
	domain_list all = { 0 };
	const struct listed *d;
	int r = host->ops->list(host->h, &all, ret_err);

	vec_each(d, &all) {
		struct xen_files f = xen_files_at(dir, &d->uuid);

		if (d->dying || d->paused || !has_valve(valves, d))
			continue;
		/* Without the mark the guest stays paused after a thaw, which is safe. */
		xen_file_touch(&f, SLICE_MARK, NULL);
		r = host->ops->pause(host->h, d->id, ret_err) ?: r;
	}
	vec_free(&all);
	return r;
}

/* Rule G2. A failure with one guest does not spare the others. */
static int hold(const struct host *host, const char *dir, struct err *ret_err)
{
	valve_list valves = { 0 };
	const struct valve *v;
	int r = host->ops->valves(host->h, &valves, ret_err)
			?: pause_ours(host, dir, &valves, ret_err);

	vec_each(v, &valves)
		if (!v->cut && !v->suspended)
			r = host->ops->valve_act(host->h, v->name, VALVE_SUSPEND, ret_err) ?: r;
	vec_free(&valves);
	return r;
}

static bool answer(const char *text)
{
	return send(STDIN_FILENO, text, strlen(text), 0) > 0;
}

int serve_hold(const struct host *host, const char *dir)
{
	_cleanup_(buf_free) struct buf offers = { 0 };
	valve_list valves = { 0 };
	struct host_facts facts;
	struct err err;
	char order;

	if (host->ops->facts(host->h, &facts, &offers, &err) < 0 ||
	    host->ops->valves(host->h, &valves, &err) < 0)
		return fail(&err);
	vec_free(&valves);
	resident_lock();
	answer(facts.nested ? XEN_NESTED : XEN_ON_HARDWARE);
	while (recv(STDIN_FILENO, &order, 1, 0) > 0)
		answer(hold(host, dir, &err) < 0 ? err.text : XEN_STILL);
	return 0;
}
