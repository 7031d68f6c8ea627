/* SPDX-License-Identifier: Apache-2.0
 * Reads and writes the records of model_timed.h. */
#include "outline_timed.h"

#include "keys.h"

/* clang-format off */
#define STEP_NUMBERS(X) X(downtime_ms) X(from) X(link_ms) X(ms) X(predicted_downtime_ms) \
	X(predicted_ms) X(sent_mib) X(setup_ms) X(to)
#define GUEST_NUMBERS(X) X(boot_ms) X(dirty_kib_per_s) X(retry_ms) X(stop_ms) X(used_mib)

#define KEY_ROW(member) { #member, KEY_NUMBER, 0, UINT32_MAX, false },
#define WRITE(member)   put_known(j, #member, t->member);
#define READ(member)    t->member = (uint32_t)key_number(item, #member, 0);

static const struct key step_keys[] = {
	{ "step", KEY_TEXT, 0, MODEL_NAME_MAX - 1, true },
	{ "subject", KEY_TEXT, 0, MODEL_NAME_MAX - 1, true },
	{ "time_us", KEY_NUMBER, 0, INT64_MAX / 4, false },
	{ "guessed", KEY_BOOL, 0, 0, false },
	{ "plain", KEY_BOOL, 0, 0, false },
	STEP_NUMBERS(KEY_ROW)
	{ 0 },
};
static const struct key guest_keys[] = { GUEST_NUMBERS(KEY_ROW) { 0 } };
/* clang-format on */

static void put_known(struct jsonw *j, const char *key, uint32_t value)
{
	if (value)
		jsonw_kv_u64(j, key, value);
}

void outline_timed_out(struct jsonw *j, const struct model *m)
{
	const struct timed_step *t;

	if (!m->timed.n)
		return;
	jsonw_key(j, "timed");
	jsonw_array(j);
	vec_each(t, &m->timed) {
		jsonw_object(j);
		jsonw_kv_str(j, "step", timed_kind_text(t->kind));
		jsonw_kv_str(j, "subject", t->subject);
		jsonw_kv_i64(j, "time_us", t->time_us);
		jsonw_kv_bool(j, "guessed", t->guessed);
		if (t->plain)
			jsonw_kv_bool(j, "plain", true);
		STEP_NUMBERS(WRITE)
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

void outline_guest_timed_out(struct jsonw *j, const struct guest *g)
{
	const struct guest_timed *t = &g->timed;

	if (!t->boot_ms && !t->dirty_kib_per_s && !t->retry_ms && !t->stop_ms && !t->used_mib)
		return;
	jsonw_key(j, "timed");
	jsonw_object(j);
	GUEST_NUMBERS(WRITE)
	jsonw_object_end(j);
}

static int read_step(json_t *item, struct timed_step *t, struct err *ret_err)
{
	if (keys_check(item, step_keys, ret_err) < 0)
		return -EINVAL;
	t->kind = timed_kind_parse(key_text(item, "step", ""));
	if (t->kind == TIMED_KIND_INVALID)
		return err_set(ret_err, -EINVAL,
			       "\"step\" must be migrate, fence, start, boot or stop");
	STRCPY(t->subject, key_text(item, "subject", ""));
	t->time_us = key_number(item, "time_us", 0);
	t->guessed = key_bool(item, "guessed", false);
	t->plain = key_bool(item, "plain", false);
	STEP_NUMBERS(READ)
	return 0;
}

int outline_timed_in(json_t *object, struct model *m, struct err *ret_err)
{
	json_t *item;
	size_t i;

	json_array_foreach(json_object_get(object, "timed"), i, item)
		if (read_step(item, vec_add(&m->timed), ret_err) < 0)
			return err_prefix(ret_err, "\"timed\"");
	return 0;
}

int outline_guest_timed_in(json_t *object, struct guest *g, struct err *ret_err)
{
	json_t *item = json_object_get(object, "timed");
	struct guest_timed *t = &g->timed;

	if (item && keys_check(item, guest_keys, ret_err) < 0)
		return err_prefix(ret_err, "\"timed\"");
	GUEST_NUMBERS(READ)
	return 0;
}
