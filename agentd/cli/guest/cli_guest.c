/* SPDX-License-Identifier: Apache-2.0
 * domus guest: orders about guests, followed until they are carried out. */
#include "change.h"
#include "facts.h"
#include "cli/event_kind.h"
#include "cli/follow.h"
#include "guest_verbs.h"
#include "cli/job/job.h"
#include "cli/user/user.h"
#include "top.h"
#include "cli/install/install.h"
#include "cli/several.h"
#include "cli/show.h"

#include "base/mem.h"
#include "cli/text.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define START_TIMEOUT_S 180
#define SAVE_TIMEOUT_S  86400   /* the agent gives up a save that stands still */
#define STOP_MARGIN_S   60      /* beyond what the guest itself may take */
#define NO_PLACE_US     5000000 /* stands still for so long: tell why, do not wait on */

static bool is(const json_t *guest, const char *key, const char *value)
{
	return strcmp(cli_str(guest, key), value) == 0;
}

static void say_why(const json_t *guest, struct buf *text)
{
	buf_printf(text, "%s is %s: %s", cli_str(guest, "name"), cli_str(guest, "state"),
		   *show_reason(guest) ? show_reason(guest) : "no reason is known");
}

/* No process, none being made: nothing will come of it unless something else changes. */
static bool stands_still(const struct follow *f, const json_t *guest)
{
	enum event_kind reason = cli_event_kind(guest, "reason_kind");

	if (reason == EVENT_GUEST_WAITING_FOR_ROOM || reason == EVENT_GUEST_WAITING_FOR_TURN ||
	    reason == EVENT_GUEST_WAITING_FOR_GROUP)
		return false;
	return (is(guest, "state", "stopped") || is(guest, "state", "recovering")) &&
	       cli_int(guest, "operation") == 0 && f->now_us - f->began_us > NO_PLACE_US;
}

static enum verdict running_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *g = r->result;

	if (is(g, "state", "running"))
		return FOLLOW_DONE;
	say_why(g, text);
	return is(g, "state", "held") || is(g, "desired", "stopped") || stands_still(f, g)
		       ? FOLLOW_FAILED
		       : FOLLOW_ON;
}

static enum verdict stopped_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *g = r->result;

	(void)f;
	/* Held: there is no process anywhere. */
	if (is(g, "state", "stopped") || is(g, "state", "held"))
		return FOLLOW_DONE;
	say_why(g, text);
	return is(g, "desired", "stopped") ? FOLLOW_ON : FOLLOW_FAILED;
}

static enum verdict paused_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *g = r->result;

	if (is(g, "state", "paused"))
		return FOLLOW_DONE;
	say_why(g, text);
	return is(g, "state", "held") || !is(g, "desired", "paused") || stands_still(f, g)
		       ? FOLLOW_FAILED
		       : FOLLOW_ON;
}

/* What each order waits for. */
struct wish {
	enum method method;
	enum verdict (*look)(struct follow *f, const struct reply *r, struct buf *text);
	const char *done;
	bool asks_guest; /* takes as long as the guest wants, up to its stop timeout */
};

static int report(struct cli *cli, const struct follow *f, const struct wish *wish,
		  const struct reply *r)
{
	_cleanup_(buf_free) struct buf line = { 0 }, safe = { 0 };
	const char *node = cli_str(r->result, "node");

	if (cli_json(cli, r))
		return 0;
	buf_printf(&line, "%s %s%s%s", cli_str(r->result, "name"), wish->done, *node ? " on " : "",
		   node);
	if (f->now_us - f->began_us >= US_PER_MS) {
		buf_str(&line, " after ");
		text_duration(&line, f->now_us - f->began_us);
	}
	text_safe(&safe, buf_cstr(&line));
	fprintf(cli->io->out, "%s\n", buf_cstr(&safe));
	return 0;
}

/* How long a guest may take to stop, by its own specification. */
static int stop_timeout(struct cli *cli, const char *name, int *ret_s)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", name), &r);

	*ret_s = (int)cli_int(r.result, "stop_timeout_s") + STOP_MARGIN_S;
	reply_clear(&r);
	return ret;
}

static int await_wish(struct cli *cli, void *state)
{
	struct follow *f = state;
	struct reply r;
	int ret = follow(f, &r) ?: report(cli, f, f->ctx, &r);

	reply_clear(&r);
	return ret;
}

