/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: live migration, the source's end, in the steps that policy orders.
 *
 * The source finishes and stands still; who runs then is decided above us. Until it has said
 * "completed" QEMU resumes it by itself on any failure, which is right: only the source may run
 * before the hand-over. */
#include "qemu/qemu_int.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PROGRESS_US      (100 * US_PER_MS)
#define RESUMED_US	 (300 * US_PER_S)
/* The vCPUs stand in the last pass; with 1 s of downtime allowed, this long means a silent peer. */
#define LAST_PASS_MAX_US (3 * US_PER_S)
/* A migration that has not ended so long after the cut of its stream is cancelled too. */
#define CANCEL_AFTER_US  (300 * US_PER_MS)
#define YANKS_MAX        35 /* one a second: longer than STREAM_SILENT_MS */
#define SETTLE_US        (20 * US_PER_MS)
#define SETTLE_TRIES_MAX 100
/* It says "completed" a moment before it has reckoned its figures. */
#define FIGURES_US        (1 * US_PER_MS)
#define FIGURES_TRIES_MAX 5

void qemu_send_forget(struct domain *d)
{
	const struct env *env = &d->q->env;

	env_cancel(env, &d->send.deadline);
	env_cancel(env, &d->send.poll);
	env_cancel(env, &d->send.last_pass);
	env_cancel(env, &d->send.cancel);
	env_cancel(env, &d->send.mirrors);
	stream_let_go(&d->send.held);
	qemu_relays_end(d);
	qemu_tunnel_forget(d);
	qemu_flush_end(d);
	stream_out_close(TAKE_PTR(d->send.stream));
}

static void read_progress(struct domain *d, const struct json_t *data)
{
	const struct json_t *ram = jsonr_object(data, "ram");

	if (ram) {
		uint64_t covered = (jsonr_u64(ram, "normal") + jsonr_u64(ram, "duplicate")) * jsonr_u64(ram, "page-size");

		d->info.sent_bytes = jsonr_u64(ram, "transferred");
		d->info.total_bytes = jsonr_u64(ram, "total");
		d->info.resent_bytes = covered > d->info.total_bytes ? covered - d->info.total_bytes : 0;
		d->info.remaining_bytes = jsonr_u64(ram, "remaining");
		qemu_ladder_progress(d, d->info.sent_bytes + jsonr_u64(ram, "duplicate") * jsonr_u64(ram, "page-size"));
	}
	d->info.total_ms = (uint32_t)jsonr_u64(data, "total-time");
	d->info.downtime_ms = (uint32_t)jsonr_u64(data, "downtime");
}

static void deadline_over(void *ctx);

static void follow_rest(struct domain *d)
{
	if (qemu_ladder_advance(d))
		env_timer(&d->q->env, &d->send.deadline, d->send.deadline_us, deadline_over, d);
}

static void poll_progress(void *ctx);
static void source_event(struct domain *d, const char *status);

static void progress_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	if (d->info.state != DOMAIN_SENDING || d->send.ending)
		return;
	env_timer(&d->q->env, &d->send.poll, PROGRESS_US, poll_progress, d);
	if (err->code)
		return;
	/* The event of its end may have been lost with a connection. */
	source_event(d, jsonr_str(data, "status"));
	if (d->send.ending)
		return;
	read_progress(d, data);
	follow_rest(d);
	qemu_event(d, DOMAIN_EV_PROGRESS, "sending");
}

static void poll_progress(void *ctx)
{
	struct domain *d = ctx;

	if (d->qmp)
		qmp_conn_call(d->qmp, "query-migrate", NULL, progress_known, d);
	else
		env_timer(&d->q->env, &d->send.poll, PROGRESS_US, poll_progress, d);
}

static void end_unsent(struct domain *d, const char *why);

/* Its streams are cut, so it cannot complete. A guest that runs must not be ended because a thread of QEMU hangs. */
static void end_if_running(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	if (!err->code && d->info.state == DOMAIN_SENDING && !d->send.ending && !strcmp(jsonr_str(data, "status"), "running"))
		end_unsent(d, "QEMU does not end the migration");
}

