/* SPDX-License-Identifier: Apache-2.0
 * Volumes of real files: what is done to them, and images in every format, whole and broken. */
#include "kit/kit.h"
#include "storage_kit.h"

#include "base/buf.h"
#include "base/loop.h"
#include "storage/image/image_probe.h"
#include "storage/progress.h"
#include "storage/image/sandbox.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MIB	(UINT64_C(1) << 20)
#define LIMIT_S 60

struct fixture {
	struct loop *loop;
	struct env env;
	struct child_runner *runner;
	struct children children;
	struct storage *storage;
	char *dir, *outside;	/* the pool's folder, and another one */
	bool done;
	struct err err;
	uint64_t size;
	unsigned per_cent;
	char place[STORAGE_PATH_MAX]; /* for a hypervisor's copy */
	const char *cut; /* a file that is cut off as soon as somebody has looked at it */
};

static const struct storage_backend *const backends[] = { &storage_dir, NULL };

static int setup(void **state)
{
	struct fixture *f = mem_new(struct fixture);
	struct pool_conf conf = { .name = "files", .backend = "dir" };

	f->loop = loop_new();
	f->env = loop_env(f->loop);
	f->runner = child_runner_new(f->loop);
	f->children = child_runner_children(f->runner);
	f->storage = storage_new(&f->env, &f->children, backends);
	f->dir = kit_mkdir();
	f->outside = kit_mkdir();
	storage_set_secrets(f->storage, f->outside);
	STRCPY(conf.path, f->dir);
	assert_int_equal(storage_pool(f->storage, &conf, NULL), 0);
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	storage_free(f->storage);
	child_runner_free(f->runner);
	loop_free(f->loop);
	kit_rmdir(f->dir);
	kit_rmdir(f->outside);
	mem_freep(&f);
	return 0;
}

static void on_done(void *ctx, const struct err *err)
{
	struct fixture *f = ctx;

	assert_false(f->done);
	f->done = true;
	f->err = *err;
}

static void on_progress(void *ctx, const struct storage_progress *p)
{
	struct fixture *f = ctx;

	assert_false(f->done);
	assert_true(p->per_cent <= 100);
	if (p->size && f->cut)
		assert_int_equal(truncate(f->cut, MIB), 0);
	if (p->size)
		f->size = p->size;
	if (p->per_cent)
		f->per_cent = p->per_cent;
	if (p->place)
		STRCPY(f->place, p->place);
}

static bool is_done(void *ctx)
{
	return ((const struct fixture *)ctx)->done;
}

static int work(struct fixture *f, const struct storage_work *w)
{
	int r;

	f->done = false;
	f->size = f->per_cent = 0;
	r = storage_work(f->storage, "files", w, on_progress, on_done, f, &f->err);
	if (r < 0)
		return r;
	kit_loop_until(f->loop, is_done, f, LIMIT_S, "the end of a work");
	return f->err.code;
}

#define WORK(f, ...) work(f, &(struct storage_work){ __VA_ARGS__ })

/* Runs a line in the shell, in which $P is the pool's folder and $O the other one. */
static int sh(const struct fixture *f, const char *line)
{
	_cleanup_(buf_free) struct buf b = { 0 };

	buf_printf(&b, "P='%s' O='%s'; cd \"$O\" && { %s; } >/dev/null 2>&1", f->dir, f->outside, line);
	return system(buf_cstr(&b));
}

/* Eight MiB of which three are not zero, and where they are is told by what they are. */
#define SAMPLE "qemu-img create -q -f raw s 8M && qemu-io -f raw -c 'write -P 1 0 1M' -c 'write -P 2 3M 1M' -c 'write -P 3 7M 1M' s"
#define SAME(volume) "cmp s \"$P/" volume ".raw\""

static void grows(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "a", .size = MIB), 0);
	assert_int_equal(WORK(f, .op = STORAGE_RESIZE, .volume = "a", .size = 3 * MIB), 0);
	assert_int_equal(sh(f, "[ $(stat -c %s $P/a.raw) = 3145728 ] && [ $(stat -c %b $P/a.raw) -ge 6144 ]"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_RESIZE, .volume = "a", .size = 3 * MIB), 0);
	assert_int_equal(WORK(f, .op = STORAGE_RESIZE, .volume = "a", .size = MIB), -EINVAL);
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "q", .size = MIB, .format = "qcow2", .sparse = true), 0);
	assert_int_equal(WORK(f, .op = STORAGE_RESIZE, .volume = "q", .size = 5 * MIB, .sparse = true), 0);
	assert_int_equal(sh(f, "qemu-img info $P/q.qcow2 | grep -q '5 MiB'"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_RESIZE, .volume = "q", .size = MIB), -EINVAL);
	assert_int_equal(WORK(f, .op = STORAGE_RESIZE, .volume = "none", .size = MIB), -ENOENT);
}

