/* SPDX-License-Identifier: Apache-2.0
 * What the machine is like: asked of the kernel. */
#include "host.h"

#include "base/mem.h"
#include "base/program.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/timex.h>
#include <sys/vfs.h>
#include <unistd.h>

/* Reading the kernel's clock state needs no right and changes nothing. */
static enum host_clock clock_state(void)
{
	struct timex t = { 0 };
	int r = adjtimex(&t);

	if (r < 0)
		return HOST_CLOCK_UNKNOWN;
	return r == TIME_ERROR || (t.status & STA_UNSYNC) ? HOST_CLOCK_FREE : HOST_CLOCK_SYNCHRONISED;
}

static bool can_open(const char *path)
{
	int fd = open(path, O_RDWR | O_CLOEXEC);

	if (fd >= 0)
		close(fd);
	return fd >= 0;
}

static void read_token(struct host_facts *ret)
{
	FILE *conf = fopen("/etc/corosync/corosync.conf", "re");
	char line[256], digits[10];

	if (!conf)
		return;
	ret->conf_known = true;
	while (fgets(line, sizeof(line), conf))
		if (sscanf(line, " token : %9[0-9]", digits) == 1)
			ret->conf_token_ms = (uint32_t)strtoul(digits, NULL, 10);
	fclose(conf);
}

void host_look(const char *state_dir, bool tcg_chosen, struct host_facts *ret)
{
	struct statfs fs;

	*ret = (struct host_facts){ .known = true, .clock = clock_state(), .kvm = can_open("/dev/kvm"), .tcg_chosen = tcg_chosen };
	STRCPY(ret->state_dir, state_dir);
	read_token(ret);
	for (int i = 0; i < PROGRAM_MAX; i++)
		if (access(programs[i].path, X_OK) < 0)
			ret->lacks |= 1u << i;
	if (statfs(state_dir, &fs) == 0)
		ret->state_on_tmpfs = fs.f_type == TMPFS_MAGIC || fs.f_type == RAMFS_MAGIC;
}
