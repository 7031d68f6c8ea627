/* SPDX-License-Identifier: Apache-2.0
 * `xl create` leaves a process that restarts its domain after a reboot or a crash, with no gate.
 * Only its log, which is its standard output, tells which domain that is. */
#include "real.h"

#include <fnmatch.h>
#include <glob.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define LOGS "/var/log/xen/xl-"

struct process {
	pid_t pid;
	char output[PATH_MAX];
};
typedef VEC(struct process) processes;

static size_t read_file(pid_t pid, const char *name, char *ret, size_t size)
{
	char path[64];
	FILE *file;
	size_t len;

	snprintf(path, sizeof(path), "/proc/%d/%s", pid, name);
	file = fopen(path, "re");
	len = file ? fread(ret, 1, size - 1, file) : 0;
	ret[len] = '\0';
	if (file)
		fclose(file);
	return len;
}

static bool is_monitor(pid_t pid)
{
	char text[1024];
	size_t len = read_file(pid, "cmdline", text, sizeof(text));

	for (const char *word = text; word < text + len && !strcmp(basename(text), "xl");
	     word += strlen(word) + 1)
		if (word > text && *word != '-')
			return !fnmatch("@(cr*|rest*|migrate-r*)", word, FNM_EXTMATCH);
	return false;
}

static void list_monitors(processes *ret)
{
	glob_t found = { 0 };

	glob("/proc/[0-9]*/fd/1", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		struct process p = { (pid_t)strtol(found.gl_pathv[i] + strlen("/proc/"), NULL, 10),
				     "" };

		if (is_monitor(p.pid) &&
		    readlink(found.gl_pathv[i], p.output, sizeof(p.output) - 1) > 0)
			vec_push(ret, p);
	}
	globfree(&found);
}

int monitor_check(struct err *ret_err)
{
	processes all = { 0 };
	const struct process *p;
	int r = 0;

	list_monitors(&all);
	vec_each(p, &all)
		if (strncmp(p->output, LOGS, strlen(LOGS)) != 0)
			r = err_set(ret_err, -EBUSY,
				    "process %d is an xl in the foreground, which might restart "
				    "it; end that first",
				    p->pid);
	vec_free(&all);
	return r;
}

/* The log's name is the domain's first one, and the log may have been rotated. */
static bool watches(const struct process *p, uint32_t id, const char *name)
{
	char log[16384], sign[64], pattern[SPEC_NAME_MAX + 64];

	snprintf(pattern, sizeof(pattern), LOGS "%s?(--incoming).log*", name);
	snprintf(sign, sizeof(sign), "(domid %u) to die [pid %d]", id, p->pid);
	if (read_file(p->pid, "fd/1", log, sizeof(log)) && strstr(log, sign))
		return true;
	return !fnmatch(pattern, p->output, FNM_EXTMATCH);
}

void monitor_end(uint32_t id, const char *name)
{
	processes all = { 0 };
	const struct process *p;

	list_monitors(&all);
	vec_each(p, &all)
		if (!strncmp(p->output, LOGS, strlen(LOGS)) && watches(p, id, name))
			kill(p->pid, SIGKILL);
	vec_free(&all);
}