/* What a volume held comes back, size and all, in either format; nothing of it is left when it is forgotten. */
static void snapshots(void **state)
{
	static const char *const formats[] = { "raw", "qcow2" };
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_SIZE(formats); i++) {
		_cleanup_(buf_free) struct buf fill = { 0 }, same = { 0 };
		struct storage_work w = { .op = STORAGE_CREATE, .volume = "a", .size = MIB, .sparse = true };

		buf_printf(&fill, "qemu-io -f %s -c 'write -P 5 0 64k' $P/a.%s", formats[i], formats[i]);
		buf_printf(&same, "! qemu-io -f %s -c 'read -P 5 0 64k' -c 'read -P 0 64k 64k' $P/a.%s | grep failed", formats[i],
			   formats[i]);
		STRCPY(w.format, formats[i]);
		assert_int_equal(work(f, &w), 0);
		assert_int_equal(sh(f, buf_cstr(&fill)), 0);
		assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT, .volume = "a", .name = "1"), 0);
		assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT, .volume = "a", .name = "1"), 0);
		buf_clear(&fill);
		buf_printf(&fill, "qemu-io -f %s -c 'write -P 6 0 128k' $P/a.%s", formats[i], formats[i]);
		assert_int_equal(sh(f, buf_cstr(&fill)), 0);
		assert_int_not_equal(sh(f, buf_cstr(&same)), 0);
		assert_int_equal(WORK(f, .op = STORAGE_RESIZE, .volume = "a", .size = 2 * MIB, .sparse = true), 0);
		assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "old", .size = MIB, .sparse = true, .from = { .volume = "a", .snapshot = "1" }), 0);
		assert_int_equal(sh(f, "! qemu-io -f raw -c 'read -P 5 0 64k' -c 'read -P 0 64k 64k' $P/old.raw | grep failed && "
				       "[ $(stat -c %s $P/old.raw) = 1048576 ]"), 0);
		assert_int_equal(WORK(f, .op = STORAGE_REVERT, .volume = "a", .name = "1"), 0);
		assert_int_equal(sh(f, buf_cstr(&same)), 0);
		assert_int_equal(WORK(f, .op = STORAGE_REVERT, .volume = "a", .name = "2") != 0, true);
		assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT_REMOVE, .volume = "a", .name = "1"), 0);
		assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT_REMOVE, .volume = "a", .name = "1"), 0);
		assert_int_equal(WORK(f, .op = STORAGE_REMOVE, .volume = "old"), 0);
		assert_int_equal(WORK(f, .op = STORAGE_REMOVE, .volume = "a", .wipe = WIPE_ZERO), 0);
		assert_int_equal(sh(f, "[ -z \"$(ls -A $P)\" ]"), 0);
	}
}

/*
 * Of a raw volume that a guest has open its hypervisor makes the copy: it gets a place that has its space, and no earlier copy is taken for this
 * one. Whatever comes of it, nothing is left but the snapshot.
 */
static void copied_by_a_hypervisor(void **state)
{
	struct fixture *f = *state;
	struct storage_work keep = { .op = STORAGE_SNAPSHOT, .volume = "a", .name = "1", .in_use = true };

	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "a", .size = MIB, .sparse = true), 0);
	assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT, .volume = "a", .name = "1"), 0);
	for (int i = 0; i < 2; i++) {
		f->place[0] = '\0';
		assert_int_equal(work(f, &keep), 0);
		assert_int_equal(setenv("PLACE", f->place, 1), 0);
		assert_int_equal(sh(f, "[ $(stat -c %s $PLACE) = 1048576 ] && [ $(stat -c %b $PLACE) -ge 2048 ]"), 0);
		assert_int_equal(WORK(f, .op = STORAGE_REVERT, .volume = "a", .name = "1"), -ENODATA);
	}
	assert_int_equal(sh(f, "qemu-io -f raw -c 'write -P 5 0 64k' $PLACE"), 0);
	for (int i = 0; i < 2; i++)
		assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT_COPIED, .volume = "a", .name = "1", .in_use = true), 0);
	assert_int_equal(WORK(f, .op = STORAGE_REVERT, .volume = "a", .name = "1"), 0);
	assert_int_equal(sh(f, "! qemu-io -f raw -c 'read -P 5 0 64k' $P/a.raw | grep failed"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT_COPIED, .volume = "a", .name = "2", .in_use = true), -ENODATA);
	/* Given up, and taken again when the guest has ended. */
	assert_int_equal(work(f, &keep), 0);
	assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT, .volume = "a", .name = "1"), 0);
	assert_int_equal(sh(f, "[ \"$(ls -A $P | tr '\n' ' ')\" = 'a.raw a@1.raw ' ]"), 0);
	assert_int_equal(work(f, &keep), 0);
	assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT_REMOVE, .volume = "a", .name = "1", .in_use = true), 0);
	assert_int_equal(sh(f, "[ \"$(ls -A $P)\" = a.raw ]"), 0);
}

