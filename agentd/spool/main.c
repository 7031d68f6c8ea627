/* SPDX-License-Identifier: Apache-2.0
 * domus-spool: the only program that writes uploads. It prints its result as JSON, and its exit
 * status is a reply code. */
#include "base/jsonw.h"
#include "base/mem.h"
#include "base/mono.h"
#include "proto/methods.h"
#include "spool/spool.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define SENDER_FD 3
#define SILENCE_S 60
#define NICENESS  10

enum { ARG_STEP = 1, ARG_TOP, ARG_USER, ARG_NAME, ARG_AT, ARG_SIZE, ARG_ID, ARGS };

static void upload_json(struct jsonw *j, const struct spooled *u)
{
	jsonw_object(j);
	jsonw_kv_bool(j, "complete", u->complete);
	jsonw_kv_i64(j, "expires_us", u->expires * US_PER_S);
	jsonw_kv_u64(j, "id", u->id);
	jsonw_kv_str(j, "name", u->name);
	jsonw_kv_u64(j, "received", u->received);
	jsonw_kv_u64(j, "size", u->size);
	jsonw_object_end(j);
}

static int run_list(int directory, char **argv, struct jsonw *j, struct err *ret_err)
{
	spooled_list all = { 0 };

	(void)argv, (void)ret_err;
	spool_list(directory, &all);
	jsonw_array(j);
	for (size_t i = 0; i < all.n; i++)
		upload_json(j, &all.v[i]);
	jsonw_array_end(j);
	vec_free(&all);
	return 0;
}

static int run_show(int directory, char **argv, struct jsonw *j, struct err *ret_err)
{
	struct spooled u;
	int rc = spool_find(directory, argv[ARG_NAME], &u, ret_err);

	if (rc == 0)
		upload_json(j, &u);
	return rc;
}

static int run_delete(int directory, char **argv, struct jsonw *j, struct err *ret_err)
{
	jsonw_raw(j, "{}");
	return spool_delete(directory, argv[ARG_NAME], ret_err);
}

/* An empty line tells the agent that the piece is accepted. The outcome then goes to the sender. */
static int run_write(int directory, char **argv, struct jsonw *j, struct err *ret_err)
{
	struct spooled u = { .size = strtoull(argv[ARG_SIZE], NULL, 10),
			     .received = strtoull(argv[ARG_AT], NULL, 10),
			     .id = (uint32_t)strtoul(argv[ARG_ID], NULL, 10) };
	const struct timeval silence = { .tv_sec = SILENCE_S };
	struct err err;
	int file;

	STRCPY(u.name, argv[ARG_NAME]);
	file = spool_begin(directory, &u, ret_err);
	if (file < 0)
		return file;
	dprintf(STDOUT_FILENO, "\n");
	dup2(SENDER_FD, STDOUT_FILENO);
	setsockopt(SENDER_FD, SOL_SOCKET, SO_RCVTIMEO, &silence, sizeof(silence));
	if (spool_receive(directory, file, SENDER_FD, &u, &err) == 0) {
		upload_json(j, &u);
		return 0;
	}
	jsonw_object(j);
	jsonw_kv_str(j, "code", reply_code_text(reply_code_of_errno(err.code)));
	jsonw_kv_str(j, "error", err.text);
	jsonw_object_end(j);
	return 0;
}

static const struct step {
	const char *name;
	int (*run)(int directory, char **argv, struct jsonw *j, struct err *ret_err);
} steps[] = {
	{ "list", run_list }, { "show", run_show }, { "delete", run_delete }, { "write", run_write }
};

static int run(const struct step *step, char **argv)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	struct jsonw j = jsonw_begin(&out);
	struct err err = { 0 };
	int directory = spool_open(argv[ARG_TOP], argv[ARG_USER], &err);

	if (directory < 0 || step->run(directory, argv, &j, &err) < 0)
		fputs(err.text, stderr);
	else
		fputs(out.data, stdout);
	return reply_code_of_errno(err.code);
}

int main(int argc, char **argv)
{
	umask(022);
	signal(SIGPIPE, SIG_IGN);
	setpriority(PRIO_PROCESS, 0, NICENESS);
	if (argc == ARGS && !strcmp(argv[ARG_STEP], "expire")) {
		spool_expire(argv[ARG_TOP], time(NULL));
		return 0;
	}
	for (size_t i = 0; argc == ARGS && i < ARRAY_SIZE(steps); i++)
		if (!strcmp(argv[ARG_STEP], steps[i].name))
			return run(&steps[i], argv);
	fputs("domus-spool: only an agent runs this program; see domus-helpers(8)\n", stderr);
	return REPLY_BAD_REQUEST;
}
