/* SPDX-License-Identifier: Apache-2.0
 * Chooses the node, the token and the authority for a subcommand over HTTPS. */
#include "url.h"

#include "base/mem.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SCHEME        "https://"
#define USUAL_PORT    ":8443"
#define OF_A_NODE     "/var/lib/domus"
#define HOST_LETTERS  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-_:[]"
#define AUTHORITY_MAX 65536

struct target {
	char url[URL_SIZE];
	const json_t *login; /* NULL: none is stored */
	struct buf authority;
};

int url_read(struct cli *cli, const char *given, char ret[static URL_SIZE])
{
	const char *host =
		given + (strncasecmp(given, SCHEME, strlen(SCHEME)) != 0 ? 0 : strlen(SCHEME));
	size_t len = strspn(host, HOST_LETTERS);

	if (!len || *host == '-' || (host[len] && strcmp(host + len, "/") != 0) ||
	    snprintf(ret, URL_SIZE, SCHEME "%.*s%s", (int)len, host,
		     strchr(strchr(host, ']') ?: host, ':') ? "" : USUAL_PORT) >= URL_SIZE)
		return cli_error(cli, EXIT_USAGE,
				 "a node's URL is https://HOST or https://HOST:PORT");
	return 0;
}

/* On a node, scripts and Pacemaker rely on reaching its own agent. */
bool url_default(char ret[static URL_SIZE])
{
	json_auto_t *logins =
		access(OF_A_NODE, F_OK) < 0 && errno == ENOENT ? logins_load(NULL) : NULL;

	return *cli_str(logins, "default") &&
	       mem_strcpy(ret, URL_SIZE, cli_str(logins, "default")) == 0;
}

enum reply_code url_connect(const char *url, const char *authority, struct client *c,
			    struct err *ret_err)
{
	char program[PATH_MAX];

	return client_connect_program(
		(const char *const[]){ cli_find_helper("domus-https", program), url, authority,
				       NULL },
		c, ret_err);
}

static enum reply_code connect_target(void *ctx, const char *suffix, struct client *ret,
				      struct err *ret_err)
{
	const struct target *t = ctx;

	(void)suffix;
	*ret = (struct client){ 0 };
	STRCPY(ret->token, cli_str(t->login, "token"));
	if (client_read_token(ret, ret_err) < 0)
		return REPLY_DENIED;
	if (!ret->token[0]) {
		err_set(ret_err, -EACCES,
			"there is no token for %s; run `domus login %s`, or set DOMUS_TOKEN",
			t->url, t->url);
		return REPLY_DENIED;
	}
	return url_connect(t->url, t->authority.data ?: cli_str(t->login, "authority"), ret,
			   ret_err)
		       ?: client_log_in(ret, ret_err);
}

int url_main(int argc, char **argv, const char *given, const struct cli_io *local)
{
	struct cli cli = { .io = local, .noun = "DOMUS_CA_FILE", .verb = cli_login_verbs };
	const char *file = getenv("DOMUS_CA_FILE");
	struct cli_io io = *local;
	struct target t = { 0 };
	struct err err;
	json_auto_t *logins = logins_load(&err);
	int ret = logins ? url_read(&cli, given, t.url) : cli_error(&cli, 1, "%s", err.text);

	if (ret == 0 && file)
		ret = cli_read_file(&cli, file, AUTHORITY_MAX, &t.authority);
	t.login = json_object_get(json_object_get(logins, "logins"), t.url);
	io.url = t.url;
	io.connect = connect_target;
	io.connect_ctx = &t;
	ret = ret ?: cli_main(argc, argv, &io);
	buf_free(&t.authority);
	return ret;
}

int url_check(struct cli *cli)
{
	static const char *const local[][2] = { { "setup", NULL },        { "resource", NULL },
						{ "pool", "accept" },     { "guest", "adopt" },
						{ "cluster", "restore" }, { "backup", "files" },
						{ "backup", "extract" } };
	bool is_local =
		!strcmp(cli->verb->name, "timing") && cli->n_args && !cli_flag(cli, OPT_KEEP_TOKEN);

	for (size_t i = 0; i < ARRAY_SIZE(local); i++)
		is_local |= !strcmp(local[i][0], cli->noun) &&
			    (!local[i][1] || !strcmp(local[i][1], cli->verb->name));
	if (cli->io->url && is_local)
		return cli_fail(cli, REPLY_DENIED,
				"this command needs root on a node; run it there, or with --host");
	return 0;
}
