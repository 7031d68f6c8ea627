/* SPDX-License-Identifier: Apache-2.0
 * Preloaded into domus-guardd on user-mode Linux, which cannot destroy TCP connections (hostuml.py).
 * The kernel's refusal becomes "no such connection", so that the guard arms. */
#include <errno.h>
#include <linux/netlink.h>
#include <sys/socket.h>

ssize_t recv(int fd, void *buffer, size_t size, int flags)
{
	ssize_t n = recvfrom(fd, buffer, size, flags, nullptr, nullptr);
	struct nlmsghdr *header = buffer;
	int *error = NLMSG_DATA(header);

	if (n == NLMSG_LENGTH(sizeof(*error)) && header->nlmsg_type == NLMSG_ERROR &&
	    *error == -EOPNOTSUPP)
		*error = -ENOENT;
	return n;
}
