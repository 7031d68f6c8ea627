/* SPDX-License-Identifier: Apache-2.0
 * Snapshots by the real QEMU while the guest writes: of images and of raw disks, all of one moment. */
#include "qemu_kit.h"

#include "qemu/qemu_int.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>

#define BYTES	(64 * 1024 * 1024)
#define COUNTER (BYTES - 512) /* what is copied last */

extern const unsigned char count_start[], count_end[];

/* Counts on its first disk, then on its second, and says so; for ever. */
__asm__(".section .rodata\n"
	".global count_start, count_end\n"
	"count_start:\n"
	".code16\n"
	"	xor	%ax, %ax\n"
	"	mov	%ax, %ds\n"
	"	mov	%ax, %es\n"
	"	mov	%ax, %ss\n"
	"	mov	$0x7c00, %sp\n"
	"	movl	%eax, (0x7e00)\n"
	"0:	incl	(0x7e00)\n"
	"	mov	$0x80, %dl\n"
	"	call	1f\n"
	"	mov	$0x81, %dl\n"
	"	call	1f\n"
	"	mov	$0x3f8, %dx\n"
	"	out	%al, %dx\n"
	"	jmp	0b\n"
	"1:	mov	$0x4300, %ax\n"
	"	mov	$(0x7c00 + count_packet - count_start), %si\n"
	"	int	$0x13\n"
	"	ret\n"
	".balign 8\n"
	"count_packet: .byte 16, 0\n"
	"	.word	1, 0x7e00, 0\n"
	"	.quad	131071\n"
	"count_end:\n"
	".code64\n"
	".text\n");

/* A raw disk, and an image. */
struct guest {
	struct node *n;
	char *raw, *image, *copy;
	unsigned told; /* per cent */
};

static void tool(const char *format, const char *a, const char *b)
{
	_cleanup_(buf_free) struct buf command = { 0 };

	buf_printf(&command, format, a, b);
	if (system(buf_cstr(&command)) != 0)
		fail_msg("%s", buf_cstr(&command));
}

static uint32_t counter_in(const char *path)
{
	FILE *f = fopen(path, "re");
	uint32_t n = 0;

	assert_non_null(f);
	assert_int_equal(fseek(f, COUNTER, SEEK_SET), 0);
	assert_int_equal(fread(&n, sizeof(n), 1, f), 1);
	fclose(f);
	return n;
}

/* No zeros, so that copying it takes some time. */
static void write_boot(const char *path)
{
	_cleanup_(mem_freep) unsigned char *all = mem_alloc0(BYTES);
	FILE *f = fopen(path, "we");

	memset(all, 'x', COUNTER);
	memcpy(all, count_start, (size_t)(count_end - count_start));
	all[510] = 0x55;
	all[511] = 0xaa;
	assert_non_null(f);
	assert_int_equal(fwrite(all, BYTES, 1, f), 1);
	fclose(f);
}

static void set_up_guest(struct fixture *f, struct guest *g)
{
	static const char text[] = "{\"name\":\"web1\",\"memory_mib\":32,\"vnc\":false,\"uuid\":\"01234567-89ab-4def-8123-456789abcdef\","
				   "\"disks\":[{\"volume\":\"a\"},{\"volume\":\"b\"}]}";
	const char *const formats[] = { "raw", "qcow2" };
	struct answer answer = { 0 };
	struct speech speech = { 0 };
	struct err err;

	*g = (struct guest){ .n = &f->a, .raw = kit_path(f->dir, "raw"), .image = kit_path(f->dir, "image"), .copy = kit_path(f->dir, "a \"copy\"") };
	spec_free(f->spec);
	assert_int_equal(spec_parse(text, strlen(text), &f->spec, &err), 0);
	spec_complete(f->spec);
	write_boot(g->raw);
	tool("qemu-img create -q -f qcow2 '%s' 64M%s", g->image, "");
	tool("truncate -s 64M '%s'%s", g->copy, "");
	assert_int_equal(g->n->driver.ops->create(g->n->driver.drv,
						  &(struct domain_args){ .spec = f->spec,
									 .epoch = 42,
									 .disk_paths = (const char *const[]){ g->raw, g->image },
									 .disk_formats = formats },
						  on_done, &answer, &g->n->domain, &err),
			 0);
	wait_done(f, &answer, "create");
	speech.fd = connect_serial(g->n);
	step(g->n, g->n->driver.ops->cont, "cont");
	kit_loop_until(f->loop, guest_spoke, &speech, LIMIT_S, "the guest's word");
	close(speech.fd);
}

static void tear_down_guest(struct guest *g)
{
	free(g->raw);
	free(g->image);
	free(g->copy);
}

