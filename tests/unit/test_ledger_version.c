/* SPDX-License-Identifier: Apache-2.0
 * Agents of two versions in one cluster: they speak what all can, and whoever can speak none of it takes no part and hurts nobody. */
#include "ledger_forge.h"

#define OLD LEDGER_VERSION_OLDEST

static unsigned int spoken(struct world *w, uint32_t id)
{
	return world_status(w, id).version;
}

/* The agent of @id ends and comes up in the newest version. */
static void update(struct world *w, uint32_t id)
{
	world_crash(w, id, true);
	world_node(w, id)->version = 0;
	world_boot(w, id);
	world_until_caught_up(w, THREE, 30 * US_PER_S);
}

/* Messages on the wire since tapping began that are not in @version; STATEs are always in the opening form. */
static size_t in_another(struct world *w, uint8_t version)
{
	size_t n = 0;

	for (size_t i = 0; i < w->wiretap.n; i++) {
		const struct event *e = &w->wiretap.v[i];

		if (e->kind == EVENT_MESSAGE && e->data.data[1] != MSG_STATE)
			n += (uint8_t)e->data.data[0] != version;
	}
	return n;
}

static void work(struct world *w)
{
	for (uint32_t id = 1; id <= 3; id++)
		assert_int_equal(world_propose(w, id, 20), 0);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
}

static void test_all_of_one_version(void **state)
{
	struct world *old = world_cluster_of(1, 3, 0, OLD), *new = world_cluster(2, 3);

	(void)state;
	for (uint32_t id = 1; id <= 3; id++) {
		assert_int_equal(spoken(old, id), OLD);
		assert_int_equal(spoken(new, id), LEDGER_VERSION);
		assert_int_equal(world_status(new, id).version_all, LEDGER_VERSION);
		assert_int_equal(world_status(new, id).version_by, 0);
	}
	world_free(old);
	world_free(new);
}

/* Updated one by one: as long as one is older all speak its version, to the last message; when none is they speak the newer one. */
static void test_rolling_update(void **state)
{
	struct world *w = world_cluster_of(3, 3, 20, OLD);

	(void)state;
	for (uint32_t id = 1; id <= 3; id++) {
		tap(w);
		work(w);
		assert_int_equal(in_another(w, OLD), 0);
		assert_int_equal(world_status(w, id).version_all <= OLD, true);
		update(w, id);
	}
	tap(w);
	work(w);
	for (uint32_t id = 1; id <= 3; id++)
		assert_int_equal(spoken(w, id), LEDGER_VERSION);
	assert_int_equal(in_another(w, LEDGER_VERSION), 0);
	assert_int_equal(w->alarms, 0);
	world_free(w);
}

/* The newer ones know who is older. */
static void test_who_is_older(void **state)
{
	struct world *w = world_cluster_of(4, 3, 0, OLD);

	(void)state;
	update(w, 1);
	update(w, 2);
	assert_int_equal(spoken(w, 1), OLD);
	assert_int_equal(world_status(w, 1).version_by, 3);
	assert_int_equal(world_status(w, 2).version_all, OLD);
	world_free(w);
}

/* A voter that is away may be older: that all speak the newest is not known. */
static void test_all_means_all_voters(void **state)
{
	struct world *w = world_cluster(5, 3);

	(void)state;
	world_crash(w, 3, true);
	world_ring(w, 3, false);
	world_ring(w, 4, false);
	world_run(w, 5 * US_PER_S);
	assert_int_equal(spoken(w, 1), LEDGER_VERSION);
	assert_int_equal(world_status(w, 1).version_all, 0);
	world_free(w);
}

static void set_level(struct world *w)
{
	for (uint32_t id = 1; id <= 3; id++)
		ledger_set_level(ledger_of(w, id), LEDGER_VERSION);
}

