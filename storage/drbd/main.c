/* SPDX-License-Identifier: Apache-2.0
 * domus-drbd: the program that the kernel's DRBD calls, and by which the agent connects a device.
 *
 *	domus-drbd connect RESOURCE PORT OWN PEER good|stale	with the secret on standard input
 *	domus-drbd leave					at a shutdown, after the agent
 *	domus-drbd EVENT RESOURCE|minor-NUMBER			from the kernel
 */
#include "drbd_link.h"

#include "policy/copies.h"
#include "storage/drbd.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define PEER_IS_OUTDATED 4 /* after the status 1, DRBD goes on holding the writes */

static int run_connect(char **words)
{
	char secret[64];
	const struct drbd_link link = { words[0], words[1], words[2],
					words[3], secret,   !strcmp(words[4], "stale") };
	struct err err;

	if (!fgets(secret, sizeof(secret), stdin))
		err_set(&err, -EINVAL, "the link needs a secret");
	else if (drbd_link_open(&link, &err) == 0)
		return 0;
	fprintf(stderr, "%s\n", err.text);
	return 1;
}

/* Otherwise the network goes first, and the peers' guests wait for DRBD's timeout. A device that is
 * in use keeps its link: no agent would answer its plea. */
static int run_leave(void)
{
	_cleanup_(buf_free) struct buf devices = { 0 };
	int status = 0;

	drbd_read(&devices);
	for (uint32_t port = COPIES_FIRST_PORT; port < COPIES_FIRST_PORT + COPIES_MAX; port++) {
		const struct drbd_state s = drbd_state_in(buf_cstr(&devices), port);
		struct err err;

		if (s.seeks && !s.primary && drbd_link_cut(port, &err) < 0) {
			fprintf(stderr, "drbd%u: %s\n", port, err.text);
			status = 1;
		}
	}
	return status;
}

static bool is_ours(const char *name, uint32_t *ret_port)
{
	return (sscanf(name, "domus%9u", ret_port) == 1 ||
		sscanf(name, "minor-%9u", ret_port) == 1) &&
	       *ret_port - COPIES_FIRST_PORT < COPIES_MAX;
}

int main(int argc, char **argv)
{
	uint32_t port;

	if (argc == 7 && !strcmp(argv[1], "connect"))
		return run_connect(argv + 2);
	if (argc == 2 && !strcmp(argv[1], "leave"))
		return run_leave();
	if (argc != 3) {
		fputs("domus-drbd: only domus-agentd and the kernel run this program: see "
		      "domus-copies(7)\n",
		      stderr);
		return 2;
	}
	if (!is_ours(argv[2], &port)) {
		execl("/sbin/drbdadm", "/sbin/drbdadm", argv[1], argv[2], NULL);
		return 1;
	}
	if (!strcmp(argv[1], "local-io-error"))
		return drbd_failure_mark(port) < 0;
	if (strcmp(argv[1], "fence-peer"))
		return 0;
	return drbd_plead(port) ? PEER_IS_OUTDATED : 1;
}
