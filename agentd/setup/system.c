/* SPDX-License-Identifier: Apache-2.0
 * Files, programs and time. */
#include "system.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX (1 << 20)
#define RUN_S    3600 /* a drain may take that long */
#define ASK_S    30
#define PAUSE_US 100000

const char *fmt(const char *format, ...)
{
	g_autofree char *text = NULL;
	va_list ap;

	va_start(ap, format);
	text = g_strdup_vprintf(format, ap);
	va_end(ap);
	return g_intern_string(text);
}

bool matches(const char *pattern, const char *text)
{
	return g_regex_match_simple(fmt("\\A(?:%s)\\z", pattern), text, G_REGEX_RAW, 0);
}

const char *capture(const char *pattern, const char *text)
{
	g_autoptr(GRegex) regex = g_regex_new(pattern, G_REGEX_MULTILINE | G_REGEX_RAW, 0, NULL);
	g_autoptr(GMatchInfo) match = NULL;
	g_autofree char *group = NULL;

	if (g_regex_match(regex, text, 0, &match))
		group = g_match_info_fetch(match, 1);
	return g_intern_string(group ?: "");
}

const char *text_at(const json_t *object, const char *key)
{
	return g_intern_string(json_string_value(json_object_get(object, key)) ?: "");
}

unsigned number_at(const json_t *object, const char *key)
{
	json_int_t number = json_integer_value(json_object_get(object, key));

	return number < 0 || number > G_MAXUINT32 ? 0 : (unsigned)number;
}

bool system_has(const char *path)
{
	return access(path, F_OK) == 0;
}

const char *system_read(const char *path)
{
	g_autofree char *text = g_malloc0(FILE_MAX + 1);
	FILE *file = fopen(path, "re");
	size_t len;

	if (!file)
		return "";
	len = fread(text, 1, FILE_MAX + 1, file);
	fclose(file);
	return len > FILE_MAX ? "" : g_intern_string(text);
}

int system_write(const char *path, const void *data, size_t len, int mode, struct err *ret_err)
{
	GFileSetContentsFlags safely = G_FILE_SET_CONTENTS_CONSISTENT | G_FILE_SET_CONTENTS_DURABLE;
	g_autofree char *folder = g_path_get_dirname(path), *real = realpath(path, NULL);
	g_autoptr(GError) error = NULL;
	struct stat old;

	if (stat(path, &old) == 0)
		mode &= (int)old.st_mode; /* a file that was hidden from others stays hidden */
	g_mkdir_with_parents(folder, mode & S_IROTH ? 0755 : 0700);
	if (!g_file_set_contents_full(real ?: path, data, (gssize)len, safely, mode, &error))
		return err_set(ret_err, -EIO, "%s cannot be written: %s", path, error->message);
	return 0;
}

/* An alarm outlives exec. */
static void limit_child(void *seconds)
{
	system_release_signals();
	alarm(GPOINTER_TO_UINT(seconds));
}

int system_run(const char *const *argv, bool quiet, struct err *ret_err)
{
	g_autofree char *line = g_strjoinv(" ", (char **)argv);
	int status;

	fflush(NULL);
	if (!g_spawn_sync(NULL, (char **)argv, NULL,
			  G_SPAWN_SEARCH_PATH | (quiet ? G_SPAWN_STDOUT_TO_DEV_NULL : 0),
			  limit_child, GUINT_TO_POINTER(RUN_S), NULL, NULL, &status, NULL))
		return err_set(ret_err, -EIO, "%s cannot be run: is it installed?", argv[0]);
	return status ? err_set(ret_err, -EIO, "\"%s\" has failed", line) : 0;
}

const char *system_output(const char *const *argv)
{
	g_autofree char *out = NULL;

	g_spawn_sync(NULL, (char **)argv, NULL, G_SPAWN_SEARCH_PATH | G_SPAWN_STDERR_TO_DEV_NULL,
		     limit_child, GUINT_TO_POINTER(ASK_S), &out, NULL, NULL, NULL);
	return g_intern_string(out ?: "");
}

json_t *system_json(const char *const *argv)
{
	return json_loads(system_output(argv), 0, NULL);
}

pid_t system_detach(const char *log)
{
	pid_t pid;

	fflush(NULL);
	pid = fork();
	if (pid != 0)
		return pid;
	if (setsid() < 0 || chdir("/") < 0 || !freopen("/dev/null", "r", stdin) ||
	    !freopen(log, "w", stdout) || dup2(STDOUT_FILENO, STDERR_FILENO) < 0)
		_exit(EXIT_FAILURE);
	return 0;
}

static sigset_t ending_signals(void)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGTERM);
	sigaddset(&set, SIGHUP);
	return set;
}

void system_hold_signals(void)
{
	sigset_t set = ending_signals();

	sigprocmask(SIG_BLOCK, &set, NULL);
}

void system_release_signals(void)
{
	sigset_t set = ending_signals();

	sigprocmask(SIG_UNBLOCK, &set, NULL);
}

bool system_interrupted(void)
{
	sigset_t set;

	sigpending(&set);
	return sigismember(&set, SIGINT) || sigismember(&set, SIGTERM) || sigismember(&set, SIGHUP);
}

gint64 system_deadline(int seconds)
{
	return g_get_monotonic_time() + (gint64)seconds * G_USEC_PER_SEC;
}

bool system_pause(gint64 deadline)
{
	g_usleep(PAUSE_US);
	return g_get_monotonic_time() < deadline && !system_interrupted();
}
