/* SPDX-License-Identifier: Apache-2.0
 * A request's parameters, checked: which ones a method takes is a table of rows. */
#ifndef DOMUS_CTL_PARAMS_H
#define DOMUS_CTL_PARAMS_H

#include "base/err.h"

#include <stddef.h>
#include <stdint.h>

struct json_t;		/* jansson's */

#define PARAMS_NAME_MAX 64
#define PARAMS_NOT_GIVEN UINT64_MAX

/* All that any method takes. Not given: "", 0, false, NULL; @after: PARAMS_NOT_GIVEN. */
struct params {
	char name[PARAMS_NAME_MAX];
	char node[PARAMS_NAME_MAX];
	char successor[PARAMS_NAME_MAX];
	char pool[PARAMS_NAME_MAX];
	char agent[PARAMS_NAME_MAX];
	char resource[PARAMS_NAME_MAX], address[64];
	uint64_t downtime_ms;
	char backend[16];
	char bridge[PARAMS_NAME_MAX];
	uint64_t keep_last, hourly, daily, weekly, monthly, every_min, verify_days;
	char repository[PARAMS_NAME_MAX], zone[PARAMS_NAME_MAX], guests[256], except[256], times[256];
	char cpu[192];
	bool read_only, disabled, compress;
	bool full;
	char keys[96];
	bool usage;
	char kind[64], match[256], subject[256], severity[64];
	uint64_t since_us, until_us, points;
	uint64_t limit, offset;
	char path[1024], verified_off[1024];
	char beside[2048];
	char id[96], digest[96];
	char guest[PARAMS_NAME_MAX], snapshot[PARAMS_NAME_MAX], from[PARAMS_NAME_MAX], from_pool[PARAMS_NAME_MAX], to[PARAMS_NAME_MAX];
	char format[8], wipe[16], sha256[65];
	uint64_t size, after, index, max, timeout_ms, at, as_of;
	bool force, later, now, stop, power_on, state, dry_run, arbiter, sparse, shared, thin, brief;
	bool with_disks, plain;
	bool softdog;
	char profile[PARAMS_NAME_MAX];
	char nodes[1024], reboot[16];
	bool only_domus, only_new;
	char user[PARAMS_NAME_MAX], role[16], groups[256];
	char names[1024], proxies[1024];
	char link[128], secret[128], password[256], old_password[256], code[16];
	bool pam, remove;
	bool is_unix, refused, temporary;
	char upload[PARAMS_NAME_MAX];
	char idempotency_key[256], follower[PARAMS_NAME_MAX];
	uint64_t if_revision;
	uint64_t version, level, device, retries, delay_s, patience_s;
	struct json_t *spec, *text, *data, *facts, *params;	/* borrowed from the request */
};

enum param_type {
	PARAM_NAME,		/* [A-Za-z0-9][A-Za-z0-9._-]*, up to 63 */
	PARAM_NODE,		/* as corosync may have named a node: one printable line, not empty */
	PARAM_TEXT,		/* one printable line */
	PARAM_NUMBER,		/* @min .. @max */
	PARAM_BOOL,
	PARAM_OBJECT,
	PARAM_OBJECT_OR_TEXT,
	PARAM_TYPE_MAX
};

struct param {
	const char *name;	/* NULL ends a table */
	enum param_type type;
	size_t offset, size;	/* of the field in struct params */
	bool required;
	uint64_t min, max;
};

#define PARAM_(field) offsetof(struct params, field), sizeof(((struct params *)0)->field)

/*
 * Checks @given (a JSON object or NULL) against @rows and fills @ret. -EBADMSG with the parameter's
 * name and what is allowed: unknown, missing, wrong type, out of range.
 */
int params_decode(const struct param *rows, struct json_t *given, struct params *ret,
		  struct err *ret_err);

/*
 * Takes the flag @name out of @given (an object or NULL): false when it is not there. -EBADMSG when it is neither true, false nor
 * null.
 */
int params_take_flag(struct json_t *given, const char *name, bool *ret, struct err *ret_err);

/* The text of a PARAM_OBJECT_OR_TEXT, on the heap. */
char *params_text(const struct json_t *value);

/*
 * Calls @fn for each key of @object, whose values must be texts of one line (-EBADMSG). Ends
 * with the first negative answer and returns it. A NULL object has no keys.
 */
typedef int params_pair_fn(void *ctx, const char *key, const char *value, struct err *ret_err);
int params_each(struct json_t *object, params_pair_fn *fn, void *ctx, struct err *ret_err);

#endif
