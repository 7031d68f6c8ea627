/* SPDX-License-Identifier: Apache-2.0
 * Backups in the ledger: a wish that stands until its outcome is reported, and a schedule.
 *
 * The owner of a running guest follows the wish without an operation, so a backup keeps no migration away.
 * For a stopped guest an operation holds the volumes. */
#include "apply_priv.h"

#include "policy/backup.h"
#include "policy/backup_job.h"
#include "policy/repository.h"

#include <string.h>

#define HOUR_US  (BACKUP_DAY_US / 24)
#define RETRY_US HOUR_US

static void order_stopped(struct model *m, const struct guest *g)
{
	const struct node *n = g->owner.node ? NULL : model_node(m, backup_node(m, g));
	struct operation *op;
	struct volume *v;

	if (!n)
		return;
	op = volume_operation(m, backup_held(m, g, 0), OP_BACKUP,
			      &(struct owner){ n->id, n->incarnation, m->index });
	STRCPY(op->guest, g->name);
	for (size_t i = 1; (v = backup_held(m, g, i)); i++) {
		v->operation = op->id;
		lookup_update_volume(m, v);
	}
}

/* The guest has a record of its backups afterwards. */
static int check_place(const struct model *m, struct guest *g, const struct command *c,
		       struct err *ret_err)
{
	if (!backup_held(m, g, 0))
		return err_set(ret_err, -EINVAL, "%s has no volume of its own", g->name);
	if (c->text[0] && c->text[0] != '/')
		return err_set(ret_err, -EINVAL, "the place must be an absolute path");
	if (!c->text[0] && !(g->backups && g->backups->place[0]))
		return err_set(ret_err, -EINVAL,
			       "name a repository for the backups of %s with --to; `domus "
			       "repository create` makes one",
			       g->name);
	if (repository_check_writable(repository_at(m, c->text[0] ? c->text : g->backups->place),
				      ret_err) < 0)
		return -EINVAL;
	if (!g->backups)
		g->backups = mem_new(struct backups);
	return 0;
}

static void want(struct model *m, struct guest *g, const struct command *c, const char *path,
		 const char *job)
{
	struct backups *b = g->backups;

	b->wanted = m->index;
	b->full = c->ok;
	b->compress = c->job.compress;
	b->scheduled = c->kind == CMD_BACKUP_DUE;
	STRCPY(b->to, path);
	STRCPY(b->job, job);
	if (job[0])
		event_assume_actor(m, ACTOR_BACKUP_JOB, job);
	event_add(m, g->name, apply_wanted(m, c, NOTICE(BACKUP_REQUESTED, b->to)));
}

/* The request would wait for ever. */
static int check_reach(const struct model *m, const struct guest *g, struct err *ret_err)
{
	if (m->level < 9 || !guest_is_dormant(g) || model_busy_volume(m, g) ||
	    !backup_held(m, g, 0) || backup_node(m, g))
		return 0;
	return err_set(ret_err, -EBUSY,
		       "no online node reaches all volumes of %s; see `domus pool list`", g->name);
}

int apply_backup_create(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc = g ? restore_check_done(g, ret_err) : -ENOENT;

	rc = rc ?: check_reach(m, g, ret_err) ?: check_place(m, g, c, ret_err);
	if (rc < 0)
		return rc;
	if (g->backups->wanted)
		return err_set(ret_err, -EBUSY, "a backup of %s is under way", g->name);
	want(m, g, c, c->text[0] ? c->text : g->backups->place, "");
	order_stopped(m, g);
	return 0;
}

static int64_t next_due(const struct backups *b, int64_t now_us)
{
	int64_t today = now_us - now_us % BACKUP_DAY_US + b->minute * (HOUR_US / 60);

	return today > now_us ? today : today + BACKUP_DAY_US;
}

/* False: @c has no counts, which ends the schedule. */
static bool take_schedule(struct backups *b, const struct command *c)
{
	if (c->text[0])
		STRCPY(b->place, c->text);
	b->keep_last = c->keep_last;
	b->hourly = c->hourly;
	b->daily = c->daily;
	b->weekly = c->weekly;
	b->monthly = c->monthly;
	b->minute = (uint32_t)(c->size % (24 * 60));
	return c->keep_last || c->hourly || c->daily || c->weekly || c->monthly;
}

void backup_restore_schedule(const struct model *m, struct guest *g, const struct command *c)
{
	if (c->text[0] != '/' || repository_check_writable(repository_at(m, c->text), NULL) < 0)
		return;
	if (!g->backups)
		g->backups = mem_new(struct backups);
	if (take_schedule(g->backups, c))
		g->backups->due_us = next_due(g->backups, m->time_us);
}

/* The first schedule makes a backup at once. A change makes none, but one that is due stays due. */
static int64_t due_after_change(const struct model *m, const struct backups *b)
{
	if (m->level < 9 || !b->due_us)
		return m->time_us;
	return b->due_us <= m->time_us ? b->due_us : next_due(b, m->time_us);
}

int apply_backup_schedule(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc = g ? check_place(m, g, c, ret_err) : -ENOENT;
	struct backups *b;

	if (rc < 0)
		return rc;
	b = g->backups;
	b->due_us = take_schedule(b, c) ? due_after_change(m, b) : 0;
	b->retry_us = 0;
	if (!b->due_us) {
		STRCPY(b->place, b->last_in);
		b->failed[0] = '\0';
	}
	if (m->level < 9)
		b->scheduled = false; /* a backup under way deletes nothing by the new counts */
	event_add(m, g->name,
		  apply_wanted(m, c,
			       b->due_us ? NOTICE(BACKUP_SCHEDULE_SET, b->place)
					 : NOTICE(BACKUP_SCHEDULE_REMOVED)));
	return 0;
}

