/* SPDX-License-Identifier: Apache-2.0
 * Backups in the ledger: a wish that stands until its outcome is reported, and a schedule.
 *
 * The owner of a running guest follows the wish without an operation, so a backup keeps no migration away.
 * For a stopped guest an operation holds the volumes. */
#include "apply_priv.h"
#include "volume_again.h"

#include "policy/backup.h"
#include "policy/sites.h"

#include <string.h>

#define HOUR_US    (BACKUP_DAY_US / 24)
#define RETRY_US   HOUR_US
#define OVERDUE_US (12 * HOUR_US)

bool backup_is_due(const struct guest *g, int64_t now_us)
{
	const struct backups *b = g->backups;

	return b && b->due_us && !b->wanted && now_us >= b->due_us && now_us >= b->retry_us;
}

bool backup_is_overdue(const struct guest *g, int64_t now_us)
{
	return g->backups && g->backups->due_us && now_us - g->backups->due_us > OVERDUE_US;
}

bool backup_holds(const struct volume *v)
{
	return v && !v->shared;
}

static struct volume *held(const struct model *m, const struct guest *g, size_t skip)
{
	const struct guest_volume *used;

	vec_each(used, &g->volumes) {
		struct volume *v = model_volume(m, used->pool, used->name);

		if (backup_holds(v) && !skip--)
			return v;
	}
	return NULL;
}

uint32_t backup_node(const struct model *m, const struct guest *g)
{
	const struct volume *v;

	if (g->owner.node || (!guest_is_dormant(g) && g->state != GUEST_HELD) ||
	    model_busy_volume(m, g))
		return g->owner.node;
	for (size_t i = 0; (v = held(m, g, i)); i++) {
		const struct node *n = volume_worker(m, v);

		if (n && !sites_out_of_reach(m, g, n->id))
			return n->id;
	}
	return 0;
}

static void order_stopped(struct model *m, const struct guest *g)
{
	const struct node *n = g->owner.node ? NULL : model_node(m, backup_node(m, g));
	struct operation *op;
	struct volume *v;

	if (!n)
		return;
	op = volume_operation(m, held(m, g, 0), OP_BACKUP,
			      &(struct owner){ n->id, n->incarnation, m->index });
	STRCPY(op->guest, g->name);
	for (size_t i = 1; (v = held(m, g, i)); i++) {
		v->operation = op->id;
		lookup_update_volume(m, v);
	}
}

/* The guest has a record of its backups afterwards. */
static int check_place(const struct model *m, struct guest *g, const struct command *c,
		       struct err *ret_err)
{
	if (!held(m, g, 0))
		return err_set(ret_err, -EINVAL, "%s has no volume of its own", g->name);
	if (c->text[0] && c->text[0] != '/')
		return err_set(ret_err, -EINVAL, "the place must be an absolute path");
	if (!c->text[0] && !(g->backups && g->backups->place[0]))
		return err_set(ret_err, -EINVAL, "name a folder for the backups of %s: --to /PATH",
			       g->name);
	if (!g->backups)
		g->backups = mem_new(struct backups);
	return 0;
}

static void want(struct model *m, struct guest *g, const struct command *c)
{
	struct backups *b = g->backups;

	b->wanted = m->index;
	b->full = c->ok;
	b->scheduled = c->kind == CMD_BACKUP_DUE;
	STRCPY(b->to, c->text[0] ? c->text : b->place);
	event_add(m, g->name, apply_wanted(c, SAY("is to be backed up to ", b->to)).text);
}

int apply_backup_create(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc = g ? check_place(m, g, c, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	if (g->backups->wanted)
		return err_set(ret_err, -EBUSY, "a backup of %s is under way", g->name);
	want(m, g, c);
	order_stopped(m, g);
	return 0;
}

int apply_backup_due(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = model_guest(m, c->name);

	if (g && backup_is_due(g, m->time_us))
		want(m, g, c);
	if (!g || !g->backups || !g->backups->wanted)
		return err_set(ret_err, -ESTALE, "no backup of %s is due", c->name);
	order_stopped(m, g);
	return 0;
}

static int64_t next_due(const struct backups *b, int64_t now_us)
{
	int64_t today = now_us - now_us % BACKUP_DAY_US + b->minute * (HOUR_US / 60);

	return today > now_us ? today : today + BACKUP_DAY_US;
}

int apply_backup_schedule(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc = g ? check_place(m, g, c, ret_err) : -ENOENT;
	struct backups *b;

	if (rc < 0)
		return rc;
	b = g->backups;
	if (c->text[0])
		STRCPY(b->place, c->text);
	b->daily = c->daily;
	b->weekly = c->weekly;
	b->monthly = c->monthly;
	b->minute = (uint32_t)(c->size % (24 * 60));
	b->due_us = c->daily || c->weekly || c->monthly ? m->time_us : 0;
	b->retry_us = 0;
	if (!b->due_us) {
		STRCPY(b->place, b->last_in);
		b->failed[0] = '\0';
	}
	b->scheduled = false; /* a backup under way deletes nothing by the new counts */
	event_add(m, g->name,
		  apply_wanted(c, b->due_us ? SAY("is backed up daily to ", b->place)
					    : "has no schedule of backups")
			  .text);
	return 0;
}

static void settle(const struct model *m, struct backups *b, bool again)
{
	if (b->scheduled && again)
		b->retry_us = m->time_us + RETRY_US;
	else if (b->scheduled)
		b->due_us = next_due(b, m->time_us);
	b->wanted = 0;
	b->scheduled = b->full = false;
}

int apply_backup_cancel(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (!g->backups || (!g->backups->wanted && !g->backups->failed[0]))
		return err_set(ret_err, -EINVAL, "no backup of %s is under way or has failed",
			       g->name);
	settle(m, g->backups, true);
	g->backups->failed[0] = '\0';
	event_add(m, g->name, apply_wanted(c, "its backup is given up").text);
	return 0;
}

int apply_report_backup(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = model_guest(m, c->name);
	struct backups *b = g ? g->backups : NULL;

	if (!b || !b->wanted || b->wanted != c->operation)
		return err_set(ret_err, -ESTALE, "that backup of %s is not wanted any more",
			       c->name);
	STRCPY(b->failed, c->ok ? "" : SAY("on ", model_node_name(m, c->node), ": ", c->text));
	if (c->ok) {
		STRCPY(b->last, c->detail);
		STRCPY(b->last_in, b->to);
		b->fulfilled = b->wanted;
	}
	if (c->ok && !b->due_us)
		STRCPY(b->place, b->to);
	settle(m, b, !c->ok);
	if (!c->ok)
		alert_raise(m, ALERT_BACKUP_FAILED, g->name, SAY("its backup failed ", b->failed));
	event_add(m, g->name,
		  c->ok ? SAY("has the backup ", b->last, " in ", b->to)
			: SAY("its backup failed ", b->failed));
	return 0;
}
