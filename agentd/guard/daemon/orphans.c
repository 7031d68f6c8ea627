/* SPDX-License-Identifier: Apache-2.0
 * Finds and destroys orphaned connections by sock_diag(7). */
#include "orphans.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <unistd.h>

#include <linux/inet_diag.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>

#define MAY_SEND (1u << TCP_FIN_WAIT1 | 1u << TCP_CLOSING | 1u << TCP_LAST_ACK)

/* Returns the socket that holds the answer. */
static int ask(uint16_t type, uint16_t flags, uint8_t family, struct inet_diag_sockid id)
{
	int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
	const struct {
		struct nlmsghdr header;
		struct inet_diag_req_v2 body;
	} request = {
		{ sizeof(request), type, NLM_F_REQUEST | flags, 0, 0 },
		{ family, IPPROTO_TCP, .idiag_states = MAY_SEND, .id = id },
	};

	send(fd, &request, sizeof(request), 0);
	return fd;
}

static bool destroy(const struct inet_diag_msg *s)
{
	int fd = ask(SOCK_DESTROY, NLM_F_ACK, s->idiag_family, s->id);
	struct {
		struct nlmsghdr header;
		int error;
	} answer;
	bool answered = recv(fd, &answer, sizeof(answer), 0) == sizeof(answer);

	close(fd);
	return answered && (!answer.error || answer.error == -ENOENT);
}

/* The FIN counts as one byte of the queue. */
static bool end_one(struct nlmsghdr *m, orphans_ours_fn *ours, void *ctx)
{
	struct inet_diag_msg *s = NLMSG_DATA(m);
	int left = (int)NLMSG_PAYLOAD(m, sizeof(*s));
	uint64_t cgroup = 0;

	for (struct rtattr *a = (void *)(s + 1); RTA_OK(a, left); a = RTA_NEXT(a, left))
		if (a->rta_type == INET_DIAG_CGROUP_ID)
			memcpy(&cgroup, RTA_DATA(a), sizeof(cgroup));
	return s->idiag_wqueue <= 1 || !ours(ctx, cgroup, ntohs(s->id.idiag_dport)) || destroy(s);
}

static bool end_family(uint8_t family, orphans_ours_fn *ours, void *ctx)
{
	int fd = ask(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, family, (struct inet_diag_sockid){ 0 });
	alignas(struct nlmsghdr) char piece[8192];
	bool all = true, whole = false;
	ssize_t n;

	while ((n = recv(fd, piece, sizeof(piece), 0)) > 0)
		for (struct nlmsghdr *m = (void *)piece; NLMSG_OK(m, n); m = NLMSG_NEXT(m, n)) {
			if (m->nlmsg_type == SOCK_DIAG_BY_FAMILY)
				all &= end_one(m, ours, ctx);
			whole = m->nlmsg_type == NLMSG_DONE && *(int *)NLMSG_DATA(m) == 0;
		}
	close(fd);
	return all && whole;
}

bool orphans_end(orphans_ours_fn *ours, void *ctx)
{
	return end_family(AF_INET, ours, ctx) && end_family(AF_INET6, ours, ctx);
}

/* No connection has these ports, and a kernel that can destroy one says so. */
bool orphans_can_be_ended(void)
{
	return destroy(&(struct inet_diag_msg){ .idiag_family = AF_INET });
}
