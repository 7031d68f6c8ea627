/* SPDX-License-Identifier: Apache-2.0
 * The loop of domus-guardd. */
#ifndef DOMUS_GUARDD_SERVE_H
#define DOMUS_GUARDD_SERVE_H

struct serve_conf {
	const char *run_dir, *cgroup, *watchdog;
	int memory;          /* the file in which a successor finds the state */
	int listener;        /* for the agent; does not block */
	int signals;         /* a signalfd; does not block */
	const char *program; /* SIGHUP executes it */
	char **argv;
	const char *xen;   /* domus-xen */
	bool xen_anywhere; /* it was named: the host need not be a dom0 */
};

/* Returns after any other signal, once the host may go without a watchdog. */
void serve(const struct serve_conf *conf);

#endif
