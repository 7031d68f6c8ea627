/* SPDX-License-Identifier: Apache-2.0
 * Which children a freeze has to end: see writes in struct child_spec. */
#ifndef DOMUS_STORAGE_WRITES_H
#define DOMUS_STORAGE_WRITES_H

#include "storage.h"

/* A frozen node still has to look at its pools, and to let go of its volumes. */
static inline bool storage_op_writes(enum storage_op op)
{
	return op != STORAGE_LIST && op != STORAGE_SPACE && op != STORAGE_WATCH &&
	       op != STORAGE_UNMAP && op != STORAGE_TEND && op != STORAGE_TOUCH;
}

#endif
