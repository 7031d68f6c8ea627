/* SPDX-License-Identifier: Apache-2.0
 * What keeps this node's guests from a directory pool. Private to agentd/exec. */
#ifndef DOMUS_EXEC_TROUBLE_H
#define DOMUS_EXEC_TROUBLE_H

#include "base/err.h"

struct exec;

/* @err is the result of storage_watch. Reports only a change, and nothing of other kinds of pools. Does not block. */
void trouble_report(const struct exec *x, const char *pool, const struct err *err);

#endif
