/* SPDX-License-Identifier: Apache-2.0
 * domus node set and guest set: what is known of them beside their records. */
#include "cli/show.h"

#include "facts.h"

#include "base/buf.h"
#include "base/hosts.h"
#include "base/mem.h"

#include <string.h>

/* "name=value" into @facts; the agent judges both. */
static int take(struct cli *cli, const char *arg, json_t *facts)
{
	const char *eq = strchr(arg, '=');
	char name[64];

	if (!eq || eq == arg || (size_t)(eq - arg) >= sizeof(name))
		return cli_error(cli, EXIT_USAGE, "set: %s: expected NAME=VALUE, or NAME= to remove a fact", arg);
	snprintf(name, sizeof(name), "%.*s", (int)(eq - arg), arg);
	if (json_object_set_new(facts, name, json_string(eq + 1)) < 0)
		return cli_error(cli, EXIT_USAGE, "set: %s: not UTF-8", name);
	return 0;
}

/* Rules may select by such a fact, so it is stored. But the person may have meant the machine's size. */
static void warn_of_sizes(struct cli *cli, const char *what, const json_t *facts)
{
	static const char *const sizes[] = { "memory", "memory_mib", "mem", "ram", "cpu", "cpus", "vcpu", "cores" };

	for (size_t i = 0; i < ARRAY_SIZE(sizes); i++)
		if (strspn(cli_str(facts, sizes[i]), "0123456789"))
			cli_error(cli, 0, "%s is only a fact for rules, and does not change what %s has: %s", sizes[i], cli->args[0],
				  strcmp(what, "node") ? "see `domus guest set --help`" : "see overcommit in domus-rules(5)");
}

static bool is_bad_address(const char *text)
{
	return *text && !hosts_is_address(text);
}

static void warn_of_drbd(struct cli *cli, json_t *facts)
{
	const char *address = cli_str(facts, "drbd_address");

	if (is_bad_address(address))
		cli_error(cli, 0, "%s is not an IP address, so DRBD stays on the ring's link", address);
}

static void warn_of_migration(struct cli *cli, json_t *facts)
{
	const char *name, *address = cli_str(facts, "migration_address");
	json_t *value;

	if (is_bad_address(address))
		cli_error(cli, 0, "%s is not an IP address, so migrations to %s will fail", address, cli->args[0]);
	json_object_foreach(facts, name, value)
		if (*cli_str(facts, name) && strstr(name, "migrat") && strcmp(name, "migration_address") && strcmp(name, "migration_plain"))
			cli_error(cli, 0, "migrations ignore %s; they use only migration_address and migration_plain", name);
}

int facts_set(struct cli *cli, const char *what)
{
	json_t *facts = json_object();
	char done[160];
	int ret = 0;

	if (strpbrk(cli->args[0], "*?") && strcmp(what, "node"))
		ret = cli_error(cli, EXIT_USAGE, "guest %s takes one guest, and no pattern", cli->verb->name);
	for (int i = 1; i < cli->n_args && ret == 0; i++)
		ret = take(cli, cli->args[i], facts);
	if (ret) {
		json_decref(facts);
		return ret;
	}
	snprintf(done, sizeof(done), "set the facts of %s; rules can select by them", cli->args[0]);
	ret = cli_order(cli, METHOD_FACTS_SET, json_pack("{s:s, s:O}", what, cli->args[0], "facts", facts), done);
	if (ret == 0 && (!strcmp(what, "node") || strcmp(cli->verb->name, "set")))	/* guest set has a warning of its own */
		warn_of_sizes(cli, what, facts);
	if (ret == 0 && !strcmp(what, "node")) {
		warn_of_migration(cli, facts);
		warn_of_drbd(cli, facts);
	}
	json_decref(facts);
	return ret;
}

json_t *facts_as_texts(const json_t *typed)
{
	json_t *texts = json_object(), *value;
	const char *name;

	json_object_foreach((json_t *)typed, name, value) {
		_cleanup_(mem_freep) char *text = json_dumps(value, JSON_ENCODE_ANY);

		json_object_set_new(texts, name, json_string(json_string_value(value) ?: text));
	}
	return texts;
}

void facts_show(struct cli *cli, const json_t *facts)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	const char *name;
	json_t *value;

	json_object_foreach((json_t *)facts, name, value)
		buf_printf(&line, "%s%s=%s", line.len ? " " : "", name, json_is_string(value) ? json_string_value(value) : "?");
	if (line.len)
		show_line(cli, "facts", buf_cstr(&line));
}
