/* SPDX-License-Identifier: Apache-2.0
 * Carries a hypervisor's migration stream between two nodes, in frames and under TLS 1.3.
 *
 * A hypervisor may take a broken connection for the end of its stream. With the frames, both ends
 * know whether the source has finished and whether the target has taken everything. */
#ifndef DOMUS_NET_RELAY_H
#define DOMUS_NET_RELAY_H

#include "base/err.h"

#include <stdint.h>

#define RELAY_MAGIC   "M\1\1\1" /* the first bytes of a stream without TLS */
#define RELAY_TICK_US 50000

/* The descriptors stay the caller's. */
struct relay_conf {
	bool is_source;
	int network;     /* connected to the other end; it is made non-blocking */
	int local;       /* a stream socket to the hypervisor; shut down when the relay ends */
	int verdict;     /* the read end of a pipe, for relay_judge */
	const char *key; /* in hexadecimal (stream_key.h); "": not encrypted */
	uint64_t max_bytes_per_s; /* of the source; 0: no limit */
	int64_t silence_us;       /* a sign of life comes each second, unless that end is done */
	int64_t stall_us;         /* the longest time without progress; 0: no limit */
	void (*tick)(void *ctx, uint64_t bytes); /* about every RELAY_TICK_US; may be NULL */
	void *ctx;
};

/*
 * Blocks until the migration has ended. The source ends its stream once @local has ended and its
 * verdict is good. The target confirms once it has that end and a good verdict of its own.
 *
 * 0: the source has the confirmation, or the target has sent it. -ECANCELED: a verdict was bad, at
 * either end; -ETIMEDOUT; -EPROTO; -ECONNRESET. SIGPIPE must be ignored.
 */
int relay_run(const struct relay_conf *conf, struct err *ret_err);

/* Writes the verdict, once, to the write end of that pipe. Does not block. */
void relay_judge(int fd, const struct err *verdict);

#endif
