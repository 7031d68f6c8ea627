/* SPDX-License-Identifier: Apache-2.0
 * domus guest edit. */
#include "change.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static int write_copy(struct change *c, char *path)
{
	int fd = mkostemps(path, strlen(".json"), O_CLOEXEC);
	bool good = fd >= 0 && json_dumpfd(c->spec, fd, JSON_INDENT(2) | JSON_SORT_KEYS) == 0 &&
		    write(fd, "\n", 1) == 1;
	int ret = good ? 0 : cli_error(c->cli, 1, "guest edit: %s: %s", path, strerror(errno));

	if (fd >= 0)
		close(fd);
	return ret;
}

/* The variables may hold a program with its arguments. */
static int run_editor(struct cli *cli, char *path)
{
	const char *const argv[] = {
		"sh", "-c", "eval \"${VISUAL:-${EDITOR:-editor}}\" '\"$1\"'", "domus", path, NULL
	};
	int status = -1;
	pid_t pid;

	fflush(cli->io->out);
	if (posix_spawn(&pid, "/bin/sh", NULL, NULL, (char *const *)argv, environ) == 0)
		waitpid(pid, &status, 0);
	return status ? cli_error(cli, 1,
				  "guest edit: the editor ($VISUAL or $EDITOR) failed: nothing is "
				  "changed")
		      : 0;
}

static int send_copy(struct change *c, const char *path)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	_cleanup_(buf_free) struct buf text = { 0 };
	int ret = cli_read_file(c->cli, path, SPEC_JSON_MAX, &text);
	struct err err;

	if (ret)
		return ret;
	if (spec_parse(buf_cstr(&text), text.len, &spec, &err) < 0)
		return change_misuse(c->cli, err.text);
	json_decref(c->spec);
	c->spec = json_loads(buf_cstr(&text), 0, NULL);
	return change_send(c);
}

static bool wants_again(struct cli *cli)
{
	char answer[16];

	if (!cli->io->in_tty)
		return false;
	fputs("Edit it again? [Y/n] ", cli->io->err);
	return cli_read_line(cli, answer, sizeof(answer)) && strchr("yY", answer[0]);
}

/* A person's work is not thrown away. */
static int edit(struct change *c, char *path)
{
	int ret = write_copy(c, path) ?: run_editor(c->cli, path);

	while (ret == 0 && (ret = send_copy(c, path))) {
		if (ret != EXIT_USAGE || !wants_again(c->cli) || run_editor(c->cli, path))
			return cli_error(c->cli, ret, "your text is kept in %s", path);
		ret = 0;
	}
	unlink(path);
	return ret;
}

int guest_edit(struct cli *cli)
{
	struct change c;
	char path[1024];
	int ret = change_begin(cli, cli->args[0], &c);

	snprintf(path, sizeof(path), "%s/domus-%s-XXXXXX.json", getenv("TMPDIR") ?: "/tmp", c.name);
	if (ret == 0)
		ret = cli->n_args > 1 ? send_copy(&c, cli->args[1]) : edit(&c, path);
	return change_end(&c, ret);
}
