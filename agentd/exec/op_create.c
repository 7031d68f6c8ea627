/* SPDX-License-Identifier: Apache-2.0
 * Making a guest's process: its specification, its volumes one after the other, then the driver. */
#include "exec_priv.h"

#include "policy/text.h"

#include <stdlib.h>
#include <string.h>

#define LOCKED_US (2 * US_PER_S)  /* a locked disk is tried again */
#define TELL_US	  (20 * US_PER_S) /* well before the start is overdue (ha_conf.start_deadline_us) */

static bool read_spec(struct job *j, const struct guest *g)
{
	struct err err;

	if (j->spec)
		return true;
	if (spec_parse(g->spec, strlen(g->spec), &j->spec, &err) < 0) {
		job_fail(j, err.text);
		return false;
	}
	spec_complete(j->spec);
	return true;
}

static void mapped(void *job, const struct err *err, const char *path)
{
	struct job *j = job;

	if (!err->code)
		vec_push(&j->paths, mem_strdup(path));
	job_called(j, err);
}

/* The next volume that is not yet mapped; false when all are. */
static bool map_next_volume(struct job *j, enum access_mode mode)
{
	const struct spec_disk *disk;
	struct ticket t;
	struct err err;
	int rc;

	if (j->paths.n == j->spec->disks.n)
		return false;
	disk = &j->spec->disks.v[j->paths.n];
	t = volumes_ticket(j->x, disk->pool, disk->volume, j->op.epoch, mode);
	rc = storage_map(j->x->conf.storage, &t, mapped, j, &err);
	if (rc == -EBUSY)
		job_wait(j);	/* whoever had it is just giving it back: another guest, or a copy that was given up */
	else if (job_begin(j, rc, &err))
		vec_push(&j->tickets, t);
	return true;
}

/* As it was made: what a guest has written to a raw disk must never be taken for another format's header. */
static const char *format_of(const struct job *j, const struct spec_disk *disk)
{
	const struct volume *v = model_volume(j->x->conf.model, disk->pool, disk->volume);

	return v && v->format[0] ? v->format : "raw";
}

/* For people, and so that the start is not overdue meanwhile: the node is not to blame. */
static void tell_locked(struct job *j, const char *why)
{
	struct exec *x = j->x;
	struct mono now = env_now(&x->conf.env);
	struct command c = { .kind = CMD_GUEST_WAITS };

	if (j->locked.us && mono_diff_us(now, j->locked) < TELL_US)
		return;
	j->locked = now;
	STRCPY(c.name, j->op.guest);
	STRCPY(c.reason, SAY("waits on ", model_node_name(x->conf.model, x->node), ": ", why));
	x->conf.events->report(x->conf.ctx, &c);
}

/* The lock may be that of a lost node, which the folder's server keeps for a while: so the guest waits, and what was made for it is made anew. */
static void started(void *job, const struct err *err)
{
	struct job *j = job;
	char **path;

	if (err->code != -EBUSY || j->dropped) {
		job_called(job, err);
		return;
	}
	tell_locked(j, err->text);
	j->created = false;
	vec_each(path, &j->paths)
		free(*path);
	vec_clear(&j->paths);
	job_wait_for(j, LOCKED_US);
}

static void create(struct job *j, enum access_mode mode, bool incoming)
{
	const struct driver_ops *ops = j->x->conf.driver.ops;
	struct exec *x = j->x;
	const char *formats[SPEC_DRIVES_MAX];
	const struct guest *g = model_guest(x->conf.model, j->op.guest);
	bool shared[SPEC_DRIVES_MAX];
	struct hosts hosts = { 0 };
	struct domain_args args = {
		.spec = j->spec, .epoch = j->op.epoch, .disk_paths = (const char *const *)j->paths.v, .disk_formats = formats,
		.disk_shared = shared,
		.listen_hosts = &hosts,
	};
	struct domain *d = NULL;
	struct local *l;
	struct err err = { 0 };
	int rc;

	for (size_t i = 0; i < j->spec->disks.n; i++) {
		formats[i] = format_of(j, &j->spec->disks.v[i]);
		shared[i] = volumes_is_shared(x, &j->tickets.v[i]);
	}
	if (incoming && g)
		move_hosts(x, g, &hosts);
	if (incoming && !hosts.n) {
		job_fail(j, "this node's address is not known to corosync");
		return;
	}
	rc = incoming ? ops->prepare_in(x->conf.driver.drv, &args, job_called, j, &d, &err)
		      : ops->create(x->conf.driver.drv, &args, started, j, &d, &err);
	if (!job_begin(j, rc, &err))
		return;
	j->created = true;
	l = local_add(x, j->op.guest, d, j->op.epoch);
	l->tickets_known = true;
	l->asked_mode = mode;
	l->tickets = j->tickets;
	j->tickets = (tickets){ 0 };
}

void job_release_volumes(struct job *j)
{
	if (!j->tickets.n)
		return;
	volumes_release(j->x, j->op.guest, &j->tickets, NULL, NULL);
	vec_clear(&j->tickets);
}

bool job_free_volumes(struct job *j)
{
	if (!j->released) {
		j->released = true;
		volumes_release_known(j->x, j->op.guest, j->op.epoch, NULL, NULL);
	}
	return !j->done && !volumes_leave(j->x, j->op.guest);
}

/* A failed job ends its process first and says so only then: nothing is left behind. */
static void clean_up(struct job *j, struct local *l)
{
	if (l) {
		local_end(j->x, l);
		return;
	}
	vec_clear(&j->tickets);
	if (job_free_volumes(j))
		job_report(j, "");
}

bool job_make_process(struct job *j, enum access_mode mode, bool incoming)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);
	struct local *l = local_get(j->x, j->op.guest);

	if (!g)
		return false;
	if (l && l->epoch != j->op.epoch) {
		local_end(j->x, l);		/* an older copy, in nobody's name: its end steps us again */
		return false;
	}
	if (!l && j->created && !j->failure[0])
		job_fail(j, "its process ended at once");
	if (!l && !j->created && !j->failure[0] && exec_may_run(j->x) && read_spec(j, g) && !map_next_volume(j, mode) && !j->failure[0])
		create(j, mode, incoming);
	if (j->busy)
		return false;
	l = local_get(j->x, j->op.guest);
	if (j->failure[0]) {
		clean_up(j, l);
		return false;
	}
	return l != NULL;
}
