/* SPDX-License-Identifier: Apache-2.0
 * A version's volumes stay as they are, and two people who race get one version each or a refusal. */
#include "kit/kit.h"

#include "arena/arena.h"

#define TRY(a, ...)   arena_apply(a, &(struct command){ __VA_ARGS__ })
#define APPLY(a, ...) assert_int_equal(TRY(a, __VA_ARGS__), 0)

static void finish(struct arena *a, const char *volume)
{
	APPLY(a, .kind = CMD_REPORT_DONE, .ok = true,
	      .operation = model_volume(a->m, "default", volume)->operation);
}

static struct guest *with(const char *name, const char *volume)
{
	struct guest *g = mem_new(struct guest);
	struct guest_volume *v = vec_add(&g->volumes);

	STRCPY(g->name, name);
	g->uuid.b[0] = (uint8_t)name[0];
	g->memory_mib = 64;
	g->spec = mem_strdup("{}");
	STRCPY(v->pool, "default");
	STRCPY(v->name, volume);
	return g;
}

static int add(struct arena *a, uint64_t number, const char *volume)
{
	return TRY(a, .kind = CMD_TEMPLATE_ADD, .name = "web", .size = number,
		   .guest = with("web", volume));
}

/* The volumes v1, v2 and free; v1 is version 1 of web. */
static struct arena *begin(void)
{
	static const char *const volumes[] = { "v1", "v2", "free" };
	struct arena *a = arena_new(3, false);

	a->m->level = 8;
	APPLY(a, .kind = CMD_POOL_DEFINE, .name = "default", .detail = "dir", .text = "/srv");
	for (size_t i = 0; i < ARRAY_SIZE(volumes); i++) {
		struct command c = { .kind = CMD_VOLUME_CREATE, .pool = "default", .size = 4096 };

		STRCPY(c.name, volumes[i]);
		assert_int_equal(arena_apply(a, &c), 0);
		finish(a, volumes[i]);
	}
	assert_int_equal(add(a, 1, "v1"), 0);
	return a;
}

static void test_volumes_stay(void **state)
{
	struct arena *a = begin();

	(void)state;
	assert_int_equal(TRY(a, .kind = CMD_VOLUME_DELETE, .pool = "default", .name = "v1"),
			 -EBUSY);
	assert_int_equal(TRY(a, .kind = CMD_VOLUME_FORGET, .pool = "default", .name = "v1"),
			 -EBUSY);
	assert_int_equal(
		TRY(a, .kind = CMD_VOLUME_RENAME, .pool = "default", .name = "v1", .detail = "x"),
		-EBUSY);
	assert_int_equal(TRY(a, .kind = CMD_GUEST_DEFINE, .guest = with("a", "v1")), -EBUSY);
	APPLY(a, .kind = CMD_VOLUME_CLONE, .pool = "default", .name = "copy", .from = "v1");
	assert_int_equal(TRY(a, .kind = CMD_TEMPLATE_DELETE, .name = "web"), -EBUSY);
	finish(a, "copy");
	APPLY(a, .kind = CMD_TEMPLATE_DELETE, .name = "web");
	APPLY(a, .kind = CMD_VOLUME_DELETE, .pool = "default", .name = "v1");
	arena_free(a);
}

static void test_a_version_needs_its_own_number_and_volumes(void **state)
{
	struct arena *a = begin();

	(void)state;
	APPLY(a, .kind = CMD_GUEST_DEFINE, .guest = with("a", "free"));
	assert_int_equal(add(a, 1, "v2"), -EBUSY);
	assert_int_equal(add(a, 2, "v1"), -EBUSY);
	assert_int_equal(add(a, 2, "free"), -EBUSY);
	assert_int_equal(add(a, 2, "none"), -ENOENT);
	assert_int_equal(add(a, 2, "v2"), 0);
	APPLY(a, .kind = CMD_TEMPLATE_USE, .name = "web", .size = 1);
	APPLY(a, .kind = CMD_TEMPLATE_DELETE, .name = "web", .size = 2);
	assert_int_equal(TRY(a, .kind = CMD_TEMPLATE_USE, .name = "web", .size = 2), -ENOENT);
	assert_int_equal(add(a, 2, "v2"), -EBUSY);
	assert_int_equal(add(a, 3, "v2"), 0);
	arena_free(a);
}

static void test_an_instance_replaces_no_guest_and_outlives_its_template(void **state)
{
	struct arena *a = begin();
	struct model *copy;

	(void)state;
	APPLY(a, .kind = CMD_TEMPLATE_INSTANCE, .from = "web", .size = 1,
	      .guest = with("a", "free"));
	assert_int_equal(TRY(a, .kind = CMD_TEMPLATE_INSTANCE, .from = "web", .size = 1,
			     .guest = with("a", "v2")),
			 -EEXIST);
	copy = model_copy(a->m);
	APPLY(a, .kind = CMD_TEMPLATE_DELETE, .name = "web", .size = 1);
	APPLY(a, .kind = CMD_GUEST_DEFINE, .guest = with("a", "v2"));
	assert_int_equal(a->m->templates.n, 0);
	assert_string_equal(arena_guest(a, "a")->origin.name, "web");
	assert_string_equal(copy->templates.v->versions.v->definition->volumes.v->name, "v1");
	model_free(copy);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_volumes_stay),
		cmocka_unit_test(test_a_version_needs_its_own_number_and_volumes),
		cmocka_unit_test(test_an_instance_replaces_no_guest_and_outlives_its_template),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