/* Once all have spoken the newest for good, an older agent is told off, and the others go on; updated it is one of them again. */
static void test_too_old(void **state)
{
	struct world *w = world_cluster(6, 3);

	(void)state;
	set_level(w);
	world_crash(w, 3, true);
	world_node(w, 3)->version = OLD;
	world_boot(w, 3);
	world_run(w, 30 * US_PER_S);
	for (uint32_t id = 1; id <= 2; id++) {
		assert_true(world_status(w, id).open && world_status(w, id).caught_up);
		assert_int_equal(spoken(w, id), LEDGER_VERSION);
		assert_non_null(strstr(ledger_alarm_standing(ledger_of(w, id), 0), "speaks version 4"));
	}
	assert_false(world_status(w, 3).caught_up);
	assert_non_null(strstr(ledger_alarm_standing(ledger_of(w, 3), 0), "speaks version 4"));
	assert_int_equal(world_propose(w, 1, 10), 0);
	world_run(w, US_PER_S);
	assert_int_equal(world_status(w, 2).waiting, 0);
	world_crash(w, 3, true);
	world_node(w, 3)->version = 0;
	world_boot(w, 3);
	world_until_caught_up(w, THREE, 30 * US_PER_S);
	assert_null(ledger_alarm_standing(ledger_of(w, 1), 0));
	world_free(w);
}

/* Its rounds, which it begins again and again since it understands nobody, do not disturb the others' term. */
static void test_too_old_does_not_disturb(void **state)
{
	struct world *w = world_cluster(7, 3);
	uint64_t term;

	(void)state;
	set_level(w);
	world_crash(w, 3, true);
	world_node(w, 3)->version = OLD;
	world_boot(w, 3);
	world_run(w, 5 * US_PER_S);
	term = world_status(w, 1).term;
	world_run(w, 100 * US_PER_S);
	assert_int_equal(world_status(w, 1).term, term);
	assert_true(world_status(w, 1).open);
	world_free(w);
}

/* Puts @m, in @version, on the wire as @from's. */
static void forge_in(struct world *w, uint32_t from, struct ledger_msg *m, uint8_t version)
{
	const struct ledger *l = ledger_of(w, 1);
	struct event e = { .kind = EVENT_MESSAGE, .from = from };

	m->view = l->view.digest;
	m->round = l->view.round;
	m->term = l->view.number;
	m->version = LEDGER_VERSION;
	ledger_msg_out(m, &e.data);
	e.data.data[0] = (char)version;
	broadcast(w, world_node(w, 1)->ring, &e);
	event_free(&e);
	world_settle(w);
}

/* Messages of versions that are not known here are not read, whatever they may be; and somebody is told. */
static void test_unknown_versions(void **state)
{
	static const uint8_t versions[] = { 0, 2, LEDGER_VERSION + 1, 255 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(versions); i++) {
		struct world *w = world_cluster(8, 3);
		struct ledger_msg m = command_of(w, 3, UINT64_C(1) << 40);
		uint64_t last = world_status(w, 1).last;
		char word[20];

		forge_in(w, 3, &m, versions[i]);
		snprintf(word, sizeof(word), "version %u ", versions[i]);
		assert_int_equal(world_status(w, 1).last, last);
		assert_true(world_status(w, 1).open);
		assert_non_null(strstr(ledger_alarm_standing(ledger_of(w, 1), 0), word));
		work(w);
		world_free(w);
	}
}

/* In a view that speaks the older version nobody takes a newer message: those who cannot read it would count differently. */
static void test_newer_than_spoken(void **state)
{
	struct world *w = world_cluster_of(9, 3, 0, OLD);
	struct ledger_msg m;
	uint64_t last;

	(void)state;
	update(w, 1);
	update(w, 2);
	m = command_of(w, 2, UINT64_C(1) << 40);
	last = world_status(w, 1).last;
	forge_in(w, 2, &m, LEDGER_VERSION);
	assert_int_equal(world_status(w, 1).last, last);
	forge_in(w, 2, &m, OLD);
	assert_int_equal(world_status(w, 1).last, last + 1);
	world_free(w);
}

