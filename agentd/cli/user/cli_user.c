/* SPDX-License-Identifier: Apache-2.0
 * domus user, domus token, domus allow and domus guest group. */
#include "user.h"

#include "cli/text.h"

#include "base/mem.h"
#include "policy/text.h"

#include <pwd.h>
#include <string.h>

static struct line groups_of(const json_t *holder)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const json_t *group;
	size_t i;

	json_array_foreach(json_object_get(holder, "groups"), i, group)
		buf_printf(&text, "%s%s", i ? "," : "", json_string_value(group) ?: "");
	return LINE(text.len ? text.data : "all");
}

/* Prints the list of @method as a table, with a row from each member. */
static int print_list(struct cli *cli, enum method method, const char *const *headers,
		      void (*add_row)(struct text_table *t, const json_t *member, int64_t now_us))
{
	_cleanup_(text_table_free) struct text_table t = text_table(headers);
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, method, NULL, &r);
	const json_t *member;
	size_t i;

	if (ret || cli_json(cli, &r))
		return ret;
	cli_warn_old(cli, &r);
	json_array_foreach(r.result, i, member)
		add_row(&t, member, r.now_us);
	text_table_print(&t, cli->io->out);
	return 0;
}

static json_t *as_text(const char *value)
{
	return *value ? json_string(value) : NULL;
}

static json_t *as_flag(const char *value)
{
	return !strcmp(value, "true") ? json_true() : !strcmp(value, "false") ? json_false() : NULL;
}

static json_t *as_seconds(const char *value)
{
	int64_t seconds;

	return text_parse_seconds(value, &seconds) == 0 && seconds > 0 ? json_integer(seconds)
								       : NULL;
}

struct setting {
	const char *word, *key;
	json_t *(*read)(const char *value);
	const char *form;
};

static const struct setting role = { "role=", "role", as_text, "role=viewer|user|operator|admin" },
			    groups = { "groups=", "groups", as_text, "groups=GROUP,...|all" },
			    is_unix = { "unix=", "unix", as_flag, "unix=true|false" },
			    expires = { "expires=", "lifetime_s", as_seconds,
					"expires=TIME, as in 12h or 30d" };

/* Adds the arguments after the first to @params: a role, groups, and @third. */
static int take_settings(struct cli *cli, const struct setting *third, json_t *params)
{
	const struct setting *const all[] = { &role, &groups, third };

	for (int i = 1; i < cli->n_args; i++) {
		bool is_taken = false;

		for (size_t k = 0; k < ARRAY_SIZE(all) && !is_taken; k++)
			is_taken = !strncmp(cli->args[i], all[k]->word, strlen(all[k]->word)) &&
				   json_object_set_new(
					   params, all[k]->key,
					   all[k]->read(cli->args[i] + strlen(all[k]->word))) == 0;
		if (!is_taken)
			return cli_error(cli, EXIT_USAGE,
					 "%s %s: cannot read \"%s\"; give %s, %s or %s", cli->noun,
					 cli->verb->name, cli->args[i], role.form, groups.form,
					 third->form);
	}
	return 0;
}

/* ---- users ---- */

static void user_row(struct text_table *t, const json_t *user, int64_t now_us)
{
	(void)now_us;
	text_cell(t, cli_str(user, "name"));
	text_cell(t, cli_str(user, "role"));
	text_cell(t, groups_of(user).text);
	text_cell(t, cli_bool(user, "unix") ? "yes" : "no");
	text_cell(t, cli_str(user, "login"));
	text_cell(t, cli_bool(user, "totp") ? "yes" : "no");
}

static int run_user_list(struct cli *cli)
{
	return print_list(
		cli, METHOD_USER_LIST,
		(const char *const[]){ "USER", "ROLE", "GROUPS", "UNIX", "LOGIN", "TOTP", NULL },
		user_row);
}

static int run_whoami(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_WHOAMI, NULL, &r);
	const char *token = cli_str(r.result, "token");

	if (ret || cli_json(cli, &r))
		return ret;
	cli_warn_old(cli, &r);
	cli_say(cli, "%s: role %s, groups %s%s%s", cli_str(r.result, "name"),
		cli_str(r.result, "role"), groups_of(r.result).text, *token ? ", by token " : "",
		token);
	return ret;
}

static void tell_user(struct cli *cli, bool is_new)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const char *name = cli->args[0];
	const json_t *user = cli_try(cli, METHOD_USER_LIST, NULL, &r)
				     ? cli_member(r.result, "name", name)
				     : NULL;

	cli_say(cli, "%s user %s%s", is_new ? "created" : "changed", name,
		user ? SAY(": role ", cli_str(user, "role"), ", groups ", groups_of(user).text)
		     : "");
	if (cli_bool(user, "unix") && !getpwnam(name))
		cli_error(cli, 0, "warning: this node has no Unix account %s", name);
	if (is_new && !cli_bool(user, "unix"))
		cli_say(cli,
			"it needs a token (`domus token create %s/NAME`), a password, or unix=true "
			"for the "
			"Unix account %s",
			name, name);
}

static int set_user(struct cli *cli, enum method method)
{
	json_auto_t *params = json_pack("{s:s}", "name", cli->args[0]);
	int ret = take_settings(cli, &is_unix, params)
			  ?: cli_order(cli, method, json_incref(params), NULL);

	if (ret == 0)
		tell_user(cli, method == METHOD_USER_CREATE);
	return ret;
}

static int run_user_create(struct cli *cli)
{
	return set_user(cli, METHOD_USER_CREATE);
}

static int run_user_set(struct cli *cli)
{
	return set_user(cli, METHOD_USER_SET);
}

