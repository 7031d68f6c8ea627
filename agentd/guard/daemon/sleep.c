/* SPDX-License-Identifier: Apache-2.0
 * Mounts the kernel's sleep switch read-only. An inhibitor lock would bind only those who ask logind,
 * and would end with this process. */
#include "sleep.h"

#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <sys/mount.h>
#include <unistd.h>

#define SWITCH "/sys/power/state"

/* A kernel that cannot sleep has no such file. */
static bool is_out_of_reach(void)
{
	int fd = open(SWITCH, O_WRONLY | O_CLOEXEC);

	if (fd < 0)
		return errno == EROFS || errno == ENOENT;
	close(fd);
	return false;
}

const char *sleep_forbid(void)
{
	if (is_out_of_reach())
		return NULL;
	if (mount(SWITCH, SWITCH, NULL, MS_BIND, NULL) == 0 &&
	    mount(NULL, SWITCH, NULL, MS_BIND | MS_REMOUNT | MS_RDONLY, NULL) < 0)
		umount2(SWITCH, MNT_DETACH);
	if (is_out_of_reach())
		return NULL;
	return "this host could be suspended: domus-guardd needs CAP_SYS_ADMIN to mount " SWITCH
	       " read-only";
}
