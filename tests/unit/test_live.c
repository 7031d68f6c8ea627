/* SPDX-License-Identifier: Apache-2.0
 * No running guest and no saved memory goes to a node whose CPU or hypervisor cannot continue it,
 * whoever asks for the move. A cold start may, and may drop flags that no living node offers. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/alert.h"
#include "policy/cpu_flags.h"
#include "policy/live.h"
#include "policy/offer.h"

#include <stdlib.h>
#include <string.h>

#define TRY(a, ...)   arena_apply(a, &(struct command){ __VA_ARGS__ })
#define APPLY(a, ...) assert_int_equal(TRY(a, __VA_ARGS__), 0)
#define WEB(a)        arena_guest(a, "web")

#define INTEL "accel:kvm qemu:7.2 vendor:GenuineIntel "
#define AMD   "accel:kvm qemu:7.2 vendor:AuthenticAMD "

static void report(struct arena *a, uint32_t node, const char *words)
{
	struct command c = { .kind = CMD_REPORT_OFFERS, .node = node };

	offer_add(&c.offers, words);
	assert_int_equal(arena_apply(a, &c), 0);
}

static void settle(struct arena *a)
{
	const struct volume *v;

	while (arena_decide(a), (v = map_first(a->m->lookup->busy)))
		APPLY(a, .kind = CMD_REPORT_DONE, .operation = v->operation, .ok = true);
}

static void start(struct arena *a, uint32_t node)
{
	APPLY(a, .kind = CMD_GUEST_WANT, .name = "web", .desired = DESIRED_RUNNING, .node = node);
	settle(a);
	assert_int_equal(arena_done(a, "web", OP_START, NULL), 0);
}

/* web runs on n1. It has the flags that @wants names. */
static struct arena *cluster(uint32_t level, const char *n1, const char *n2, const char *n3,
			     const char *wants)
{
	struct arena *a = arena_new(3, false);
	struct guest *g = mem_new(struct guest);

	a->m->level = level;
	report(a, 1, n1);
	report(a, 2, n2);
	report(a, 3, n3);
	*g = (struct guest){ .name = "web",
			     .uuid = { { 1 } },
			     .memory_mib = 64,
			     .vcpus = 1,
			     .restart_max = 3,
			     .restart_window_s = 600,
			     .cpu = "EPYC-v3,+spec-ctrl,+ibpb",
			     .spec = mem_strdup("{}") };
	offer_add(&g->wants, wants);
	APPLY(a, .kind = CMD_POOL_DEFINE, .name = "default", .detail = "dir", .text = "/srv");
	APPLY(a, .kind = CMD_GUEST_DEFINE, .name = "web", .guest = g);
	start(a, 1);
	return a;
}

static void save(struct arena *a)
{
	APPLY(a, .kind = CMD_GUEST_SAVE, .name = "web");
	settle(a);
	assert_int_equal(arena_done(a, "web", OP_SAVE, NULL), 0);
	assert_int_equal(arena_done(a, "web", OP_KILL, NULL), 0);
}

static void lose_n1(struct arena *a)
{
	arena_open(a, N(2) | N(3), N(2) | N(3));
	arena_wait(a, 10 * US_PER_S);
	assert_int_equal(arena_fenced(a, 1, NULL), 0);
	arena_decide(a);
}

static void test_verdicts(void **state)
{
	static const struct {
		const char *cpu, *from, *to, *fault;
	} rows[] = {
		{ "", INTEL, AMD, "from GenuineIntel to AuthenticAMD" },
		{ "", INTEL, "accel:kvm qemu:7.2", NULL },
		{ "", "accel:kvm qemu:7.2", AMD, NULL },
		{ "", "accel:kvm", "accel:tcg", "from kvm to tcg" },
		{ "", "qemu:10.0", "qemu:7.2", "from QEMU 10.0 to the older 7.2" },
		{ "", "qemu:7.2", "qemu:10.0", NULL },
		{ "", INTEL "feature:avx2", INTEL, NULL },
		{ "host", INTEL "feature:avx2", "", NULL },
		{ "max", INTEL "feature:sha-ni", INTEL "cpu:max", "without feature:sha-ni" },
		{ "host", INTEL "cpu:Gone", INTEL "feature:sha-ni", NULL },
		{ "host", INTEL "cpu:EPYC feature:aes", "qemu:7.2", "without cpu:EPYC" },
		{ "host", INTEL "cpu:EPYC feature:aes", "cpu:EPYC", NULL },
		{ "Haswell", INTEL "feature:sha-ni", INTEL "cpu:Haswell", NULL },
		{ "Haswell", INTEL "feature:avx", INTEL, "without feature:avx" },
		{ "Haswell", INTEL "feature:avx", INTEL "feature:avx", NULL },
		{ "Haswell", "cpu:Haswell", "cpu:Nehalem", "without cpu:Haswell" },
		{ "Conroe,+sse4_1", INTEL "feature:sse4.1", INTEL "cpu:Conroe", "feature:sse4.1" },
		{ "Conroe,-nx,aes=on", INTEL "feature:aes", INTEL "cpu:Conroe", "feature:aes" },
		{ "Conroe,-nx,aes=off,", INTEL "feature:aes feature:nx", INTEL "cpu:Conroe", NULL },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct arena *a = cluster(LIVE_LEVEL, rows[i].from, rows[i].to, "", "");
		struct live_verdict v;

		free(WEB(a)->spec);
		WEB(a)->spec = mem_strdup(SAY("{\"cpu\":\"", rows[i].cpu, "\",\"name\":\"web\"}"));
		v = live_check(a->m, WEB(a), model_node(a->m, 2));
		if (!v.fault != !rows[i].fault ||
		    (v.fault && !strstr(live_text(&v).text, rows[i].fault)))
			fail_msg("row %zu: %s", i, v.fault ? live_text(&v).text : "no fault");
		arena_free(a);
	}
}