/* The name goes over with all snapshots; done twice, or after a half, it is the same. */
static void renamed(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "a", .size = MIB), 0);
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "c", .size = MIB), 0);
	assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT, .volume = "a", .name = "s"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_RENAME, .volume = "a", .name = "c"), -EEXIST);
	assert_int_equal(sh(f, "ln $P/a.raw $P/b.raw"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_RENAME, .volume = "a", .name = "b"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_RENAME, .volume = "a", .name = "b"), 0);
	assert_int_equal(sh(f, "[ \"$(ls -A $P | tr '\n' ' ')\" = 'b.raw b@s.raw c.raw ' ]"), 0);
}

static void on_bases(void *ctx, const struct err *err, const struct volume_info *volumes, size_t n)
{
	struct fixture *f = ctx;
	char *at = f->err.text;

	f->err = *err;
	for (size_t i = 0; i < n; i++)
		at += sprintf(at, "%s<%s %llu;", volumes[i].name, volumes[i].base, (unsigned long long)volumes[i].size >> 20);
	f->done = true;
}

/* It needs the volume that it was made of: the list says so. Any other file is no volume. */
static void thin_copy(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "a", .size = MIB), 0);
	assert_int_equal(sh(f, "qemu-io -f raw -c 'write -P 5 0 64k' $P/a.raw"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "b", .size = MIB, .format = "qcow2", .from = { .volume = "a", .thin = true }), 0);
	assert_int_equal(sh(f, "! qemu-io -f qcow2 -c 'read -P 5 0 64k' $P/b.qcow2 | grep failed && [ $(stat -c %s $P/b.qcow2) -lt 300000 ]"), 0);
	assert_int_equal(sh(f, "qemu-img create -q -u -f qcow2 -F raw -b ../a.raw $P/c.qcow2 2M && : >$P/d.qcow2"), 0);
	f->done = false;
	assert_int_equal(storage_list(f->storage, "files", on_bases, f, NULL), 0);
	kit_loop_until(f->loop, is_done, f, LIMIT_S, "a list");
	assert_string_equal(f->err.text, "a< 1;b<a 1;c</ 2;d< 0;");
}

/* Where blocks can be shared a copy could bring along that it is a thin one. */
static void whole_copy_of_a_thin_one(void **state)
{
	struct fixture *f = *state;
	_cleanup_(buf_free) struct buf path = { 0 };
	char *before = mem_strdup(getenv("PATH"));

	assert_int_equal(sh(f, "mkdir bin && printf '#!/bin/sh\\nexec /bin/cp -- \"$3\" \"$4\"' >bin/cp && chmod +x bin/cp"), 0);
	buf_printf(&path, "%s/bin:%s", f->outside, before);
	setenv("PATH", buf_cstr(&path), 1);
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "a", .size = MIB), 0);
	assert_int_equal(sh(f, "qemu-io -f raw -c 'write -P 5 0 64k' $P/a.raw"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "b", .size = MIB, .format = "qcow2", .from = { .volume = "a", .thin = true }), 0);
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "c", .size = MIB, .format = "qcow2", .from = { .volume = "b" }), 0);
	assert_int_equal(sh(f, "rm $P/a.raw $P/b.qcow2 && qemu-img convert -f qcow2 -O raw $P/c.qcow2 c && qemu-io -f raw -c 'read -P 5 0 64k' c | grep '^read 65536'"), 0);
	setenv("PATH", before, 1);
	mem_freep(&before);
}

/* An image that a lost node's guest had open is locked until the folder's server knows better: that is waited for. */
static void locked_for_a_while(void **state)
{
	struct fixture *f = *state;
	_cleanup_(buf_free) struct buf path = { 0 };
	char *before = mem_strdup(getenv("PATH"));

	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "q", .size = MIB, .format = "qcow2", .sparse = true), 0);
	assert_int_equal(sh(f, "mkdir bin && printf '#!/bin/sh\\n"
			       "mkdir \"%s/tried\" 2>/dev/null || exec /usr/bin/qemu-img \"$@\"\\n"
			       "echo \"qemu-img: Failed to get \\\\\"write\\\\\" lock\" >&2; exit 1\\n' \"$O\" >bin/qemu-img && chmod +x bin/qemu-img"),
			 0);
	buf_printf(&path, "%s/bin:%s", f->outside, before);
	setenv("PATH", buf_cstr(&path), 1);
	assert_int_equal(WORK(f, .op = STORAGE_RESIZE, .volume = "q", .size = 2 * MIB, .sparse = true), 0);
	assert_int_equal(sh(f, "[ -d tried ] && /usr/bin/qemu-img info $P/q.qcow2 | grep -q '2 MiB'"), 0);
	setenv("PATH", before, 1);
	mem_freep(&before);
}