static void cut(struct domain *d)
{
	qemu_tunnel_end(d);
	stream_cut(&d->send.held, d->info.pid, d->pidfd);
	if (d->qmp)
		qmp_conn_call_oob(d->qmp, "yank", "{\"instances\":[{\"type\":\"migration\"}]}",
				  qmp_ignore, NULL);
}

/* A migration that waits for the switchover, or has no stream yet, notices no cut. */
static void insist(void *ctx)
{
	struct domain *d = ctx;

	if (d->info.state != DOMAIN_SENDING || d->send.ending)
		return;
	cut(d);
	if (d->qmp && !d->send.yanks)
		qmp_conn_call(d->qmp, "migrate_cancel", NULL, qmp_ignore, NULL);
	if (d->qmp && ++d->send.yanks > YANKS_MAX)
		qmp_conn_call(d->qmp, "query-status", NULL, end_if_running, d);
	env_timer(&d->q->env, &d->send.cancel, US_PER_S, insist, d);
}

static void ask_settled(void *ctx);

/* QEMU was never told to migrate, so it will tell of no end. */
static void end_unsent(struct domain *d, const char *why)
{
	if (!d->send.why[0])
		snprintf(d->send.why, sizeof(d->send.why), "%s", why);
	d->send.ending = true;
	d->send.settle_tries = 0;
	qemu_send_forget(d);
	ask_settled(d);
}

/*
 * Cuts the stream instead of cancelling. If migrate_cancel comes just as the last pass begins, QEMU 7.2 resumes the
 * guest with inactive disks, and aborts at its next write. QEMU says how it ended by an event, also when this came too late.
 */
static void give_up(struct domain *d, const char *why, qmp_done_fn *answered, void *ctx)
{
	if (!d->send.why[0])
		snprintf(d->send.why, sizeof(d->send.why), "%s", why);
	qemu_relays_end(d);
	cut(d);
	qmp_conn_call(d->qmp, "query-status", NULL, answered, ctx);
	if (d->send.ordered)
		env_timer(&d->q->env, &d->send.cancel, CANCEL_AFTER_US, insist, d);
	else
		end_unsent(d, why);
}

void qemu_send_stop(struct domain *d, const char *why)
{
	if (d->qmp && d->info.state == DOMAIN_SENDING && !d->send.ending)
		give_up(d, why, qmp_ignore, NULL);
}

void qemu_send_too_busy(struct domain *d)
{
	bool is_first_cause = !d->send.why[0];
	char why[ERR_TEXT_MAX];

	snprintf(why, sizeof(why),
		 "the guest writes its memory faster than it is sent, after %u passes%s",
		 d->send.passes, d->way.brakes ? ", though it was slowed down" : "");
	qemu_send_stop(d, why);
	d->info.too_busy |= is_first_cause && d->send.why[0];
}

static void deadline_over(void *ctx)
{
	struct domain *d = ctx;

	if (d->way.epoch && d->send.passes > 2)
		qemu_send_too_busy(d);
	else
		qemu_send_stop(d, "what is left to send does not get less");
}

static void last_pass_over(void *ctx)
{
	qemu_send_stop(ctx, "the target fell silent in the last pass");
}

void qemu_last_pass(struct domain *d)
{
	if (!d->send.ending)
		env_timer(&d->q->env, &d->send.last_pass, LAST_PASS_MAX_US + d->send.outage_us, last_pass_over, d);
}

void qemu_migration_pass(struct domain *d, const struct json_t *data)
{
	(void)data;
	if (d->info.state != DOMAIN_SENDING || d->send.ending)
		return;
	d->send.pass_begins = true;
	qemu_ladder_pass(d);
}

static void is_sent(struct domain *d)
{
	d->info.state = DOMAIN_SENT;
	qemu_event(d, DOMAIN_EV_SENT, "sent and confirmed");
}

static void source_completed(void *ctx);

static void completed(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	if (d->info.state != DOMAIN_SENDING)
		return;
	if (!err->code)
		read_progress(d, data);
	if (!err->code && !d->info.total_ms && d->send.figures_tries++ < FIGURES_TRIES_MAX) {
		env_timer(&d->q->env, &d->send.poll, FIGURES_US, source_completed, d);
		return;
	}
	is_sent(d);
}