/* The leader checks while older agents take part, too. */
static void test_drain(void **state)
{
	(void)state;
	for (uint32_t level = LIVE_LEVEL - 1; level <= LIVE_LEVEL; level++) {
		struct arena *a = cluster(level, INTEL, AMD, AMD, "");

		APPLY(a, .kind = CMD_NODE_DRAIN, .node = 1);
		arena_decide(a);
		arena_is(a, "web", GUEST_RUNNING, 1);
		assert_true(
			arena_said(a, "n2: no live migration from GenuineIntel to AuthenticAMD"));
		report(a, 3, INTEL);
		arena_decide(a);
		assert_int_equal(arena_migrate(a, "web"), 3);
		arena_free(a);
	}
}

/* An older agent applies the same entries, and must come to the same result. */
static void test_apply_waits_for_the_level(void **state)
{
	struct arena *a = cluster(LIVE_LEVEL - 1, INTEL, AMD, AMD, "");

	(void)state;
	APPLY(a, .kind = CMD_GUEST_MIGRATE, .name = "web");
	arena_decide(a);
	arena_is(a, "web", GUEST_RUNNING, 1);
	APPLY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .node = 2, .ok = true);
	assert_false(WEB(a)->manner.force);
	arena_decide(a);
	assert_int_equal(arena_migrate(a, "web"), 2);
	save(a);
	assert_int_equal(WEB(a)->saved->host.n, 0);
	arena_free(a);
}

static void test_force(void **state)
{
	struct arena *a = cluster(LIVE_LEVEL, INTEL, AMD, INTEL, "");

	(void)state;
	assert_int_equal(TRY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .node = 2), -ENOSPC);
	APPLY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .ok = true);
	arena_decide(a);
	assert_int_equal(arena_migrate(a, "web"), 3);
	APPLY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .node = 2, .ok = true);
	arena_decide(a);
	assert_int_equal(arena_migrate(a, "web"), 2);
	APPLY(a, .kind = CMD_NODE_DRAIN, .node = 2);
	arena_decide(a);
	arena_is(a, "web", GUEST_RUNNING, 2);
	arena_free(a);
}

/* A host's packages are updated first, and it is drained for its reboot afterwards. */
static void test_process_keeps_its_hypervisor(void **state)
{
	struct arena *a = cluster(LIVE_LEVEL, "qemu:7.2", "qemu:7.2", "qemu:7.2", "");

	(void)state;
	report(a, 1, "qemu:10.0");
	APPLY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .node = 2);
	arena_decide(a);
	arena_migrate(a, "web");
	APPLY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .node = 1);
	arena_decide(a);
	arena_migrate(a, "web");
	assert_int_equal(TRY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .node = 2), -ENOSPC);
	arena_free(a);
}

static void test_saved_memory(void **state)
{
	struct arena *a = cluster(LIVE_LEVEL, INTEL, AMD, INTEL, "");

	(void)state;
	save(a);
	report(a, 1, AMD);
	assert_int_equal(TRY(a, .kind = CMD_GUEST_WANT, .name = "web", .desired = DESIRED_RUNNING,
			     .node = 1),
			 -ENOSPC);
	assert_non_null(strstr(a->err.text, "no start from saved memory from GenuineIntel"));
	start(a, 0);
	arena_is(a, "web", GUEST_RUNNING, 3);
	save(a);
	APPLY(a, .kind = CMD_MEMORY_DISCARD, .name = "web");
	start(a, 2);
	arena_free(a);
}