/* What an agent that has died was making never appears any more. */
static void left_behind(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "a", .size = MIB), 0);
	assert_int_equal(WORK(f, .op = STORAGE_SNAPSHOT, .volume = "a", .name = "1"), 0);
	assert_int_equal(sh(f, ": >$P/.a.0123456789abcdef.domus-new; : >$P/.ab.0123456789abcdef.domus-new"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_REVERT, .volume = "a", .name = "1"), 0);
	assert_int_equal(sh(f, "[ \"$(ls -A $P)\" = \".ab.0123456789abcdef.domus-new\na.raw\na@1.raw\" ]"), 0);
}

/* A creation removes the temporary files of other volumes when they are a day old. */
static void left_for_a_day(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(sh(f, "touch -d '2 days ago' $P/.b.0123456789abcdef.domus-new $P/.d.0123456789abcdef.domus-new.kept; : >$P/.c.0123456789abcdef.domus-new"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "a", .size = MIB), 0);
	assert_int_equal(sh(f, "[ \"$(ls -A $P)\" = \".c.0123456789abcdef.domus-new\n.d.0123456789abcdef.domus-new.kept\na.raw\" ]"), 0);
}

static int import(struct fixture *f, const char *file)
{
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .sparse = true };

	snprintf(w.from.file, sizeof(w.from.file), "%s/%s", f->outside, file);
	return work(f, &w);
}

/* The same bytes come out of each, and nothing is left of what was unpacked. */
static void every_format(void **state)
{
	static const struct {
		const char *file, *made;
	} rows[] = {
		{ "s", ":" },
		{ "s-flat.vmdk", "cp s s-flat.vmdk" },
		{ "i.qcow2", "qemu-img convert -O qcow2 s i.qcow2" },
		{ "c.qcow2", "qemu-img convert -c -O qcow2 s c.qcow2" },
		{ "i.vmdk", "qemu-img convert -O vmdk s i.vmdk" },
		{ "s.vmdk", "qemu-img convert -O vmdk -o subformat=streamOptimized s s.vmdk" },
		{ "i.vdi", "qemu-img convert -O vdi s i.vdi" },
		{ "i.vhdx", "qemu-img convert -O vhdx s i.vhdx" },
		{ "i.vhd", "qemu-img convert -O vpc -o force_size=on s i.vhd" },
		{ "f.vhd", "qemu-img convert -O vpc -o subformat=fixed,force_size=on s f.vhd" },
		{ "s.gz", "gzip -k s" },
		{ "s.xz", "xz -k s" },
		{ "i.vmdk.zst", "zstd -q i.vmdk" },
		{ "a.ova", "echo '<Envelope/>' >a.ovf && tar --format=ustar -cf a.ova a.ovf s.vmdk" },
	};
	struct fixture *f = *state;

	assert_int_equal(sh(f, SAMPLE), 0);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		assert_int_equal(sh(f, rows[i].made), 0);
		if (import(f, rows[i].file))
			fail_msg("%s: %s", rows[i].file, f->err.text);
		if (f->size != 8 * MIB || sh(f, SAME("v")))
			fail_msg("%s: other bytes, or %llu of them", rows[i].file, (unsigned long long)f->size);
		assert_int_equal(sh(f, "[ $(ls -A $P | wc -l) = 1 ] && [ $(stat -c %b $P/v.raw) -le 6400 ]"), 0);
		assert_int_equal(WORK(f, .op = STORAGE_REMOVE, .volume = "v"), 0);
	}
}

