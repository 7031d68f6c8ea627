/* SPDX-License-Identifier: Apache-2.0
 * Which guests a backup job covers, when it runs, and what the swap of a restore leaves behind. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/backup.h"
#include "policy/backup_job.h"

#define TRY(a, ...)   arena_apply(a, &(struct command){ __VA_ARGS__ })
#define APPLY(a, ...) assert_int_equal(TRY(a, __VA_ARGS__), 0)
#define BERLIN        "CET-1CEST,M3.5.0,M10.5.0/3"
#define HOUR_S        INT64_C(3600)
#define SPRING_S INT64_C(1774742400) /* 29 March 2026, 00:00 UTC: summer time begins at 01:00 */
#define AUTUMN_S INT64_C(1792886400) /* 25 October 2026: it ends at 01:00 */

static int64_t next_s(const struct backup_job *job, int64_t after_s)
{
	return backup_job_next(job, after_s * US_PER_S) / US_PER_S;
}

static void test_times(void **state)
{
	const struct backup_job night = { .at = "02:30", .tz = BERLIN },
				twice = { .at = "14:00,02:00", .tz = "UTC0" },
				often = { .at = "23:15", .every_min = 240, .tz = "UTC0" };

	(void)state;
	assert_int_equal(next_s(&night, SPRING_S), SPRING_S + 3 * HOUR_S / 2);
	assert_int_equal(next_s(&night, SPRING_S + 2 * HOUR_S), SPRING_S + 49 * HOUR_S / 2);
	assert_int_equal(next_s(&night, AUTUMN_S), AUTUMN_S + HOUR_S / 2);
	assert_int_equal(next_s(&night, AUTUMN_S + HOUR_S / 2), AUTUMN_S + 51 * HOUR_S / 2);
	assert_int_equal(next_s(&twice, SPRING_S + 2 * HOUR_S), SPRING_S + 14 * HOUR_S);
	assert_int_equal(next_s(&often, SPRING_S), SPRING_S + 13 * HOUR_S / 4);
}

