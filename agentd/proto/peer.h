/* SPDX-License-Identifier: Apache-2.0
 * Who calls the local API. A plain value. */
#ifndef DOMUS_PROTO_PEER_H
#define DOMUS_PROTO_PEER_H

#include "proto/methods.h"

#include <stdint.h>

struct peer {
	unsigned int uid; /* by the kernel's word, as are @gid and @pid */
	char user[64];    /* its name, or its number */
	enum role role;
	unsigned int gid;
	int pid;
	uint64_t task; /* whose process it is; 0: none. Then all else is of who has submitted it */
};

#endif
