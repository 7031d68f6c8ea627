/* SPDX-License-Identifier: Apache-2.0
 * Whether a pool may be made at a place, by what the ledger knows of places and what the place says of itself. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "base/mem.h"
#include "exec/place.h"

#include <stdio.h>
#include <string.h>

#define OTHER_CLUSTER "00000000-0000-4000-8000-000000000009:5"

static const struct id cluster = { { 1, 2, 3 } };

static const struct pool *define(struct arena *a, const char *name, const char *backend,
				 const char *path)
{
	struct command c = { .kind = CMD_POOL_DEFINE };

	STRCPY(c.name, name);
	STRCPY(c.detail, backend);
	STRCPY(c.text, path);
	assert_int_equal(arena_apply(a, &c), 0);
	return model_pool(a->m, name);
}

/* Four pools, one of each kind; the ledger was told the group's UUID. */
static int setup(void **state)
{
	struct command known = { .kind = CMD_POOL_KNOWN, .name = "fast", .text = "AbCdEf" };
	struct command disks = { .kind = CMD_POOL_KNOWN,
				 .name = "san",
				 .text = "1111111111111111,2222222222222222" };
	struct arena *a = arena_new(1, true);

	a->m->level = 5;
	define(a, "default", "dir", "/srv/domus");
	define(a, "fast", "lvm", "vg0");
	define(a, "far", "nbd", "10.0.0.7");
	define(a, "san", "iscsi", "10.0.0.8/iqn.2026-01.org.example:disks");
	assert_int_equal(arena_apply(a, &known), 0);
	assert_int_equal(arena_apply(a, &disks), 0);
	*state = a;
	return 0;
}

static int teardown(void **state)
{
	arena_free(*state);
	return 0;
}

/* Whether pool @name may be made there, where a mark says @identity; "": there is none. */
static int check(const struct arena *a, const char *name, const char *backend, const char *path,
		 const char *identity, struct err *err)
{
	struct pool_conf conf = { 0 };
	struct storage_mark mark = { 0 };

	STRCPY(conf.name, name);
	STRCPY(conf.backend, backend);
	STRCPY(conf.path, path);
	STRCPY(mark.identity, identity);
	if (!strcmp(backend, "dir"))
		snprintf(mark.where, sizeof(mark.where), "/mark");
	*err = (struct err){ 0 };
	return place_check(a->m, &cluster, &conf, &mark, *identity != '\0', err);
}

/* The same words for a place, and others that mean the same. */
static void test_by_path(void **state)
{
	static const struct {
		const char *backend, *path;
		int code;
	} rows[] = {
		{ "dir", "/srv/domus", -EEXIST },
		{ "dir", "/srv/other", 0 },
		{ "lvm-reserved", "vg0", -EEXIST },
		{ "lvm", "vg1", 0 },
		{ "nbd", "10.0.0.7:10809", -EEXIST },
		{ "nbd", "10.0.0.7:10810", 0 },
		{ "iscsi", "san.example:3261/iqn.2026-01.org.example:disks", -EEXIST },
		{ "iscsi", "10.0.0.8/iqn.2026-01.org.example:others", 0 },
	};
	struct err err;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (check(*state, "second", rows[i].backend, rows[i].path, "", &err) !=
		    rows[i].code)
			fail_msg("%s %s: %s", rows[i].backend, rows[i].path, err.text);
	assert_int_equal(check(*state, "default", "dir", "/srv/domus", "", &err), 0);
}