static void settle_turn(const struct model *m, struct backup_turn *turn, bool again)
{
	int64_t next_us = backup_job_next(backup_job_named(m, turn->job), m->time_us);

	if (again) {
		turn->retry_us = m->time_us + RETRY_US < next_us ? m->time_us + RETRY_US : next_us;
	} else {
		turn->due_us = next_us;
		turn->retry_us = 0;
	}
}

static void settle(const struct model *m, struct guest *g, bool again)
{
	struct backups *b = g->backups;
	bool of_schedule = b->scheduled && !b->job[0] && b->due_us;

	if (backup_turn(g, b->job))
		settle_turn(m, backup_turn(g, b->job), again);
	else if (of_schedule && again)
		b->retry_us = m->time_us + RETRY_US;
	else if (of_schedule)
		b->due_us = next_due(b, m->time_us);
	b->wanted = 0;
	b->job[0] = '\0';
	b->scheduled = b->full = b->compress = false;
	b->overdue = b->overdue && backup_is_overdue(g, m->time_us);
}

/* @node "": the backup has not begun on any. */
static int fail(struct model *m, struct guest *g, const char *node, const char *error)
{
	struct backups *b = g->backups;

	STRCPY(b->failed, node[0] ? SAY("on ", node, ": ", error) : SAY("since ", error));
	settle(m, g, true);
	alert_raise(m, ALERT_BACKUP_FAILED, g->name, SAY("its backup failed ", b->failed));
	event_add(m, g->name, NOTICE(BACKUP_FAILED, node, error));
	return 0;
}

static bool has_data(const struct model *m, const struct guest *g)
{
	return backup_held(m, g, 0) && g->install.phase != INSTALL_WAITING &&
	       g->install.phase != INSTALL_RUNNING;
}

int apply_backup_due(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = model_guest(m, c->name);

	if (g && backup_is_due(m, g, m->time_us)) {
		struct backup_due next = backup_next(m, g);
		struct backup_turn *turn = backup_turn(g, next.job);

		if (turn && !has_data(m, g)) {
			turn->due_us = backup_job_next(backup_job_named(m, next.job), m->time_us);
			turn->retry_us = 0;
			return 0;
		}
		want(m, g, c, next.path, next.job);
		if (g->recovery == RECOVERY_PENDING)
			return fail(m, g, "", "it is not restored yet");
	}
	if (!g || !g->backups || !g->backups->wanted)
		return err_set(ret_err, -ESTALE, "no backup of %s is due", c->name);
	order_stopped(m, g);
	return 0;
}

int apply_backup_cancel(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (!g->backups || (!g->backups->wanted && !g->backups->failed[0]))
		return err_set(ret_err, -EINVAL, "no backup of %s is under way or has failed",
			       g->name);
	settle(m, g, true);
	g->backups->failed[0] = '\0';
	event_add(m, g->name, apply_wanted(m, c, NOTICE(BACKUP_CANCELLED)));
	return 0;
}

int apply_report_backup(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = model_guest(m, c->name);
	struct backups *b = g ? g->backups : NULL;

	if (!b || !b->wanted || b->wanted != c->operation)
		return err_set(ret_err, -ESTALE, "that backup of %s is not wanted any more",
			       c->name);
	if (!c->ok)
		return fail(m, g, model_node_name(m, c->node), c->text);
	b->failed[0] = '\0';
	STRCPY(b->last, c->detail);
	STRCPY(b->last_in, b->to);
	b->fulfilled = b->wanted;
	if (!b->due_us)
		STRCPY(b->place, b->to);
	settle(m, g, false);
	event_add(m, g->name, NOTICE(BACKUP_DONE, b->last, b->to));
	if (c->text[0])
		event_add(m, g->name, NOTICE(BACKUP_PRUNED, c->text));
	return 0;
}

/* Also without a backup in this ledger: a restored guest has older ones. */
void backup_note_rename(const struct model *m, struct guest *g, const char *old_name)
{
	struct backups *b;

	if (m->level < 9)
		return;
	b = g->backups = g->backups ?: mem_new(struct backups);
	for (size_t i = b->former.n; i-- > 0;)
		if (!strcmp(b->former.v[i].name, old_name) || !strcmp(b->former.v[i].name, g->name))
			vec_remove(&b->former, i);
	if (b->former.n == MODEL_FORMER_NAMES_MAX)
		vec_remove(&b->former, 0);
	STRCPY(vec_add(&b->former)->name, old_name);
}

static bool is_newly_overdue(const struct model *m, const struct guest *g, int64_t now_us)
{
	return m->level >= 9 && backup_is_overdue(g, now_us) && !g->backups->overdue;
}

bool backups_newly_overdue(const struct model *m, int64_t now_us)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (is_newly_overdue(m, g, now_us))
			return true;
	return false;
}

void backups_raise_overdue(struct model *m)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it))) {
		if (!is_newly_overdue(m, g, m->time_us))
			continue;
		g->backups->overdue = true;
		alert_raise(m, ALERT_BACKUP_OVERDUE, g->name,
			    SAY("its backup is more than 12 hours late",
				g->backups->failed[0] ? "; it failed " : "", g->backups->failed));
	}
}
