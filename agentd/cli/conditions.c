/* SPDX-License-Identifier: Apache-2.0
 * Adds a subcommand's conditions to its request. */
#include "conditions.h"

#include "cli/task/task.h"

#include <stdlib.h>
#include <string.h>

#define DIGITS_MAX 18 /* fit into a JSON integer */

static bool is_revision(const char *text)
{
	size_t digits = strspn(text, "0123456789");

	return *text > '0' && !text[digits] && digits <= DIGITS_MAX;
}

/* An unset shell variable must not make a request unconditional. */
int conditions_check(struct cli *cli)
{
	const char *revision = cli->options[OPT_IF_REVISION], *key = cli->options[OPT_KEY];

	if (revision && !is_revision(revision))
		return cli_error(cli, EXIT_USAGE,
				 "--if-revision takes the revision of `domus guest show --json`");
	return key && !*key ? cli_error(cli, EXIT_USAGE, "--idempotency-key is empty") : 0;
}

static bool takes(enum method method, const char *optional)
{
	for (const char *const *name = method_params(method); *name; name++)
		if (!strcmp(*name, optional))
			return true;
	return false;
}

/* Later requests go without: the first one has changed the revision, and taken the key. */
static enum reply_code call(struct cli *cli, enum method method, json_t *params, struct reply *ret)
{
	const char *revision = takes(method, "if_revision?") ? cli->options[OPT_IF_REVISION] : NULL;
	const char *key = takes(method, "idempotency_key?") ? cli->options[OPT_KEY] : NULL;

	if (cli->conditions_met || !(revision || key))
		return client_call(&cli->client, method, params, ret);
	params = params ?: json_object();
	if (revision)
		json_object_set_new(params, "if_revision",
				    json_integer(strtoll(revision, NULL, 10)));
	if (key)
		json_object_set_new(params, "idempotency_key", json_string(key));
	cli->conditions_met = client_call(&cli->client, method, params, ret) == REPLY_OK;
	return ret->code;
}

static bool has_changed_something(enum method method, const struct reply *r)
{
	return method_role(method) > ROLE_READ && method != METHOD_TASK_CLAIM &&
	       method != METHOD_TASK_DISCARD && json_object_get(r->result, "index");
}

enum reply_code conditions_call(struct cli *cli, enum method method, json_t *params,
				struct reply *ret)
{
	if (call(cli, method, params, ret) == REPLY_OK && has_changed_something(method, ret))
		task_begun(cli);
	return ret->code;
}

/* Nothing is awaited, since the guest may have got other requests since. */
int conditions_end_repeated(struct cli *cli, struct reply *r)
{
	if (!cli_flag(cli, OPT_KEY) || !cli_bool(r->result, "repeated"))
		return 0;
	if (!cli_json(cli, r))
		cli_say(cli,
			"nothing was changed: this request was already applied (ledger entry %lld)",
			(long long)cli_int(r->result, "index"));
	reply_clear(r);
	return CONDITIONS_REPEATED;
}
