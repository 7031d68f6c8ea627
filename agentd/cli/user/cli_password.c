/* SPDX-License-Identifier: Apache-2.0
 * domus user password and domus user totp. Passwords come from the terminal or from the lines of
 * --password-file: first the old one, if the caller needs it, and then the new one. */
#include "user.h"

#include "base/mem.h"
#include "policy/text.h"

#include <string.h>

#define FILE_MAX     4096
#define PASSWORD_MAX 1024

struct question {
	const char *key, *prompt;
	bool is_repeated;
};

static const struct question questions[] = {
	{ "old_password", "Present password: ", false },
	{ "password", "New password: ", true },
};

static int add_password(struct cli *cli, json_t *params, const char *key, const char *password)
{
	if (!*password || json_object_set_new(params, key, json_string(password)) < 0)
		return cli_error(cli, EXIT_USAGE, "the password is %s",
				 *password ? "not UTF-8" : "empty");
	return 0;
}

static int ask(struct cli *cli, const struct question *q, json_t *params)
{
	char password[PASSWORD_MAX] = "", again[PASSWORD_MAX] = "";

	if (!cli->io->in_tty)
		return cli_error(
			cli, EXIT_USAGE,
			"there is no terminal to ask for the password; give --password-file");
	cli_ask_secret(cli, q->prompt, password, sizeof(password));
	if (q->is_repeated)
		cli_ask_secret(cli, "Repeat it: ", again, sizeof(again));
	if (q->is_repeated && strcmp(password, again) != 0)
		return cli_error(cli, EXIT_USAGE, "the two passwords differ");
	return add_password(cli, params, q->key, password);
}

/* A line too many is refused: it would make the old password the new one. */
static int read_file(struct cli *cli, const struct question *q, size_t n, json_t *params)
{
	const char *path = cli->options[OPT_PASSWORD_FILE];
	_cleanup_(buf_free) struct buf text = { 0 };
	int ret = cli_read_file(cli, path, FILE_MAX, &text);
	char *rest = text.data;
	size_t i = 0;

	for (; ret == 0 && i < n && rest && *rest; i++)
		ret = add_password(cli, params, q[i].key, strsep(&rest, "\n"));
	if (ret == 0 && (i < n || (rest && rest[strspn(rest, "\n")])))
		return cli_error(cli, EXIT_USAGE, "%s must have %s", path,
				 n == 1 ? "one line, with the password"
					: "two lines, with the present password and the new one");
	return ret;
}

static bool needs_old_password(const json_t *self, const char *user)
{
	return role_parse(cli_str(self, "role")) < ROLE_ADMIN && *cli_str(self, "login") &&
	       !strcmp(cli_str(self, "name"), user);
}

/* Adds the user and the passwords to @params. */
static int prepare(struct cli *cli, bool needs_new, json_t *params)
{
	_cleanup_(reply_clear) struct reply self = { 0 };
	int ret = cli_call(cli, METHOD_WHOAMI, NULL, &self);
	const char *user = cli->n_args ? cli->args[0] : cli_str(self.result, "name");
	bool needs_old = needs_old_password(self.result, user);
	const struct question *q = needs_old ? questions : questions + 1;
	size_t n = (size_t)needs_old + needs_new;

	if (ret)
		return ret;
	if (!strcmp(user, "root") || json_object_set_new(params, "name", json_string(user)) < 0)
		return cli_error(cli, EXIT_USAGE, "user %s: name a user of `domus user list`",
				 cli->verb->name);
	if (n && cli_flag(cli, OPT_PASSWORD_FILE))
		return read_file(cli, q, n, params);
	for (size_t i = 0; i < n && ret == 0; i++)
		ret = ask(cli, &q[i], params);
	return ret;
}

static bool has_word(const struct cli *cli, const char *word)
{
	return cli->n_args == 2 && !strcmp(cli->args[1], word);
}

int user_password(struct cli *cli)
{
	bool pam = has_word(cli, "pam"), removes = has_word(cli, "none");
	json_auto_t *params = json_pack("{s:b, s:b}", "pam", pam, "remove", removes);
	const char *done = pam ? "PAM checks" : removes ? "removed" : "set";

	if (cli->n_args == 2 && !pam && !removes)
		return cli_error(cli, EXIT_USAGE,
				 "user password: only pam or none may follow the user; a password "
				 "comes from the terminal or --password-file");
	return prepare(cli, cli->n_args < 2, params)
		       ?: cli_order(cli, METHOD_USER_PASSWORD, json_incref(params),
				    SAY(done, " the password of ", cli_str(params, "name"),
					"; its sessions have ended"));
}

/* The standard output has the URI alone, for qrencode. */
int user_totp(struct cli *cli)
{
	bool removes = has_word(cli, "none");
	json_auto_t *params = json_pack("{s:b}", "remove", removes);
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret;

	if (cli->n_args == 2 && !removes)
		return cli_error(cli, EXIT_USAGE, "user totp: only none may follow the user");
	ret = prepare(cli, false, params)
		      ?: cli_call(cli, METHOD_USER_TOTP, json_incref(params), &r);
	if (ret || cli_json(cli, &r))
		return ret;
	if (removes) {
		cli_say(cli, "%s logs in without a code", cli_str(r.result, "name"));
		return 0;
	}
	cli_say(cli, "%s", cli_str(r.result, "uri"));
	return cli_error(cli, 0,
			 "%s now needs a code to log in; put this secret into an authenticator "
			 "app, since it is shown only now",
			 cli_str(r.result, "name"));
}