static int keep(struct guest *g, struct answer *answer, struct err *err)
{
	const char *copies[SPEC_DRIVES_MAX] = { g->copy };
	const struct snapshot_params params = { .name = "s", .disks = 2, .take = true, .copies = copies };

	return g->n->driver.ops->snapshot(g->n->driver.drv, g->n->domain, &params, on_done, answer, err);
}

/* Its word comes after each round: so many more have been written by then. */
static void let_it_count(struct guest *g)
{
	struct speech speech = { .fd = connect_serial(g->n) };

	kit_loop_until(g->n->f->loop, guest_spoke, &speech, LIMIT_S, "the guest's word");
	close(speech.fd);
}

static bool is_being_opened(void *lease)
{
	return fcntl(*(int *)lease, F_GETLEASE) != F_WRLCK;
}

/* A lease holds an open as a share does that hangs. The kernel would take it away from a loop that waited. */
static void test_the_loop_goes_on_while_a_file_does_not_open(void **state)
{
	struct fixture *f = *state;
	struct answer answer = { 0 };
	struct guest g;
	struct err err;
	int lease;

	set_up_guest(f, &g);
	signal(SIGIO, SIG_IGN);
	lease = open(g.copy, O_RDWR | O_CLOEXEC);
	assert_int_equal(fcntl(lease, F_SETLEASE, F_WRLCK), 0);
	assert_int_equal(keep(&g, &answer, &err), 0);
	kit_loop_until(f->loop, is_being_opened, &lease, LIMIT_S, "the open");
	let_it_count(&g);
	assert_int_equal(answer.calls, 0);
	assert_int_equal(fcntl(lease, F_SETLEASE, F_UNLCK), 0);
	close(lease);
	wait_done(f, &answer, "snapshot");
	assert_true(counter_in(g.copy) > 0);
	tear_down_guest(&g);
}

/* ---- a copy that is held ---- */

struct hold {
	const struct guest *g;
	const struct answer *copied;
	bool told;
	char job[4096]; /* as QEMU has described it last */
};

/* It may not be there yet. */
static bool is_told_to_stand(void *ctx)
{
	struct hold *h = ctx;

	if (!h->copied->calls && !h->told)
		h->told = !strstr(ask_qemu(h->g->n, "\"job-pause\",\"arguments\":{\"id\":\"copy0\"}", h->job), "error");
	return h->copied->calls || h->told;
}

/* And its agent has heard that it has begun. */
static bool stands(void *ctx)
{
	struct hold *h = ctx;

	return h->copied->calls || (h->g->n->domain->copies.waiter.done && strstr(ask_qemu(h->g->n, "\"query-jobs\"", h->job), "\"paused\""));
}

static uint64_t number_in(const char *text, const char *key)
{
	const char *at = strstr(text, key);

	assert_non_null(at);
	return strtoull(at + strlen(key), NULL, 10);
}

static void go_on_copying(const struct guest *g)
{
	char answer[4096];

	assert_non_null(strstr(ask_qemu(g->n, "\"job-resume\",\"arguments\":{\"id\":\"copy0\"}", answer), "return"));
}

/* False if the copy was quicker: then it has ended. */
static bool hold(struct guest *g, struct answer *copied)
{
	struct hold h = { .g = g, .copied = copied };

	kit_loop_until(g->n->f->loop, is_told_to_stand, &h, LIMIT_S, "a copy");
	kit_loop_until(g->n->f->loop, stands, &h, LIMIT_S, "a copy that stands");
	if (!copied->calls && number_in(h.job, "\"current-progress\": ") < number_in(h.job, "\"total-progress\": "))
		return true;
	if (!copied->calls)
		go_on_copying(g);
	wait_done(g->n->f, copied, "snapshot");
	return false;
}

/* Begins to copy, and stops somewhere in the middle. */
static void keep_half(struct guest *g, struct answer *answer)
{
	struct err err;

	do {
		*answer = (struct answer){ 0 };
		assert_int_equal(keep(g, answer, &err), 0);
	} while (!hold(g, answer));
}

/* Files in memory know no way past the cache. */
static int copy_to_memory(struct fixture *f, struct guest *g)
{
	int fd = memfd_create("copy", MFD_CLOEXEC | MFD_ALLOW_SEALING);
	struct buf path = { 0 };

	assert_int_equal(ftruncate(fd, BYTES), 0);
	f->a.driver.ops->free(f->a.driver.drv);
	f->a.driver = qemu_driver_new(&(struct qemu_conf){ .binary = QEMU, .launcher = launcher(), .run_dir = f->a.run_dir, .accel = ACCEL_TCG, .cache_writeback = true }, &f->env,
				      f->loop, &f->children, &events, &f->a, NULL);
	set_up_guest(f, g);
	free(g->copy);
	buf_printf(&path, "/proc/%d/fd/%d", getpid(), fd);
	g->copy = buf_take(&path);
	return fd;
}

