/* SPDX-License-Identifier: Apache-2.0
 * domus-keep: see hypervisor/backup_worker.h. The work is done in a session of its own, which outlives the
 * agent long enough to thaw the guest. If the worker is killed, this process clears up instead. */
#include "qemu_backup/worker.h"

#include "qemu/machine/qemu_argv.h"

#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

static bool run_order(struct keep *k)
{
	if (*jsonr_str(k->order, "action"))
		return keep_repository(k);
	if (HAS(k->order, "hold"))
		return keep_hold(k);
	return *jsonr_str(k->order, "memory") ? keep_memory(k) : keep_backup(k);
}

static int work(struct keep *k)
{
	setsid();
	if (*jsonr_str(k->order, "stem")) /* a QEMU of an earlier version has no home yet */
		mkdir(FMT("%s" QEMU_HOME, jsonr_str(k->order, "stem")), 0700);
	if (run_order(k))
		return 0;
	fputs(k->err.text, stdout);
	return 1;
}

static int watch(struct keep *k, pid_t worker)
{
	int status;

	if (worker > 0 && waitpid(worker, &status, 0) == worker && WIFEXITED(status))
		return WEXITSTATUS(status);
	k->cleans = true;
	if (*jsonr_str(k->order, "stem") && monitor_open(k))
		live_sweep(k);
	return 1;
}

int main(int argc, char **argv)
{
	struct keep k = { .monitor = -1 };
	pid_t worker;
	int code;

	if (argc != 2 || !(k.order = json_loadf(stdin, 0, NULL))) {
		fputs("domus-keep is started by domus-agentd\n", stderr);
		return 2;
	}
	json_object_set_new(k.order, "stem", json_string(argv[1]));
	signal(SIGPIPE, SIG_IGN);
	umask(077);
	worker = HAS(k.order, "sweep") ? -1 : fork();
	code = worker ? watch(&k, worker) : work(&k);
	json_decref(k.order);
	json_decref(k.manifest);
	qmp_reader_free(&k.reader);
	return code;
}