static int order_wish(struct cli *cli, const char *name, const struct wish *wish, json_t *params)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_GUEST_SHOW,
			    .key = "name",
			    .name = name,
			    .timeout_s = START_TIMEOUT_S,
			    .wait_ms = 1000,
			    .look = wish->look,
			    .ctx = (void *)wish,
			    .failed_code = EXIT_REFUSED };
	struct reply r;
	int ret = 0;

	if (wish->asks_guest && !cli_flag(cli, OPT_NO_WAIT))
		ret = stop_timeout(cli, name, &f.timeout_s);
	if (ret) {
		json_decref(params);
		return ret;
	}
	ret = cli_call(cli, wish->method, cli_forced(cli, params), &r);
	if (ret == 0 && cli_flag(cli, OPT_NO_WAIT)) {
		if (!cli_json(cli, &r))
			fprintf(cli->io->out, "%s%sordered\n", cli->several ? name : "", cli->several ? ": " : "");
	} else if (ret == 0) {
		f.since = (uint64_t)cli_int(r.result, "index");
		f.began_us = r.now_us;
		ret = several_wait(cli, await_wish, &f, sizeof(f));
	}
	reply_clear(&r);
	return ret;
}

static int start(struct cli *cli, const char *name)
{
	static const struct wish wish = { METHOD_GUEST_START, running_look, "runs", false };
	json_t *params = json_pack("{s:s}", "name", name);

	if (params && cli->options[OPT_ON])
		json_object_set_new(params, "on", json_string(cli->options[OPT_ON]));
	return order_wish(cli, name, &wish, params);
}

static int run_start(struct cli *cli)
{
	return start(cli, cli->args[0]);
}

static int run_stop(struct cli *cli)
{
	static const struct wish wish = { METHOD_GUEST_STOP, stopped_look, "is stopped", true };

	return order_wish(
		cli, cli->args[0], &wish,
		json_pack("{s:s, s:b}", "name", cli->args[0], "now", (int)cli_flag(cli, OPT_NOW)));
}

/*
 * The time that it took to stop says nothing about whether it finds a place.
 * A guest that it waits for is on its way, or the reboot would have been refused.
 */
static enum verdict rebooted_look(struct follow *f, const struct reply *r, struct buf *text)
{
	struct follow since_stop = *f;
	bool waits = cli_event_kind(r->result, "reason_kind") == EVENT_GUEST_WAITING_FOR_GUEST;

	since_stop.began_us = waits ? f->now_us : cli_int(r->result, "since_us");
	return running_look(&since_stop, r, text);
}

static int run_reboot(struct cli *cli)
{
	static const struct wish wish = { METHOD_GUEST_REBOOT, rebooted_look, "runs again", true };

	return order_wish(cli, cli->args[0], &wish, json_pack("{s:s, s:b}", "name", cli->args[0], "now", (int)cli_flag(cli, OPT_NOW)));
}

static enum verdict saved_look(struct follow *f, const struct reply *r, struct buf *text)
{
	f->timeout_s = SAVE_TIMEOUT_S;
	if ((uint64_t)cli_int(r->result, "operation") == f->since || is(r->result, "state", "stopping"))
		return FOLLOW_ON;
	buf_str(text, cli_str(r->result, "save_failed"));
	return text->len ? FOLLOW_FAILED : FOLLOW_DONE;
}

int guest_save(struct cli *cli)
{
	static const struct wish saved = { METHOD_GUEST_SAVE, saved_look, "is saved", false },
				 kept = { METHOD_GUEST_SAVE, saved_look, "is saved in the snapshot, and keeps running", false };
	const char *snapshot = cli_flag(cli, OPT_WITH_MEMORY) ? cli->args[1] : NULL;
	json_t *params = json_pack("{s:s, s:s*}", "name", cli->args[0], "snapshot", snapshot);

	if (cli_flag(cli, OPT_FORGET))
		return cli_order(cli, METHOD_MEMORY_DISCARD, params, "the saved memory is deleted");
	return order_wish(cli, cli->args[0], snapshot ? &kept : &saved, params);
}

