/* SPDX-License-Identifier: Apache-2.0
 * The Xen driver's operations. Each one names a verb of domus-xen. */
#include "xen_priv.h"

#include "hypervisor/offers.h"

#include <grp.h>
#include <stdio.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int xen_make(struct xen *x, const struct domain_args *args, enum step step, struct waiter waiter,
	     struct domain **ret, struct err *ret_err)
{
	_cleanup_(xen_record_clear) struct xen_record record = { 0 };
	struct xen_files f = xen_files_at(x->guests_dir, &args->spec->uuid);
	char uuid[ID_TEXT_SIZE];
	int r = xen_record_of(args, &record, ret_err);

	if (r < 0)
		return r;
	if (xen_file_exists(&f, XEN_RECORD) || domain_find(x, &f.uuid))
		return err_set(ret_err, -EEXIST, "guest %s: has a domain on this node already",
			       args->spec->name);
	if (x->cgroup &&
	    asprintf(&record.cgroup, "%s/%s.model", x->cgroup, id_text(&f.uuid, uuid)) < 0)
		abort();
	xen_files_remove(&f);
	r = xen_record_write(&f, &record, ret_err);
	if (r < 0)
		return r;
	*ret = domain_new(x, &f.uuid, &record);
	(*ret)->announced = true;
	(*ret)->step = step;
	(*ret)->waiter = waiter;
	return 0;
}

static int xen_create(void *drv, const struct domain_args *args, driver_done_fn *done, void *ctx,
		      struct domain **ret, struct err *ret_err)
{
	int r = xen_make(drv, args, STEP_CREATE, (struct waiter){ done, ctx }, ret, ret_err);

	if (r == 0)
		domain_work(*ret, (struct work){ XEN_CREATE, NULL, after_step });
	return r;
}

/* Takes over @work.order. */
static int begin(struct domain *d, enum step step, struct waiter waiter, struct work work,
		 struct err *ret_err)
{
	int r = domain_begin(d, step, waiter, ret_err);

	if (r == 0)
		domain_work(d, work);
	else
		json_decref(work.order);
	return r;
}

#define PLAIN_STEP(name, step, verb, after) \
	static int name(void *drv, struct domain *d, driver_done_fn *done, void *ctx, \
			struct err *ret_err) \
	{ \
		(void)drv; \
		return begin(d, step, (struct waiter){ done, ctx }, \
			     (struct work){ verb, NULL, after }, ret_err); \
	}

PLAIN_STEP(xen_cont, STEP_CONT, XEN_CONT, after_step)
PLAIN_STEP(xen_activate, STEP_ACTIVATE, XEN_CONT, after_step)
PLAIN_STEP(xen_resume_source, STEP_RESUME_SOURCE, XEN_CONT, after_step)
PLAIN_STEP(xen_pause, STEP_PAUSE, XEN_PAUSE, after_step)
PLAIN_STEP(xen_shutdown, STEP_SHUTDOWN, XEN_SHUTDOWN, after_step)
PLAIN_STEP(xen_reset, STEP_RESET, XEN_REBOOT, after_reboot)

static int xen_kill(void *drv, struct domain *d, driver_done_fn *done, void *ctx,
		    struct err *ret_err)
{
	(void)drv, (void)ret_err;
	vec_push(&d->kills, (struct waiter){ done, ctx });
	domain_end(d, "its domain was destroyed on request");
	return 0;
}

/* A reboot builds the domain from the record, so that must have the change. */
static void after_change(struct domain *d, const struct xen_status *s)
{
	struct err err = s->err;

	if (!err.code) {
		d->changed.cgroup = mem_strdup(d->record.cgroup);
		d->changed.spec->on_reboot =
			d->record.spec->on_reboot; /* an installation has its own */
		d->changed.epoch = d->record.epoch;
		d->changed.note = d->record.note;
		if (xen_record_write(&d->files, &d->changed, &err) == 0) {
			xen_record_clear(&d->record);
			d->record = d->changed;
			d->changed = (struct xen_record){ 0 };
		}
	}
	domain_done(d, &err);
}