static void assert_model(struct arena *a, const char *expected)
{
	char cpu[CPU_FLAGS_MODEL_MAX];

	cpu_flags_model(WEB(a), cpu);
	assert_string_equal(cpu, expected);
}

static bool has_alert(const struct arena *a, enum alert_kind kind)
{
	const struct alert *alert;

	vec_each(alert, &a->m->recipients.v->box.queue)
		if (alert->kind == kind)
			return true;
	return false;
}

#define FLAGS "flag:spec-ctrl flag:ibpb"

static void test_recovery_drops_a_flag(void **state)
{
	struct arena *a = cluster(LIVE_LEVEL, INTEL FLAGS, AMD "flag:ibpb", AMD "flag:ibpb", FLAGS);

	(void)state;
	APPLY(a, .kind = CMD_ALERT_SET, .name = "ops", .text = "mail");
	assert_int_equal(TRY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .node = 2, .ok = true),
			 -ENOSPC);
	lose_n1(a);
	assert_int_equal(arena_done(a, "web", OP_START, NULL), 0);
	arena_is(a, "web", GUEST_RUNNING, 2);
	assert_model(a, "EPYC-v3,+ibpb");
	assert_true(has_alert(a, ALERT_CPU_FLAGS));
	assert_true(has_alert(a, ALERT_GUESTS_BACK));

	/* The same machine after a migration and from saved memory; a boot gets the flag back. */
	report(a, 3, AMD FLAGS);
	APPLY(a, .kind = CMD_GUEST_MIGRATE, .name = "web", .node = 3);
	arena_decide(a);
	arena_migrate(a, "web");
	assert_model(a, "EPYC-v3,+ibpb");
	save(a);
	start(a, 2);
	assert_model(a, "EPYC-v3,+ibpb");
	assert_int_equal(arena_ended(a, "web", END_POWEROFF), 0);
	start(a, 0);
	arena_is(a, "web", GUEST_RUNNING, 3);
	assert_model(a, "EPYC-v3,+spec-ctrl,+ibpb");
	arena_free(a);
}

/* A drained node lives. And nothing but flags is ever dropped. */
static void test_what_is_not_dropped(void **state)
{
	struct arena *a = cluster(LIVE_LEVEL, AMD FLAGS, AMD FLAGS, AMD, FLAGS);

	(void)state;
	APPLY(a, .kind = CMD_NODE_DRAIN, .node = 2);
	lose_n1(a);
	arena_is(a, "web", GUEST_RECOVERING, 0);
	arena_free(a);
	a = cluster(LIVE_LEVEL, AMD "uefi", AMD, AMD, "uefi");
	lose_n1(a);
	arena_is(a, "web", GUEST_RECOVERING, 0);
	arena_free(a);
}

/* It was started before its node had said what the new kernel offers. */
static void test_late_report(void **state)
{
	struct arena *a = cluster(LIVE_LEVEL, AMD FLAGS, AMD "flag:ibpb", AMD "flag:ibpb", FLAGS);

	(void)state;
	report(a, 1, AMD "flag:ibpb");
	assert_true(arena_said(a, "web runs without these CPU flags, which n1 lacks: spec-ctrl"));
	APPLY(a, .kind = CMD_GUEST_MIGRATE, .name = "web");
	arena_free(a);
}

static void test_own_features(void **state)
{
	struct guest g = { .spec = (char[]){
				   "{\"cpu\":\"Westmere,+sse4_2,+vmx-ept,+avx3,-aes\"}" } };
	struct node n = { 0 };
	char word[LIVE_CPU_MAX];

	(void)state;
	offer_add(&n.offers, "feature:sse4.2");
	assert_false(live_lacks_own_feature(&g, &n, word)); /* an older agent reports no vendor */
	offer_add(&n.offers, INTEL);
	assert_true(live_lacks_own_feature(&g, &n, word));
	assert_string_equal(word, "feature:avx3");
	offer_add(&n.offers, "feature:avx3");
	assert_false(live_lacks_own_feature(&g, &n, word));
	vec_free(&n.offers);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_verdicts),
		cmocka_unit_test(test_drain),
		cmocka_unit_test(test_apply_waits_for_the_level),
		cmocka_unit_test(test_force),
		cmocka_unit_test(test_process_keeps_its_hypervisor),
		cmocka_unit_test(test_saved_memory),
		cmocka_unit_test(test_recovery_drops_a_flag),
		cmocka_unit_test(test_what_is_not_dropped),
		cmocka_unit_test(test_late_report),
		cmocka_unit_test(test_own_features),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
