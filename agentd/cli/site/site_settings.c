/* SPDX-License-Identifier: Apache-2.0
 * A site's facts, fence devices, recipients of alerts, timing profile and guard. */
#include "site_plan.h"

#include "cli/pairs.h"

#include "spec/spec.h"
#include "policy/fact.h"
#include "policy/timing.h"

#include <unistd.h>

/* Sets or unsets one NAME=VALUE in @have, and appends a line if that is a change. */
static int compare_fact(struct statement *s, const char *word, facts *have, struct buf *out)
{
	_cleanup_(mem_freep) char *name = mem_strndup(word, strcspn(word, "="));
	const char *value = strchr(word, '=');
	const struct fact *old = fact_find(have, name);
	struct fact wanted;
	struct err err;

	if (!value++)
		return cli_error(&s->cli, EXIT_USAGE, "%s: expected NAME=VALUE", word);
	if (!strcmp(s->kind, "fact") && spec_has_key(name))
		return cli_error(&s->cli, EXIT_USAGE,
				 "%s is a key of the definition; put it in the line `guest %s`",
				 name, s->cli.args[0]);
	if (fact_parse(name, *value ? value : "x", &wanted, &err) < 0)
		return cli_error(&s->cli, EXIT_USAGE, "%s", err.text);
	if (*value ? old && fact_equal(old, &wanted) : !old)
		return 0;
	buf_printf(out, "%s %s -> %s\n", name, old ? fact_show(old).text : "(none)",
		   *value ? value : "(none)");
	if (*value)
		fact_set(have, &wanted, NULL);
	else
		fact_unset(have, name);
	return 0;
}

static int compare_facts(struct site_plan *p, struct statement *s, facts *have, const char *noun,
			 const char *verb)
{
	_cleanup_(buf_free) struct buf lines = { 0 };
	struct site_change *c;
	int ret = 0;

	for (int i = 1; ret == 0 && i < s->cli.n_args; i++)
		ret = compare_fact(s, s->cli.args[i], have, &lines);
	if (ret || !lines.len)
		return ret;
	c = site_add(p, SITE_CHANGE, s->kind, s->cli.args[0], NULL);
	buf_str(&c->details, lines.data);
	site_say(c, noun, verb, NULL);
	site_pass(c, s, 0, 0);
	return 0;
}

int site_lacks(struct site_plan *p, const struct statement *s, const char *what)
{
	const struct statement *guest = site_find(p->site, "guest", s->cli.args[0]);

	if (!strcmp(what, "guest") && guest) /* it is to be absent, or has an obstacle already */
		return 0;
	site_add(p, SITE_OBSTACLE, s->kind, s->cli.args[0],
		 "there is no %s of this name: correct %s", what, s->place);
	return 0;
}

int site_plan_node(struct site_plan *p, struct statement *s)
{
	struct node *n = model_node_named(p->model, s->cli.args[0]);

	return n ? compare_facts(p, s, &n->facts, "node", "set") : site_lacks(p, s, "node");
}

int site_plan_fact(struct site_plan *p, struct statement *s)
{
	struct guest *g = model_guest(p->model, s->cli.args[0]);

	return g ? compare_facts(p, s, &g->facts, "guest", "fact") : site_lacks(p, s, "guest");
}

/* The agent tells no value of a parameter, and tells only root whether they are right. */
static int compare_params(struct site_plan *p, struct statement *s, const char *whose,
			  struct buf *out)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	json_t *params, *key;
	size_t i;
	int ret;

	if (!p->is_root) {
		site_add(p, SITE_OTHER, s->kind, s->cli.args[0],
			 "only root can compare its parameters");
		return 0;
	}
	ret = pairs_take(&s->cli, 2, &params);
	if (ret == 0)
		ret = cli_call(p->cli, METHOD_PARAMS_DIFF,
			       json_pack("{s:s, s:o}", whose, s->cli.args[0], "params", params),
			       &r);
	json_array_foreach(r.result, i, key)
		buf_printf(out, "%s%s", i ? ", " : "parameters: ", json_string_value(key) ?: "?");
	buf_str(out, i ? "\n" : "");
	return ret;
}

static void set(struct site_plan *p, struct statement *s, bool is_new, const struct buf *lines)
{
	struct site_change *c;

	if (!lines->len)
		return;
	c = site_add(p, is_new ? SITE_ADD : SITE_CHANGE, s->kind, s->cli.args[0], NULL);
	buf_str(&c->details, lines->data);
	site_say(c, s->kind, "set", NULL);
	site_pass(c, s, 0, OPT(POWER_ON) | OPT(FORCE));
}

