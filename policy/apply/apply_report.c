/* SPDX-License-Identifier: Apache-2.0
 * Executors report what came of their operations, and what happened without any. */
#include "apply_priv.h"
#include "policy/predict.h"

#include <string.h>

static void started(struct model *m, struct guest *g, const struct operation *op,
		    const struct command *c)
{
	(void)c;
	g->confirmed_off = false;
	memory_release(m, &g->loading);
	guest_volumes_found(m, g);
	guest_happens(m, g, EV_RUNS, NOTICE(GUEST_STARTED, model_node_name(m, op->node)), NULL);
}

/* The executor says so only when nothing of it is left. */
static void start_failed(struct model *m, struct guest *g, const struct operation *op,
			 const struct command *c)
{
	guest_failure(m, g, op->node, true);
	if (!strcmp(c->detail, COMMAND_MEMORY_UNUSED))
		g->saved = TAKE_PTR(g->loading);
	install_start_failed(g);
	guest_process_gone(m, g, NOTICE(GUEST_START_FAILED, model_node_name(m, op->node), c->text));
}

static void stopped(struct model *m, struct guest *g, const struct operation *op,
		    const struct command *c)
{
	const char *how = m->level >= 5 ? c->detail : "";

	guest_process_gone(m, g, NOTICE(GUEST_STOPPED, model_node_name(m, op->node), how));
}

static void not_stopped(struct model *m, struct guest *g, const struct operation *op,
			const struct command *c)
{
	operation_end(m, g);
	guest_note(m, g, NOTICE(GUEST_STOP_FAILED, model_node_name(m, op->node), c->text));
}

static void paused(struct model *m, struct guest *g, const struct operation *op,
		   const struct command *c)
{
	(void)op;
	(void)c;
	guest_happens(m, g, EV_PAUSES, NOTICE(GUEST_PAUSED), NULL);
}

static void resumed(struct model *m, struct guest *g, const struct operation *op,
		    const struct command *c)
{
	(void)c;
	guest_happens(m, g, EV_RUNS, NOTICE(GUEST_RESUMED, model_node_name(m, op->node)), NULL);
}

/* The state of its process, as far as its owner told. */
static enum guest_state behind_loss(const struct guest *g)
{
	return g->state == GUEST_LOST ? g->before_loss : g->state;
}

/* The wish ends with the failure: it goes on running, and a person asked for nothing else. */
static void not_paused(struct model *m, struct guest *g, const struct operation *op,
		       const struct command *c)
{
	operation_end(m, g);
	if (g->desired == DESIRED_PAUSED && op->kind == OP_PAUSE)
		g->desired = DESIRED_RUNNING;
	guest_note(m, g, NOTICE(GUEST_PAUSE_FAILED, c->text));
}

static void not_resumed(struct model *m, struct guest *g, const struct operation *op,
			const struct command *c)
{
	(void)op;
	operation_end(m, g);
	g->resume_retry_us = m->time_us + ha_conf_default.resume_retry_us;
	guest_note(m, g, NOTICE(GUEST_RESUME_FAILED, c->text));
}

/*
 * What follows, by kind. @may_drop: the operation may be given up without a report, since no
 * process hangs on it.
 */
static const struct {
	done_fn *done, *failed;
	bool may_drop;
} outcomes[OP_KIND_MAX] = {
	[OP_START] = { started, start_failed, false },
	[OP_STOP] = { stopped, not_stopped, false },
	[OP_KILL] = { stopped, not_stopped, false },
	[OP_PAUSE] = { paused, not_paused, true },
	[OP_RESUME] = { resumed, not_resumed, true },
	[OP_CHANGE] = { machine_changed, machine_not_changed, false },
	[OP_SAVE] = { save_done, save_failed, false },
	[OP_MIRROR] = { mirror_reported, mirror_reported, false },
	[OP_MIRROR_END] = { mirror_ended, mirror_ended, false },
	[OP_RESET] = { machine_reset, machine_not_reset, true },
	[OP_PREPARE_IN] = { move_prepared, move_prepare_failed, false },
	[OP_SEND] = { move_sent, move_send_failed, false },
	[OP_ACTIVATE] = { move_activated, move_activate_failed, false },
	[OP_RESUME_SOURCE] = { move_resumed, move_resume_failed, false },
};

static struct operation *find_operation(const struct model *m, const struct command *c,
					struct err *ret_err)
{
	struct operation *op = model_operation(m, c->operation);

	if (!op)
		err_set(ret_err, -ESTALE, "operation %llu is over",
			(unsigned long long)c->operation);
	return op;
}

static void guest_done(struct model *m, const struct operation *op, const struct command *c)
{
	struct guest *g = model_guest(m, op->guest);
	const struct operation copy = *op;
	done_fn *next = c->ok ? outcomes[op->kind].done : outcomes[op->kind].failed;

	if (g && g->operation == op->id && c->ok)
		timed_operation_done(m, g, op->kind);
	if (g && g->operation == op->id)
		next(m, g, &copy, c);
	operation_remove(m, copy.id);
}

int apply_report_done(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct operation *op = find_operation(m, c, ret_err);

	if (!op)
		return -ESTALE;
	if (op->kind == OP_FENCE)
		fence_done(m, op, c->ok, c->stop_now, c->ok ? c->detail : c->text);
	else if (op->volume[0])
		volume_done(m, op, c);
	else
		guest_done(m, op, c);
	return 0;
}

