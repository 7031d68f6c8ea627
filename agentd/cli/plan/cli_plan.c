/* SPDX-License-Identifier: Apache-2.0
 * domus plan: what would happen, told by the policy itself on an outline of the cluster; domus export: that outline. */
#include "plan.h"
#include "cli/job/job.h"
#include "cli/site/site_compose.h"
#include "cli/show.h"

#include "base/mem.h"
#include "outline/outline.h"
#include "policy/foretell.h"
#include "cli/text.h"
#include "cli/watch/watch.h"
#include "policy/guard.h"
#include "policy/sites.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* One thing to be foretold, and how the same is ordered. */
struct wish {
	struct model *m;
	struct command order;		/* kind _INVALID: none */
	VEC(uint32_t) lost;
	enum method method;		/* of --apply */
	json_t *params;
	struct reply stamp;		/* what the agent knew that gave the outline; of a file nobody knows */
};

static void wish_clear(struct wish *w)
{
	command_free(&w->order);
	model_free(w->m);
	vec_free(&w->lost);
	json_decref(w->params);
}

/* ---- the outline ---- */

/* @about: NULL for the whole outline, else as for plan_model_about. */
static int ask_outline(struct cli *cli, const char *about, struct buf *ret, struct reply *ret_stamp)
{
	struct reply r;
	json_t *filter = about ? json_pack("{s:b, s:s*}", "brief", 1, "guest", *about ? about : NULL) : NULL;
	int rc = cli_call_filtered(cli, METHOD_OUTLINE, filter, &r);
	char *text = rc ? NULL : json_dumps(r.result, JSON_COMPACT);

	if (rc == 0 && r.index)
		cli_warn_old(cli, &r);
	if (text)
		buf_str(ret, text);
	free(text);
	*ret_stamp = r;
	ret_stamp->root = ret_stamp->result = NULL;
	reply_clear(&r);
	return rc;
}

/* In place of those in force. */
static int take_rules(struct cli *cli, struct model *m)
{
	struct buf text = { 0 };
	int rc = plan_read_policy(cli, cli->options[OPT_RULES], m, POLICY_TRIED, &text);

	vec_push(&m->policies, (struct policy_version){ .index = m->index, .text = buf_take(&text) });
	return rc ? rc : model_take_rules(m) == 0 ? 0 : EXIT_USAGE;
}

static int load_model(struct cli *cli, const char *about, struct model **ret, struct reply *ret_stamp)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const char *from = cli->options[OPT_FROM];
	struct err err;
	int rc = from ? cli_read_file(cli, from, OUTLINE_BYTES_MAX, &text) : ask_outline(cli, about, &text, ret_stamp);

	if (rc)
		return rc;
	if (outline_in(buf_cstr(&text), text.len, ret, &err) < 0)
		return cli_error(cli, from ? EXIT_USAGE : 1, "%s%s%s", from ? from : "", from ? ": " : "", err.text);
	if (!from && (*ret)->index == 0)
		return cli_error(cli, reply_exit_code(REPLY_NOT_QUORATE), "this node is in no cluster yet; see `domus status`");
	if (from)
		*ret_stamp = (struct reply){ .index = (*ret)->index, .age_ms = -1 };
	/* An outline has the time of the last entry, which is long ago in a quiet cluster. */
	if (ret_stamp->now_us > (*ret)->time_us)
		(*ret)->time_us = ret_stamp->now_us;
	return cli->options[OPT_RULES] ? take_rules(cli, *ret) : 0;
}

static int read_model(struct cli *cli, const char *about, struct model **ret, struct reply *ret_stamp)
{
	_cleanup_(model_freep) struct model *m = NULL;
	int rc = load_model(cli, about, &m, ret_stamp);

	if (rc == 0)
		*ret = TAKE_PTR(m);
	return rc;
}

int plan_model(struct cli *cli, struct model **ret, struct reply *ret_stamp)
{
	return read_model(cli, NULL, ret, ret_stamp);
}

/* Other rules are checked against the names and facts of all guests. */
int plan_model_about(struct cli *cli, const char *guest, struct model **ret, struct reply *ret_stamp)
{
	return read_model(cli, cli->options[OPT_RULES] ? NULL : guest, ret, ret_stamp);
}

static int export_outline(struct cli *cli)
{
	struct reply r;
	int rc = cli_call(cli, METHOD_OUTLINE, NULL, &r);

	if (rc == 0)
		cli_warn_old(cli, &r);
	if (rc == 0 && !cli_json(cli, &r)) {
		json_dumpf(r.result, cli->io->out, JSON_INDENT(1) | JSON_SORT_KEYS | JSON_ENSURE_ASCII);
		fputc('\n', cli->io->out);
	}
	reply_clear(&r);
	return rc;
}

