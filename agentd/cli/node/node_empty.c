/* SPDX-License-Identifier: Apache-2.0
 * domus node drain and shutdown: both are done when no guest is left there. */
#include "cli/event_kind.h"
#include "cli/follow.h"
#include "node_verbs.h"
#include "cli/show.h"

#include "base/mem.h"
#include "cli/text.h"

#include <string.h>
#include <time.h>

#define TIMEOUT_S 900
#define QUIET_US  5000000 /* so long nothing moves: what is left stays */
#define PLACE_US  2000000 /* a guest that has just stopped gets this long to find a node */

/*
 * What has been seen: how many were there, and when that or the doings of guests last changed; of all guests, since those of this node may wait for
 * others: only so many migrate at a time, and some stop after others.
 */
struct emptying {
	const char *node;
	size_t left, moving;
	int64_t changed_us;
};

static bool is_moving(const json_t *guest)
{
	const char *state = cli_str(guest, "state");

	return strcmp(state, "migrating") == 0 || strcmp(state, "stopping") == 0 ||
	       strcmp(state, "starting") == 0 || cli_bool(guest, "wants_move");
}

static bool is_pacemakers(const json_t *guest)
{
	return strcmp(cli_str(guest, "manager"), "pacemaker") == 0;
}

/* It is there, or on its way there still. Pacemaker's guests are not waited for. */
static bool is_at(const json_t *guest, const char *node)
{
	if (is_pacemakers(guest))
		return false;
	return strcmp(cli_str(guest, "node"), node) == 0 || strcmp(cli_str(json_object_get(guest, "move"), "to"), node) == 0;
}

/* Waiting for a node to boot is what the rule `shutdown ... wait` asks for. */
static bool lacks_node(const json_t *guest)
{
	return !*cli_str(guest, "node") && !strcmp(cli_str(guest, "desired"), "running") &&
	       cli_event_kind(guest, "reason_kind") != EVENT_GUEST_WAITING_FOR_BOOT;
}

static bool any_is_being_placed(const json_t *guests, int64_t now_us)
{
	const json_t *guest;
	size_t i;

	json_array_foreach(guests, i, guest)
		if (lacks_node(guest) && now_us - cli_int(guest, "since_us") < PLACE_US)
			return true;
	return false;
}

/* A guest that reboots or crashes during a drain leaves the node, and may find no other. */
static void warn_of_unplaced(struct cli *cli, const json_t *guests)
{
	const json_t *guest;
	size_t i;

	json_array_foreach(guests, i, guest)
		if (lacks_node(guest))
			cli_error(cli, 0, "warning: %s is not running: %s", cli_str(guest, "name"), show_reason(guest));
}

static void tell_stuck(const struct reply *r, const char *node, struct buf *text)
{
	const char *between = "";
	json_t *guest;
	size_t i;

	buf_printf(text, "%s: these guests stay: ", node);
	json_array_foreach(r->result, i, guest) {
		if (!is_at(guest, node))
			continue;
		buf_printf(text, "%s%s (%s: %s)", between, cli_str(guest, "name"),
			   cli_str(guest, "state"),
			   strcmp(cli_str(guest, "manager"), "nobody") ? show_reason(guest) : "it is unmanaged; migrate or stop it yourself");
		between = ", ";
	}
}

static enum verdict look(struct follow *f, const struct reply *r, struct buf *text)
{
	struct emptying *e = f->ctx;
	size_t i, left = 0, moving = 0;
	json_t *guest;

	json_array_foreach(r->result, i, guest) {
		left += is_at(guest, e->node);
		moving += is_moving(guest) || (is_at(guest, e->node) && cli_int(guest, "drains_again_us") > f->now_us);
	}
	if (left == 0 && (cli_flag(f->cli, OPT_STOP) || !any_is_being_placed(r->result, f->now_us)))
		return FOLLOW_DONE;
	if (left != e->left || moving != e->moving || !e->changed_us)
		*e = (struct emptying){ e->node, left, moving, f->now_us };
	if (left == 0 && f->now_us - e->changed_us > PLACE_US)
		return FOLLOW_DONE;
	if (moving == 0 && f->now_us - e->changed_us > QUIET_US) {
		tell_stuck(r, e->node, text);
		return FOLLOW_FAILED;
	}
	buf_printf(text, "%s: %zu guests left; %zu migrations running in the cluster", e->node, left, moving);
	return FOLLOW_ON;
}

/*
 * The node cannot reach the majority: it asks its guests to power off by itself, and says which are left. The same order again asks for
 * that; once the majority is there it is an order like any other.
 */
static int wait_alone(struct cli *cli, const char *node, struct reply *r)
{
	const struct timespec second = { .tv_sec = 1 };
	int ret = 0;

	cli_error(cli, 0, "%s cannot reach the majority: its guests are asked to power off; they start again when the cluster is back", node);
	for (int i = 0; i < TIMEOUT_S / 5 && ret == 0 && cli_bool(r->result, "alone") && json_array_size(json_object_get(r->result, "left")); i++) {
		nanosleep(&second, NULL);
		reply_clear(r);
		ret = cli_call(cli, METHOD_NODE_SHUTDOWN, json_pack("{s:s, s:b}", "node", node, "stop", 1), r);
	}
	return ret;
}

