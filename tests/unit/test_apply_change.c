/* SPDX-License-Identifier: Apache-2.0
 * What is done to volumes that are there: when it is refused, who does it, and what waits meanwhile. */
#include "kit/kit.h"

#include "arena/arena.h"

#include <string.h>

#define MIB (UINT64_C(1) << 20)

static struct command on(enum command_kind kind, const char *volume, const char *detail)
{
	struct command c = { .kind = kind, .pool = "p" };

	STRCPY(c.name, volume);
	STRCPY(c.detail, detail);
	return c;
}

static int order(struct arena *a, struct command c)
{
	return arena_apply(a, &c);
}

static struct volume *volume(struct arena *a, const char *name)
{
	return model_volume(a->m, "p", name);
}

static int report(struct arena *a, const char *name, const char *failure)
{
	struct command c = { .kind = CMD_REPORT_DONE, .ok = !failure, .operation = volume(a, name)->operation };

	STRCPY(c.text, failure ? failure : "");
	return arena_apply(a, &c);
}

static void create(struct arena *a, const char *name, const char *format)
{
	struct command c = on(CMD_VOLUME_CREATE, name, "");

	c.size = 4 * MIB;
	STRCPY(c.format, format);
	assert_int_equal(order(a, c), 0);
	assert_int_equal(report(a, name, NULL), 0);
}

static void use(struct command *c, const char *name)
{
	struct guest_volume *v = vec_add(&c->guest->volumes);

	STRCPY(v->pool, "p");
	STRCPY(v->name, name);
}

static int define(struct arena *a, const char *name, const char *first, const char *second)
{
	struct command c = { .kind = CMD_GUEST_DEFINE, .guest = mem_new(struct guest) };

	STRCPY(c.name, name);
	STRCPY(c.guest->name, name);
	memcpy(c.guest->uuid.b, name, 4);
	c.guest->spec = mem_strdup("{}");
	c.guest->memory_mib = 64;
	use(&c, first);
	use(&c, second);
	return arena_apply(a, &c);
}

/* Guest web1 has "a" and "b", which are qcow2; "raw" and "free" are nobody's. */
static struct arena *with_guest(void)
{
	struct arena *a = arena_new(3, false);
	struct command pool = { .kind = CMD_POOL_DEFINE, .name = "p", .detail = "dir", .text = "/srv" };

	assert_int_equal(arena_apply(a, &pool), 0);
	create(a, "a", "qcow2");
	create(a, "b", "qcow2");
	create(a, "raw", "raw");
	create(a, "free", "qcow2");
	assert_int_equal(define(a, "web1", "a", "b"), 0);
	return a;
}

static void start(struct arena *a, const char *guest)
{
	arena_want(a, guest, DESIRED_RUNNING);
	arena_decide(a);
	assert_int_equal(arena_done(a, guest, OP_START, NULL), 0);
}

static void run(struct arena *a)
{
	start(a, "web1");
}

/* What makes no sense is refused with a sentence that says why. */
static void test_refused(void **state)
{
	static const struct {
		struct command c;
		int code;
		const char *why;
	} rows[] = {
		{ { .kind = CMD_VOLUME_RESIZE, .name = "none", .size = 8 * MIB }, -ENOENT, "none of this name" },
		{ { .kind = CMD_VOLUME_RESIZE, .name = "a", .size = MIB }, -EINVAL, "never made smaller" },
		{ { .kind = CMD_VOLUME_RESIZE, .name = "a", .size = 8 * MIB + 1 }, -EINVAL, "no size" },
		{ { .kind = CMD_VOLUME_RENAME, .name = "a", .detail = "c" }, -EBUSY, "guest web1" },
		{ { .kind = CMD_VOLUME_RENAME, .name = "free", .detail = "a" }, -EEXIST, "already" },
		{ { .kind = CMD_VOLUME_RENAME, .name = "free", .detail = "../a" }, -EINVAL, "letters" },
		{ { .kind = CMD_SNAPSHOT_CREATE, .name = "a", .detail = "a/b" }, -EINVAL, "letters" },
		{ { .kind = CMD_SNAPSHOT_DELETE, .name = "a", .detail = "s" }, -ENOENT, "no snapshot s" },
		{ { .kind = CMD_SNAPSHOT_REVERT, .name = "a", .detail = "s" }, -ENOENT, "no snapshot s" },
		{ { .kind = CMD_IMAGE_EXPORT, .name = "a", .text = "here", .node = 1 }, -EINVAL, "a path" },
		{ { .kind = CMD_IMAGE_EXPORT, .name = "a", .text = "/here", .node = 9 }, -ESTALE, "has gone" },
		{ { .kind = CMD_VOLUME_CLONE, .name = "a", .from = "free" }, -EEXIST, "already" },
		{ { .kind = CMD_VOLUME_CLONE, .name = "c", .from = "none" }, -ENOENT, "none of this name" },
		{ { .kind = CMD_VOLUME_CLONE, .name = "c", .from = "free", .at = "s" }, -ENOENT, "no snapshot" },
		{ { .kind = CMD_VOLUME_CLONE, .name = "c", .from = "a", .ok = true }, -EBUSY, "would change it" },
		{ { .kind = CMD_VOLUME_CLONE, .name = "c", .from = "free", .format = "vmdk" }, -EINVAL, "raw or qcow2" },
		{ { .kind = CMD_IMAGE_IMPORT, .name = "c", .text = "/i" }, -EINVAL, "the node" },
		{ { .kind = CMD_VOLUME_CANCEL, .name = "a" }, -EINVAL, "nothing is being done" },
		{ { .kind = CMD_VOLUME_AGAIN, .name = "a" }, -ESTALE, "nothing to go on with" },
	};
	struct arena *a = with_guest();

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct command c = rows[i].c;

		STRCPY(c.pool, "p");
		if (arena_apply(a, &c) != rows[i].code || !strstr(a->err.text, rows[i].why))
			fail_msg("row %zu: %d, %s", i, a->err.code, a->err.text);
	}
	arena_free(a);
}

