/* SPDX-License-Identifier: Apache-2.0
 * domus pool accept: this node's empty directory is the pool, and no bare mount point. */
#include "cli/follow.h"
#include "volume.h"

#include "base/mem.h"
#include "base/pool_mark.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#define TIMEOUT_S 60 /* the agent looks at least every 35 s */

static enum verdict look_for_mark(struct follow *f, const struct reply *r, struct buf *text)
{
	(void)r;
	if (faccessat(*(const int *)f->ctx, POOL_MARK, F_OK, 0) == 0)
		return FOLLOW_DONE;
	buf_printf(text, "the agent has not marked pool %s yet", f->name);
	return FOLLOW_ON;
}

static int accept_directory(struct cli *cli, const char *path, int dir)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_POOL_LIST,
			    .name = cli->args[0],
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 500,
			    .look = look_for_mark,
			    .ctx = &dir };
	int fd = openat(dir, POOL_MARK_ACCEPT, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	struct reply r = { 0 };
	int ret;

	if (fd < 0)
		return cli_error(cli, 1, "cannot write to %s: %s%s", path, strerror(errno),
				 errno == EPERM ? "; if it is no mount point any more, run "
						  "`chattr -i` on it"
						: "");
	close(fd);
	ret = follow(&f, &r);
	unlinkat(dir, POOL_MARK_ACCEPT, 0);
	if (ret == 0 && cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, cli_member(r.result, "name", f.name));
	else if (ret == 0)
		fprintf(cli->io->out, "accepted %s on this node as pool %s\n", path, f.name);
	reply_clear(&r);
	return ret;
}

static size_t count_volumes(const json_t *volumes, const char *pool)
{
	const json_t *v;
	size_t i, n = 0;

	json_array_foreach(volumes, i, v)
		n += strcmp(cli_str(v, "pool"), pool) == 0 &&
		     strcmp(cli_str(v, "state"), "ready") == 0;
	return n;
}

/* A pool with volumes most likely has them on a share that is not mounted. */
static int confirm(struct cli *cli, const char *path)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_VOLUME_LIST, NULL, &r);
	size_t n = ret ? 0 : count_volumes(r.result, cli->args[0]);

	if (n && cli_flag(cli, OPT_YES))
		cli_error(cli, 0,
			  "warning: this directory lacks the %zu volume%s of pool %s; see `domus "
			  "pool check %s` and `domus backup restore`",
			  n, n == 1 ? "" : "s", cli->args[0], cli->args[0]);
	if (!n || cli_flag(cli, OPT_YES))
		return ret;
	cli_error(
		cli, 0,
		"pool %s has %zu volume%s outside this directory. If a share belongs at %s, mount "
		"it instead: it would hide the volumes that are created here",
		cli->args[0], n, n == 1 ? "" : "s", path);
	if (!cli->io->in_tty)
		return cli_error(cli, EXIT_USAGE, "add --yes if the directory is empty on purpose");
	return cli_agrees(cli, "Use the empty directory?")
		       ? 0
		       : cli_error(cli, EXIT_REFUSED, "pool accept: cancelled");
}

static int accept_pool(struct cli *cli, const json_t *pool)
{
	const char *path = cli_str(pool, "path");
	int dir, ret;

	if (!pool)
		return cli_error(cli, reply_exit_code(REPLY_NOT_FOUND),
				 "there is no pool %s; see `domus pool list`", cli->args[0]);
	if (strcmp(cli_str(pool, "backend"), "dir") != 0)
		return cli_error(cli, reply_exit_code(REPLY_REFUSED), "pool %s is no directory",
				 cli->args[0]);
	dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir < 0)
		return cli_error(cli, 1, "cannot open %s: %s", path, strerror(errno));
	if (faccessat(dir, POOL_MARK, F_OK, 0) == 0)
		ret = cli_fail(cli, REPLY_EXISTS,
			       "%s on this node has a pool's mark already; nothing was changed",
			       path);
	else
		ret = confirm(cli, path) ?: accept_directory(cli, path, dir);
	close(dir);
	return ret;
}

int pool_run_accept(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_POOL_LIST, NULL, &r);

	if (ret == 0)
		ret = accept_pool(cli, cli_member(r.result, "name", cli->args[0]));
	reply_clear(&r);
	return ret;
}