static void failed(struct domain *d, enum domain_state state, const char *trouble)
{
	struct err why;

	err_set(&why, 0, "%s%s%s", d->send.why, trouble[0] ? ": " : "", trouble);
	qemu_tunnel_end(d);
	if (d->record.carries) {
		stream_cut(&d->send.held, d->info.pid, d->pidfd);
		qemu_copies_end(d, qmp_ignore);
	}
	qemu_set_state(d, state, why.text);
	qemu_event(d, DOMAIN_EV_FAILED, why.text);
}

static void resumed(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	(void)data;
	if (d->info.state != DOMAIN_SENDING)
		return;
	if (err->code)
		failed(d, DOMAIN_PAUSED, err->text);
	else
		failed(d, DOMAIN_RUNNING, "");
}

/* Only the caller knows when the guest may go on (rule G6). */
static void stay_frozen(struct domain *d)
{
	qemu_slice_mark(d);
	failed(d, DOMAIN_FROZEN, "");
}

/*
 * After a failure QEMU runs the guest again by itself, some moments after it said so. If it did
 * not, it is our turn: "completed" was never said, so nobody else may run it.
 */
static void settled(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	const char *status = jsonr_str(data, "status");
	enum domain_state state = qemu_state_of(d, status);

	if (d->info.state != DOMAIN_SENDING)
		return;
	if ((err->code || state == DOMAIN_SENDING) && d->send.settle_tries++ < SETTLE_TRIES_MAX) {
		env_timer(&d->q->env, &d->send.poll, SETTLE_US, ask_settled, d);
		return;
	}
	if (state == DOMAIN_RUNNING || state >= DOMAIN_POWERED_OFF)
		failed(d, state, "");
	else if (d->send.paused_before)
		failed(d, DOMAIN_PAUSED, "");
	else if (state == DOMAIN_FROZEN || qemu_slice_freezes(d->q))
		stay_frozen(d);
	else
		qmp_conn_call(d->qmp, "cont", NULL, resumed, d);
}

static void ask_settled(void *ctx)
{
	struct domain *d = ctx;

	if (d->qmp)
		qmp_conn_call(d->qmp, "query-status", NULL, settled, d);
	else
		env_timer(&d->q->env, &d->send.poll, SETTLE_US, ask_settled, d);
}

static void reason_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	const char *said = jsonr_str(data, "error-desc");

	if (!d->send.why[0])
		snprintf(d->send.why, sizeof(d->send.why), "%s",
			 !err->code && said[0] ? said : "the stream to the target broke");
	ask_settled(d);
}

static void source_completed(void *ctx)
{
	struct domain *d = ctx;

	if (d->qmp)
		qmp_conn_call(d->qmp, "query-migrate", NULL, completed, d);
	else
		is_sent(d);
}

static void source_failed(void *ctx)
{
	struct domain *d = ctx;

	d->send.settle_tries = 0;
	qmp_conn_call(d->qmp, "query-migrate", NULL, reason_known, d);
}

static const struct {
	const char *status;
	void (*end)(void *domain);
} send_ends[] = {
	{ "completed", source_completed },
	{ "failed", source_failed },
	{ "cancelled", source_failed },
};

static void source_event(struct domain *d, const char *status)
{
	if (!d->send.ordered)
		return;
	if (!strcmp(status, "active") && !d->send.held.n && !d->send.ending)
		stream_hold(&d->send.held, d->info.pid, d->pidfd);
	if (!strcmp(status, "pre-switchover") && !d->send.ending)
		qemu_carry_finish(d);
	for (size_t i = 0; i < ARRAY_SIZE(send_ends); i++) {
		if (strcmp(send_ends[i].status, status) != 0 || d->send.ending)
			continue;
		d->send.ending = true;
		qemu_send_forget(d);
		send_ends[i].end(d);
	}
}

