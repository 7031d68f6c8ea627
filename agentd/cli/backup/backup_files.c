/* SPDX-License-Identifier: Apache-2.0
 * domus backup files and extract. domus-backup-files reads the guest's file systems with libguestfs. */
#include "backup.h"
#include "cli/text.h"

#include "base/mem.h"
#include "base/vec.h"
#include "spec/spec.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define PROGRAM  "domus-backup-files"
#define LIST_MAX (64 << 20)

typedef VEC(char *) arguments;

static void arguments_free(arguments *args)
{
	for (size_t i = 0; i < args->n; i++)
		free(args->v[i]);
	vec_free(args);
}

static void add_disks(const json_t *backup, arguments *args)
{
	const json_t *disk;
	size_t i;

	json_array_foreach(json_object_get(backup, "disks"), i, disk)
		if (cli_int(disk, "slot") < SPEC_SLOT_CDROM && !cli_bool(disk, "medium"))
			vec_push(args, backup_disk_path(backup, disk));
}

static void run_child(arguments *args, int out)
{
	vec_push(args, NULL);
	dup2(out, STDOUT_FILENO);
	cli_exec_helper(PROGRAM, args->v);
	fprintf(stderr, "domus: cannot run " PROGRAM ": %s\n", strerror(errno));
	_exit(1);
}

/* The program prints its own errors. */
static int run(struct cli *cli, arguments *args, struct buf *ret_output)
{
	char chunk[65536];
	int line[2], status = 1;
	ssize_t n;
	pid_t pid;

	fflush(cli->io->out);
	if (pipe(line) < 0 || (pid = fork()) < 0)
		return cli_error(cli, 1, "backup %s: %s", cli->verb->name, strerror(errno));
	if (pid == 0)
		run_child(args, line[1]);
	close(line[1]);
	while (ret_output->len <= LIST_MAX && (n = read(line[0], chunk, sizeof(chunk))) > 0)
		buf_add(ret_output, chunk, (size_t)n);
	close(line[0]);
	waitpid(pid, &status, 0);
	if (ret_output->len > LIST_MAX)
		return cli_error(cli, 1, "backup files: the list is longer than 64 MiB");
	return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

static int check_readable(struct cli *cli, const json_t *backup)
{
	json_auto_t *directory = json_sprintf("%s/%s/%s", cli_str(backup, "place"),
					      cli_str(backup, "directory"), cli_str(backup, "id"));

	if (access(json_string_value(directory), R_OK | X_OK) < 0)
		return cli_error(
			cli, 1,
			"backup %s: %s: %s; run it as root on a node that sees the repository",
			cli->verb->name, json_string_value(directory), strerror(errno));
	if (*cli_str(backup, "problem"))
		cli_error(cli, 0, "this backup is damaged, so its files may be too: %s",
			  cli_str(backup, "problem"));
	return 0;
}

/* @more: how many arguments stand behind GUEST [ID]. @target NULL: it lists. */
static int look_inside(struct cli *cli, int more, const char *target, struct buf *ret_output)
{
	_cleanup_(backup_view_clear) struct backup_view view = { 0 };
	_cleanup_(arguments_free) arguments args = { 0 };
	const char *path = cli->args[cli->n_args - more];
	int ret;

	if (path[0] != '/')
		return cli_error(
			cli, EXIT_USAGE,
			"backup %s: %s: a path in the guest begins with /, also for Windows",
			cli->verb->name, path);
	ret = backup_choose(cli, cli->n_args - more > 1 ? cli->args[1] : NULL, &view)
		      ?: check_readable(cli, view.chosen);
	if (ret)
		return ret;
	vec_push(&args, mem_strdup(PROGRAM));
	vec_push(&args, mem_strdup(cli->options[OPT_FILESYSTEM] ?: ""));
	vec_push(&args, mem_strdup(path));
	vec_push(&args, mem_strdup(target ?: ""));
	add_disks(view.chosen, &args);
	cli_error(cli, 0, "opening backup %s", cli_str(view.chosen, "id"));
	return run(cli, &args, ret_output);
}

/* The lines are the guest's, and may hold anything. */
static void print_lines(struct cli *cli, const char *key, struct buf *text)
{
	json_auto_t *result = json_pack("{s:[]}", key);

	for (char *rest = text->data, *line; (line = strsep(&rest, "\n"));) {
		_cleanup_(buf_free) struct buf safe = { 0 };

		text_safe(&safe, line);
		if (!*line)
			continue;
		json_array_append_new(json_object_get(result, key), json_string(buf_cstr(&safe)));
		cli_say(cli, "%s", line);
	}
	backup_json(cli, result);
}

int backup_files(struct cli *cli)
{
	_cleanup_(buf_free) struct buf output = { 0 };
	int ret = look_inside(cli, 1, NULL, &output);

	if (ret == 0)
		print_lines(cli, "lines", &output);
	return ret;
}

int backup_extract(struct cli *cli)
{
	_cleanup_(buf_free) struct buf output = { 0 };
	const char *target = cli->args[cli->n_args - 1];
	int ret = *target ? look_inside(cli, 2, target, &output)
			  : cli_error(cli, EXIT_USAGE, "backup extract: the target is empty");

	if (ret == 0)
		print_lines(cli, "lines", &output);
	return ret;
}