/* The owner does it, since its QEMU has the disk open; and meanwhile nobody touches it, nor moves the guest. */
static void test_while_it_runs(void **state)
{
	struct arena *a = with_guest();
	const struct operation *op;
	struct command grow = on(CMD_VOLUME_RESIZE, "a", "");

	(void)state;
	run(a);
	grow.size = 8 * MIB;
	assert_int_equal(order(a, grow), 0);
	op = model_operation(a->m, volume(a, "a")->operation);
	assert_int_equal(op->node, arena_guest(a, "web1")->owner.node);
	assert_int_equal(op->epoch, arena_guest(a, "web1")->owner.epoch);
	assert_string_equal(op->guest, "web1");
	assert_int_equal(order(a, grow), -EBUSY);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 0), 0);
	assert_int_equal(arena_decide(a), 0);
	assert_int_equal(volume(a, "a")->size, 4 * MIB);
	assert_int_equal(report(a, "a", NULL), 0);
	assert_int_equal(volume(a, "a")->size, 8 * MIB);
	assert_int_equal(order(a, on(CMD_SNAPSHOT_REVERT, "a", "s")), -ENOENT);
	arena_free(a);
}

/* The guest dies meanwhile: its node is still at the volume, and does not leave the cluster before that is over. */
static void test_after_its_guest(void **state)
{
	struct arena *a = with_guest();
	struct command grow = on(CMD_VOLUME_RESIZE, "a", "");
	uint32_t at;

	(void)state;
	run(a);
	at = arena_guest(a, "web1")->owner.node;
	grow.size = 8 * MIB;
	assert_int_equal(order(a, grow), 0);
	assert_int_equal(arena_ended(a, "web1", END_CRASH), 0);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STOPPED, 0);
	assert_int_equal(arena_kind(a, CMD_NODE_LEAVE, "", at), -EBUSY);
	assert_non_null(strstr(a->err.text, "it has volume-resize of a"));
	assert_int_equal(report(a, "a", NULL), 0);
	assert_int_equal(arena_kind(a, CMD_NODE_LEAVE, "", at), 0);
	arena_free(a);
}

/* All that the guest writes at one moment: one operation; and when that fails, what there is of it is deleted. */
static void test_snapshot_of_a_guest(void **state)
{
	struct arena *a = with_guest();
	struct command all = { .kind = CMD_SNAPSHOT_CREATE, .name = "web1", .detail = "s" };

	(void)state;
	run(a);
	assert_int_equal(order(a, all), 0);
	assert_int_equal(volume(a, "a")->operation, volume(a, "b")->operation);
	assert_int_equal(report(a, "a", "full"), 0);
	assert_string_equal(volume(a, "b")->reason, "could not be kept: full");
	assert_int_equal(arena_decide(a), 2);
	assert_int_equal(model_operation(a->m, volume(a, "b")->operation)->kind, OP_SNAPSHOT_DELETE);
	report(a, "a", NULL);
	report(a, "b", NULL);
	assert_int_equal(order(a, all), 0);
	report(a, "a", NULL);
	assert_non_null(volume_snapshot(volume(a, "a"), "s"));
	assert_non_null(volume_snapshot(volume(a, "b"), "s"));
	assert_int_equal(order(a, all), -EEXIST);
	arena_free(a);
}

