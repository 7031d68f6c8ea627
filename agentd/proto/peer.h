/* SPDX-License-Identifier: Apache-2.0
 * Who calls the local API. A plain value. */
#ifndef DOMUS_PROTO_PEER_H
#define DOMUS_PROTO_PEER_H

#include "base/id.h"
#include "proto/methods.h"

#include <stdint.h>

struct peer {
	/* By the kernel's word, and by the host's accounts. */
	unsigned int uid, gid;
	int pid;
	char account[64];    /* its name, or its number */
	enum role host_role; /* as root, or as a member of the group domus; else ROLE_NONE */
	uint64_t task; /* whose process it is; 0: none. Then all else is of who has submitted it */

	/* What its requests say. */
	struct id token_sum; /* none: it has no token */
	char sudo_user[64], from[64];

	/* What follows from those, by the ledger, for one request. */
	char user[64], token[64];
	enum role role;
	char groups
		[256]; /* the only ones whose guests it may see, separated by commas; "": no limit */
};

#endif