void qemu_migration_event(struct domain *d, const struct json_t *data)
{
	const char *status = jsonr_str(data, "status");

	if (d->info.state == DOMAIN_INCOMING)
		qemu_incoming_event(d, status);
	else if (d->info.state == DOMAIN_SENDING)
		source_event(d, status);
}

static void send_accepted(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	(void)data;
	if (d->info.state != DOMAIN_SENDING || d->send.ending)
		return;
	if (err->code)
		end_unsent(d, err->text);
	else
		env_timer(&d->q->env, &d->send.poll, PROGRESS_US, poll_progress, d);
}

static void order_migrate(struct domain *d, const char *uri)
{
	char args[QEMU_ADDRESS_MAX + 32];

	snprintf(args, sizeof(args), "{\"uri\":\"%s\"}", uri);
	d->send.ordered = true;
	qmp_conn_call(d->qmp, "migrate", args, send_accepted, d);
}

static void stream_stands(void *ctx, int fd, const struct err *err)
{
	struct domain *d = ctx;

	if (err->code || !d->qmp) {
		if (fd >= 0)
			close(fd);
		end_unsent(d, err->code ? err->text : "its QEMU does not listen");
		return;
	}
	qmp_conn_call_fd(d->qmp, "getfd", QEMU_STREAM_ARGS, fd, qmp_ignore, NULL);
	order_migrate(d, QEMU_STREAM_URI);
}

static void connected(void *ctx, int fd, const struct err *err)
{
	struct domain *d = ctx;

	stream_out_close(TAKE_PTR(d->send.stream));
	if (err->code)
		end_unsent(d, err->text);
	else
		qemu_tunnel_open(d, fd, stream_stands);
}

/* With a tunnel QEMU does not encrypt, so it must never connect by itself. */
void qemu_send_memory(struct domain *d)
{
	d->send.least_start = UINT64_MAX;
	d->send.pass_begins = true;
	if (qemu_tunnel_is_used(d) || (d->send.hosts.n && d->way.streams <= 1))
		d->send.stream = stream_out_open(d->q->loop, &d->send.hosts, d->send.port, connected, d);
	else
		order_migrate(d, d->send.address);
}

void qemu_send_disks_progress(struct domain *d, uint64_t done, uint64_t all)
{
	if (all <= done)
		return;
	d->info.sent_bytes = done;
	d->info.total_bytes = all;
	d->info.remaining_bytes = all - done;
	follow_rest(d);
	qemu_event(d, DOMAIN_EV_PROGRESS, "copying its disks");
}

/*
 * The state changes before the command, since its events may overtake the answer. If the guest
 * ended by itself meanwhile there is nothing to send.
 */
static void parameters_set(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	struct err changed = *err;

	(void)data;
	if (d->info.state == DOMAIN_ENDING)
		return;
	if (!err->code && !step_allowed(STEP_SEND, d->info.state))
		err_set(&changed, -EINVAL, "its state changed meanwhile");
	if (changed.code) {
		qemu_step_done(d, &changed);
		return;
	}
	d->send.paused_before = d->info.state == DOMAIN_PAUSED;
	qemu_set_state(d, DOMAIN_SENDING, "is being sent");
	env_timer(&d->q->env, &d->send.deadline, d->send.deadline_us, deadline_over, d);
	(d->record.carries ? qemu_carry_begin : qemu_send_memory)(d);
	qemu_step_done(d, err);
}

static void flushed(struct domain *d)
{
	char args[96];

	if (d->info.state == DOMAIN_ENDING)
		return;
	if (!d->qmp) {
		qemu_step_done(d, &(struct err){ .code = -ENOTCONN, .text = "its QEMU does not answer" });
		return;
	}
	snprintf(args, sizeof(args), "{\"max-bandwidth\":%llu,\"downtime-limit\":%u}",
		 (unsigned long long)d->send.max_bytes_per_s, d->send.downtime_ms);
	qmp_conn_call(d->qmp, "migrate-set-parameters", args, parameters_set, d);
}

static void source_capable(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	qemu_way_must(d, err, data);
	if (d->info.state == DOMAIN_ENDING)
		return;
	if (d->way_failed.code || qemu_save_record(d, &d->way_failed) < 0)
		qemu_step_done(d, &d->way_failed);
	else
		qemu_flush(d, flushed);
}