/* A task cannot move, and does not keep its host from shutting down. */
static void warn_of_tasks(struct cli *cli, const char *node)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const json_t *task;
	size_t i;

	cli_try(cli, METHOD_TASK_LIST, json_pack("{s:i}", "max", 1), &r);
	json_array_foreach(r.result, i, task)
		if (!strcmp(cli_str(task, "state"), "running") && !strcmp(cli_str(task, "node"), node))
			cli_error(cli, 0, "warning: a task (%s) still runs on %s, and a power-off would end it; run `domus task wait %lld` first",
				  cli_str(task, "kind"), node, (long long)cli_int(task, "id"));
}

/* "is empty" would be wrong while Pacemaker's guests are there. */
static const char *outcome(const struct reply *r, const char *node, const char *done)
{
	json_t *guest;
	size_t i;

	json_array_foreach(r->result, i, guest)
		if (is_pacemakers(guest) && strcmp(cli_str(guest, "node"), node) == 0)
			return "has no guests of Domus any more, but still some of Pacemaker: put it in standby there";
	return done;
}

/* A new array of the volumes that no other node reaches. */
static json_t *fetch_staying(struct cli *cli, const char *node)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	client_call(&cli->client, METHOD_NODE_SHOW, json_pack("{s:s}", "node", node), &r);
	return json_incref(json_object_get(r.result, "only_here"));
}

void show_staying(struct cli *cli, const char *node)
{
	json_auto_t *volumes = fetch_staying(cli, node);
	const json_t *v;
	size_t i;

	json_array_foreach(volumes, i, v)
		cli_error(cli, 0, "the only copy of %s/%s%s%s stays on %s", cli_str(v, "pool"), cli_str(v, "name"),
			  *cli_str(v, "guest") ? " of guest " : "", cli_str(v, "guest"), node);
}

/* Orders it, and waits for it; @ordered and @done stand behind the node's name. */
static int empty(struct cli *cli, const char *node, enum method method, json_t *params, const char *ordered, const char *done)
{
	struct emptying emptying = { .node = node };
	struct follow f = { .cli = cli,
			    .method = METHOD_GUEST_LIST,
			    .timeout_s = cli_flag(cli, OPT_WITH_DISKS) ? 100 * TIMEOUT_S : TIMEOUT_S,
			    .wait_ms = 1000,
			    .look = look,
			    .failed_code = EXIT_REFUSED,
			    .ctx = &emptying };
	bool wait = !cli_flag(cli, OPT_NO_WAIT);
	struct reply r;
	int ret = cli_call(cli, method, params, &r);

	if (ret == 0 && wait && cli_bool(r.result, "alone"))
		ret = wait_alone(cli, node, &r);
	if (ret == 0 && wait && !cli_bool(r.result, "alone")) {
		reply_clear(&r);
		ret = follow(&f, &r);
		if (method == METHOD_NODE_DRAIN)
			show_staying(cli, node);
		if (!cli_flag(cli, OPT_STOP))
			warn_of_unplaced(cli, r.result);
	}
	if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "%s %s\n", node, wait ? outcome(&r, node, done) : ordered);
	if (ret == 0 && wait)
		warn_of_tasks(cli, node);
	reply_clear(&r);
	return ret;
}

int node_drain(struct cli *cli)
{
	const char *node = cli->args[0];
	char done[160];

	snprintf(done, sizeof(done), "is empty; run `domus node activate %s` to end its maintenance", node);
	return empty(cli, node, METHOD_NODE_DRAIN, json_pack("{s:s, s:o*}", "node", node, "with_disks", cli_flag(cli, OPT_WITH_DISKS) ? json_true() : NULL),
		     "is being drained", done);
}

/* The node that is asked. */
static int own_name(struct cli *cli, struct buf *ret)
{
	struct reply r;
	int rc = cli_call(cli, METHOD_STATUS, NULL, &r);

	text_safe(ret, rc == 0 ? cli_str(r.result, "node") : "");
	reply_clear(&r);
	return rc;
}

int node_shutdown(struct cli *cli)
{
	_cleanup_(buf_free) struct buf name = { 0 };
	int rc = 0;

	if (cli->n_args)
		buf_str(&name, cli->args[0]);
	else
		rc = own_name(cli, &name);
	return rc ? rc
		  : empty(cli, buf_cstr(&name), METHOD_NODE_SHUTDOWN,
			  json_pack("{s:s, s:b}", "node", buf_cstr(&name), "stop", (int)cli_flag(cli, OPT_STOP)),
			  "is being shut down", "is empty, and can be powered off; it accepts guests again when it is back");
}