static int run_export(struct cli *cli)
{
	if (!cli->n_args)
		return export_outline(cli);
	if (cli->n_args != 2 || strcmp(cli->args[0], "site") != 0)
		return cli_error(cli, EXIT_USAGE, "usage: domus export [site DIRECTORY]");
	return site_export(cli, cli->args[1]);
}

/* ---- what it looks like ---- */

static const char *step_verb(const struct foretold_step *s)
{
	switch (s->kind) {
	case CMD_GUEST_START: return "start";
	case CMD_GUEST_STOP: return "stop";
	case CMD_MOVE_BEGIN: return "migrate";
	case CMD_FENCE: return "fence";
	case CMD_GUARD_EXPIRED: return "expire";
	default: return "?";
	}
}

/* "n1 -> n2", "n2", "-" */
static void cell_places(struct text_table *t, const struct model *m, uint32_t from, uint32_t to)
{
	if (from && to && from != to)
		text_cellf(t, "%s -> %s", model_node_name(m, from), model_node_name(m, to));
	else
		text_cell(t, from || to ? model_node_name(m, from ? from : to) : "");
}

static void cell_time(struct text_table *t, int64_t us)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	if (us != INT64_MAX)
		text_duration(&text, us);
	text_cell(t, buf_cstr(&text));
}

static void put_range(struct buf *out, int64_t us, int64_t low_us, int64_t high_us)
{
	text_duration(out, us);
	buf_str(out, " (");
	text_duration(out, low_us);
	buf_str(out, " to ");
	text_duration(out, high_us);
	buf_str(out, ")");
}

static void cell_down(struct text_table *t, const struct foretold_guest *g)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	if (!g->left && g->down_us)
		put_range(&text, g->down_us, g->down_low_us, g->down_high_us);
	if (text.len && g->boot_us) {
		buf_str(&text, ", then boots for ");
		text_duration(&text, g->boot_us);
	}
	text_cell(t, buf_cstr(&text));
}

static void show_steps(struct cli *cli, const struct wish *w, const struct foretold *f)
{
	static const char *const headers[] = { "AFTER", "STEP", "WHAT", "WHERE", "DONE AFTER", "WHY", NULL };
	struct text_table t = text_table(headers);
	const struct foretold_step *s;

	vec_each(s, &f->steps) {
		cell_time(&t, s->begins_us);
		text_cell(&t, step_verb(s));
		text_cell(&t, s->subject);
		cell_places(&t, w->m, s->from, s->to);
		cell_time(&t, s->ends_us);
		text_cellf(&t, "%s%s", s->anyway ? "anyway: " : "", s->cause);
	}
	if (f->steps.n)
		text_table_print(&t, cli->io->out);
	else
		fputs("nothing would be started or moved\n", cli->io->out);
	text_table_free(&t);
}

/* Guests that would not be as they should. */
struct left {
	size_t down, stay;
};

static struct left count_left(const struct foretold *f)
{
	const struct foretold_guest *g;
	struct left n = { 0 };

	vec_each(g, &f->guests) {
		n.stay += g->stays;
		n.down += g->left && !g->stays;
	}
	return n;
}

/* An outline of another program has no reasons. */
static const char *what_is_in_the_way(const struct foretold_guest *g)
{
	if (!g->left && !g->stays)
		return "";
	if (g->stays && g->manager != MANAGER_DOMUS)
		return "Domus moves only the guests that it manages";
	if (!g->why[0] && g->state == GUEST_IO_ERROR)
		return "its disk has failed";
	return !g->why[0] && g->state == GUEST_HELD ? "it is held after too many failures" : g->why;
}

static void show_foretold_guests(struct cli *cli, const struct wish *w, const struct foretold *f, bool with_why)
{
	static const char *const all[] = { "GUEST", "WHERE", "IN THE END", "DOWN FOR", "BLOCKED BY", NULL };
	static const char *const without[] = { "GUEST", "WHERE", "IN THE END", "DOWN FOR", NULL };
	struct text_table t = text_table(with_why ? all : without);
	const struct foretold_guest *g;

	vec_each(g, &f->guests) {
		text_cell(&t, g->name);
		if (g->before && !g->after)
			text_cellf(&t, "%s -> -", model_node_name(w->m, g->before));
		else
			cell_places(&t, w->m, g->before, g->after);
		if (g->manager == MANAGER_DOMUS)
			text_cell(&t, guest_state_text(g->state));
		else
			text_cellf(&t, "%s, managed by %s", guest_state_text(g->state), manager_text(g->manager));
		cell_down(&t, g);
		if (with_why)
			text_cell(&t, what_is_in_the_way(g));
	}
	if (f->guests.n) {
		fputc('\n', cli->io->out);
		text_table_print(&t, cli->io->out);
	}
	text_table_free(&t);
}