static int xen_change(void *drv, struct domain *d, const struct guest_spec *from,
		      const struct domain_args *to, driver_done_fn *done, void *ctx,
		      struct err *ret_err)
{
	_cleanup_(xen_record_clear) struct xen_record record = { 0 };
	int r = xen_record_of(to, &record, ret_err)
			?: begin(d, STEP_CHANGE, (struct waiter){ done, ctx },
				 (struct work){ XEN_CHANGE, xen_record_out(&record), after_change },
				 ret_err);

	(void)drv, (void)from;
	if (r == 0) {
		xen_record_clear(&d->changed);
		d->changed = record;
		record = (struct xen_record){ 0 };
	}
	return r;
}

static int xen_resize(void *drv, struct domain *d, unsigned disk, uint64_t bytes,
		      driver_done_fn *done, void *ctx, struct err *ret_err)
{
	json_t *order = json_pack("{s:i, s:I}", "slot", (int)disk, "bytes", (json_int_t)bytes);

	(void)drv;
	return begin(d, STEP_RESIZE, (struct waiter){ done, ctx },
		     (struct work){ XEN_RESIZE, order, after_step }, ret_err);
}

/* Raw disks hold no snapshots, so there is nothing to forget in them. */
static int xen_snapshot(void *drv, struct domain *d, const struct snapshot_params *params,
			driver_done_fn *done, void *ctx, struct err *ret_err)
{
	(void)drv;
	if (params->take)
		return err_set(ret_err, -ENOTSUP,
			       "a running Xen guest cannot get a snapshot; stop it first");
	return begin(d, STEP_SNAPSHOT, (struct waiter){ done, ctx },
		     (struct work){ XEN_LOOK, NULL, after_step }, ret_err);
}

static void do_nothing(void *drv, struct domain *d)
{
	(void)drv, (void)d;
}

static const char *xen_incoming_address(void *drv, struct domain *d)
{
	(void)drv;
	return d->address;
}

static bool xen_offers(void *drv, struct buf *out)
{
	const struct xen *x = drv;

	buf_printf(out, "key:%s %s", x->key.shown, x->offers);
	for (size_t i = 0; i < x->domains.n; i++)
		if (x->domains.v[i]->borrowed)
			buf_printf(out, " borrowed:%" PRIu64 ":%s ", x->domains.v[i]->info.epoch,
				   x->domains.v[i]->info.name);
	offers_bridges(out);
	buf_str(out, x->strays ?: "");
	return x->strays;
}

static bool xen_others_mib(void *drv, uint64_t *ret)
{
	const struct xen *x = drv;

	*ret = x->strays_mib;
	return x->strays;
}

static int xen_note(void *drv, struct domain *d, uint64_t note, struct err *ret_err)
{
	int r;

	(void)drv;
	d->record.note = note;
	r = xen_record_write(&d->files, &d->record, ret_err);
	d->record.note = d->info.note = r < 0 ? d->info.note : note;
	return r;
}

static void visited(void *ctx, const struct xen_status *s)
{
	struct xen_visit *v = ctx, was = *v;

	vec_drop(&v->x->visits, v);
	free(v);
	was.visit.done(was.visit.ctx, &(struct visit_result){ .err = s->err, .usage = s->usage });
}

static int xen_visit(void *drv, struct domain *d, const struct visit *visit, struct err *ret_err)
{
	struct xen *x = drv;
	struct xen_visit *v;
	int r = visit_check(visit->kind, &d->info, ret_err);

	if (r == 0 && visit->kind != VISIT_USAGE)
		r = err_set(ret_err, -ENOTSUP, "a Xen guest has no screenshots and takes no keys");
	for (size_t i = 0; r == 0 && i < x->visits.n; i++)
		if (id_equal(&x->visits.v[i]->uuid, &d->info.uuid))
			r = err_set(ret_err, -EBUSY, "Xen has not answered the last question");
	if (r < 0)
		return r;
	v = mem_dup(&(struct xen_visit){ x, d->info.uuid, *visit }, sizeof(*v));
	vec_push(&x->visits, v);
	run_start(x, &v->uuid,
		  &(struct run_spec){ .verb = XEN_USAGE, .stream = -1, .done = visited, .ctx = v });
	return 0;
}

