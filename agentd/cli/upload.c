/* SPDX-License-Identifier: Apache-2.0
 * Sends a file to a node's uploads. */
#include "upload.h"

#include "cli/task/jail.h"
#include "rollback.h"
#include "text.h"

#include "base/mem.h"
#include "base/mono.h"
#include "base/url.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/random.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define STEP_BYTES ((size_t)1 << 20) /* between two looks for Ctrl-C */

bool cli_is_root(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (!cli_try(cli, METHOD_WHOAMI, NULL, &r) || !*cli_str(r.result, "role"))
		return geteuid() == 0;
	return !strcmp(cli_str(r.result, "role"), role_text(ROLE_ROOT));
}

int cli_check_path(struct cli *cli, const char *path)
{
	if (!cli->io->is_jailed || !strcmp(path, "-") ||
	    (jail_owns(path) && access(path, F_OK) == 0))
		return 0;
	if (jail_owns(path))
		return cli_fail(cli, REPLY_NOT_FOUND,
				"%s: no such file; an upload is " PROTO_UPLOADS
				"/NAME, must be complete, and is only on the node that took it",
				basename(path));
	return cli_fail(cli, REPLY_DENIED,
			"%s: a request over HTTPS cannot name a host's file; upload it, and "
			"name " PROTO_UPLOADS "/NAME",
			path);
}

static void show_progress(struct cli *cli, struct progress *p, const char *path, off_t sent,
			  off_t size)
{
	json_auto_t *figures =
		json_pack("{s:s, s:I, s:I}", "name", "upload", "size", (json_int_t)size, "per_cent",
			  (json_int_t)(100 * sent / size));
	_cleanup_(buf_free) struct buf line = { 0 };
	struct timespec now;

	if (!cli->io->out_tty || cli_flag(cli, OPT_JSON))
		return;
	clock_gettime(CLOCK_MONOTONIC, &now);
	buf_str(&line, "uploading ");
	text_safe(&line, basename(path));
	progress_out(p, figures, now.tv_sec * US_PER_S + now.tv_nsec / 1000, &line);
	fprintf(cli->io->out, "\r\033[K%s", sent < size ? line.data : "");
	fflush(cli->io->out);
}

/* Closes @to. */
static int transfer(struct cli *cli, const char *path, int file, off_t size, int to)
{
	json_auto_t *outcome = NULL;
	struct progress progress = { 0 };
	enum reply_code code;
	off_t sent = 0;

	while (!made_interrupted() && sendfile(to, file, &sent, STEP_BYTES) > 0)
		show_progress(cli, &progress, path, sent, size);
	show_progress(cli, &progress, path, size, size);
	shutdown(to, SHUT_WR);
	outcome = json_loadfd(to, JSON_DISABLE_EOF_CHECK, NULL);
	close(to);
	code = reply_code_parse(cli_str(outcome, "code"));
	if (code > REPLY_OK)
		return cli_fail(cli, code, "%s: %s", path, cli_str(outcome, "error"));
	return cli_bool(outcome, "complete")
		       ? 0
		       : cli_error(cli, 1, "%s: the upload was interrupted", path);
}

static int send_open_file(struct cli *cli, const char *path, int file, const char *name,
			  bool is_temporary)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct stat st;

	if (fstat(file, &st) < 0 || !S_ISREG(st.st_mode) || !st.st_size)
		return cli_error(cli, 1, "%s is empty, or no plain file", path);
	if (!client_need_descriptors(&cli->client))
		return cli_fail(
			cli, REPLY_DENIED,
			"%s: only root may import a file until this node's agent is updated", path);
	return cli_call(cli, METHOD_UPLOAD_WRITE,
			json_pack("{s:s, s:I, s:b}", "name", name, "size", (json_int_t)st.st_size,
				  "temporary", (int)is_temporary),
			&r)
		       ?: transfer(cli, path, file, st.st_size,
				   cli->client.ops->take_fd(cli->client.ctx));
}

static void note_source(struct cli *cli, const char *name, const char *path)
{
	STRCPY(cli->upload, name);
	if (STRCPY(cli->upload_source, path) < 0)
		STRCPY(cli->upload_source, basename(path));
}

static bool is_last_upload(const struct cli *cli, const char *word)
{
	return *cli->upload && strstr(word, PROTO_UPLOADS "/") &&
	       !strcmp(basename(word), cli->upload);
}

void upload_name_source(const struct cli *cli, struct buf *message)
{
	_cleanup_(mem_freep) char *text = buf_take(message);

	for (const char *at = text; *at;) {
		_cleanup_(mem_freep) char *word = mem_strndup(at, strcspn(at, " :;,'\"") ?: 1);

		if (is_last_upload(cli, word))
			text_safe(message, cli->upload_source);
		else
			buf_str(message, word);
		at += strlen(word);
	}
}

int upload_file(struct cli *cli, const char *path, const char *name, bool is_temporary)
{
	int file = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC), ret;

	if (file < 0)
		return cli_error(cli, EXIT_USAGE, "%s: %s", path, strerror(errno));
	note_source(cli, name, path);
	ret = send_open_file(cli, path, file, name, is_temporary);
	close(file);
	return ret;
}

bool upload_is_needed(struct cli *cli, const char *path)
{
	if (cli->io->is_jailed && !strncmp(path, PROTO_UPLOADS "/", strlen(PROTO_UPLOADS "/")))
		return strchr(path + strlen(PROTO_UPLOADS "/"), '/');
	return !url_is(path) && !cli_is_root(cli);
}

int upload_if_needed(struct cli *cli, json_t *params)
{
	const char *path = cli_str(params, "path");
	uint64_t random;

	if (!upload_is_needed(cli, path)) {
		if (cli->io->is_jailed && !url_is(path)) {
			note_source(cli, basename(path), path);
			json_object_set_new(params, "upload", json_string(basename(path)));
		}
		return 0;
	}
	if (getrandom(&random, sizeof(random), 0) < 0)
		return cli_error(cli, 1, "%s: %s", path, strerror(errno));
	json_object_set_new(params, "upload", json_sprintf("temporary-%016" PRIx64, random));
	return cli_check_path(cli, path) ?: cli_connect(cli) ?: upload_file(cli, path, cli_str(params, "upload"), true);
}
