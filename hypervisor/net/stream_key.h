/* SPDX-License-Identifier: Apache-2.0
 * The key of one migration. Each node has an X25519 key for its life, and the ledger carries the public
 * halves. Both ends derive the migration's key from these, so no secret is sent or stored. */
#ifndef DOMUS_NET_STREAM_KEY_H
#define DOMUS_NET_STREAM_KEY_H

#include "hypervisor/driver.h"

/* A plain value. */
struct stream_key {
	uint8_t secret[32];
	char shown[STREAM_KEY_SIZE]; /* the public half, in base64 */
};

/* Reads the key at @path, which is on a tmpfs; makes it if there is none. */
int stream_key_load(const char *path, struct stream_key *ret, struct err *ret_err);
/* Appends the key for that guest and way, in hexadecimal. -EINVAL: the peer's key is none. */
int stream_key_derive(const struct stream_key *own, const struct id *guest,
		      const struct stream_way *way, struct buf *out, struct err *ret_err);
/* Appends the group ffdhe2048 as PEM. Without one, QEMU computes a group for each migration. */
void stream_key_group(struct buf *out);

#endif
