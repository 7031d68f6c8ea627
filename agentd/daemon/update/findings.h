/* SPDX-License-Identifier: Apache-2.0
 * What a host's update program prints (domus-update(7)). */
#ifndef DOMUS_UPDATE_FINDINGS_H
#define DOMUS_UPDATE_FINDINGS_H

#include "policy/text.h"

#define FINDINGS_BYTES_MAX (1024 * 1024)

struct findings {
	uint32_t needs; /* NEEDS_INSTALL and so on */
	struct line
		packages; /* "corosync, bash, vim and 12 more": the ones that need most come first */
	size_t bad_line;  /* the first one that has no known form, from 1 on; 0: none */
};

struct findings findings_read(const char *text);

#endif