/* The STATE of an agent of tomorrow, which speaks this version too: it is one of us; or which does not: it is left out. */
static void test_tomorrow(void **state)
{
	(void)state;
	for (uint8_t oldest = LEDGER_VERSION; oldest <= LEDGER_VERSION + 1; oldest++) {
		struct world *w = world_cluster(10, 3);
		struct ledger_msg m = { .type = MSG_STATE };

		world_node(w, 3)->hold_wire = true;
		world_ring(w, THREE, false);
		world_settle(w);
		m.state = ledger_of(w, 3)->members.n ? ledger_member(ledger_of(w, 1), 1)->state : m.state;
		m.state.store = ledger_of(w, 3)->log.store;
		m.state.incarnation = world_node(w, 3)->incarnation;
		m.state.speaks = (struct msg_speaks){ oldest, LEDGER_VERSION + 1, LEDGER_VERSION };
		forge_as(w, 1, 3, &m, 0);
		world_settle(w);
		assert_int_equal(ledger_member(ledger_of(w, 1), 3)->outdated, oldest > LEDGER_VERSION);
		assert_int_equal(ledger_member(ledger_of(w, 1), 3)->spoken, oldest <= LEDGER_VERSION);
		world_run(w, 2 * US_PER_S);
		assert_true(world_status(w, 1).open);
		assert_int_equal(spoken(w, 1), LEDGER_VERSION);
		world_free(w);
	}
}

/*
 * While a member of a cluster without a level has not spoken, agents of version 4 count only messages
 * in the opening form. So this version has to work in that form too.
 */
static void test_opening_form(void **state)
{
	struct world *w = world_cluster(12, 3);
	uint64_t committed;

	(void)state;
	world_node(w, 3)->hold_wire = true;
	world_ring(w, THREE, false);
	world_run(w, 2 * US_PER_S);
	committed = world_status(w, 2).committed;
	tap(w);
	for (int i = 0; i < 3; i++)
		assert_int_equal(world_propose(w, 1, 20), 0);
	world_run(w, US_PER_S);
	assert_int_equal(world_status(w, 2).committed, committed + 3);
	assert_int_equal(in_another(w, LEDGER_VERSION_OPENING), 0);
	world_free(w);
}

/* This agent is the one that is too old: it says so, and is quiet. */
static void test_left_behind(void **state)
{
	struct world *w = world_cluster(11, 3);
	struct ledger_msg m = { .type = MSG_STATE };

	(void)state;
	for (uint32_t id = 2; id <= 3; id++)
		world_node(w, id)->hold_wire = true;
	world_ring(w, THREE, false);
	world_settle(w);
	m.state = ledger_member(ledger_of(w, 1), 1)->state;
	m.state.store = ledger_of(w, 2)->log.store;
	m.state.incarnation = world_node(w, 2)->incarnation;
	m.state.speaks = (struct msg_speaks){ LEDGER_VERSION, LEDGER_VERSION + 1, LEDGER_VERSION + 1 };
	forge_as(w, 1, 2, &m, 0);
	world_settle(w);
	tap(w);
	world_run(w, 40 * US_PER_S);
	assert_int_equal(said(w, MSG_STATE, 1) + said(w, MSG_TICK, 1) + said(w, MSG_PROMISE, 1), 0);
	assert_non_null(strstr(world_status(w, 1).why_not_open, "version"));
	assert_non_null(strstr(ledger_alarm_standing(ledger_of(w, 1), 0), "node 1"));
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_all_of_one_version),
		cmocka_unit_test(test_rolling_update),
		cmocka_unit_test(test_who_is_older),
		cmocka_unit_test(test_all_means_all_voters),
		cmocka_unit_test(test_too_old),
		cmocka_unit_test(test_too_old_does_not_disturb),
		cmocka_unit_test(test_unknown_versions),
		cmocka_unit_test(test_newer_than_spoken),
		cmocka_unit_test(test_tomorrow),
		cmocka_unit_test(test_opening_form),
		cmocka_unit_test(test_left_behind),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