/* A clear refusal, and nothing is left. */
static void bad_images(void **state)
{
	static const struct {
		const char *file, *made, *why;
	} rows[] = {
		{ "none", ":", "not there" },
		{ "404.qcow2", "echo '<html><body>404 Not Found</body></html>' >404.qcow2", "a web page" },
		{ "404.img", "printf '\\n<!DOCTYPE html>' >404.img", "a web page" },
		{ "404.QCOW2.gz", "echo Not Found | gzip >404.QCOW2.gz", "is no .qcow2" },
		{ "a.zip", "printf 'PK\\003\\004' >a.zip", "unpack it first" },
		{ "dir", "mkdir dir", "no plain file" },
		{ "b.qcow2", "qemu-img create -q -f qcow2 -F raw -b /etc/passwd b.qcow2 1M", "another file" },
		{ "d.qcow2", "qemu-img create -q -f qcow2 -o data_file=$O/x.raw,data_file_raw=on d.qcow2 1M", "" },
		{ "d.vmdk", "printf '# Disk DescriptorFile\nRW 8 FLAT \"/etc/passwd\" 0\n' >d.vmdk", "other files" },
		{ "e.qcow2", "qemu-img create -q --object secret,id=k,data=x -f qcow2 -o encrypt.format=aes,encrypt.key-secret=k e.qcow2 1M", "encrypted" },
		{ "cut.qcow2", "qemu-img convert -O qcow2 s w.qcow2 && head -c 300 w.qcow2 >cut.qcow2", "" },
		{ "cut.vhd", "qemu-img convert -O vpc -o force_size=on s w.vhd && head -c 3000000 w.vhd >cut.vhd", "end is missing" },
		{ "cut.vmdk", "qemu-img convert -O vmdk s w.vmdk && head -c 2000000 w.vmdk >cut.vmdk", "" },
		{ "end.qcow2", "head -c 2000000 w.qcow2 >end.qcow2", "damaged" },
		{ "end.vdi", "qemu-img convert -O vdi s w.vdi && head -c 2000000 w.vdi >end.vdi", "" },
		{ "end.vhdx", "qemu-img convert -O vhdx s w.vhdx && head -c 9000000 w.vhdx >end.vhdx", "" },
		{ "magic.qcow2", "printf 'QFI\\373' >magic.qcow2", "" },
		{ "huge.qcow2", "qemu-img create -q -f qcow2 huge.qcow2 1M && printf '\\177\\377\\377\\377\\377\\377\\376\\000' | dd of=huge.qcow2 bs=1 seek=24 conv=notrunc", "" },
		{ "twice.gz", "gzip -c s | gzip -c >twice.gz", "more than once" },
		{ "cut.xz", "xz -c s | head -c 200 >cut.xz", "" },
		{ "empty.ova", "echo >x && tar --format=ustar -cf empty.ova x", "no disk" },
		{ "two.ova", "cp s a.img && cp s b.img && tar --format=ustar -cf two.ova a.img b.img", "2 disks" },
		{ "cut.vdi", "qemu-img convert -O vdi s w.vdi && head -c 400 w.vdi >cut.vdi", "" },
	};
	struct fixture *f = *state;

	assert_int_equal(sh(f, SAMPLE), 0);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		if (sh(f, rows[i].made))
			fail_msg("%s cannot be made", rows[i].file);
		if (!import(f, rows[i].file))
			fail_msg("%s was taken", rows[i].file);
		if (!strstr(f->err.text, rows[i].why) || !strstr(f->err.text, rows[i].file))
			fail_msg("%s: %s", rows[i].file, f->err.text);
		assert_int_equal(sh(f, "[ -z \"$(ls -A $P)\" ]"), 0);
	}
}

static void checksum(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .sparse = true };

	assert_int_equal(sh(f, "printf x >s"), 0);
	snprintf(w.from.file, sizeof(w.from.file), "%s/s", f->outside);
	STRCPY(w.from.sha256, "2D711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881");
	assert_int_equal(work(f, &w), 0);
	assert_int_equal(WORK(f, .op = STORAGE_REMOVE, .volume = "v"), 0);
	w.from.sha256[0] = '3';
	assert_int_equal(work(f, &w), -EBADMSG);
}

/* What goes out comes back the same. */
static void round_trip(void **state)
{
	static const char *const names[] = { "x.img", "x.qcow2", "x.vmdk", "x.vdi", "x.vhdx", "x.img.gz", "x.qcow2.xz", "x.vdi.zst" };
	struct fixture *f = *state;

	assert_int_equal(sh(f, SAMPLE " && cp s $P/a.raw"), 0);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		struct storage_work w = { .op = STORAGE_EXPORT, .volume = "a" };

		snprintf(w.file, sizeof(w.file), "%s/%s", f->outside, names[i]);
		assert_int_equal(work(f, &w), 0);
		assert_int_equal(work(f, &w), -EEXIST);
		if (import(f, names[i]) || sh(f, SAME("v")))
			fail_msg("%s: %s", names[i], f->err.text);
		assert_int_equal(WORK(f, .op = STORAGE_REMOVE, .volume = "v"), 0);
	}
	assert_int_equal(sh(f, "[ -z \"$(ls -A | grep domus)\" ]"), 0);
}

static int give_up(struct fixture *f, const struct storage_work *w)
{
	f->done = false;
	assert_int_equal(storage_work(f->storage, "files", w, on_progress, on_done, f, &f->err), 0);
	storage_cancel(f->storage, f);
	kit_loop_until(f->loop, is_done, f, LIMIT_S, "the end of what is given up");
	return f->err.code;
}

/* In the middle of a copy: its end comes at once, and nothing is left. */
static void given_up(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .sparse = true };

	assert_int_equal(sh(f, "qemu-img create -q -f qcow2 -o preallocation=full s 200M"), 0);
	snprintf(w.from.file, sizeof(w.from.file), "%s/s", f->outside);
	assert_int_equal(give_up(f, &w), -ECANCELED);
	assert_int_equal(sh(f, "[ -z \"$(ls -A $P)\" ]"), 0);
}

