/* SPDX-License-Identifier: Apache-2.0
 * domus --url: subcommands run here, and reach a node over HTTPS. All calls block. Those that
 * return an int give 0, or the exit code after they have told why. */
#ifndef DOMUS_CLI_URL_H
#define DOMUS_CLI_URL_H

#include "cli/cli.h"

#include "policy/model/model_task.h"

#define URL_SIZE 288

/* logins.c. The file is {default: URL, logins: {URL: {token, authority}}}. */
/* A new reference; without a file it has no logins. NULL: the file is damaged, as @ret_err says. */
json_t *logins_load(struct err *ret_err);
int logins_store(struct cli *cli, const json_t *logins);

/* url.c. Makes https://HOST:PORT of what a person has given. */
int url_read(struct cli *cli, const char *given, char ret[static URL_SIZE]);
/* The URL of the last login, on a machine that is no node. False: there is none. */
bool url_default(char ret[static URL_SIZE]);
/* As cli_main. */
int url_main(int argc, char **argv, const char *given, const struct cli_io *io);
/* Starts domus-https for @c, which keeps its token. @authority: PEM, or "". */
enum reply_code url_connect(const char *url, const char *authority, struct client *c,
			    struct err *ret_err);
/* Refuses a parsed subcommand that acts on the machine where it runs. */
int url_check(struct cli *cli);

/* url_task.c. Runs the parsed subcommand as a task on the node. */
int url_task(struct cli *cli, enum task_kind kind, bool detaches);

extern const struct cli_verb cli_login_verbs[], cli_logout_verbs[];

#endif