static enum verdict reset_look(struct follow *f, const struct reply *r, struct buf *text)
{
	if ((uint64_t)cli_int(r->result, "operation") == f->since)
		return FOLLOW_ON;
	buf_str(text, cli_str(r->result, "change_failed"));
	return text->len ? FOLLOW_FAILED : FOLLOW_DONE;
}

static int run_reset(struct cli *cli)
{
	static const struct wish wish = { METHOD_GUEST_RESET, reset_look, "was reset", false };

	return order_wish(cli, cli->args[0], &wish, json_pack("{s:s}", "name", cli->args[0]));
}

static int run_pause(struct cli *cli)
{
	static const struct wish wish = { METHOD_GUEST_PAUSE, paused_look, "is paused", false };

	return order_wish(cli, cli->args[0], &wish, json_pack("{s:s}", "name", cli->args[0]));
}

static int run_resume(struct cli *cli)
{
	static const struct wish wish = { METHOD_GUEST_RESUME, running_look, "runs", false };

	return order_wish(cli, cli->args[0], &wish, json_pack("{s:s}", "name", cli->args[0]));
}

/* The name that the agent read in the specification goes to @ret_name. */
static int define(struct cli *cli, char *ret_name, size_t size)
{
	struct reply r;
	int ret = guest_define_file(cli, &r);

	snprintf(ret_name, size, "%s", cli_str(r.result, "name"));
	if (r.result && strcmp(cli->verb->name, "define") == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "%s is defined; start it with `domus guest start %s`\n",
			ret_name, ret_name);
	reply_clear(&r);
	return ret;
}

static int run_define(struct cli *cli)
{
	char name[64];

	return define(cli, name, sizeof(name));
}

static int run_create(struct cli *cli)
{
	char name[64];
	int ret = define(cli, name, sizeof(name));

	return ret ? ret : start(cli, name);
}

static int run_adopt(struct cli *cli)
{
	static const struct wish wish = { METHOD_GUEST_START, running_look, "runs under Domus", false };
	char node[64] = "";
	int ret = guest_define_domain(cli, node, sizeof(node));

	return ret || !*node ? ret : order_wish(cli, cli->args[0], &wish, json_pack("{s:s, s:s}", "name", cli->args[0], "on", node));
}

static int run_clear(struct cli *cli)
{
	char done[128];

	snprintf(done, sizeof(done), "cleared the failures of %s", cli->args[0]);
	return cli_order(cli, METHOD_GUEST_CLEAR, json_pack("{s:s}", "name", cli->args[0]), done);
}

static int run_stay(struct cli *cli)
{
	return cli_order(cli, METHOD_GUEST_STAY, json_pack("{s:s}", "name", cli->args[0]), "the migration is cancelled");
}

static int run_migrate(struct cli *cli)
{
	return cli_flag(cli, OPT_CANCEL) ? run_stay(cli) : guest_migrate(cli);
}

static int run_manage(struct cli *cli)
{
	char done[192];

	snprintf(done, sizeof(done), "%s is managed by %s now", cli->args[0], cli->args[1]);
	return cli_order(cli, METHOD_GUEST_MANAGE, json_pack("{s:s, s:s}", "name", cli->args[0], "manager", cli->args[1]), done);
}

static bool has_job(const json_t *guest, const char *job)
{
	json_t *turn;
	size_t i;

	json_array_foreach(json_object_get(json_object_get(guest, "backups"), "turns"), i, turn)
		if (!strcmp(cli_str(turn, "job"), job))
			return true;
	return false;
}

