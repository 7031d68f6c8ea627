/* SPDX-License-Identifier: Apache-2.0
 * Guests that stand for want of space: which of them may go on by themselves, by what QEMU 7.2 says, and that the next agent knows it too. */
#include "qemu_kit.h"

#include <jansson.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

static void test_may_heal(void **state)
{
	static const struct {
		const char *status, *file;
		bool heals;
	} rows[] = {
		{ "nospace", "/srv/domus/web1", true },
		{ "nospace", "nbd://10.0.0.7:10809/web", true },
		{ "failed", "nbd://10.0.0.7:10809/web", true },
		{ "failed", "nbd://fd00::7:10809/web", true },
		{ "failed", "nbd://[fd00::7]:10809/web", true },
		{ "failed", "/srv/domus/web1", true },
		{ "failed", "/dev/domus/fast/web1", false },
		{ "failed", "json:{\"driver\": \"raw\", \"file\": {\"driver\": \"host_device\"}}", false },
		{ "ok", "nbd://10.0.0.7:10809/web", false },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_int_equal(qemu_room_may_heal(rows[i].status, rows[i].file), rows[i].heals);
}

extern const unsigned char fill_start[], fill_end[];

/* Writes all of its disk, a sector of each 32 KiB, and begins anew. */
__asm__(".section .rodata\n"
	".global fill_start, fill_end\n"
	"fill_start:\n"
	".code16\n"
	"	xor	%ax, %ax\n"
	"	mov	%ax, %ds\n"
	"	mov	%ax, %ss\n"
	"	mov	$0x7c00, %sp\n"
	"0:	mov	$0x4300, %ax\n"
	"	mov	$0x80, %dl\n"
	"	mov	$(0x7c00 + fill_packet - fill_start), %si\n"
	"	int	$0x13\n"
	"	addw	$64, (0x7c00 + fill_packet - fill_start + 8)\n"
	"	andw	$2047, (0x7c00 + fill_packet - fill_start + 8)\n"
	"	jmp	0b\n"
	".balign 8\n"
	"fill_packet: .byte 16, 0\n"
	"	.word	1, 0x7c00, 0\n"
	"	.quad	0\n"
	"fill_end:\n"
	".code64\n"
	".text\n");

/* A file system of so many bytes, which nobody else sees and which goes with this process. */
static void mount_small(const char *path, const char *size)
{
	assert_int_equal(mkdir(path, 0700), 0);
	assert_int_equal(unshare(CLONE_NEWNS), 0);
	assert_int_equal(mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL), 0);
	assert_int_equal(mount("small", path, "tmpfs", 0, size), 0);
}

static void put_boot(const char *path)
{
	unsigned char sector[512] = { 0 };
	FILE *f = fopen(path, "we");

	memcpy(sector, fill_start, (size_t)(fill_end - fill_start));
	sector[510] = 0x55;
	sector[511] = 0xaa;
	assert_non_null(f);
	assert_int_equal(fwrite(sector, sizeof(sector), 1, f), 1);
	fclose(f);
	assert_int_equal(truncate(path, DISK_BYTES), 0);
}

static struct domain_info info_of(const struct node *n)
{
	struct domain_info info;

	n->driver.ops->info(n->driver.drv, n->domain, &info);
	return info;
}

static void test_full(void **state)
{
	struct fixture *f = *state;
	char *path = kit_path(f->dir, "small");

	if (geteuid()) {
		print_message("skipped: not root\n");
		skip();
	}
	mount_small(path, "size=64k");
	free(f->disk);
	f->disk = kit_path(path, "disk");
	put_boot(f->disk);
	create(&f->a);
	step(&f->a, f->a.driver.ops->cont, "cont");
	wait_event(&f->a, DOMAIN_EV_FILLS);
	assert_int_equal(info_of(&f->a).fills[0], 1);
	adopt_in_state(&f->a, DOMAIN_IO_ERROR);
	wait_event(&f->a, DOMAIN_EV_FILLS);
	assert_true(info_of(&f->a).may_heal);
	assert_int_equal(mount("small", path, "tmpfs", MS_REMOUNT, "size=4m"), 0);
	step(&f->a, f->a.driver.ops->cont, "cont");
	assert_int_equal(state_of(&f->a), DOMAIN_RUNNING);
	assert_int_equal(info_of(&f->a).fills[0], 0);
	step(&f->a, f->a.driver.ops->kill, "kill");
	wait_event(&f->a, DOMAIN_EV_GONE);
	assert_int_equal(umount2(path, MNT_DETACH), 0);
	mem_freep(&path);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_may_heal), QEMU_TEST(test_full) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
