/* SPDX-License-Identifier: Apache-2.0
 * Starts a new guest, follows its installation, and takes the guest away if that is given up.
 * The cluster ends an installation by itself (policy/apply/install.c): this file only looks on. */
#include "install.h"

#include "base/mem.h"
#include "base/mono.h"
#include "cli/show.h"
#include "cli/task/task.h"
#include "cli/text.h"
#include "cli/event_kind.h"

#include <limits.h>
#include <string.h>

#define NO_PLACE_US (5 * US_PER_S)
#define ASK_US      (5 * US_PER_S) /* all nodes measure for each such question */
#define STOP_S      120

struct watch {
	struct install *in;
	int64_t told; /* the ledger index up to which the guest's reasons were shown */
	bool ran, give_up;
	int64_t written, asked_us; /* bytes on the guest's disk, and when they were asked for */
};

static bool is(const json_t *guest, const char *key, const char *value)
{
	return !strcmp(cli_str(guest, key), value);
}

static bool in_phase(const json_t *guest, const char *phase)
{
	return is(json_object_get(guest, "installation"), "phase", phase);
}

static json_t *name_of(const struct install *in)
{
	return json_pack("{s:s}", "name", in->name);
}

static bool is_news(const json_t *reason)
{
	enum event_kind kind = cli_event_kind(reason, "kind");

	if (kind == EVENT_TEXT)
		return level8_is_installation(cli_str(reason, "text"));
	return kind == EVENT_INSTALL_RESTARTED || kind == EVENT_INSTALL_REPEATED ||
	       kind == EVENT_INSTALL_DONE || kind == EVENT_INSTALL_STOPPED ||
	       kind == EVENT_INSTALL_FAILED;
}

static void tell_news(struct watch *w, const json_t *guest)
{
	struct install *in = w->in;
	int64_t told = w->told;
	json_t *reason;
	size_t i;

	json_array_foreach(json_object_get(guest, "reasons"), i, reason) {
		if (cli_int(reason, "index") > told && is_news(reason))
			install_say(in, "%s: %s", in->name, cli_str(reason, "text"));
		if (cli_int(reason, "index") > w->told)
			w->told = cli_int(reason, "index");
	}
	if (w->ran || !is(guest, "state", "running") || !in_phase(guest, "running"))
		return;
	w->ran = true;
	install_say(in, "the installer runs on %s; %s it with `domus guest %s %s`",
		    cli_str(guest, "node"), in->way ? "watch" : "answer",
		    in->installer.kernel ? "console" : "vnc", in->name);
	install_say(in, "Ctrl-C cancels, and removes the guest and its disk");
}

static void ask_written(struct watch *w, int64_t now_us)
{
	struct reply r;
	json_t *guest;
	size_t i;

	if (!w->in->cli->io->out_tty || now_us - w->asked_us < ASK_US)
		return;
	w->asked_us = now_us;
	client_call(&w->in->cli->client, METHOD_GUEST_LIST, json_pack("{s:b}", "usage", 1), &r);
	json_array_foreach(r.result, i, guest)
		if (is(guest, "name", w->in->name))
			w->written = cli_int(json_object_get(guest, "usage"), "disk_written_bytes");
	reply_clear(&r);
}

static void tell_progress(const struct follow *f, const json_t *guest, struct buf *text)
{
	struct watch *w = f->ctx;

	buf_printf(text, "%s: ", f->name);
	if (!is(guest, "state", "running")) {
		buf_str(text, show_reason(guest));
		return;
	}
	ask_written(w, f->now_us);
	buf_printf(text, "the installer has written %lld MiB in ", (long long)w->written >> 20);
	text_duration(text, f->now_us - f->began_us);
}

static bool cannot_start(const struct follow *f, const json_t *guest)
{
	enum event_kind kind = cli_event_kind(guest, "reason_kind");
	bool waits = kind == EVENT_TEXT ? level8_waits_for_node(cli_str(guest, "reason"))
					: kind == EVENT_GUEST_WAITING_FOR_NODE;

	return is(guest, "state", "held") || (waits && f->now_us - f->began_us > NO_PLACE_US);
}

/* True when this command ends the installation; @text says why. */
static bool gives_up(const struct follow *f, const json_t *guest, struct buf *text)
{
	const struct watch *w = f->ctx;
	int caught = scratch_signal(&w->in->scratch);

	if (caught && caught != SIGHUP) {
		buf_str(text, "interrupted");
	} else if (w->in->timeout_s && f->now_us - f->began_us > w->in->timeout_s * US_PER_S) {
		buf_str(text, "the installer has not ended after ");
		text_duration(text, w->in->timeout_s * US_PER_S);
		buf_str(text, ": it may have waited for an answer, or need a longer --timeout");
	} else if (!w->ran && cannot_start(f, guest)) {
		buf_printf(text, "%s cannot start: %s", f->name, show_reason(guest));
	}
	return text->len;
}

static enum verdict install_look(struct follow *f, const struct reply *r, struct buf *text)
{
	struct watch *w = f->ctx;
	const json_t *g = r->result;
	bool open = in_phase(g, "waiting") || in_phase(g, "running");