static void xen_info(void *drv, const struct domain *d, struct domain_info *ret)
{
	(void)drv;
	*ret = d->info;
}

static void xen_free(void *drv)
{
	struct xen *x = drv;

	if (!x)
		return;
	while (x->keepers.n)
		keeper_free(x->keepers.v[0]);
	while (x->domains.n)
		domain_free(x->domains.v[0]);
	while (x->runs.n)
		run_cancel(x->runs.v[0]);
	while (x->visits.n)
		free(x->visits.v[--x->visits.n]);
	if (x->watch)
		x->children.ops->cancel(x->children.ctx, x->watch);
	env_cancel(&x->env, &x->watch_timer);
	env_cancel(&x->env, &x->adopt_timer);
	vec_free(&x->keepers);
	vec_free(&x->domains);
	vec_free(&x->runs);
	vec_free(&x->visits);
	buf_free(&x->watch_text);
	free(x->program);
	free(x->keeper);
	free(x->run_dir);
	free(x->cgroup);
	free(x->offers);
	free(x->strays);
	free(x);
}

static const struct driver_ops xen_ops = {
	.name = "xen",
	.create = xen_create,
	.cont = xen_cont,
	.pause = xen_pause,
	.shutdown = xen_shutdown,
	.kill = xen_kill,
	.prepare_in = xen_prepare_in,
	.incoming_address = xen_incoming_address,
	.send = xen_send,
	.cancel_send = xen_cancel_send,
	.activate = xen_activate,
	.resume_source = xen_resume_source,
	.reset = xen_reset,
	.change = xen_change,
	.offers = xen_offers,
	.others_mib = xen_others_mib,
	.resize = xen_resize,
	.snapshot = xen_snapshot,
	.snapshot_stop = do_nothing,
	.keep = xen_keep,
	.keep_stop = xen_keep_stop,
	.grown = do_nothing,
	.adopt = xen_adopt,
	.note = xen_note,
	.visit = xen_visit,
	.info = xen_info,
	.free = xen_free,
};

static int make_directories(struct xen *x, const char *group_name, struct err *ret_err)
{
	const struct group *group = group_name ? getgrnam(group_name) : NULL;

	x->console_gid = group ? group->gr_gid : (gid_t)-1;
	snprintf(x->guests_dir, sizeof(x->guests_dir), "%s/guests", x->run_dir);
	if (snprintf(x->consoles_dir, sizeof(x->consoles_dir), "%s/consoles", x->run_dir) >=
	    (int)sizeof(x->consoles_dir))
		return err_set(ret_err, -ENAMETOOLONG, "%s is too long for sockets", x->run_dir);
	if ((mkdir(x->guests_dir, 0700) < 0 && errno != EEXIST) ||
	    (mkdir(x->consoles_dir, 0700) < 0 && errno != EEXIST) ||
	    chown(x->consoles_dir, (uid_t)-1, x->console_gid) < 0 ||
	    chmod(x->consoles_dir, group ? 0750 : 0700) < 0)
		return err_set(ret_err, -EIO, "cannot make the directories in %s: %s", x->run_dir,
			       strerror(errno));
	return 0;
}

struct driver xen_driver_new(const struct xen_conf *conf, const struct env *env, struct loop *loop,
			     const struct children *children, const struct driver_events *events,
			     void *ctx, struct err *ret_err)
{
	struct xen *x = mem_new(struct xen);
	char key[PATH_MAX];

	*x = (struct xen){ .env = *env,
			   .loop = loop,
			   .children = *children,
			   .events = events,
			   .ctx = ctx,
			   .program = mem_strdup(conf->program),
			   .keeper = mem_strdup(conf->keeper),
			   .run_dir = mem_strdup(conf->run_dir),
			   .cgroup = mem_strdup(conf->cgroup),
			   .offers = mem_strdup(conf->offers) };
	snprintf(key, sizeof(key), "%s/migration.key", conf->run_dir);
	if (make_directories(x, conf->console_group, ret_err) < 0 ||
	    stream_key_load(key, &x->key, ret_err) < 0) {
		xen_free(x);
		return (struct driver){ 0 };
	}
	xen_watch(x);
	return (struct driver){ &xen_ops, x };
}