static void add_count(struct buf *out, size_t n, const char *what, const char *rest)
{
	if (n)
		buf_printf(out, "%s%zu %s%s%s", out->len ? "; " : "", n, what, n == 1 ? "" : "s", rest);
}

static bool has_guards(const struct model *m)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (guard_proves(n))
			return true;
	return false;
}

static void show_majority(struct cli *cli, const struct model *m, const struct majority *v)
{
	if (!v->missing)
		return;
	fprintf(cli->io->out, "\nthe majority would be missing: %u of %u votes are needed, %u would be left\n", v->needed, v->voters, v->left);
	if (v->left)
		fprintf(cli->io->out, "guests on the other nodes would %s no guest would be started, moved or stopped, and no node fenced,\nuntil enough nodes are back, or you verify that they are off and run `domus ledger force`\n",
			has_guards(m) ? "be frozen where a guard is armed;" : "run on, but");
}

static void show_foretold(struct cli *cli, const struct wish *w, const struct foretold *f)
{
	_cleanup_(buf_free) struct buf sum = { 0 };
	struct left left = count_left(f);

	show_steps(cli, w, f);
	show_foretold_guests(cli, w, f, left.down || left.stay);
	add_count(&sum, f->steps.n, "step", " in about ");
	if (f->steps.n)
		put_range(&sum, f->ends_us, f->ends_low_us, f->ends_high_us);
	if (f->steps.n && f->guessed)
		buf_str(&sum, ", partly guessed");
	add_count(&sum, left.down, "guest", " would be down");
	add_count(&sum, left.stay, "guest", " would stay on a drained node");
	if (!f->at_rest)
		buf_printf(&sum, "%sit would not settle within a day", sum.len ? "; " : "");
	if (sum.len)
		fprintf(cli->io->out, "\n%s\n", buf_cstr(&sum));
	show_majority(cli, w->m, &f->majority);
}

static json_t *node_or_null(const struct model *m, uint32_t node)
{
	return node ? json_string(model_node_name(m, node)) : json_null();
}

static json_t *ms_or_null(int64_t us)
{
	return us == INT64_MAX ? json_null() : json_integer(us / US_PER_MS);
}

static json_t *step_json(const struct model *m, const struct foretold_step *s)
{
	return json_pack("{s:s, s:s, s:o, s:o, s:o, s:o, s:b, s:s}", "step", step_verb(s), "subject", s->subject, "from",
			 node_or_null(m, s->from), "to", node_or_null(m, s->to), "begins_ms", ms_or_null(s->begins_us), "ends_ms",
			 ms_or_null(s->ends_us), "anyway", (int)s->anyway, "why", s->why);
}

static json_t *guest_json(const struct model *m, const struct foretold_guest *g)
{
	return json_pack("{s:s, s:o, s:o, s:s, s:b, s:b, s:o, s:s, s:s, s:o, s:o, s:o}", "name", g->name, "before", node_or_null(m, g->before), "after",
			 node_or_null(m, g->after), "state", guest_state_text(g->state), "left", (int)g->left, "stays", (int)g->stays, "down_ms",
			 ms_or_null(g->left ? INT64_MAX : g->down_us), "why", g->why, "manager", manager_text(g->manager),
			 "down_low_ms", ms_or_null(g->left ? INT64_MAX : g->down_low_us),
			 "down_high_ms", ms_or_null(g->left ? INT64_MAX : g->down_high_us), "boot_ms", ms_or_null(g->boot_us ?: INT64_MAX));
}

static void print_json(struct cli *cli, const struct wish *w, const struct foretold *f)
{
	json_t *steps = json_array(), *guests = json_array(), *all;
	const struct foretold_guest *g;
	const struct foretold_step *s;

	vec_each(s, &f->steps)
		json_array_append_new(steps, step_json(w->m, s));
	vec_each(g, &f->guests)
		json_array_append_new(guests, guest_json(w->m, g));
	all = json_pack("{s:b, s:o, s:o, s:o, s:b, s:o, s:o, s:b}", "at_rest", (int)f->at_rest, "ends_ms", ms_or_null(f->ends_us), "steps", steps,
			"guests", guests, "majority", (int)!f->majority.missing,
			"ends_low_ms", ms_or_null(f->ends_low_us), "ends_high_ms", ms_or_null(f->ends_high_us), "guessed", (int)f->guessed);
	cli_print_json(cli, &w->stamp, all);
	json_decref(all);
}

