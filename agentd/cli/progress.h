/* SPDX-License-Identifier: Apache-2.0
 * The progress bar of a volume's copy. */
#ifndef DOMUS_CLI_PROGRESS_H
#define DOMUS_CLI_PROGRESS_H

#include "base/buf.h"

#include <jansson.h>

/* Zero-initialised, it has seen nothing. */
struct progress {
	char name[64];
	struct progress_sample {
		int64_t per_cent, us;
	} first, last; /* @last: the first one with its figure */
};

/*
 * Appends " [####......]", and the rate and the time left once there are two figures. @volume has
 * the keys name, per_cent, and size or work_bytes. Appends nothing if it is no object, or at 0 %.
 */
void progress_out(struct progress *p, const json_t *volume, int64_t now_us, struct buf *out);

#endif