static void test_bad_settings(void **state)
{
	static const struct backup_job bad[] = {
		{ .guests = "*", .at = "00:00", .tz = "UTC0" },
		{ .guests = ",", .at = "00:00", .tz = "UTC0", .daily = 1 },
		{ .guests = "a b", .at = "00:00", .tz = "UTC0", .daily = 1 },
		{ .guests = "*", .at = "24:00", .tz = "UTC0", .daily = 1 },
		{ .guests = "*", .at = "00:00", .tz = "UTC0", .daily = 1, .every_min = 7 * 60 },
		{ .guests = "*", .at = "00:00,01:00", .tz = "UTC0", .daily = 1, .every_min = 120 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(backup_job_check(&bad[i], NULL), -EINVAL);
}

static void finish(struct arena *a, const char *volume, bool ok)
{
	APPLY(a, .kind = CMD_REPORT_DONE, .ok = ok, .text = "no",
	      .operation = model_volume(a->m, "default", volume)->operation);
}

static void create(struct arena *a, const char *volume)
{
	struct command c = { .kind = CMD_VOLUME_CREATE, .pool = "default", .size = 4096 };

	STRCPY(c.name, volume);
	assert_int_equal(arena_apply(a, &c), 0);
	finish(a, volume, true);
}

static struct guest *with_disk(const char *name)
{
	struct guest *g = mem_new(struct guest);
	struct guest_volume *v = vec_add(&g->volumes);

	STRCPY(g->name, name);
	g->uuid.b[0] = (uint8_t)name[0];
	g->memory_mib = 64;
	g->spec = mem_strdup("{}");
	STRCPY(v->pool, "default");
	STRCPY(v->name, name);
	return g;
}

static void define(struct arena *a, const char *name)
{
	create(a, name);
	APPLY(a, .kind = CMD_GUEST_DEFINE, .guest = with_disk(name));
}

static struct arena *begin(void)
{
	struct arena *a = arena_new(3, false);

	a->m->level = 9;
	APPLY(a, .kind = CMD_POOL_DEFINE, .name = "default", .detail = "dir", .text = "/srv");
	APPLY(a, .kind = CMD_REPOSITORY_SET, .name = "nas", .text = "/b", .node = 1,
	      .incarnation = { { 1 } });
	define(a, "web");
	return a;
}

static void set_job(struct arena *a, uint32_t daily)
{
	APPLY(a, .kind = CMD_BACKUP_JOB_SET, .name = "night",
	      .job = { .repository = "nas",
		       .guests = "*",
		       .except = "test*",
		       .at = "02:30",
		       .tz = "UTC0",
		       .daily = daily });
}

static void back_up(struct arena *a, bool ok)
{
	APPLY(a, .kind = CMD_BACKUP_DUE, .name = "web");
	APPLY(a, .kind = CMD_REPORT_BACKUP, .name = "web", .operation = a->m->index, .ok = ok);
	finish(a, "web", true);
}

static void test_first_backups_and_later_guests(void **state)
{
	struct arena *a = begin();

	(void)state;
	set_job(a, 7);
	back_up(a, true);
	set_job(a, 3);
	assert_false(backup_is_due(a->m, arena_guest(a, "web"), a->now));
	define(a, "db");
	define(a, "test1");
	assert_false(backup_is_due(a->m, arena_guest(a, "db"), a->now));
	assert_true(backup_is_due(a->m, arena_guest(a, "db"), a->now + BACKUP_DAY_US));
	assert_null(backup_turn(arena_guest(a, "test1"), "night"));
	arena_free(a);
}

static size_t count_alerts(const struct arena *a, enum alert_kind kind)
{
	const struct alert *alert;
	size_t n = 0;

	vec_each(alert, &a->m->recipients.v->box.queue)
		n += alert->kind == kind;
	return n;
}

static void test_an_overdue_backup_is_one_alert(void **state)
{
	struct arena *a = begin();

	(void)state;
	APPLY(a, .kind = CMD_ALERT_SET, .name = "ops", .text = "mail");
	set_job(a, 7);
	for (int hours = 5; hours <= 20; hours += 5) {
		a->now += 5 * HOUR_S * US_PER_S;
		APPLY(a, .kind = CMD_ALERT_DUE);
		assert_int_equal(count_alerts(a, ALERT_BACKUP_OVERDUE), hours > 12);
	}
	arena_free(a);
}

static void test_a_swap_is_completed_before_the_guest_starts(void **state)
{
	struct command restore = { .kind = CMD_GUEST_RESTORE, .name = "web" };
	struct arena *a = begin();

	(void)state;
	create(a, "new");
	restore.guest = with_disk("web");
	restore.operation = a->m->index;
	vec_push(&restore.params, (struct fence_conf_param){ "0", "new,kept" });
	assert_int_equal(arena_apply(a, &restore), 0);
	assert_null(model_volume(a->m, "default", "new"));
	assert_int_equal(
		TRY(a, .kind = CMD_VOLUME_CREATE, .pool = "default", .name = "new", .size = 4096),
		-EEXIST);
	assert_int_equal(arena_want(a, "web", DESIRED_RUNNING), 0);
	arena_decide(a);
	assert_int_equal(model_volume(a->m, "default", "web")->operation, 0);
	finish(a, "kept", false);
	assert_true(TRY(a, .kind = CMD_VOLUME_CANCEL, .pool = "default", .name = "kept") < 0);
	arena_wait(a, 11 * US_PER_S);
	finish(a, "kept", true);
	arena_decide(a);
	arena_is(a, "web", GUEST_STOPPED, 0);
	finish(a, "web", true);
	arena_decide(a);
	assert_int_equal(arena_guest(a, "web")->state, GUEST_STARTING);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_times),
		cmocka_unit_test(test_bad_settings),
		cmocka_unit_test(test_first_backups_and_later_guests),
		cmocka_unit_test(test_an_overdue_backup_is_one_alert),
		cmocka_unit_test(test_a_swap_is_completed_before_the_guest_starts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