/* The address that the target gave is one of them as a rule; else it is the first to be tried. Names are for QEMU to look up. */
static void take_hosts(struct qemu_send *send, const struct hosts *known)
{
	const char *host = send->address + strlen("tcp:"), *colon = strrchr(send->address, ':');
	bool v6 = *host == '[';
	_cleanup_(mem_freep) char *given = mem_strndup(host + v6, (size_t)(colon - host) - 2 * v6);
	char *plus = strchr(colon, '+');
	bool is_known = false;

	if (plus) {
		send->disks_port = (uint16_t)strtoul(plus + 1, NULL, 10);
		*plus = '\0';
	}
	STRCPY(send->host, given);
	send->port = (uint16_t)strtoul(colon + 1, NULL, 10);
	for (size_t i = 0; known && i < known->n; i++)
		is_known = is_known || strcmp(known->v[i], given) == 0;
	if (!is_known && stream_is_number(given))
		STRCPY(send->hosts.v[send->hosts.n++], given);
	for (size_t i = 0; known && i < known->n && send->hosts.n < HOSTS_MAX; i++)
		STRCPY(send->hosts.v[send->hosts.n++], known->v[i]);
}

/* "tcp:HOST:PORT" or "tcp:[HOST]:PORT". */
static bool is_target(const char *address)
{
	const char *colon = strrchr(address, ':');

	return strncmp(address, "tcp:", 4) == 0 && qemu_address_ok(address) && colon > address + 4 &&
	       (address[4] != '[' || (colon[-1] == ']' && colon > address + 6));
}

int qemu_send(void *drv, struct domain *d, const struct send_params *params, driver_done_fn *done,
	      void *ctx, struct err *ret_err)
{
	struct qemu_send send = {
		.max_bytes_per_s = params->max_bytes_per_s,
		.downtime_ms = params->downtime_ms ? params->downtime_ms : 1,
		.deadline_us = params->deadline_us,
		.outage_us = params->outage_us,
		.least_start = UINT64_MAX,
		.pass_begins = true,
	};
	int r;

	(void)drv;
	d->info.too_busy = false;
	if (!is_target(params->address) || STRCPY(send.address, params->address) < 0)
		return err_set(ret_err, -EINVAL,
			       "guest %s: the target's address is not one of "
			       "prepare_in's",
			       d->info.name);
	take_hosts(&send, params->hosts);
	if (!send.max_bytes_per_s || send.max_bytes_per_s > INT64_MAX)
		return err_set(ret_err, -EINVAL, "guest %s: the bandwidth is out of range",
			       d->info.name);
	r = qemu_step_begin(d, STEP_SEND, done, ctx, ret_err);
	if (r < 0)
		return r;
	qemu_send_forget(d);
	d->send = send;
	d->info.sent_bytes = d->info.total_bytes = d->info.remaining_bytes = 0;
	d->way = params->way;
	d->record.carries = qemu_carry_count(d);
	qemu_way_set(d, true, source_capable);
	return 0;
}

static void cancel_answered(void *ctx, const struct err *err, const struct json_t *data)
{
	(void)data;
	qemu_step_done(ctx, err);
}

int qemu_cancel_send(void *drv, struct domain *d, driver_done_fn *done, void *ctx,
		     struct err *ret_err)
{
	int r = qemu_step_begin(d, STEP_CANCEL_SEND, done, ctx, ret_err);

	(void)drv;
	if (r < 0)
		return r;
	give_up(d, "cancelled", cancel_answered, d);
	return 0;
}

/*
 * The deadline ended with the agent that had set it: another one runs from here on, once the rest has shrunk; before that the caller
 * cancels. How far that agent had raised the limit is not known: the next raise is to the highest.
 */
void qemu_send_resumed(struct domain *d)
{
	d->send.downtime_ms = QEMU_DOWNTIME_MAX_MS / 2;
	d->send.ordered = true;
	d->send.deadline_us = RESUMED_US;
	d->send.least_start = UINT64_MAX;
	d->send.pass_begins = true;
	poll_progress(d);
}
