/* SPDX-License-Identifier: Apache-2.0
 * The model's records of how long things took, from which plans predict; a part of model.h.
 * All since level 9. */
#ifndef DOMUS_POLICY_MODEL_TIMED_H
#define DOMUS_POLICY_MODEL_TIMED_H

#include "base/table.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

enum timed_kind {
	TIMED_MIGRATE, /* from the decision until the guest runs on the target */
	TIMED_FENCE,
	TIMED_START, /* until the guest's process runs */
	TIMED_BOOT,  /* from then until its guest agent answers */
	TIMED_STOP,
	TIMED_KIND_MAX,
	TIMED_KIND_INVALID = -1
};
TABLE_DECLARE(timed_kind, enum timed_kind);

#define TIMED_KEPT 20 /* of each kind, the newest */
#define TIMED_MAX  ((size_t)TIMED_KEPT * TIMED_KIND_MAX)

struct timed_step {
	enum timed_kind kind;
	char subject[MODEL_NAME_MAX]; /* the guest, or the fenced node */
	int64_t time_us;              /* of its end */
	uint32_t ms, predicted_ms;
	bool guessed; /* the prediction had too little to go by */

	/* Of a migration: */
	uint32_t from, to;
	uint32_t downtime_ms, predicted_downtime_ms;
	uint32_t setup_ms; /* of @ms, the time outside the stream */
	uint32_t sent_mib;
	uint32_t link_ms; /* for @sent_mib with the link to itself; 0: a limit has set the pace */
	bool plain;
};

/* What was last seen of one guest. 0: not known. */
struct guest_timed {
	uint32_t used_mib;             /* of its present process: the memory that is not zeroes */
	uint32_t dirty_kib_per_s;      /* in its last migration */
	uint32_t retry_ms;             /* what a first try cost then, for which it was too busy */
	uint32_t sent_mib, resent_mib; /* of its last stream; the first includes the second */
	uint32_t boot_ms, stop_ms;
	int64_t ordered_us; /* of its last operation */
	int64_t started_us; /* while it boots */
};

#endif