/* ---- doing it ---- */

/* The index goes with the order: if anything has changed since, what was foretold would not come, and nothing is done. */
static int apply(struct cli *cli, struct wish *w)
{
	struct reply r;
	int rc;

	json_object_set_new(w->params, "as_of", json_integer((json_int_t)w->m->index));
	rc = cli_call(cli, w->method, json_incref(w->params), &r);
	if (rc == 0 && !cli_flag(cli, OPT_JSON))
		fputs("requested; see `domus events --follow`\n", cli->io->out);
	reply_clear(&r);
	return rc;
}

/* An outline has too little of the volumes to follow a storage migration. */
static void warn_of_storage_migrations(struct cli *cli, const struct model *m)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (g->wants_move && sites_out_of_reach(m, g, g->wanted_node))
			cli_error(cli, 0,
				  "%s is migrating to %s with its disks, which this plan ignores",
				  g->name, model_node_name(m, g->wanted_node));
}

static int tell(struct cli *cli, struct wish *w)
{
	struct whatif what = { .orders = &w->order, .n_orders = w->order.kind != COMMAND_KIND_INVALID, .lost = w->lost.v,
			       .n_lost = w->lost.n };
	struct foretold f;
	struct err err;
	struct left left;

	warn_of_storage_migrations(cli, w->m);
	if (foretell(w->m, &ha_conf_default, w->m->time_us, &what, &f, &err) < 0)
		return cli_error(cli, reply_exit_code(reply_code_of_errno(err.code)), "%s", err.text);
	if (w->order.kind == CMD_NODE_SHUTDOWN)	/* once the host is off */
		f.majority = majority_without(w->m, &w->order.node, 1);
	if (cli_flag(cli, OPT_JSON))
		print_json(cli, w, &f);
	else
		show_foretold(cli, w, &f);
	left = count_left(&f);
	foretold_free(&f);
	if (cli_flag(cli, OPT_APPLY))
		return apply(cli, w);
	return left.down || left.stay || (w->lost.n && f.majority.missing) ? EXIT_REFUSED : 0;
}

/* ---- verbs ---- */

static uint32_t find_node(struct cli *cli, const struct model *m, const char *name)
{
	const struct node *n = model_node_named(m, name);

	if (!n)
		cli_error(cli, 0, "%s: no such node; see `domus node list`", name);
	return n ? n->id : 0;
}

static int wish_node(struct cli *cli, struct wish *w, const char *name, const char *key)
{
	if (!name)
		return 0;
	w->order.node = find_node(cli, w->m, name);
	json_object_set_new(w->params, key, json_string(name));
	return w->order.node ? 0 : reply_exit_code(REPLY_NOT_FOUND);
}

static int wish_guest(struct cli *cli, struct wish *w)
{
	if (STRCPY(w->order.name, cli->args[0]) < 0)
		return cli_error(cli, reply_exit_code(REPLY_NOT_FOUND), "%s: no such guest; see `domus guest list`", cli->args[0]);
	json_object_set_new(w->params, "name", json_string(cli->args[0]));
	return 0;
}

static int wish_drain(struct cli *cli, struct wish *w)
{
	w->order.kind = CMD_NODE_DRAIN;
	w->method = METHOD_NODE_DRAIN;
	return wish_node(cli, w, cli->args[0], "node");
}

static int wish_shutdown(struct cli *cli, struct wish *w)
{
	w->order.kind = CMD_NODE_SHUTDOWN;
	w->order.ok = cli_flag(cli, OPT_STOP);
	w->method = METHOD_NODE_SHUTDOWN;
	json_object_set_new(w->params, "stop", json_boolean(w->order.ok));
	return wish_node(cli, w, cli->args[0], "node");
}

static int wish_start(struct cli *cli, struct wish *w)
{
	int rc = wish_guest(cli, w);

	w->order.kind = CMD_GUEST_WANT;
	w->order.desired = DESIRED_RUNNING;
	w->order.ok = cli_flag(cli, OPT_FORCE);
	json_object_set_new(w->params, "force", json_boolean(w->order.ok));
	w->method = METHOD_GUEST_START;
	return rc ? rc : wish_node(cli, w, cli->options[OPT_ON], "on");
}

static int wish_migrate(struct cli *cli, struct wish *w)
{
	int rc = wish_guest(cli, w);

	w->order.kind = CMD_GUEST_MIGRATE;
	w->order.ok = cli_flag(cli, OPT_FORCE);
	if (w->order.ok)
		json_object_set_new(w->params, "force", json_true());
	w->method = METHOD_GUEST_MIGRATE;
	return rc ? rc : wish_node(cli, w, cli->n_args > 1 ? cli->args[1] : NULL, "to");
}