/* It may take long, and keep the guest where it is: a person can end that. As after a failure, what there is of it is deleted. */
static void test_snapshot_is_given_up(void **state)
{
	struct arena *a = with_guest();
	struct command all = { .kind = CMD_SNAPSHOT_CREATE, .name = "web1", .detail = "s" };
	const struct operation *now;
	struct operation was;

	(void)state;
	run(a);
	assert_int_equal(order(a, all), 0);
	was = *model_operation(a->m, volume(a, "a")->operation);
	assert_int_equal(order(a, on(CMD_VOLUME_CANCEL, "b", "")), 0);
	assert_string_equal(volume(a, "a")->reason, "could not be kept: given up by a person");
	assert_int_equal(order(a, on(CMD_VOLUME_CANCEL, "b", "")), -EINVAL);
	assert_int_equal(arena_decide(a), 0);
	now = model_operation(a->m, volume(a, "a")->operation);
	assert_int_equal(now->kind, OP_SNAPSHOT_DELETE);
	assert_int_equal(now->id, volume(a, "b")->operation);
	assert_int_equal(now->epoch, was.epoch);
	assert_string_equal(now->guest, "web1");
	report(a, "a", NULL);
	assert_null(volume_snapshot(volume(a, "a"), "s"));
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 0), 0);
	assert_int_not_equal(arena_decide(a), 0);
	arena_free(a);
}

/* A guest waits until its disk is as it was, says so, and starts then. */
static void test_start_waits(void **state)
{
	struct arena *a = with_guest();

	(void)state;
	assert_int_equal(order(a, on(CMD_SNAPSHOT_CREATE, "a", "s")), 0);
	report(a, "a", NULL);
	volume(a, "a")->size = 8 * MIB;
	assert_int_equal(order(a, on(CMD_SNAPSHOT_REVERT, "a", "s")), 0);
	arena_want(a, "web1", DESIRED_RUNNING);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STOPPED, 0);
	assert_true(arena_said(a, "waits for volume p/a: snapshot-revert"));
	report(a, "a", NULL);
	assert_int_equal(volume(a, "a")->size, 4 * MIB);
	arena_decide(a);
	assert_int_equal(arena_guest(a, "web1")->state, GUEST_STARTING);
	arena_free(a);
}

/* Its owner copies it, and the guest stays there meanwhile. */
static void test_raw_is_kept_while_it_runs(void **state)
{
	struct arena *a = with_guest();

	(void)state;
	volume(a, "a")->format[0] = '\0';
	run(a);
	assert_int_equal(order(a, on(CMD_SNAPSHOT_CREATE, "a", "s")), 0);
	assert_string_equal(model_operation(a->m, volume(a, "a")->operation)->guest, "web1");
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 0), 0);
	assert_int_equal(arena_decide(a), 0);
	report(a, "a", NULL);
	assert_non_null(volume_snapshot(volume(a, "a"), "s"));
	arena_free(a);
}

/* Told once when a mark is passed, and again only after it was below. */
static void test_full_pool(void **state)
{
	static const struct {
		uint64_t free;
		const char *text;
	} steps[] = {
		{ 50, NULL }, { 15, "more than 80 %" }, { 14, NULL }, { 3, "more than 95 %" }, { 8, NULL }, { 2, "more than 95 %" }, { 60, NULL },
	};
	struct arena *a = with_guest();

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		struct command c = { .kind = CMD_REPORT_SPACE, .name = "p", .size = 100 * 1024 * MIB, .free = steps[i].free * 1024 * MIB };
		uint64_t before = a->m->next_event;

		assert_int_equal(order(a, c), 0);
		assert_int_equal(a->m->next_event - before, steps[i].text != NULL);
		assert_true(!steps[i].text ||
			    strstr(a->m->events.v[a->m->events.n - 1].body.notice, steps[i].text));
	}
	arena_free(a);
}