/*
 * The kernel tells once that a disk has not taken what was written, and may do so while more is being written: whoever hears it then must not forget it.
 * Here the first sync of an image's data hears it, and all others are told that all is well.
 */
static void not_taken_by_the_disk(void **state)
{
	struct fixture *f = *state;
	_cleanup_(mem_freep) char *path = mem_strdup(getenv("PATH"));
	struct storage_work import = { .op = STORAGE_CREATE, .volume = "v", .sparse = true };
	_cleanup_(buf_free) struct buf ours = { 0 };

	assert_int_equal(sh(f, "mkdir bin && printf '%s\\n' '#!/bin/sh' '[ \"$1\" != -d ] || mkdir ${0%/*}/told || exit 0' '[ \"$1\" != -d ] || { echo Input/output error >&2; exit 1; }' "
			       ">bin/sync && chmod +x bin/sync && truncate -s 1M $P/r.raw && " SAMPLE), 0);
	buf_printf(&ours, "%s/bin:%s", f->outside, path);
	setenv("PATH", buf_cstr(&ours), 1);
	snprintf(import.from.file, sizeof(import.from.file), "%s/s", f->outside);
	assert_int_equal(work(f, &import), -EINVAL);
	assert_non_null(strstr(f->err.text, "Input/output error"));
	assert_int_equal(sh(f, "rmdir bin/told"), 0);
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "v", .size = 8 * MIB, .format = "qcow2", .from.volume = "r"), -EIO);
	setenv("PATH", path, 1);
	assert_int_equal(sh(f, "rmdir bin/told && [ \"$(ls -A $P)\" = r.raw ]"), 0);
}

/* The copy of a raw volume is a new file; of an image its own file is written to, and that comes to its end. */
static void snapshot_given_up(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_SNAPSHOT, .volume = "r", .name = "s", .format = "raw" };

	assert_int_equal(sh(f, "truncate -s 200M $P/r.raw && qemu-img create -q -f qcow2 $P/q.qcow2 1M"), 0);
	assert_int_equal(give_up(f, &w), -ECANCELED);
	assert_int_equal(sh(f, "[ \"$(ls -A $P | tr '\\n' ' ')\" = 'q.qcow2 r.raw ' ]"), 0);
	STRCPY(w.volume, "q");
	STRCPY(w.format, "qcow2");
	assert_int_equal(give_up(f, &w), 0);
	assert_int_equal(sh(f, "qemu-img snapshot -l $P/q.qcow2 | grep -q s-s"), 0);
}

static void box_ended(void *ctx, const struct child_end *end)
{
	struct fixture *f = ctx;

	f->done = true;
	f->size = (uint64_t)end->status;
}

/* What reads an image can open no socket; without the filter the same would. */
static void filtered(void **state)
{
	static const char *const argv[] = { "/usr/bin/bwrap", "--ro-bind", "/", "/", "--dev", "/dev", "--seccomp", "3", "--",
					    "/usr/bin/python3", "-c", "import socket; socket.socket()", NULL };
	static const char *const plain[] = { "/usr/bin/bwrap", "--ro-bind", "/", "/", "--dev", "/dev", "--",
					     "/usr/bin/python3", "-c", "import socket; socket.socket()", NULL };
	struct fixture *f = *state;
	int filter = sandbox_filter(false);
	struct child_spec spec = { .argv = argv, .fds = &filter, .n_fds = 1 };
	struct child *child;

	for (int i = 0; i < 2; i++) {
		f->done = false;
		assert_int_equal(f->children.ops->spawn(f->children.ctx, &spec, box_ended, f, &child, &f->err), 0);
		kit_loop_until(f->loop, is_done, f, LIMIT_S, "the end of the box");
		assert_int_equal(f->size, i ? 0 : 1);
		spec.argv = plain;
	}
	close(filter);
}

/* Nor can it change the mode of a file that it owns. */
static void modes_stay(void **state)
{
	struct fixture *f = *state;
	_cleanup_(buf_free) struct buf line = { 0 };
	int filter = sandbox_filter(false);

	buf_printf(&line, ": >x && chmod 600 x && bwrap --bind / / --seccomp 4 4</proc/%d/fd/%d -- "
		   "sh -c '! chmod 644 x' && [ $(stat -c %%a x) = 600 ]", getpid(), filter);
	assert_int_equal(sh(f, buf_cstr(&line)), 0);
	close(filter);
}

