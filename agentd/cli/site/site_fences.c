/* SPDX-License-Identifier: Apache-2.0
 * A site's further fence devices, and the tuning of fencing. */
#include "site_plan.h"

#include "cli/fence/fence_levels.h"
#include "cli/pairs.h"

#include "policy/text.h"

#include <unistd.h>

/* A node's devices, and the statements about its further ones. Both count from 1; the first device is `fence`. */
struct devices {
	const char *node;
	const json_t *existing;
	struct statement *wanted[MODEL_DEVICES_MAX];
	size_t n_wanted;
	bool is_there[MODEL_DEVICES_MAX];                       /* of @wanted */
	bool stays[MODEL_DEVICES_MAX], goes[MODEL_DEVICES_MAX]; /* of @existing */
};

static int gather(struct site_plan *p, struct devices *d)
{
	struct statement *const *s;

	vec_each(s, &p->site->statements) {
		struct cli *cli = &(*s)->cli;

		if (strcmp((*s)->kind, "fence-device") != 0 || strcmp(cli->args[0], d->node) != 0)
			continue;
		if (fence_level(cli->args[1]) < 0)
			return cli_error(cli, EXIT_USAGE, "%s: a level is 1 to 9, or fabric",
					 cli->args[1]);
		if (d->n_wanted == MODEL_DEVICES_MAX - 1)
			return cli_error(cli, EXIT_USAGE, "a node has at most %d fence devices",
					 MODEL_DEVICES_MAX);
		d->wanted[d->n_wanted++] = *s;
	}
	return 0;
}

/* The first existing device of the statement's level and agent that is not spoken for; 0: none. @params NULL: with any. */
static size_t find_free(struct site_plan *p, const struct devices *d, const struct statement *s,
			const json_t *params)
{
	const json_t *secrets = json_object_get(p->configuration, "secrets");

	for (size_t i = 1; i < json_array_size(d->existing) && i < MODEL_DEVICES_MAX; i++) {
		const json_t *device = json_array_get(d->existing, i),
			     *values = json_object_get(secrets,
						       SAY("fence-", d->node, "-", NUM(i + 1)));

		if (!d->stays[i] && !d->goes[i] &&
		    cli_int(device, "level") == fence_level(s->cli.args[1]) &&
		    !strcmp(cli_str(device, "agent"), s->cli.args[2]) &&
		    (!params || json_equal(params, values)))
			return i;
	}
	return 0;
}

static int match(struct site_plan *p, struct devices *d)
{
	for (size_t i = 0; i < d->n_wanted; i++) {
		json_auto_t *params = NULL;
		int ret = pairs_take(&d->wanted[i]->cli, 3, &params);
		size_t found = ret ? 0 : find_free(p, d, d->wanted[i], params);

		if (ret)
			return ret;
		d->stays[found] = d->is_there[i] = found != 0;
	}
	for (size_t i = 0; i < d->n_wanted; i++)
		if (!d->is_there[i])
			d->goes[find_free(p, d, d->wanted[i], NULL)] = true;
	return 0;
}

/* Later devices move up when one is removed, so the last goes first. */
static void add_changes(struct site_plan *p, const struct devices *d)
{
	for (size_t i = json_array_size(d->existing); i-- > 1;) {
		const char *agent = cli_str(json_array_get(d->existing, i), "agent");

		if (i < MODEL_DEVICES_MAX && d->goes[i])
			site_say(site_add(p, SITE_REMOVE, "fence-device", d->node,
					  "device %zu, %s, has other parameters", i + 1, agent),
				 "fence", "remove", d->node, NUM(i + 1), NULL);
		else if (i < MODEL_DEVICES_MAX && !d->stays[i])
			site_add(p, SITE_DIFFERS, "fence-device", d->node,
				 "no line names its device %zu, %s, which stays", i + 1, agent);
	}
	for (size_t i = 0; i < d->n_wanted; i++) {
		const struct statement *s = d->wanted[i];
		struct site_change *c;

		if (d->is_there[i])
			continue;
		c = site_add(p, SITE_ADD, "fence-device", d->node, "%s at level %s", s->cli.args[2],
			     s->cli.args[1]);
		site_say(c, "fence", "add", NULL);
		site_pass(c, s, 0, OPT(FORCE));
	}
}

/* A node's first statement plans for all of them. */
int site_plan_fence_device(struct site_plan *p, struct statement *s)
{
	struct devices d = { .node = s->cli.args[0] };
	int ret = gather(p, &d);

	if (ret || d.wanted[0] != s)
		return ret;
	if (!model_node_named(p->model, d.node))
		return site_lacks(p, s, "node");
	if (!p->is_root) {
		site_add(p, SITE_OTHER, s->kind, d.node, "only root can compare them");
		return 0;
	}
	ret = site_fetch_configuration(p);
	d.existing = json_object_get(
		cli_member(json_object_get(json_object_get(p->configuration, "configuration"),
					   "nodes"),
			   "name", d.node),
		"devices");
	ret = ret ?: match(p, &d);
	if (ret == 0)
		add_changes(p, &d);
	return ret;
}

int site_plan_fence_tune(struct site_plan *p, struct statement *s)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	_cleanup_(buf_free) struct buf lines = { 0 };
	json_auto_t *wanted = json_object();
	const char *node = s->cli.args[0], *key;
	struct site_change *c;
	json_t *value;
	int ret = 0;

	if (!model_node_named(p->model, node))
		return site_lacks(p, s, "node");
	for (int i = 1; ret == 0 && i < s->cli.n_args; i++)
		ret = fence_take_setting(&s->cli, s->cli.args[i], wanted);
	ret = ret ?: cli_call(p->cli, METHOD_FENCE_SHOW, json_pack("{s:s}", "node", node), &r);
	json_object_foreach(wanted, key, value)
		if (!json_equal(value, json_object_get(r.result, key)))
			buf_printf(&lines, "%.*s %d -> %d\n", (int)strcspn(key, "_"), key,
				   (int)cli_int(r.result, key), (int)json_integer_value(value));
	if (ret || !lines.len)
		return ret;
	c = site_add(p, SITE_CHANGE, s->kind, node, NULL);
	buf_str(&c->details, lines.data);
	site_say(c, "fence", "tune", NULL);
	site_pass(c, s, 0, 0);
	return 0;
}