/* A copy that fails stops its guest for a moment only: the snapshot is what has failed. */
static void test_copy_fails(void **state)
{
	struct fixture *f = *state;
	struct answer answer = { 0 };
	struct domain_info info;
	struct guest g;
	int fd = copy_to_memory(f, &g);

	step(g.n, g.n->driver.ops->pause, "pause");
	keep_half(&g, &answer);
	assert_int_equal(fcntl(fd, F_ADD_SEALS, F_SEAL_WRITE), 0);
	step(g.n, g.n->driver.ops->cont, "cont");
	wait_state(g.n, DOMAIN_IO_ERROR); /* it writes what was not copied yet */
	assert_null(heard(g.n, DOMAIN_EV_FILLS));
	assert_int_equal(answer.calls, 0);
	go_on_copying(&g);
	kit_loop_until(f->loop, answered, &answer, LIMIT_S, "the copy's end");
	assert_int_equal(answer.err.code, -EIO);
	assert_non_null(heard(g.n, DOMAIN_EV_FILLS));
	step(g.n, g.n->driver.ops->cont, "cont");
	g.n->driver.ops->info(g.n->driver.drv, g.n->domain, &info);
	assert_int_equal(info.fills[0], 0);
	let_it_count(&g);
	close(fd);
	tear_down_guest(&g);
}

/*
 * The next agent ends what the one before it has begun, and can begin anew at once; so can who was told to end it. Steps need not wait for
 * copies, but a second snapshot has to; and a process that ends takes them along.
 */
static void test_copy_is_given_up(void **state)
{
	struct fixture *f = *state;
	struct answer answer = { 0 }, second = { 0 };
	struct guest g;
	struct err err;

	set_up_guest(f, &g);
	keep_half(&g, &answer);
	adopt_in_state(g.n, DOMAIN_RUNNING);
	assert_int_equal(answer.calls, 0);
	keep_half(&g, &answer);
	g.n->driver.ops->snapshot_stop(g.n->driver.drv, g.n->domain);
	kit_loop_until(f->loop, answered, &answer, LIMIT_S, "the copy's end");
	assert_int_equal(answer.err.code, -ECANCELED);
	keep_half(&g, &answer);
	assert_int_equal(keep(&g, &second, &err), -EALREADY);
	step(g.n, g.n->driver.ops->pause, "pause");
	step(g.n, g.n->driver.ops->cont, "cont");
	assert_int_equal(answer.calls, 0);
	kill_from_outside(g.n);
	kit_loop_until(f->loop, answered, &answer, LIMIT_S, "the copy's end");
	assert_int_equal(answer.err.code, -ECHILD);
	tear_down_guest(&g);
}

static bool asks_about_copies(void *ctx)
{
	const struct domain *d = ctx;

	return d->copies.waiter.done && !d->copies.timer;
}

/* The agent loses QEMU's monitor while a question about the copies is under way. */
static void test_copy_outlives_connection(void **state)
{
	struct fixture *f = *state;
	struct answer answer = { 0 };
	struct guest g;
	struct err err;

	set_up_guest(f, &g);
	assert_int_equal(keep(&g, &answer, &err), 0);
	kit_loop_until(f->loop, asks_about_copies, g.n->domain, LIMIT_S, "a question about the copies");
	qemu_reconnect(g.n->domain);
	wait_done(f, &answer, "snapshot");
	tear_down_guest(&g);
}

/* It writes the first disk first: so the second is never ahead, nor more than one behind. */
static void test_one_moment(void **state)
{
	struct fixture *f = *state;
	struct answer answer = { 0 };
	struct guest g;
	struct err err;
	uint32_t raw, image;

	set_up_guest(f, &g);
	for (int i = 0; i < 3; i++) {
		answer = (struct answer){ 0 };
		assert_int_equal(keep(&g, &answer, &err), 0);
		wait_done(f, &answer, "snapshot");
		let_it_count(&g);
	}
	kill_from_outside(g.n);
	wait_event(g.n, DOMAIN_EV_GONE);
	tool("qemu-img convert -l snapshot.name=s-s -O raw '%s' '%s.kept'", g.image, g.image);
	tool("mv '%s.kept' '%s'", g.image, g.image);
	raw = counter_in(g.copy);
	image = counter_in(g.image);
	assert_true(raw > 0 && counter_in(g.raw) > raw);
	assert_true(raw == image || raw == image + 1);
	tear_down_guest(&g);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		QEMU_TEST(test_the_loop_goes_on_while_a_file_does_not_open),
		QEMU_TEST(test_one_moment),
		QEMU_TEST(test_copy_fails),
		QEMU_TEST(test_copy_is_given_up),
		QEMU_TEST(test_copy_outlives_connection),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
