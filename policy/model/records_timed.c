/* SPDX-License-Identifier: Apache-2.0
 * The rows of the records of model_timed.h: see records.c. */
#include "policy/model.h"
#include "policy/records.h"
#include "policy/rows.h"

static const char *const timed_kind_names[TIMED_KIND_MAX] = {
	[TIMED_MIGRATE] = "migrate", [TIMED_FENCE] = "fence", [TIMED_START] = "start",
	[TIMED_BOOT] = "boot",       [TIMED_STOP] = "stop",
};
TABLE_DEFINE(timed_kind, enum timed_kind, TIMED_KIND_MAX)

/* clang-format off */
static const struct field timed_step_rows[] = {
	ROW(1, U32, timed_step, downtime_ms),
	ROW(2, U32, timed_step, from),
	ROW(3, BOOL, timed_step, guessed),
	ENUM(4, timed_step, kind, TIMED_KIND_MAX, timed_kind_text, ALWAYS),
	ROW(5, U32, timed_step, link_ms),
	ROW(6, U32, timed_step, ms, ALWAYS),
	ROW(7, BOOL, timed_step, plain),
	ROW(8, U32, timed_step, predicted_downtime_ms),
	ROW(9, U32, timed_step, predicted_ms, ALWAYS),
	ROW(10, U32, timed_step, sent_mib),
	ROW(11, U32, timed_step, setup_ms),
	TEXT(12, timed_step, subject, ALWAYS),
	ROW(13, I64, timed_step, time_us, ALWAYS),
	ROW(14, U32, timed_step, to),
};
const struct record_type timed_step_record = RECORD(timed_step, timed_step_rows);
