/* SPDX-License-Identifier: Apache-2.0
 * domus login and domus logout. A token is sent only to a server whose certificate is trusted. */
#include "url.h"

#include "base/mem.h"

#include <ctype.h>
#include <string.h>
#include <unistd.h>

#define TOKEN_FILE_MAX 4096

static int read_token(struct cli *cli, struct client *c)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct err err;
	int ret = 0;

	if (client_read_token(c, &err) < 0)
		return cli_fail(cli, REPLY_DENIED, "login: %s", err.text);
	if (c->token[0])
		return 0;
	if (cli->io->in_tty)
		buf_str(&text, getpass("Token (of `domus token create`): ") ?: "");
	else
		ret = cli_read_file(cli, "-", TOKEN_FILE_MAX, &text);
	if (ret == 0 && client_take_token("the input", buf_cstr(&text), c, &err) < 0)
		ret = cli_fail(cli, REPLY_DENIED, "login: %s", err.text);
	return ret;
}

static void ask_who(const char *url, const char *authority, struct client c, struct reply *ret)
{
	struct err err = { 0 };

	reply_clear(ret);
	ret->code = url_connect(url, authority, &c, &err);
	STRCPY(ret->error, err.text);
	if (ret->code == REPLY_OK)
		client_call(&c, METHOD_WHOAMI, NULL, ret);
	client_close(&c);
}

static bool is_same_fingerprint(const char *a, const char *b)
{
	do {
		a += strspn(a, ": ");
		b += strspn(b, ": ");
		if (tolower((unsigned char)*a) != tolower((unsigned char)*b))
			return false;
	} while (*a++ && *b++);
	return true;
}

static int confirm(struct cli *cli, const char *url, const char *fingerprint)
{
	const char *given = cli->options[OPT_SHA256];

	if (given && is_same_fingerprint(given, fingerprint))
		return 0;
	cli_error(cli, 0, "the certificate of %s has the SHA-256 fingerprint %s", url, fingerprint);
	if (given)
		return cli_fail(
			cli, REPLY_REFUSED,
			"login: that is not the fingerprint of --sha256; each node has its own");
	if (!cli->io->in_tty)
		return cli_fail(cli, REPLY_REFUSED,
				"login: compare it with `domus web status` on that node, and give "
				"it with --sha256");
	return cli_agrees(cli, "Does `domus web status` on that node show the same?")
		       ? 0
		       : cli_fail(cli, REPLY_REFUSED, "login: cancelled");
}

/* With --sha256 no authority is trusted beforehand, so the fingerprint is always compared. */
static int log_in(struct cli *cli, const char *url, const struct client *c, json_t *logins)
{
	json_t *all = json_object_get(logins, "logins");
	const char *authority = cli_flag(cli, OPT_SHA256)
					? "none"
					: cli_str(json_object_get(all, url), "authority");
	_cleanup_(reply_clear) struct reply r = { 0 };
	json_auto_t *seen = NULL;
	int ret;

	ask_who(url, authority, *c, &r);
	seen = json_incref(json_object_get(r.root, "certificate"));
	ret = seen ? confirm(cli, url, cli_str(seen, "fingerprint")) : 0;
	if (ret == 0 && seen) {
		authority = cli_str(seen, "authority");
		ask_who(url, authority, *c, &r);
	}
	if (ret || r.code != REPLY_OK)
		return ret ?: cli_tell_refusal(cli, &r);
	json_object_set_new(all, url,
			    json_pack("{s:s, s:s}", "token", c->token, "authority", authority));
	json_object_set_new(logins, "default", json_string(url));
	ret = logins_store(cli, logins);
	if (ret == 0 && !cli_json(cli, &r))
		cli_say(cli, "logged in to %s as %s, with the role %s%s", url,
			cli_str(r.result, "name"), cli_str(r.result, "role"),
			url_default((char[URL_SIZE]){ 0 })
				? ""
				: "; this machine is a node, so give --url with each command");
	return ret;
}

static int run_login(struct cli *cli)
{
	struct client c = { 0 };
	char url[URL_SIZE];
	struct err err;
	json_auto_t *logins = logins_load(&err);

	if (!logins)
		return cli_error(cli, 1, "%s", err.text);
	return url_read(cli, cli->args[0], url) ?: read_token(cli, &c) ?: log_in(cli, url, &c, logins);
}

static int run_logout(struct cli *cli)
{
	struct err err;
	json_auto_t *logins = logins_load(&err), *result = NULL;
	char url[URL_SIZE] = "";
	int ret = logins ? 0 : cli_error(cli, 1, "%s", err.text);

	STRCPY(url, cli->io->url ?: cli_str(logins, "default"));
	if (ret || (cli->n_args && (ret = url_read(cli, cli->args[0], url))))
		return ret;
	if (json_object_del(json_object_get(logins, "logins"), url) < 0)
		return cli_fail(cli, REPLY_NOT_FOUND, "logout: you are not logged in%s%s",
				*url ? " to " : "", url);
	if (!strcmp(url, cli_str(logins, "default")))
		json_object_del(logins, "default");
	result = json_pack("{s:s}", "url", url);
	ret = logins_store(cli, logins);
	if (ret == 0 && !cli_json(cli, &(struct reply){ .result = result }))
		cli_say(cli, "forgot the token for %s; it stays valid until `domus token delete`",
			url);
	return ret;
}

const struct cli_verb cli_login_verbs[] = {
	{ "", "URL", 1, 1, OPT(SHA256), "store a token and the certificate authority for --url",
	  run_login, 0 },
	{ 0 }
};

const struct cli_verb cli_logout_verbs[] = {
	{ "", "[URL]", 0, 1, 0, "forget a stored login", run_logout, 0 }, { 0 }
};