	if (strcasecmp(cli_str(g, "uuid"), cli_str(w->in->spec, "uuid"))) {
		buf_printf(text, "%s was replaced by another guest", f->name);
		return FOLLOW_FAILED;
	}
	tell_news(w, g);
	if (!open && is(g, "state", "running"))
		return FOLLOW_DONE;
	w->give_up =
		(open || w->in->source.option == OPT_IMAGE) && gives_up(f, g, text) && r->current;
	if (text->len)
		return FOLLOW_FAILED;
	if (is(g, "desired", "stopped") || is(g, "state", "held") ||
	    scratch_signal(&w->in->scratch)) {
		buf_printf(text, "%s: %s", f->name, show_reason(g));
		return FOLLOW_FAILED;
	}
	tell_progress(f, g, text);
	return FOLLOW_ON;
}

static enum verdict stopped_look(struct follow *f, const struct reply *r, struct buf *text)
{
	buf_printf(text, "%s is %s", f->name, cli_str(r->result, "state"));
	return is(r->result, "state", "stopped") || is(r->result, "state", "held") ? FOLLOW_DONE
										   : FOLLOW_ON;
}

static struct follow follow_guest(struct install *in, volume_look_fn *look, int timeout_s)
{
	return (struct follow){ .cli = in->cli,
				.method = METHOD_GUEST_SHOW,
				.key = "name",
				.name = in->name,
				.timeout_s = timeout_s,
				.wait_ms = 500,
				.look = look,
				.failed_code = 1 };
}

/* The installer may have ended just before the stop: then the finished system stays. */
static void take_back(struct install *in)
{
	struct follow f = follow_guest(in, stopped_look, STOP_S);
	struct reply r = { 0 };

	if (install_order(in, METHOD_GUEST_STOP,
			  json_pack("{s:s, s:b}", "name", in->name, "now", 1)) == 0 &&
	    follow(&f, &r) == 0 && !in_phase(r.result, "done"))
		in->stays = task_discard(in->cli, &in->made) ||
			    install_order(in, METHOD_GUEST_UNDEFINE, name_of(in));
	reply_clear(&r);
}

static void tell_end(struct install *in, struct reply *r)
{
	bool for_people = !cli_flag(in->cli, OPT_JSON);

	if (for_people && cli_flag(in->cli, OPT_NO_WAIT))
		install_say(in, "the installation continues; see `domus guest show %s`", in->name);
	else if (for_people)
		install_say(in, "%s is installed, and boots on %s", in->name,
			    cli_str(r->result, "node"));
	install_await_address(in, r);
	install_await_agent(in, r);
	if (!cli_json(in->cli, r))
		install_tell_login(in, r->result);
}

static int watch(struct install *in)
{
	struct follow f = follow_guest(in, install_look, INT_MAX);
	struct watch w = { .in = in };
	struct reply r;
	int ret;

	f.ctx = &w;
	ret = cli_flag(in->cli, OPT_NO_WAIT) ? cli_call(in->cli, METHOD_GUEST_SHOW, name_of(in), &r)
					     : follow(&f, &r);
	if (ret == 0)
		tell_end(in, &r);
	else if (w.give_up)
		take_back(in);
	reply_clear(&r);
	return ret;
}

static int start(struct install *in)
{
	int ret = 0;

	if (in->source.option != OPT_IMAGE)
		ret = install_order(in, METHOD_GUEST_INSTALL,
				    json_pack("{s:s, s:s*}", "name", in->name, "answers",
					      in->disc.name[0] ? in->disc.name : NULL));
	if (ret == 0)
		ret = install_order(
			in, METHOD_GUEST_START,
			json_pack("{s:s, s:s*}", "name", in->name, "on", in->cli->options[OPT_ON]));
	if (ret)
		take_back(in);
	return ret;
}

/* From version 10 on these need x86-64-v3. An older database does not know the version. */
static bool may_need_v3(const struct install *in)
{
	static const char *const distros[] = { "rhel", "centos", "rocky", "almalinux", "ol" };

	for (size_t i = 0; i < ARRAY_SIZE(distros); i++)
		if (is(in->system, "distro", distros[i]))
			return true;
	return false;
}

static void warn_of_old_cpu(struct install *in, const json_t *old)
{
	const char *node = cli_str(old, "node"), *model = cli_str(old, "model");

	if (!old || (!*node && !may_need_v3(in)))
		return;
	cli_error(in->cli, 0,
		  "warning: %s gets the CPU model %.*s, the best that %s offers; systems that need "
		  "x86-64-v3, such as Rocky Linux 10, do not boot on it",
		  in->name, (int)strcspn(model, ","), model, *node ? node : "any node");
}

static int define(struct install *in)
{
	struct reply r;
	int ret = cli_call_compatible(in->cli, METHOD_GUEST_DEFINE,
				      json_pack("{s:O, s:b}", "spec", in->spec, "only_new", 1),
				      "only_new", &r);

	if (ret == 0)
		warn_of_old_cpu(in, json_object_get(r.result, "old_cpu"));
	reply_clear(&r);
	return ret;
}

int install_run(struct install *in)
{
	int ret = define(in);

	if (ret)
		return ret;
	in->stays = true;
	ret = start(in) ?: watch(in);
	if (ret && in->stays)
		install_say(in, "%s and its disk stay; see `domus guest show %s`", in->name,
			    in->name);
	else if (ret)
		install_say(in, "removed %s and its new volumes", in->name);
	return ret;
}