/* A record comes and goes without any work at what lies there. */
static void test_adopt_and_forget(void **state)
{
	struct arena *a = with_guest();
	struct command adopt = on(CMD_VOLUME_ADOPT, "old", "");

	(void)state;
	assert_int_equal(order(a, adopt), -EINVAL);
	adopt.size = MIB + 1;
	assert_int_equal(order(a, adopt), -EINVAL);
	adopt.size = MIB;
	assert_int_equal(order(a, adopt), 0);
	assert_int_equal(model_volume(a->m, "p", "old")->state, VOLUME_READY);
	assert_int_equal(model_volume(a->m, "p", "old")->operation, 0);
	assert_int_equal(order(a, adopt), -EEXIST);
	assert_int_equal(order(a, on(CMD_VOLUME_FORGET, "a", "")), -EBUSY);
	assert_int_equal(order(a, on(CMD_VOLUME_FORGET, "old", "")), 0);
	assert_null(model_volume(a->m, "p", "old"));
	assert_int_equal(order(a, on(CMD_VOLUME_FORGET, "old", "")), -ENOENT);
	arena_free(a);
}

/* A thin copy needs its base, which stays from then on. */
static void test_adopt_thin(void **state)
{
	struct arena *a = with_guest();
	struct command copy = on(CMD_VOLUME_ADOPT, "copy", ""), base = on(CMD_VOLUME_ADOPT, "base", "");

	(void)state;
	copy.size = base.size = MIB;
	STRCPY(copy.from, "/");
	assert_int_equal(order(a, copy), -ENOENT);
	STRCPY(copy.from, "base");
	assert_int_equal(order(a, copy), -ENOENT);
	assert_int_equal(order(a, base), 0);
	assert_int_equal(order(a, copy), 0);
	assert_string_equal(model_volume(a->m, "p", "copy")->base, "base");
	assert_int_equal(order(a, on(CMD_VOLUME_FORGET, "base", "")), -EBUSY);
	assert_int_equal(order(a, on(CMD_VOLUME_DELETE, "base", "")), -EBUSY);
	arena_free(a);
}

/* What a server has is copied and forgotten, and otherwise the server's. */
static void test_pool_of_a_server(void **state)
{
	static const enum command_kind refused[] = { CMD_VOLUME_CREATE, CMD_VOLUME_CLONE, CMD_VOLUME_DELETE, CMD_VOLUME_RESIZE, CMD_VOLUME_RENAME,
						     CMD_SNAPSHOT_CREATE };
	struct command pool = { .kind = CMD_POOL_DEFINE, .name = "far", .detail = "nbd", .text = "10.0.0.1" };
	struct arena *a = with_guest();
	struct command c = on(CMD_VOLUME_ADOPT, "web1", "");

	(void)state;
	assert_int_equal(arena_apply(a, &pool), 0);
	STRCPY(c.pool, "far");
	c.size = 8 * MIB;
	assert_int_equal(order(a, c), 0);
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++) {
		bool is_new = refused[i] == CMD_VOLUME_CREATE || refused[i] == CMD_VOLUME_CLONE;

		c = on(refused[i], is_new ? "new" : "web1", "other");
		STRCPY(c.pool, "far");
		STRCPY(c.from, "web1");
		c.size = 8 * MIB;
		assert_int_equal(order(a, c), -EINVAL);
		assert_non_null(strstr(a->err.text, "its server"));
	}
	c = on(CMD_VOLUME_CLONE, "copy", "");
	STRCPY(c.text, "far");
	STRCPY(c.from, "web1");
	assert_int_equal(order(a, c), 0);
	assert_int_equal(report(a, "copy", NULL), 0);
	c = on(CMD_VOLUME_FORGET, "web1", "");
	STRCPY(c.pool, "far");
	assert_int_equal(order(a, c), 0);
	arena_free(a);
}

static void create_shared(struct arena *a, const char *name)
{
	struct command c = on(CMD_VOLUME_CREATE, name, "");

	c.size = 4 * MIB;
	c.shared = c.sparse = true;
	assert_int_equal(order(a, c), -EINVAL);
	c.sparse = false;
	STRCPY(c.format, "qcow2");
	assert_int_equal(order(a, c), -EINVAL);
	c.format[0] = '\0';
	assert_int_equal(order(a, c), 0);
	assert_int_equal(report(a, name, NULL), 0);
}

/* Only what was made for several guests is given to a second one. */
static void test_shared_by_guests(void **state)
{
	struct arena *a = with_guest();

	(void)state;
	create_shared(a, "gfs");
	assert_int_equal(define(a, "db_a", "free", "gfs"), 0);
	assert_int_equal(define(a, "db_b", "raw", "gfs"), 0);
	assert_int_equal(define(a, "db_c", "raw", "gfs"), -EBUSY);
	assert_non_null(strstr(a->err.text, "volume p/raw belongs to guest db_b"));
	assert_int_equal(model_volume_access(a->m, "p", "gfs"), VOLUME_NOT_IN_USE);
	start(a, "db_a");
	assert_int_equal(model_volume_access(a->m, "p", "gfs"), VOLUME_SHARED);
	assert_int_equal(model_volume_access(a->m, "p", "free"), VOLUME_PRIVATE);
	start(a, "db_b");
	arena_free(a);
}

