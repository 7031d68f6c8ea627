/* SPDX-License-Identifier: Apache-2.0
 * The command line of domus-agentd. */
#ifndef DOMUS_DAEMON_OPTIONS_H
#define DOMUS_DAEMON_OPTIONS_H

#include "hypervisor/accelerator.h"

#include <stdint.h>

struct options {
	const char *run_dir;		/* a tmpfs: what goes with the boot */
	const char *state_dir;		/* the ledger */
	const char *fence_dir;		/* where fence agents are */
	const char *secrets_dir;	/* what this node has to show to servers */
	const char *cgroup;		/* for the guests' cgroups, or NULL */
	const char *socket;		/* suffix of the local socket's name, or NULL */
	const char *web_user;		/* the account of domus-webd */
	const char *xen_program;	/* instead of domus-xen, on any host; or NULL */
	enum accel accel;
	uint64_t memory_mib;		/* for guests; default: the machine's, less 512 MiB or a quarter, whichever is less */
	uint32_t cpus;
	uint32_t history_interval_s;	/* 0: no history */
	bool has_memory;		/* @memory_mib was given */
	bool debug;
};

/* Returns 1 to go on; 0 after --help or --version, negative after a usage error: @ret_status is what the process exits with. */
int options_read(int argc, char **argv, struct options *ret, int *ret_status);

#endif