static void progress_read(void **state)
{
	static const struct {
		const char *text;
		int value;
	} rows[] = {
		{ "    (12.34/100%)\r", 12 }, { "(1.00/100%)\r    (99.01/100%)\r", 99 }, { "shred: x: pass 1/1 (000000)...5MiB/9MiB 55%", 55 },
		{ "", -1 }, { "%", -1 }, { "/100%", -1 }, { "999%", -1 }, { "7%%", 7 }, { "(0.00/100%)", 0 }, { "4.", -1 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_int_equal(progress_in(rows[i].text, strlen(rows[i].text)), rows[i].value);
}

/* A web server of this test, for the folder O; its port is in O/port as soon as it listens. */
#define SERVER                                                                                                                             \
	"mkdir www && qemu-img convert -f raw -O qcow2 s www/s.qcow2 && gzip www/s.qcow2 && cp www/s.qcow2.gz 'www/!s' && { cat >serve <<'END'\n"   \
	"import http.server, os, sys\n"                                                                                                    \
	"class H(http.server.SimpleHTTPRequestHandler):\n"                                                                                 \
	"    def do_GET(self):\n"                                                                                                          \
	"        if self.path[:2] == '/!' and self.headers['Authorization'] != 'Basic Ym9iOm9wZW4tc2VzYW1l':\n"                           \
	"            return self.send_error(401)\n"                                                                                        \
	"        if self.path != '/else':\n"                                                                                               \
	"            return super().do_GET()\n"                                                                                            \
	"        self.send_response(302); self.send_header('Location', 'file:///etc/passwd'); self.end_headers()\n"                        \
	"os.chdir('www')\n"                                                                                                                \
	"server = http.server.HTTPServer(('127.0.0.1', 0), H)\n"                                                                           \
	"open('../port.new', 'w').write(str(server.server_port)); os.rename('../port.new', '../port')\n"                                   \
	"server.serve_forever()\n"                                                                                                         \
	"END\n"                                                                                                                            \
	"} && { /usr/bin/python3 serve & echo $! >pid; } && while [ ! -e port ]; do sleep 0.05; done"

static int import_from(struct fixture *f, const char *port, const char *file)
{
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "web" };

	snprintf(w.from.file, sizeof(w.from.file), "http://127.0.0.1:%s/%s", port, file);
	return work(f, &w);
}

/* From a web server it comes as from a file, and it can lead to no other places than such servers. */
static void fetched(void **state)
{
	struct fixture *f = *state;
	char *path = kit_path(f->outside, "port"), *port;

	assert_int_equal(sh(f, SAMPLE " && " SERVER), 0);
	port = kit_read(path);
	assert_int_equal(import_from(f, port, "s.qcow2.gz"), 0);
	assert_int_equal(f->size, 8 * MIB);
	assert_int_equal(sh(f, SAME("web") " && rm $P/web.raw"), 0);
	assert_int_equal(import_from(f, port, "none"), -EINVAL);
	assert_non_null(strstr(f->err.text, "404"));
	assert_int_equal(import_from(f, port, "else"), -EINVAL);
	assert_int_equal(sh(f, "kill $(cat pid)"), 0);
	assert_int_equal(import_from(f, port, "s.qcow2.gz"), -EINVAL);
	assert_int_equal(sh(f, "[ -z \"$(ls -A $P)\" ]"), 0);
	mem_freep(&port);
	mem_freep(&path);
}

/* Who wants to know us is told what a file says that root alone can read. */
static void fetched_with_password(void **state)
{
	struct fixture *f = *state;
	char *path = kit_path(f->outside, "port"), *port;

	assert_int_equal(sh(f, SAMPLE " && " SERVER), 0);
	port = kit_read(path);
	assert_int_equal(import_from(f, port, "!s"), -EINVAL);
	assert_non_null(strstr(f->err.text, "401"));
	assert_int_equal(sh(f, "echo machine 127.0.0.1 login bob password open-sesame >netrc && chmod 640 netrc"), 0);
	assert_int_equal(import_from(f, port, "!s"), -EACCES);
	assert_non_null(strstr(f->err.text, "netrc can be read by others"));
	assert_int_equal(sh(f, "chmod 600 netrc"), 0);
	assert_int_equal(import_from(f, port, "!s"), 0);
	assert_int_equal(sh(f, SAME("web") " && kill $(cat pid)"), 0);
	mem_freep(&port);
	mem_freep(&path);
}

/* Its owner does so after it was looked at, and before it is copied. */
static void cut_off_meanwhile(void **state)
{
	struct fixture *f = *state;
	char *path = kit_path(f->outside, "s");

	assert_int_equal(sh(f, SAMPLE), 0);
	f->cut = path;
	assert_int_equal(import(f, "s"), -EINVAL);
	assert_int_equal(sh(f, "[ -z \"$(ls -A $P)\" ]"), 0);
	mem_freep(&path);
}

/* A volume of another pool, by the path at which it is mapped. */
static void from_another_pool(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "copy", .size = 8 * MIB, .sparse = true, .from = { .format = "qcow2" } };

	assert_int_equal(sh(f, SAMPLE " && qemu-img convert -f raw -O qcow2 s q"), 0);
	snprintf(w.from.path, sizeof(w.from.path), "%s/q", f->outside);
	assert_int_equal(work(f, &w), 0);
	assert_int_equal(sh(f, SAME("copy")), 0);
	w.size = 9 * MIB;
	STRCPY(w.volume, "more");
	assert_int_equal(work(f, &w), -EINVAL);
	assert_non_null(strstr(f->err.text, "less to copy than there should be"));
	assert_int_equal(sh(f, "[ \"$(ls -A $P)\" = copy.raw ]"), 0);
}

