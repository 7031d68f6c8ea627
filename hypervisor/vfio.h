/* SPDX-License-Identifier: Apache-2.0
 * Whether a PCI device can still do DMA for a process. Inline, since domus-guardd links no room. */
#ifndef DOMUS_HYPERVISOR_VFIO_H
#define DOMUS_HYPERVISOR_VFIO_H

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

/*
 * @group: /dev/vfio/N. The kernel lets a group be open only once. It stays open, and is not removed,
 * until each of its devices is closed and disabled. Blocks while the kernel is closing the group.
 */
static inline bool vfio_is_released(const char *group)
{
	int fd = open(group, O_RDWR | O_CLOEXEC);

	if (fd < 0)
		return errno == ENOENT;
	close(fd);
	return true;
}

#endif