/* By the name that it will not have any more. */
static void test_define_while_renamed(void **state)
{
	struct arena *a = with_guest();

	(void)state;
	assert_int_equal(order(a, on(CMD_VOLUME_RENAME, "free", "other")), 0);
	assert_int_equal(define(a, "db_a", "free", "raw"), -EBUSY);
	assert_int_equal(report(a, "free", NULL), 0);
	assert_int_equal(define(a, "db_a", "other", "raw"), 0);
	arena_free(a);
}

/* As long as any of its guests runs nothing is done to it, not even by way of another one that is stopped. */
static void test_shared_is_left_alone(void **state)
{
	static const struct command rows[] = {
		{ .kind = CMD_VOLUME_RESIZE, .pool = "p", .name = "gfs", .size = 8 * MIB },
		{ .kind = CMD_SNAPSHOT_CREATE, .pool = "p", .name = "gfs", .detail = "s" },
		{ .kind = CMD_SNAPSHOT_DELETE, .pool = "p", .name = "gfs", .detail = "old" },
		{ .kind = CMD_SNAPSHOT_REVERT, .pool = "p", .name = "gfs", .detail = "old" },
		{ .kind = CMD_SNAPSHOT_REVERT, .name = "db_a", .detail = "old" },
		{ .kind = CMD_SNAPSHOT_CREATE, .name = "db_a", .detail = "s" },
		{ .kind = CMD_IMAGE_EXPORT, .pool = "p", .name = "gfs", .text = "/i", .node = 1 },
		{ .kind = CMD_VOLUME_CLONE, .pool = "p", .name = "copy", .from = "gfs" },
		{ .kind = CMD_VOLUME_RENAME, .pool = "p", .name = "gfs", .detail = "ocfs" },
		{ .kind = CMD_VOLUME_DELETE, .pool = "p", .name = "gfs" },
		{ .kind = CMD_VOLUME_FORGET, .pool = "p", .name = "gfs" },
	};
	struct arena *a = with_guest();
	struct command old = { .kind = CMD_SNAPSHOT_CREATE, .name = "db_a", .detail = "old" };
	uint64_t epoch;

	(void)state;
	create_shared(a, "gfs");
	assert_int_equal(define(a, "db_a", "free", "gfs"), 0);
	assert_int_equal(define(a, "db_b", "raw", "gfs"), 0);
	assert_int_equal(order(a, old), 0);
	assert_int_equal(report(a, "gfs", NULL), 0);
	start(a, "db_b");
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct command c = rows[i];

		if (arena_apply(a, &c) != -EBUSY || !strstr(a->err.text, "guest db_"))
			fail_msg("row %zu: %d, %s", i, a->err.code, a->err.text);
	}
	arena_want(a, "db_b", DESIRED_STOPPED);
	arena_decide(a);
	assert_int_equal(arena_done(a, "db_b", OP_STOP, NULL), 0);
	assert_int_equal(order(a, rows[4]), 0);
	assert_int_equal(report(a, "gfs", NULL), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_UNDEFINE, "db_a", 0), 0);
	assert_int_equal(order(a, rows[8]), -EBUSY);
	assert_int_equal(arena_kind(a, CMD_GUEST_UNDEFINE, "db_b", 0), 0);
	epoch = volume(a, "gfs")->shared;
	assert_int_equal(order(a, rows[8]), 0);
	assert_int_equal(report(a, "gfs", NULL), 0);
	assert_true(volume(a, "ocfs")->shared > epoch);
	arena_free(a);
}