/* An export is what its name says, or is refused. An error names the file that it is about. */
static void names_of_files(void **state)
{
	static const char *const refused[] = { "db.ova", "db.ZIP", "db.tar.gz" };
	struct storage_work w = { .op = STORAGE_EXPORT, .volume = "a", .stored = "raw" };
	struct fixture *f = *state;

	snprintf(w.file, sizeof(w.file), "%s/db.QCOW2.GZ", f->outside);
	assert_int_equal(work(f, &w), -ENOENT);
	assert_non_null(strstr(f->err.text, "/a.raw: there is no such file"));
	assert_int_equal(WORK(f, .op = STORAGE_CREATE, .volume = "b", .size = MIB, .from = { .volume = "a", .format = "qcow2" }), -ENOENT);
	assert_non_null(strstr(f->err.text, "/a.qcow2: there is no such file"));
	assert_int_equal(sh(f, "truncate -s 1M $P/a.raw"), 0);
	assert_int_equal(work(f, &w), 0);
	assert_int_equal(sh(f, "[ $(gzip -dc <db.QCOW2.GZ | head -c 3) = QFI ]"), 0);
	assert_int_equal(work(f, &w), -EEXIST);
	assert_non_null(strstr(f->err.text, w.file));
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++) {
		snprintf(w.file, sizeof(w.file), "%s/%s", f->outside, refused[i]);
		assert_int_not_equal(work(f, &w), 0);
		assert_non_null(strstr(f->err.text, "end the name in .qcow2"));
	}
	assert_int_equal(sh(f, "[ \"$(ls -A)\" = db.QCOW2.GZ ]"), 0);
}

/* With the words of the real shell. */
static void missing_programs(void **state)
{
	_cleanup_(mem_freep) char *path = mem_strdup(getenv("PATH"));
	struct fixture *f = *state;

	assert_int_equal(sh(f, "truncate -s 1M s && for p in stat head tail rm find; do ln -s $(command -v $p) .; done"), 0);
	setenv("PATH", f->outside, 1);
	assert_int_not_equal(import(f, "s"), 0);
	assert_non_null(strstr(f->err.text, "install the package bubblewrap"));
	assert_int_not_equal(WORK(f, .op = STORAGE_CREATE, .volume = "a", .size = MIB), 0);
	assert_non_null(strstr(f->err.text, "install the package qemu-utils"));
	setenv("PATH", path, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(grows, setup, teardown),
		cmocka_unit_test_setup_teardown(missing_programs, setup, teardown),
		cmocka_unit_test_setup_teardown(names_of_files, setup, teardown),
		cmocka_unit_test_setup_teardown(locked_for_a_while, setup, teardown),
		cmocka_unit_test_setup_teardown(snapshots, setup, teardown),
		cmocka_unit_test_setup_teardown(copied_by_a_hypervisor, setup, teardown),
		cmocka_unit_test_setup_teardown(renamed, setup, teardown),
		cmocka_unit_test_setup_teardown(thin_copy, setup, teardown),
		cmocka_unit_test_setup_teardown(whole_copy_of_a_thin_one, setup, teardown),
		cmocka_unit_test_setup_teardown(left_behind, setup, teardown),
		cmocka_unit_test_setup_teardown(left_for_a_day, setup, teardown),
		cmocka_unit_test_setup_teardown(cut_off_meanwhile, setup, teardown),
		cmocka_unit_test_setup_teardown(every_format, setup, teardown),
		cmocka_unit_test_setup_teardown(bad_images, setup, teardown),
		cmocka_unit_test_setup_teardown(checksum, setup, teardown),
		cmocka_unit_test_setup_teardown(round_trip, setup, teardown),
		cmocka_unit_test_setup_teardown(given_up, setup, teardown),
		cmocka_unit_test_setup_teardown(not_taken_by_the_disk, setup, teardown),
		cmocka_unit_test_setup_teardown(snapshot_given_up, setup, teardown),
		cmocka_unit_test_setup_teardown(filtered, setup, teardown),
		cmocka_unit_test_setup_teardown(modes_stay, setup, teardown),
		cmocka_unit_test(progress_read),
		cmocka_unit_test_setup_teardown(fetched, setup, teardown),
		cmocka_unit_test_setup_teardown(fetched_with_password, setup, teardown),
		cmocka_unit_test_setup_teardown(from_another_pool, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
