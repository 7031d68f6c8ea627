/* SPDX-License-Identifier: Apache-2.0
 * A private folder, and tools that a person can interrupt. */
#include "scratch.h"

#include "base/mem.h"
#include "base/tree.h"

#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define TOOL_S 3600
#define ERRORS "errors"

static const int signals[] = { SIGINT, SIGTERM, SIGHUP };

/* A signal that is ignored, as under nohup, stays so. */
static void hold_signals(struct scratch *s)
{
	struct sigaction action;
	sigset_t blocked;

	sigemptyset(&s->held);
	for (size_t i = 0; i < ARRAY_SIZE(signals); i++)
		if (sigaction(signals[i], NULL, &action) == 0 && action.sa_handler != SIG_IGN)
			sigaddset(&s->held, signals[i]);
	signal(SIGCHLD, SIG_DFL);
	blocked = s->held;
	sigaddset(&blocked, SIGCHLD);
	sigprocmask(SIG_BLOCK, &blocked, &s->before);
}

int scratch_open(struct scratch *s, struct err *ret_err)
{
	const char *tmp = getenv("TMPDIR");
	int rc;

	if (!tmp || *tmp != '/')
		tmp = "/var/tmp";
	rc = temp_open(&s->directory, tmp, "domus-install");
	if (rc < 0)
		return err_set(ret_err, -EIO, "cannot make a directory in %s: %s", tmp,
			       strerror(-rc));
	hold_signals(s);
	return 0;
}

void scratch_remove(const struct scratch *s)
{
	if (s->directory.path[0])
		tree_remove(s->directory.path);
}

void scratch_close(struct scratch *s)
{
	if (!s->directory.path[0])
		return;
	temp_close(&s->directory);
	sigprocmask(SIG_SETMASK, &s->before, NULL);
}

int scratch_signal(const struct scratch *s)
{
	sigset_t pending;

	sigpending(&pending);
	for (size_t i = 0; i < ARRAY_SIZE(signals); i++)
		if (sigismember(&s->held, signals[i]) && sigismember(&pending, signals[i]))
			return signals[i];
	return 0;
}

struct scratch_path scratch_path(const struct scratch *s, const char *name)
{
	struct scratch_path path;

	snprintf(path.text, sizeof(path.text), "%s/%s", s->directory.path, name);
	return path;
}

int scratch_append(const struct scratch *s, const char *name, const struct buf *data,
		   struct err *ret_err)
{
	struct scratch_path path = scratch_path(s, name);
	size_t written;
	FILE *f;

	for (char *at = path.text + strlen(s->directory.path); (at = strchr(at + 1, '/'));
	     *at = '/') {
		*at = '\0';
		mkdir(path.text, 0700);
	}
	f = fopen(path.text, "ae");
	written = f ? fwrite(buf_cstr(data), 1, data->len, f) : 0;
	if (!f || fclose(f) != 0 || written != data->len)
		return err_set(ret_err, -EIO, "%s: %s", path.text, strerror(errno));
	return 0;
}

/* The tool gets a process group of its own, and keeps its temporary files in the folder. */
static int spawn(const struct scratch *s, const char *const *argv, pid_t *ret_pid)
{
	const int flags = O_WRONLY | O_CREAT | O_TRUNC;
	_cleanup_(mem_freep) char **env = NULL;
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attr;
	size_t n = 0;
	int rc;

	while (environ[n])
		n++;
	env = mem_alloc0((n + 2) * sizeof(*env));
	env[0] = (char *)"TMPDIR=.";
	memcpy(env + 1, environ, n * sizeof(*env));
	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_addchdir_np(&files, s->directory.path);
	posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, SCRATCH_OUTPUT, flags, 0600);
	posix_spawn_file_actions_addopen(&files, STDERR_FILENO, ERRORS, flags, 0600);
	posix_spawnattr_init(&attr);
	posix_spawnattr_setsigmask(&attr, &s->before);
	posix_spawnattr_setflags(&attr, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
	rc = posix_spawnp(ret_pid, argv[0], &files, &attr, (char *const *)argv, env);
	posix_spawnattr_destroy(&attr);
	posix_spawn_file_actions_destroy(&files);
	return -rc;
}

/* The tool's status; or -EINTR or -ETIMEDOUT, after the tool was killed. */
static int await(struct scratch *s, pid_t pid)
{
	sigset_t wanted = s->held;
	int status = -ECHILD;

	sigaddset(&wanted, SIGCHLD);
	while (waitpid(pid, &status, WNOHANG) == 0) {
		int got = sigtimedwait(&wanted, NULL, &(struct timespec){ .tv_sec = TOOL_S });

		if (got == SIGCHLD || (got < 0 && errno == EINTR))
			continue;
		kill(-pid, SIGKILL);
		waitpid(pid, NULL, 0);
		if (got > 0)
			raise(got); /* it stays held back */
		return got > 0 ? -EINTR : -ETIMEDOUT;
	}
	return status;
}

static int tell_failure(const struct scratch *s, const char *tool, struct err *ret_err)
{
	FILE *f = fopen(scratch_path(s, ERRORS).text, "re");
	char line[ERR_TEXT_MAX];

	err_set(ret_err, -EIO, "%s failed", tool);
	if (!f)
		return -EIO;
	while (fgets(line, sizeof(line), f))
		if (strstr(line, ": "))
			err_set(ret_err, -EIO, "%.*s", (int)strcspn(line, "\n"), line);
	fclose(f);
	return -EIO;
}

int scratch_run(struct scratch *s, const char *const *argv, const char *packages,
		struct err *ret_err)
{
	pid_t pid = 0;
	int rc = scratch_signal(s) ? -EINTR : spawn(s, argv, &pid);

	if (rc == 0)
		rc = await(s, pid);
	if (rc == -ENOENT)
		return err_set(ret_err, -ENOPKG, "%s is missing: install %s", argv[0], packages);
	if (rc == -EINTR)
		return err_set(ret_err, rc, "interrupted");
	if (rc < 0)
		return err_set(ret_err, rc, "%s: %s", argv[0], strerror(-rc));
	return rc ? tell_failure(s, argv[0], ret_err) : 0;
}