/* A volume that could not be made since something lies there already: only its record goes. What a failed creation has left is deleted. */
static void test_what_is_not_its_own(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command pool = { .kind = CMD_POOL_DEFINE, .name = "p", .detail = "dir", .text = "/srv" };

	(void)state;
	a->m->level = 5;
	assert_int_equal(order(a, pool), 0);
	for (int foreign = 0; foreign <= 1; foreign++) {
		struct command c = on(CMD_VOLUME_CREATE, "new", ""), done = { .kind = CMD_REPORT_DONE, .text = "no", .foreign = foreign };

		c.size = MIB;
		assert_int_equal(order(a, c), 0);
		done.operation = volume(a, "new")->operation;
		assert_int_equal(order(a, done), 0);
		assert_int_equal(volume(a, "new")->state, VOLUME_FAILED);
		assert_int_equal(order(a, on(CMD_VOLUME_DELETE, "new", "")), 0);
		assert_true((volume(a, "new") == NULL) == (foreign == 1));
		if (!foreign)
			assert_int_equal(report(a, "new", NULL), 0);
	}
	arena_free(a);
}

/* A copy that failed or was given up has no claim to a whole disk, also when its deletion is ordered twice. */
static void test_never_made(void **state)
{
	(void)state;
	for (unsigned i = 0; i < 4; i++) {
		struct arena *a = arena_new(2, false);
		struct command c = on(CMD_VOLUME_CREATE, "old", "");

		a->m->level = 4 + i / 2;
		c.size = MIB;
		assert_int_equal(order(a, (struct command){ .kind = CMD_POOL_DEFINE, .name = "p", .detail = "dir", .text = "/srv" }), 0);
		assert_int_equal(order(a, c), 0);
		assert_int_equal(report(a, "old", NULL), 0);
		assert_int_equal(order(a, (struct command){ .kind = CMD_VOLUME_CLONE, .pool = "p", .name = "new", .from = "old" }), 0);
		if (i % 2)
			assert_int_equal(order(a, on(CMD_VOLUME_CANCEL, "new", "")), 0);
		assert_int_equal(report(a, "new", "no"), 0);
		assert_int_equal(order(a, on(CMD_VOLUME_DELETE, "new", "")), 0);
		assert_int_equal(volume(a, "new")->unmade, a->m->level == 5);
		assert_int_equal(order(a, on(CMD_VOLUME_DELETE, "old", "")), 0);
		assert_int_equal(report(a, "old", "no"), 0);
		assert_false(volume(a, "old")->unmade);
		arena_free(a);
	}
}

/* The arena compares the lookup with a fresh one: it must not keep the deleted volume. */
static void test_linked_clone_is_cancelled(void **state)
{
	struct arena *a = with_guest();

	(void)state;
	assert_int_equal(order(a, (struct command){ .kind = CMD_VOLUME_CLONE,
						    .pool = "p",
						    .name = "new",
						    .from = "free",
						    .ok = true }),
			 0);
	assert_int_equal(order(a, on(CMD_VOLUME_CANCEL, "new", "")), 0);
	assert_int_equal(report(a, "new", NULL), 0);
	assert_int_equal(order(a, on(CMD_VOLUME_DELETE, "free", "")), 0);
	arena_free(a);
}

/* A failed import does not block its name, once all agents know that. */
static void test_import_again(void **state)
{
	struct arena *a = with_guest();
	struct command import = { .kind = CMD_IMAGE_IMPORT, .pool = "p", .name = "new", .text = "/i", .node = 1 };

	(void)state;
	import.incarnation = model_node(a->m, 1)->incarnation;
	assert_int_equal(order(a, import), 0);
	assert_int_equal(report(a, "new", "it is a web page"), 0);
	assert_int_equal(order(a, import), -EEXIST);
	a->m->level = 5;
	assert_int_equal(order(a, import), 0);
	assert_int_equal(order(a, import), -EEXIST);
	assert_int_equal(report(a, "new", "it is a web page"), 0);
	create(a, "new", "raw");
	assert_int_equal(volume(a, "new")->state, VOLUME_READY);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_refused),
		cmocka_unit_test(test_linked_clone_is_cancelled),
		cmocka_unit_test(test_import_again),
		cmocka_unit_test(test_while_it_runs),
		cmocka_unit_test(test_after_its_guest),
		cmocka_unit_test(test_snapshot_of_a_guest),
		cmocka_unit_test(test_snapshot_is_given_up),
		cmocka_unit_test(test_start_waits),
		cmocka_unit_test(test_raw_is_kept_while_it_runs),
		cmocka_unit_test(test_full_pool),
		cmocka_unit_test(test_adopt_and_forget),
		cmocka_unit_test(test_adopt_thin),
		cmocka_unit_test(test_pool_of_a_server),
		cmocka_unit_test(test_define_while_renamed),
		cmocka_unit_test(test_shared_by_guests),
		cmocka_unit_test(test_shared_is_left_alone),
		cmocka_unit_test(test_what_is_not_its_own),
		cmocka_unit_test(test_never_made),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