/* Names, by commas. */
static int wish_fail(struct cli *cli, struct wish *w)
{
	_cleanup_(mem_freep) char *names = mem_strdup(cli->args[0]);
	char *rest = names, *name;

	while ((name = strsep(&rest, ","))) {
		uint32_t node = find_node(cli, w->m, name);

		if (!node)
			return reply_exit_code(REPLY_NOT_FOUND);
		vec_push(&w->lost, node);
	}
	return 0;
}

static int wish_policy(struct cli *cli, struct wish *w)
{
	struct buf text = { 0 };
	int rc = plan_read_policy(cli, cli->args[0], w->m, cli_flag(cli, OPT_APPLY) ? POLICY_APPLIED : POLICY_PLANNED, &text);

	if (rc == 0 && cli_flag(cli, OPT_APPLY) && !plan_confirm_removal(cli, w->m, &text))
		rc = cli_error(cli, EXIT_REFUSED, "plan policy: cancelled; the rules are unchanged");
	w->order.kind = CMD_POLICY_SET;
	w->order.policy = buf_take(&text);
	w->order.ok = cli_flag(cli, OPT_FORCE);
	w->method = METHOD_POLICY_SET;
	json_object_set_new(w->params, "text", json_string(w->order.policy));
	json_object_set_new(w->params, "force", json_boolean(w->order.ok));
	return rc;
}

static int run(struct cli *cli, const char *about, int (*make)(struct cli *, struct wish *))
{
	struct wish w = { .order.kind = COMMAND_KIND_INVALID, .params = json_object() };
	int rc = plan_model_about(cli, about, &w.m, &w.stamp);

	if (rc == 0)
		rc = make(cli, &w);
	if (rc == 0)
		rc = tell(cli, &w);
	wish_clear(&w);
	return rc;
}

static int run_drain(struct cli *cli)
{
	return run(cli, "", wish_drain);
}

static int run_shutdown(struct cli *cli)
{
	return run(cli, "", wish_shutdown);
}

static int run_fail(struct cli *cli)
{
	return run(cli, "", wish_fail);
}

static int run_start(struct cli *cli)
{
	return run(cli, cli->args[0], wish_start);
}

static int run_migrate(struct cli *cli)
{
	return run(cli, cli->args[0], wish_migrate);
}

static int run_policy(struct cli *cli)
{
	return run(cli, NULL, wish_policy);
}

const struct cli_verb cli_plan_verbs[] = {
	{ "drain", "NODE", 1, 1, OPT(FROM) | OPT(RULES) | OPT(APPLY) | OPT(CURRENT), "preview draining a node", run_drain, 0 },
	{ "shutdown", "NODE", 1, 1, OPT(STOP) | OPT(FROM) | OPT(RULES) | OPT(APPLY) | OPT(CURRENT), "preview shutting a node down",
	  run_shutdown, 0 },
	{ "fail", "NODE[,NODE]...", 1, 1, OPT(FROM) | OPT(RULES) | OPT(CURRENT), "preview the failure of these nodes", run_fail, 0 },
	{ "start", "GUEST", 1, 1, OPT(ON) | OPT(FORCE) | OPT(FROM) | OPT(RULES) | OPT(APPLY) | OPT(CURRENT), "show where a guest would start", run_start, 0 },
	{ "migrate", "GUEST [NODE]", 1, 2, OPT(FORCE) | OPT(FROM) | OPT(RULES) | OPT(APPLY) | OPT(CURRENT), "show where a guest would migrate, and how long that takes",
	  run_migrate, 0 },
	{ "policy", "FILE", 1, 1, OPT(FORCE) | OPT(FROM) | OPT(APPLY) | OPT(CURRENT), "show which guests other rules would move", run_policy, 0 },
	{ "balance", "", 0, 0, OPT(RULES) | OPT(CURRENT), "show which guests would move for their measured load", plan_balance_run, 0 },
	{ "job", "JOB", 1, 1, OPT(CURRENT), "show a job's next times, and what a run would do now", job_plan, 0 },
	{ "history", "", 0, 0, OPT(FROM) | OPT(CURRENT), "compare recent predictions with the actual times", plan_history_run, 0 },
	{ 0 }
};

const struct cli_verb cli_export_verbs[] = {
	{ "", "[site DIRECTORY]", 0, 2, OPT(CURRENT), "export the cluster as JSON for plan --from, or as files for apply", run_export, 0 },
	{ 0 }
};