static int run_user_delete(struct cli *cli)
{
	return cli_order(cli, METHOD_USER_DELETE, json_pack("{s:s}", "name", cli->args[0]),
			 SAY("deleted user ", cli->args[0], " and its tokens"));
}

const struct cli_verb cli_user_verbs[] = {
	{ "list", "", 0, 0, 0, "list all users", run_user_list, 0 },
	{ "whoami", "", 0, 0, 0, "show your own role and groups", run_whoami, 0 },
	{ "create", "USER [role=ROLE] [groups=GROUP,...] [unix=true]", 1, 4, 0,
	  "roles: viewer (default), user, operator, admin (man 7 domus-users)", run_user_create,
	  0 },
	{ "set", "USER KEY=VALUE...", 2, 4, 0,
	  "change its role, groups or unix; groups=all ends the limit", run_user_set, 0 },
	{ "password", "[USER [pam|none]]", 0, 2, OPT(PASSWORD_FILE),
	  "set a password for the web, leave it to PAM, or remove it", user_password, 0 },
	{ "totp", "[USER [none]]", 0, 2, OPT(PASSWORD_FILE),
	  "print a new secret for an authenticator app, or remove it", user_totp, 0 },
	{ "delete", "USER", 1, 1, 0, "delete it, with its tokens", run_user_delete, 0 },
	{ 0 }
};

int guest_group(struct cli *cli)
{
	const char *guest = cli->args[0], *group = cli->args[1];

	return cli_order(cli, METHOD_GUEST_GROUP,
			 json_pack("{s:s, s:s}", "name", guest, "group", group),
			 strcmp(group, "none") ? SAY(guest, " is in group ", group)
					       : SAY(guest, " is in no group"));
}

/* ---- tokens ---- */

static void token_row(struct text_table *t, const json_t *token, int64_t now_us)
{
	text_cellf(t, "%s/%s", cli_str(token, "user"), cli_str(token, "name"));
	text_cell(t, cli_str(token, "role"));
	text_cell(t, groups_of(token).text);
	text_cell(t, text_time_line(cli_int(token, "created_us")).text);
	text_cell(t, cli_int(token, "expires_us") > now_us
			     ? text_time_line(cli_int(token, "expires_us")).text
			     : "expired");
}

static int run_token_list(struct cli *cli)
{
	return print_list(
		cli, METHOD_TOKEN_LIST,
		(const char *const[]){ "TOKEN", "ROLE", "GROUPS", "CREATED", "EXPIRES", NULL },
		token_row);
}

static json_t *token_params(const char *title)
{
	const char *slash = strchr(title, '/');

	if (!slash)
		return json_pack("{s:s}", "name", title);
	return json_pack("{s:s%, s:s}", "user", title, (size_t)(slash - title), "name", slash + 1);
}

/* The standard output has the secret alone, for a file. */
static int run_token_create(struct cli *cli)
{
	json_auto_t *params = token_params(cli->args[0]);
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = take_settings(cli, &expires, params)
			  ?: cli_call(cli, METHOD_TOKEN_CREATE, json_incref(params), &r);

	if (ret || cli_json(cli, &r))
		return ret;
	cli_say(cli, "%s", cli_str(r.result, "secret"));
	return cli_error(
		cli, 0,
		"created token %s/%s (role %s, groups %s) until %s; it is shown only now, and goes "
		"into DOMUS_TOKEN or the file DOMUS_TOKEN_FILE",
		cli_str(r.result, "user"), cli_str(r.result, "name"), cli_str(r.result, "role"),
		groups_of(r.result).text, text_time_line(cli_int(r.result, "expires_us")).text);
}

static int run_token_delete(struct cli *cli)
{
	return cli_order(cli, METHOD_TOKEN_DELETE, token_params(cli->args[0]),
			 SAY("deleted token ", cli->args[0]));
}

const struct cli_verb cli_token_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list your tokens; for an admin, all", run_token_list,
	  0 },
	{ "create", "[USER/]NAME [role=ROLE] [groups=GROUP,...] [expires=TIME]", 1, 4, 0,
	  "print a new token; by default it has its user's rights, for 90d", run_token_create, 0 },
	{ "delete", "[USER/]NAME", 1, 1, 0, "revoke it at once", run_token_delete, 0 },
	{ 0 }
};

/* ---- what root allows ---- */

static void allowed_row(struct text_table *t, const json_t *entry, int64_t now_us)
{
	(void)now_us;
	text_cell(t, json_string_value(entry));
}

static int run_allow_list(struct cli *cli)
{
	return print_list(cli, METHOD_ALLOW_LIST,
			  (const char *const[]){ "URL PREFIX OR PROGRAM", NULL }, allowed_row);
}

static int run_allow_add(struct cli *cli)
{
	return cli_order(cli, METHOD_ALLOW_ADD, json_pack("{s:s}", "path", cli->args[0]),
			 SAY("allowed ", cli->args[0]));
}

static int run_allow_remove(struct cli *cli)
{
	return cli_order(cli, METHOD_ALLOW_REMOVE, json_pack("{s:s}", "path", cli->args[0]),
			 SAY("removed ", cli->args[0], "; alerts that use it stay"));
}

const struct cli_verb cli_allow_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list what others than root may name", run_allow_list,
	  0 },
	{ "add", "URL/|PROGRAM", 1, 1, 0,
	  "allow a URL prefix for images and webhooks, or a program for alerts", run_allow_add, 0 },
	{ "remove", "URL/|PROGRAM", 1, 1, 0, "remove it from the list", run_allow_remove, 0 },
	{ 0 }
};
