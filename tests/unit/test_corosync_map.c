/* SPDX-License-Identifier: Apache-2.0
 * corosync's settings: what rule L8 refuses is found, and what cannot be read is not taken for safe. */
#include "kit/kit.h"

#include "cluster/corosync_map.h"
#include "corosync_fake.h"

static int set_up(void **state)
{
	(void)state;
	fake_begin();
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	fake_end();
	return 0;
}

static const char *what_is_unsafe(void)
{
	struct corosync_map m = { 0 };
	const char *unsafe;

	corosync_map_read(&m);
	unsafe = corosync_map_unsafe(&m);
	corosync_map_clear(&m);
	return unsafe;
}

/* As a number, as corosync keeps it, and as text; nothing is refused where nothing is set. */
static void test_refused_settings(void **state)
{
	(void)state;
	assert_null(what_is_unsafe());
	fake.number = "quorum.last_man_standing";
	assert_non_null(strstr(what_is_unsafe(), "last_man_standing is set"));
	fake.number = NULL;
	fake.text = "quorum.allow_downscale";
	assert_non_null(strstr(what_is_unsafe(), "allow_downscale is set"));
	fake.text = "quorum.wait_for_all";	/* with one node */
	assert_null(what_is_unsafe());
}

/* Not read yet, no answer, a key that cannot be read: not safe; and safe again when it could be read. */
static void test_unreadable_is_unsafe(void **state)
{
	struct corosync_map m = { 0 };

	(void)state;
	assert_non_null(strstr(corosync_map_unsafe(&m), "cannot be read"));
	assert_true(corosync_map_read(&m));
	assert_null(corosync_map_unsafe(&m));
	fake.cmap = CS_ERR_TRY_AGAIN;
	assert_false(corosync_map_read(&m));
	assert_non_null(strstr(corosync_map_unsafe(&m), "cannot be read"));
	assert_int_equal(m.nodes.n, 1);
	fake.cmap = CS_OK;
	fake.key = CS_ERR_TRY_AGAIN;
	fake.number = "quorum.auto_tie_breaker";
	assert_false(corosync_map_read(&m));
	assert_non_null(strstr(corosync_map_unsafe(&m), "cannot be read"));
	fake.number = NULL;
	fake.text = "quorum.auto_tie_breaker";
	assert_false(corosync_map_read(&m));
	fake.text = NULL;
	assert_true(corosync_map_read(&m));
	assert_null(corosync_map_unsafe(&m));
	corosync_map_clear(&m);
}

/* What `domus check` judges: links of the node with the fewest, what is in force of the timings. */
static void test_settings(void **state)
{
	static const struct fake_key keys[] = {
		{ "nodelist.node.0.ring0_addr", "10.0.0.1", 0 }, { "nodelist.node.0.ring1_addr", "10.1.0.1", 0 },
		{ "nodelist.node.1.nodeid", NULL, 2 }, { "nodelist.node.1.ring0_addr", "10.0.0.2", 0 },
		{ "totem.crypto_cipher", "aes256", 0 }, { "totem.crypto_hash", "sha256", 0 }, { "totem.link_mode", "active", 0 },
		{ "nodelist.local_node_pos", NULL, 1 }, { "nodelist.node.1.name", "beta", 0 }, { "quorum.provider", "corosync_votequorum", 0 },
		{ "runtime.votequorum.this_node_id", NULL, 2 },
		{ "runtime.config.totem.token", NULL, 700 }, { "runtime.config.totem.consensus", NULL, 840 },
		{ "runtime.config.totem.cancel_token_hold_on_retransmit", NULL, 0 },
		{ "totem.token", NULL, 600 }, { "totem.token_coefficient", NULL, 100 }, { 0 }
	};
	struct corosync_settings s;

	(void)state;
	fake.keys = keys;
	fake.number = "quorum.two_node";
	fake.flags = VOTEQUORUM_INFO_TWONODE | VOTEQUORUM_INFO_QUORATE | VOTEQUORUM_INFO_WAIT_FOR_ALL;
	corosync_map_settings(&s);
	assert_true(s.known && s.votequorum && !s.secauth_ignored);
	assert_int_equal(s.self, 2);
	assert_true(s.link_active && s.rests_on_retransmit);
	assert_string_equal(s.named[0].name, "10.0.0.1");
	assert_string_equal(s.named[1].name, "beta");
	assert_int_equal(s.nodes, 2);
	assert_int_equal(s.links, 1);
	assert_string_equal(s.cipher, "aes256");
	assert_string_equal(s.hash, "sha256");
	assert_int_equal(s.token_ms, 700);
	assert_int_equal(s.consensus_ms, 840);
	assert_int_equal(s.coefficient_ms, 100);
	for (int i = 0; i < QUORUM_OPTION_MAX; i++)
		assert_int_equal(s.option[i], i == QUORUM_TWO_NODE),
			assert_int_equal(s.in_force[i], i == QUORUM_TWO_NODE || i == QUORUM_WAIT_FOR_ALL);
	fake.keys = NULL;
	corosync_map_settings(&s);
	assert_string_equal(s.cipher, "none");
	assert_false(s.rests_on_retransmit || s.link_active || s.votequorum || s.in_force[QUORUM_TWO_NODE]);
	assert_int_equal(s.coefficient_ms, 650);
	fake.key = CS_ERR_TRY_AGAIN;
	corosync_map_settings(&s);
	assert_false(s.known);
	fake.cmap = CS_ERR_TRY_AGAIN;
	corosync_map_settings(&s);
	assert_false(s.known);
	assert_int_equal(s.nodes, 0);
}

/* The older option: corosync knows two words, and takes each other one for off. What the newer ones say goes above it. */
static void test_secauth(void **state)
{
	static const struct {
		struct fake_key keys[3];
		const char *cipher;
		bool ignored;
	} rows[] = {
		{ { { "totem.secauth", "on", 0 } }, "aes256", false },	{ { { "totem.secauth", "off", 0 } }, "none", false },
		{ { { "totem.secauth", "yes", 0 } }, "none", true },	{ { { "totem.secauth", "1", 0 } }, "none", true },
		{ { { "totem.secauth", "on", 0 }, { "totem.crypto_cipher", "none", 0 } }, "none", false },
	};
	struct corosync_settings s;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		fake.keys = rows[i].keys;
		corosync_map_settings(&s);
		assert_string_equal(s.cipher, rows[i].cipher);
		assert_int_equal(s.secauth_ignored, rows[i].ignored);
	}
}

/* A name that does not fit is none; an address that does not fit either leaves the node without any. */
static void test_long_names(void **state)
{
	static const char *const longer = "a123456789a123456789a123456789a123456789a123456789a123456789a123";
	const struct fake_key keys[] = { { "nodelist.node.0.ring0_addr", longer, 0 }, { "nodelist.node.0.name", longer, 0 }, { 0 } };
	struct corosync_map m = { 0 };
	struct corosync_settings s;

	(void)state;
	fake.keys = keys;
	corosync_map_read(&m);
	assert_null(corosync_map_name(&m, 1));
	corosync_map_clear(&m);
	corosync_map_settings(&s);
	assert_string_equal(s.named[0].name, longer);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_refused_settings, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_settings, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_secauth, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_long_names, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_unreadable_is_unsafe, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