int apply_operation_drop(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct operation *op = find_operation(m, c, ret_err);
	struct command failed = { .kind = CMD_REPORT_DONE };

	if (!op)
		return -ESTALE;
	if (op->kind == OP_FENCE) {
		fence_dropped(m, op, notice_load(c->reason));
	} else if (outcomes[op->kind].may_drop) {
		STRCPY(failed.text, c->reason);
		guest_done(m, op, &failed);
	} else {
		return err_set(ret_err, -EINVAL,
			       "operation %llu: a process may hang on it, it cannot be dropped",
			       (unsigned long long)c->operation);
	}
	return 0;
}

/* The event of an end, and what the guest's definition says about it. */
static const struct {
	enum event_kind event;
	size_t after; /* offset in struct guest */
} ends[END_CAUSE_MAX] = {
	[END_POWEROFF] = { EVENT_GUEST_POWERED_OFF, offsetof(struct guest, on_poweroff) },
	[END_REBOOT] = { EVENT_GUEST_REBOOTED, offsetof(struct guest, on_reboot) },
	[END_CRASH] = { EVENT_GUEST_CRASHED, offsetof(struct guest, on_crash) },
	[END_NODE_DOWN] = { EVENT_GUEST_STOPPED_WITH_NODE, 0 },
};

static enum after after_end(const struct guest *g, enum end_cause cause)
{
	return *(const enum after *)((const char *)g + ends[cause].after);
}

/* While it is being stopped, or after the wish to stop it, an end is just that. */
static void ended(struct model *m, struct guest *g, const struct command *c)
{
	struct notice why =
		NOTICE_OF(ends[c->cause].event, model_node_name(m, g->owner.node), c->text);

	if (c->cause == END_CRASH && g->desired != DESIRED_STOPPED)
		alert_raise_notice(m, ALERT_GUEST_CRASHED, g->name, why);
	if (g->state != GUEST_STOPPING && g->desired != DESIRED_STOPPED && c->cause != END_NODE_DOWN && !install_ended(m, g, c->cause)) {
		if (after_end(g, c->cause) == AFTER_STOP)
			g->desired = DESIRED_STOPPED;
		else
			guest_failure(m, g, g->owner.node, false);
	}
	guest_process_gone(m, g, why);
}

int apply_report_ended(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (!g->owner.node || g->owner.epoch != c->epoch)
		return err_set(ret_err, -ESTALE, "guest %s: that process was not its owner's",
			       g->name);
	if (c->cause < 0 || c->cause >= END_CAUSE_MAX)
		return err_set(ret_err, -EINVAL, "guest %s: no such cause of an end", g->name);
	if (g->move.phase == MOVE_ACTIVATING)
		move_activate_failed(m, g, NULL, c);
	else if (g->state == GUEST_MIGRATING && g->move.phase == MOVE_SENDING && g->move.sent)
		guest_note(m, g, NOTICE(MIGRATION_SOURCE_ENDED, model_node_name(m, g->owner.node)));
	else
		ended(m, g, c);
	return 0;
}

static bool stands(enum guest_state s)
{
	return s == GUEST_RUNNING || s == GUEST_PAUSED || s == GUEST_IO_ERROR;
}

int apply_report_ready(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (!g->owner.node || g->owner.epoch != c->epoch)
		return err_set(ret_err, -ESTALE, "guest %s: that was about another process", g->name);
	if (g->ready == c->ok)
		return 0;
	if (c->ok)
		timed_guest_ready(m, g);
	g->ready = c->ok;
	guest_note(m, g, c->ok ? NOTICE(GUEST_READY) : NOTICE(GUEST_NOT_READY));
	return 0;
}

int apply_report_hung(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (!g->owner.node || g->owner.epoch != c->epoch)
		return err_set(ret_err, -ESTALE, "guest %s: that was about another process", g->name);
	guest_note(m, g, NOTICE(GUEST_HUNG, c->text));
	alert_raise_notice(m, ALERT_GUEST_HUNG, g->name, NOTICE(GUEST_HUNG, c->text));
	return 0;
}

int apply_report_state(struct model *m, const struct command *c, struct err *ret_err)
{
	static const struct {
		enum guest_event happens;
		enum event_kind kind;
	} events[GUEST_STATE_MAX] = {
		[GUEST_RUNNING] = { EV_RUNS, EVENT_GUEST_RESUMED_ITSELF },
		[GUEST_PAUSED] = { EV_PAUSES, EVENT_GUEST_PAUSED_ITSELF },
		[GUEST_IO_ERROR] = { EV_IO_ERROR, EVENT_GUEST_IO_ERROR },
	};
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	enum guest_state now;

	if (!g)
		return -ENOENT;
	now = behind_loss(g);
	if (!g->owner.node || g->owner.epoch != c->epoch || !stands(now) || g->change.now || g->saving || g->mirror)
		return err_set(ret_err, -ESTALE, "guest %s is %s: that was about another moment",
			       g->name, guest_state_text(g->state));
	if (!stands(c->state))
		return err_set(ret_err, -EINVAL, "guest %s: a process is not '%s'", g->name,
			       guest_state_text(c->state));
	if (c->state == now)
		return 0;
	/* A file server that refuses its writes may refuse to take its locks back too. */
	g->stale_locks |= c->state == GUEST_IO_ERROR && m->level >= 10;
	return guest_happens(
		m, g, events[c->state].happens,
		NOTICE_OF(events[c->state].kind, model_node_name(m, g->owner.node), c->text),
		ret_err);
}
