/* SPDX-License-Identifier: Apache-2.0
 * domus pool accept: this node's empty directory is the pool, and no bare mount point. */
#include "follow.h"
#include "volume.h"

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
	ret = accept_directory(cli, path, dir);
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
