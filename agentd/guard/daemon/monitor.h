/* SPDX-License-Identifier: Apache-2.0
 * Stops one QEMU over its guard monitor, and notices when it runs again. No call blocks. */
#ifndef DOMUS_GUARDD_MONITOR_H
#define DOMUS_GUARDD_MONITOR_H

#include <stddef.h>

enum monitor_stage {
	MONITOR_CLOSED,
	MONITOR_CONNECTED,
	MONITOR_GREETED,
	MONITOR_ASKED, /* whether the guest runs */
	MONITOR_TOLD,  /* to stop */
	MONITOR_STOPPED,
};

/* Zeroed is closed. */
struct monitor {
	enum monitor_stage stage;
	int fd;
	long long id;   /* of the last command */
	char line[256]; /* the beginning of the line that is being read */
	size_t len;
};

/* Returns the pid of the QEMU, or -errno. */
int monitor_open(struct monitor *m, const char *path);
/*
 * Reads what has come, and says the next thing. Makes the file @mark before it stops a running guest.
 * True: QEMU has answered `stop`, and has not resumed since. A broken connection is closed.
 */
bool monitor_step(struct monitor *m, const char *mark);
void monitor_close(struct monitor *m);

#endif