/* A job chooses its guests by name. */
static void warn_of_lost_jobs(struct cli *cli, const json_t *before, const char *name)
{
	json_t *turns = json_object_get(json_object_get(before, "backups"), "turns"), *turn;
	_cleanup_(reply_clear) struct reply after = { 0 };
	size_t i;

	if (!json_array_size(turns) || !cli_try(cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", name), &after))
		return;
	json_array_foreach(turns, i, turn)
		if (!has_job(after.result, cli_str(turn, "job")))
			cli_error(cli, 0, "the backup job %s no longer covers %s; add the new name to its guests", cli_str(turn, "job"), name);
}

static int run_rename(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply before = { 0 };
	int ret = cli_call(cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", cli->args[0]), &before);
	const char *place = cli_str(json_object_get(before.result, "backups"), "last_in");
	char done[256];

	if (ret == 0 && json_object_get(before.result, "saved"))
		return cli_error(cli, EXIT_REFUSED, "a new name would delete the saved memory of %s; start the guest first, or delete the memory with `domus guest save %s --forget`",
				 cli->args[0], cli->args[0]);
	snprintf(done, sizeof(done), "renamed %s to %s; its volumes keep their names", cli->args[0], cli->args[1]);
	ret = ret ?: cli_order(cli, METHOD_GUEST_RENAME, cli_forced(cli, json_pack("{s:s, s:s}", "name", cli->args[0], "to", cli->args[1])), done);
	if (ret == 0)
		warn_of_lost_jobs(cli, before.result, cli->args[1]);
	if (ret == 0 && *place)
		cli_error(cli, 0, "its backups keep the old name; see `domus backup list %s --in %s`", cli->args[1], place);
	return ret;
}

static int run_fact(struct cli *cli)
{
	return facts_set(cli, "guest");
}

#define CONDITIONS (OPT(IF_REVISION) | OPT(KEY))
#define CHANGES (OPT(LATER) | OPT(FORCE) | OPT(IF_REVISION))
const struct cli_verb cli_guest_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT) | OPT(VERBOSE), "list all guests; --verbose: their addresses, host names and systems", guest_list, 0 },
	{ "show", "GUEST", 1, 1, OPT(CURRENT), "show one guest", guest_show, 0 },
	{ "set", "GUEST NAME=VALUE...", 2, -1, CHANGES, "change settings: memory=2G vcpus=4 ... (man 5 domus-guest)", guest_set, 0 },
	{ "fact", "GUEST NAME=VALUE...", 2, -1, 0, "set facts (tags) that rules can select by; NAME= removes one", run_fact, 0 },
	{ "disk", "add|remove|set|move GUEST SIZE|VOLUME|DISK [KEY=VALUE...|POOL]", 2, -1, CHANGES | OPT(BANDWIDTH) | OPT(NO_WAIT) | OPT(FORMAT) | OPT(SPARSE), "change its disks: add web1 10G, set web1 disk1 iops=500, move web1 disk0 fast", guest_disk, 0 },
	{ "nic", "add|remove|set GUEST BRIDGE|NIC [KEY=VALUE...]", 2, -1, CHANGES, "change its NICs: add web1 br0, set web1 net0 vlan=10", guest_nic, 0 },
	{ "media", "GUEST insert VOLUME|eject [DRIVE]", 2, 4, CHANGES, "insert or eject an ISO", guest_media, 0 },
	{ "edit", "GUEST [FILE|-]", 1, 2, CHANGES, "edit its definition, or replace it with FILE", guest_edit, 0 },
	{ "rename", "GUEST NEW", 2, 2, OPT(IF_REVISION) | OPT(FORCE), "rename a stopped guest", run_rename, 0 },
	{ "clone", "GUEST NEW [KEY=VALUE...]", 2, -1, OPT(THIN) | OPT(SNAPSHOT) | TASK_OPTIONS, "clone a guest, even a running one, with a new uuid and new MAC addresses", guest_clone, 0 },
	{ "delete", "GUEST...", 1, CLI_GUESTS, OPT(IF_REVISION) | OPT(DISKS) | OPT(YES) | OPT(FORCE) | OPT(NO_WAIT), "delete a stopped guest; --disks also deletes its volumes", guest_delete, 0 },
	{ "define", "FILE|-", 1, 1, OPT(IF_REVISION) | OPT(ONLY_NEW) | OPT(FORCE) | OPT(DRY_RUN) | OPT(ORIGIN) | OPT(VERBOSE) | OPT(NO_WAIT) | FOREIGN_OPTIONS,
	  "define a guest from a file: JSON, xl, libvirt, Proxmox, .vmx, OVF", run_define, 0 },
	{ "create", "FILE|-", 1, 1, OPT(ONLY_NEW) | OPT(NO_WAIT) | OPT(ON) | OPT(FORCE) | OPT(VERBOSE) | FOREIGN_OPTIONS, "define a guest from a file, and start it", run_create, 0 },
	{ "adopt", "DOMAIN", 1, 1, OPT(DRY_RUN) | OPT(FORCE), "take over a running domain of xl on this host, without a reboot", run_adopt, OPT(ADOPT) },
	{ "undefine", "GUEST...", 1, CLI_GUESTS, OPT(IF_REVISION) | OPT(FORCE), "remove a stopped guest, and keep its volumes", guest_undefine, 0 },
	{ "start", "GUEST...", 1, CLI_GUESTS, CONDITIONS | OPT(NO_WAIT) | OPT(ON) | OPT(FORCE), "start it on the best node, and keep it running", run_start,
	  0 },
	{ "stop", "GUEST...", 1, CLI_GUESTS, CONDITIONS | OPT(NO_WAIT) | OPT(FORCE) | OPT(NOW), "shut it down; power it off after a timeout",
	  run_stop, 0 },
	{ "shutdown", "GUEST...", 1, CLI_GUESTS, CONDITIONS | OPT(NO_WAIT) | OPT(FORCE) | OPT(NOW), "same as stop", run_stop, 0 },
	{ "destroy", "GUEST...", 1, CLI_GUESTS, CONDITIONS | OPT(NO_WAIT) | OPT(FORCE), "power it off at once, like stop --now; it deletes nothing", run_stop, OPT(NOW) },
	{ "reboot", "GUEST...", 1, CLI_GUESTS, CONDITIONS | OPT(NO_WAIT) | OPT(NOW), "shut it down and start it, with its pending changes", run_reboot, 0 },
	{ "save", "GUEST...", 1, CLI_GUESTS, OPT(NO_WAIT) | OPT(FORGET), "hibernate it: save its memory to disk, and stop it", guest_save, 0 },
	{ "reset", "GUEST...", 1, CLI_GUESTS, CONDITIONS | OPT(NO_WAIT) | OPT(FORCE), "press its reset button", run_reset, 0 },
	{ "pause", "GUEST...", 1, CLI_GUESTS, OPT(NO_WAIT) | OPT(FORCE), "pause it", run_pause, 0 },
	{ "resume", "GUEST...", 1, CLI_GUESTS, OPT(NO_WAIT) | OPT(FORCE), "resume a paused guest", run_resume, 0 },
	{ "migrate", "GUEST [NODE]", 1, 2, OPT(IF_REVISION) | OPT(NO_WAIT) | OPT(FORCE) | OPT(WITH_DISKS) | OPT(PLAIN) | OPT(BANDWIDTH) | OPT(STREAMS) | OPT(CANCEL),
	  "live-migrate it", run_migrate,
	  0 },
	{ "install", "NAME [KEY=VALUE...]", 1, -1, INSTALL_OPTIONS | OPT(KEY), "install a new guest from an ISO, a cloud image or the network", guest_install, 0 },
	{ "stay", "GUEST", 1, 1, 0, "cancel its migration", run_stay, 0 },
	{ "manage", "GUEST domus|pacemaker|nobody", 2, 2, 0, "choose who starts, restarts and migrates it", run_manage, 0 },
	{ "group", "GUEST GROUP|none", 2, 2, 0, "choose the group whose users may see it (man 7 domus-users)", guest_group, 0 },
	{ "expire", "GUEST DATE|TIME|never", 2, 2, 0, "stop it on a date, or after a time such as 30d; alerts warn before", guest_expire, 0 },
	{ "clear", "GUEST...", 1, CLI_GUESTS, 0, "clear its failure count; restarts it if too many failures stopped it", run_clear, 0 },
	{ "console", "GUEST [PORT]", 1, 2, 0, "attach to its serial console; Ctrl-] exits", guest_console, 0 },
	{ "vnc", "GUEST [PORT|-]", 1, 2, 0, "forward its screen to a local VNC port", guest_vnc, 0 },
	{ "screenshot", "GUEST [FILE|-]", 1, 2, 0, "save its screen as a PNG file", guest_screenshot, 0 },
	{ "send-key", "GUEST KEYS...|-", 2, -1, OPT(TEXT), "press keys, such as ctrl-alt-del", guest_send_key, 0 },
	{ "export", "GUEST", 1, 1, OPT(FORMAT) | OPT(CURRENT), "print its definition; --format json, xl, libvirt, proxmox, vmx or ovf", guest_export, 0 },
	{ "top", "[GUEST...]", 0, -1, TOP_OPTIONS, "same as domus top", guest_top, 0 },
	{ 0 }
};
