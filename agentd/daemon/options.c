/* SPDX-License-Identifier: Apache-2.0
 * The command line of domus-agentd. */
#include "options.h"

#include "history/tiers.h"
#include "proto/methods.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const struct option table[] = {
	{ "run-dir", required_argument, NULL, 'r' },	{ "state-dir", required_argument, NULL, 's' },
	{ "fence-dir", required_argument, NULL, 'f' },	{ "accel", required_argument, NULL, 'a' },
	{ "secrets-dir", required_argument, NULL, 'p' }, { "cgroup", required_argument, NULL, 'c' },
	{ "memory-mib", required_argument, NULL, 'm' }, { "socket", required_argument, NULL, 'S' },
	{ "debug", no_argument, NULL, 'd' },		{ "methods", no_argument, NULL, 'M' },
	{ "version", no_argument, NULL, 'v' },		{ "help", no_argument, NULL, 'h' },
	{ "xen", required_argument, NULL, 'x' },	{ "history-interval", required_argument, NULL, 'i' },
	{ "web-user", required_argument, NULL, 'w' },
	{ NULL, 0, NULL, 0 },
};

static const char help[] =
	"usage: domus-agentd [OPTION...]\n"
	"Keeps this node's guests alive, together with the agents of the other nodes of its corosync ring.\n"
	"  --run-dir DIR     what goes with the boot (a tmpfs); default /run/domus\n"
	"  --state-dir DIR   the ledger; default /var/lib/domus\n"
	"  --fence-dir DIR   where fence agents are; default /usr/sbin\n"
	"  --secrets-dir DIR passwords and keys for servers of pools and images; default /etc/domus\n"
	"  --cgroup DIR      where each guest gets a cgroup with its weight; default: none\n"
	"  --accel WHAT      kvm, tcg, or auto: whichever works; default auto\n"
	"  --xen PROGRAM     run guests by this domus-xen; default: the installed one on a Xen host\n"
	"  --memory-mib N    memory for guests; default: the machine's, less 512 MiB (or a quarter, if that is less)\n"
	"  --history-interval SECONDS  between two samples of load; 0 turns the history off; default 60\n"
	"  --socket SUFFIX   tells this agent's socket from others' in one network namespace\n"
	"  --web-user NAME   the account of domus-webd; default domus-web\n"
	"  --debug           log more\n"
	"  --methods         only list the methods of the local API; see domus-api(7)\n";

/* One a paragraph, for people and for the manual that is made of it. */
static void list_methods(void)
{
	for (int m = 0; m < METHOD_MAX; m++) {
		const char *const *params = method_params((enum method)m);

		printf("%s {", method_text((enum method)m));
		for (size_t i = 0; params[i]; i++)
			printf("%s%s", i ? ", " : "", params[i]);
		printf("} (%s)\n\t%s\n\n", role_text(method_role((enum method)m)), method_help((enum method)m));
	}
}

static uint64_t default_memory(void)
{
	uint64_t total = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE) >> 20;
	uint64_t quarter = total / 4;

	return total - (quarter < 512 ? quarter : 512);
}

static int usage(const char *what, const char *value)
{
	fprintf(stderr, "domus-agentd: %s: %s: see domus-agentd --help\n", what, value);
	return -EINVAL;
}

static int set_interval(struct options *o, const char *value)
{
	char *end;
	unsigned long seconds = strtoul(value, &end, 10);

	o->history_interval_s = (uint32_t)seconds;
	return !*value || *end || seconds > HISTORY_INTERVAL_MAX_S ? usage("--history-interval must be 0 to 3600 seconds", value) : 0;
}

static int set(struct options *o, int option, const char *value)
{
	char *end;

	switch (option) {
	case 'r': o->run_dir = value; return value[0] == '/' ? 0 : usage("--run-dir must be an absolute path", value);
	case 's': o->state_dir = value; return value[0] == '/' ? 0 : usage("--state-dir must be an absolute path", value);
	case 'f': o->fence_dir = value; return value[0] == '/' ? 0 : usage("--fence-dir must be an absolute path", value);
	case 'p': o->secrets_dir = value; return value[0] == '/' ? 0 : usage("--secrets-dir must be an absolute path", value);
	case 'c': o->cgroup = value; return value[0] == '/' ? 0 : usage("--cgroup must be an absolute path", value);
	case 'a':
		o->accel = accel_parse(value);
		return o->accel == ACCEL_INVALID ? usage("--accel must be auto, kvm or tcg", value) : 0;
	case 'x': o->xen_program = value; return value[0] == '/' ? 0 : usage("--xen must be an absolute path", value);
	case 'm':
		o->has_memory = true;
		o->memory_mib = strtoull(value, &end, 10);
		return *end || !o->memory_mib || o->memory_mib > (1u << 24) ? usage("--memory-mib must be a number of MiB", value) : 0;
	case 'i': return set_interval(o, value);
	case 'S': o->socket = value; return 0;
	case 'w': o->web_user = value; return 0;
	case 'd': o->debug = true; return 0;
	case 'v': puts("domus-agentd " DOMUS_VERSION); return 1;
	case 'M': list_methods(); return 1;
	case 'h': fputs(help, stdout); return 1;
	default: return -EINVAL;
	}
}

int options_read(int argc, char **argv, struct options *ret, int *ret_status)
{
	long cpus = sysconf(_SC_NPROCESSORS_ONLN);
	int option, rc;

	*ret = (struct options){ .run_dir = "/run/domus", .state_dir = "/var/lib/domus", .fence_dir = "/usr/sbin",
				 .secrets_dir = "/etc/domus", .web_user = "domus-web", .history_interval_s = HISTORY_INTERVAL_S,
				 .memory_mib = default_memory(), .cpus = cpus > 0 ? (uint32_t)cpus : 1 };
	while ((option = getopt_long(argc, argv, "", table, NULL)) != -1) {
		rc = set(ret, option, optarg);
		if (rc != 0) {
			*ret_status = rc < 0 ? 2 : 0;
			return rc < 0 ? rc : 0;
		}
	}
	if (optind < argc) {
		*ret_status = 2;
		return usage("takes no arguments", argv[optind]);
	}
	return 1;
}
