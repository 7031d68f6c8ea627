/* SPDX-License-Identifier: Apache-2.0
 * The description of a machine that comes with its disk image (.ovf). Pure: it may be hostile. */
#ifndef DOMUS_CLI_OVF_H
#define DOMUS_CLI_OVF_H

#include "base/err.h"

#include <stddef.h>
#include <stdint.h>

#define OVF_MAX (1024 * 1024) /* bytes of a description */

struct ovf {
	char name[64]; /* as guests are called; "" if it has none */
	uint64_t memory_mib, vcpus;
	unsigned nics;
};

/* Reads what a guest's definition needs, and nothing else. -EBADMSG: it is none. */
int ovf_parse(const char *text, size_t len, struct ovf *ret, struct err *ret_err);

#endif