static void compare_word(const char *has, const char *wanted, struct buf *out)
{
	if (strcmp(has, wanted))
		buf_printf(out, "%s%s%s\n", has, *has ? " -> " : "", *wanted ? wanted : "none");
}

int site_plan_fence(struct site_plan *p, struct statement *s)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	_cleanup_(buf_free) struct buf lines = { 0 };
	const char *agent = strcmp(s->cli.args[1], "none") ? s->cli.args[1] : "";
	bool power_on = cli_flag(&s->cli, OPT_POWER_ON);
	int ret = cli_call(p->cli, METHOD_FENCE_LIST, NULL, &r);
	const json_t *device = cli_member(r.result, "node", s->cli.args[0]);

	if (ret || !device)
		return ret ?: site_lacks(p, s, "node");
	compare_word(cli_str(device, "agent"), agent, &lines);
	if (*agent && power_on != cli_bool(device, "power_on"))
		buf_printf(&lines, "%s --power-on\n", power_on ? "with" : "without");
	if (*agent)
		ret = compare_params(p, s, "node", &lines);
	if (ret == 0)
		set(p, s, !*cli_str(device, "agent"), &lines);
	return ret;
}

int site_plan_alert(struct site_plan *p, struct statement *s)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	_cleanup_(buf_free) struct buf lines = { 0 };
	const char *name = s->cli.args[0];
	int ret = cli_call(p->cli, METHOD_ALERT_LIST, NULL, &r);
	const json_t *recipient = cli_member(r.result, "name", name);

	if (ret)
		return ret;
	if (!strcmp(s->cli.args[1], "absent")) {
		if (recipient)
			site_say(site_add(p, SITE_REMOVE, "alert", name, NULL), "alert", "remove",
				 name, NULL);
		return 0;
	}
	compare_word(cli_str(recipient, "program"), s->cli.args[1], &lines);
	ret = compare_params(p, s, "name", &lines);
	if (ret == 0)
		set(p, s, !recipient, &lines);
	return ret;
}

int site_plan_guard(struct site_plan *p, struct statement *s)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	bool on = !strcmp(s->cli.args[0], "on"), softdog = cli_flag(&s->cli, OPT_SOFTDOG);
	struct site_change *c;
	int ret;

	if (!on && (softdog || strcmp(s->cli.args[0], "off")))
		return cli_error(&s->cli, EXIT_USAGE,
				 "expected `guard on [--softdog]` or `guard off`");
	ret = cli_call(p->cli, METHOD_GUARD_STATUS, NULL, &r);
	if (ret ||
	    (on == cli_bool(r.result, "on") && (!on || softdog == cli_bool(r.result, "softdog"))))
		return ret;
	c = site_add(p, SITE_CHANGE, "guard", "", "%s%s -> %s%s",
		     cli_bool(r.result, "on") ? "on" : "off",
		     cli_bool(r.result, "softdog") ? " --softdog" : "", s->cli.args[0],
		     softdog ? " --softdog" : "");
	site_say(c, "guard", NULL);
	site_pass(c, s, 0, OPT(SOFTDOG));
	c->speaks = on;
	return 0;
}

/* Steady is committed before the token rises, so a short token may be an interrupted change. */
int site_plan_timing(struct site_plan *p, struct statement *s)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	enum profile profile = profile_parse(s->cli.args[0]);
	struct site_change *c;
	bool same, short_token;
	int ret;

	if (profile == PROFILE_INVALID)
		return cli_error(&s->cli, EXIT_USAGE, "expected `timing steady` or `timing fast`");
	ret = cli_call(p->cli, METHOD_CLUSTER_TIMING, NULL, &r);
	same = ret == 0 && !strcmp(cli_str(r.result, "profile"), s->cli.args[0]);
	short_token = profile == PROFILE_STEADY && !cli_flag(&s->cli, OPT_KEEP_TOKEN) &&
		      cli_int(r.result, "token_ms") < timing_of(profile)->token_ms;
	if (ret || (same && !short_token))
		return ret;
	c = site_add(p, SITE_CHANGE, "timing", "", "%s%s -> %s", cli_str(r.result, "profile"),
		     same ? " with a short token" : "", s->cli.args[0]);
	site_say(c, "cluster", "timing", NULL);
	site_pass(c, s, 0, OPT(KEEP_TOKEN));
	return 0;
}
