/* SPDX-License-Identifier: Apache-2.0
 * The model's records for accounting (domus-usage(7)); a part of model.h. Since level 9. */
#ifndef DOMUS_POLICY_MODEL_ACCOUNT_H
#define DOMUS_POLICY_MODEL_ACCOUNT_H

#include "base/id.h"
#include "base/table.h"
#include "base/vec.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

#define ACCOUNT_MONTHS_KEPT 13
#define ACCOUNTS_MAX        16384 /* in a month */
#define OUTAGES_KEPT        4096

enum service_state {
	SERVICE_OFF,
	SERVICE_UP,
	SERVICE_DOWN,
	SERVICE_STATE_MAX,
	SERVICE_STATE_INVALID = -1
};
TABLE_DECLARE(service_state, enum service_state);

/* The first member of the next three records. */
struct account_owner {
	struct id uuid;
	char name[MODEL_NAME_MAX], group[MODEL_NAME_MAX];
};

/* What a guest has had since @since_s. All before that is in its accounts. */
struct account_rates {
	struct account_owner owner;
	enum service_state state;
	uint32_t vcpus, memory_mib;
	uint64_t storage_mib;
	int64_t since_s;
	int64_t up_s; /* when it last came up, or got another size or group */
};

/* One guest in one month, for as long as it stayed in one group. */
struct account {
	struct account_owner owner;
	int64_t since_s;
	int64_t run_s, down_s, vcpu_s, memory_mib_s, storage_mib_s;
	uint64_t backup_bytes; /* the most that was seen */
};

struct guest_outage {
	struct account_owner owner;
	int64_t began_s, ended_s;   /* @ended_s 0: it lasts */
	char cause[MODEL_TEXT_MAX]; /* of notice_store */
};

struct account_month {
	uint32_t month; /* as calendar_month counts */
	char prices[MODEL_TEXT_MAX];
	bool overflowed;              /* some guests found no room in it */
	VEC(struct account) accounts; /* by uuid, then by time */
};

struct accounting {
	bool on;
	char prices[MODEL_TEXT_MAX];      /* for new months */
	int64_t tick_us;                  /* the last CMD_USAGE_TICK */
	VEC(struct account_rates) rates;  /* by uuid; of all guests while it is on */
	VEC(struct account_month) months; /* the newest last, as are the next */
	VEC(struct guest_outage) outages;
};

#endif