/* A folder that is reached by another way, and a volume group that was renamed. */
static void test_by_mark(void **state)
{
	const struct arena *a = *state;
	char identity[STORAGE_IDENTITY_MAX];
	struct err err;

	place_identity(&cluster, model_pool(a->m, "default"), identity);
	assert_int_equal(check(a, "second", "dir", "/mnt", identity, &err), -EEXIST);
	assert_non_null(strstr(err.text, "pool default"));
	assert_int_equal(check(a, "default", "dir", "/srv/domus", identity, &err), 0);
	assert_int_equal(check(a, "second", "lvm", "vg9", "AbCdEf", &err), -EEXIST);
	assert_non_null(strstr(err.text, "vg0"));
	assert_int_equal(check(a, "second", "lvm", "vg9", "GhIjKl", &err), 0);
	assert_int_equal(check(a, "second", "iscsi", "10.0.0.9/iqn.2026-01.org.example:other",
			       "2222222222222222", &err),
			 -EEXIST);
	assert_non_null(strstr(err.text, "pool san"));
	assert_int_equal(check(a, "second", "iscsi", "10.0.0.9/iqn.2026-01.org.example:other",
			       "222222222222222", &err),
			 0);
}

/* A folder whose pool was deleted is free; of one that another cluster has marked a person has to know. */
static void test_left(void **state)
{
	struct arena *a = *state;
	const struct pool *again;
	char identity[STORAGE_IDENTITY_MAX], newer[STORAGE_IDENTITY_MAX];
	struct command gone = { .kind = CMD_POOL_DELETE, .name = "default" };
	struct err err;

	place_identity(&cluster, model_pool(a->m, "default"), identity);
	assert_int_equal(arena_apply(a, &gone), 0);
	assert_int_equal(check(a, "second", "dir", "/srv/domus", identity, &err), 0);
	again = define(a, "second", "dir", "/srv/domus");
	assert_true(place_is_left(a->m, &cluster, again, identity));
	place_identity(&cluster, again, newer);
	assert_string_not_equal(newer, identity);
	assert_false(place_is_left(a->m, &cluster, again, newer));
	assert_false(place_is_left(a->m, &cluster, model_pool(a->m, "fast"), newer));
	assert_false(place_is_left(a->m, &cluster, again, OTHER_CLUSTER));
	assert_int_equal(check(a, "third", "dir", "/srv/x", OTHER_CLUSTER, &err), -EEXIST);
	assert_non_null(strstr(err.text, "rm '/mark'"));
}

/* What the ledger was told holds in a cluster that is born of an export, too. */
static void test_another_id(void **state)
{
	struct arena *a = *state;
	char identity[STORAGE_IDENTITY_MAX], later[STORAGE_IDENTITY_MAX];
	struct command known = { .kind = CMD_POOL_KNOWN, .name = "default" };
	const struct id reborn = { { 7 } };

	place_identity(&cluster, model_pool(a->m, "default"), identity);
	STRCPY(known.text, identity);
	assert_int_equal(arena_apply(a, &known), 0);
	place_identity(&reborn, model_pool(a->m, "default"), later);
	assert_string_equal(later, identity);
}

/* An empty directory becomes the pool only where nothing says that a share belongs there. */
static void test_expects_mark(void **state)
{
	struct arena *a = arena_new(4, true);
	const struct pool *p = define(a, "nas", "dir", "/srv/nas");
	static const struct {
		uint32_t node, site;
		bool expects[4];
	} steps[] = {
		{ 1, 7, { true, false, false, false } },
		{ 2, 0, { true, false, false, false } }, /* n2 never had it, and n1 is alone */
		{ 1, 0, { true, false, false, false } },
		{ 1, 7, { true, false, false, false } },
		{ 3, 7, { true, true, true, true } },
	};

	(void)state;
	a->m->level = 9;
	model_node(a->m, 4)->born = p->revision + 1; /* it has joined later */
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		struct command c = { .kind = CMD_POOL_SEEN,
				     .name = "nas",
				     .node = steps[i].node,
				     .size = steps[i].site };

		assert_int_equal(arena_apply(a, &c), 0);
		for (uint32_t node = 1; node <= 4; node++)
			assert_int_equal(place_expects_mark(a->m, p, model_node(a->m, node)),
					 steps[i].expects[node - 1]);
	}
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_expects_mark),
		cmocka_unit_test_setup_teardown(test_by_path, setup, teardown),
		cmocka_unit_test_setup_teardown(test_by_mark, setup, teardown),
		cmocka_unit_test_setup_teardown(test_left, setup, teardown),
		cmocka_unit_test_setup_teardown(test_another_id, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
