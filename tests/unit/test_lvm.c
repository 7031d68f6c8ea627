/* SPDX-License-Identifier: Apache-2.0
 * The order in which the lvm backend does things, with tools whose answers are written beforehand: a new volume shows nothing of others, a
 * try that ended half-way is begun anew, what fails leaves nothing, and what is not ours is not touched. The real tools are in make check-vm. */
#include "lvm_kit.h"

static void test_create(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP), REPORTS(NEW), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" LVCREATE "pvs\n" MAP ZERO UNMAP "lvchange --deltag domus.old-from=0 vg/v\n");
}

static void test_create_again(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(create(f, (struct answer[]){ REPORTS(NEW), REPORTS(NEW), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\n" CUT "lvremove -f vg/v\n" LVCREATE "pvs\n" MAP ZERO UNMAP "lvchange --deltag domus.old-from=0 vg/v\n");
	assert_int_equal(create(f, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), -EEXIST);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
}

/* One that got no room to grow is a volume as it was. */
static void test_half_grown(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_RENAME, .volume = "v", .name = "w" };

	assert_int_equal(create(f, (struct answer[]){ REPORTS(VOLUME("domus.old-from=8192")), { 0 } }), -EEXIST);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("domus.old-from=8192")), REPORTS(GROUP), { 0 } }), 0);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(NEW), REPORTS(GROUP), { 0 } }), -ENOENT);
}

static void test_no_room(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP),
						      { "lvcreate", "", 5, "  WARNING: x\n  insufficient free space (1 extents): 2 required.\n" },
						      REPORTS(GROUP),
						      { 0 } }),
			 -ENOSPC);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" LVCREATE "pvs\n");
	assert_string_equal(f->result.text, "create vg/v: insufficient free space (1 extents): 2 required.");
}

/* What fails or is given up goes, and the first reason is told; a volume that somebody else made meanwhile stays. */
static void test_undone(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP),
						      REPORTS(NEW),
						      { "/sbin/blkdiscard", "", 1, "I/O error\n" },
						      REPORTS(NEW),
						      { "dm cut", "", 5, "no answer\n" },
						      { 0 } }),
			 -EIO);
	assert_string_equal(f->result.text, "create vg/v: I/O error");
	f->cancel_at = "/sbin/blkdiscard";
	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP), REPORTS(NEW), REPORTS(NEW), { 0 } }), -ECANCELED);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" LVCREATE "pvs\n" MAP ZERO UNMAP "pvs\n" CUT "lvremove -f vg/v\n");
	f->cancel_at = NULL;
	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP),
						      { "lvcreate", "", 5, "Logical Volume \"v\" already exists in volume group\n" },
						      REPORTS(VOLUME("")),
						      { 0 } }),
			 -EEXIST);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" LVCREATE "pvs\n");
}

static const struct answer still_open = { "dm unmap", "", EBUSY, "still open\n" };

/* udev probes what was just written. */
static void test_unmap_waits_for_a_reader(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP), REPORTS(NEW), still_open, still_open, { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" LVCREATE "pvs\n" MAP ZERO UNMAP UNMAP UNMAP "lvchange --deltag domus.old-from=0 vg/v\n");
	f->cancel_at = "dm unmap";
	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP), REPORTS(NEW), still_open, REPORTS(NEW), { 0 } }), -ECANCELED);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" LVCREATE "pvs\n" MAP ZERO UNMAP UNMAP "pvs\n" CUT "lvremove -f vg/v\n");
}

static void test_unmap_does_not_wait_forever(void **state)
{
	struct answer answers[1000] = { REPORTS(GROUP), REPORTS(NEW) };
	struct fixture *f = *state;

	for (size_t i = 2; i < ARRAY_SIZE(answers) - 1; i++)
		answers[i] = still_open;
	assert_int_equal(create(f, answers), -EBUSY);
	assert_string_equal(f->result.text, "create vg/v: still open");
	assert_non_null(f->answers->command);
}

static void test_remove(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_REMOVE, .volume = "v" };

	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" UNMAP "lvremove -f vg/v\n");
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { "dm unmap", "", EBUSY, "open\n" }, { 0 } }), -EBUSY);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), { 0 } }), -ENOENT);
	/* A group that is not seen has lost nothing. */
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS("{\"report\":[{\"pvseg\":[]}]}"), { 0 } }), -ENODEV);
	w.wipe = WIPE_ZERO;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" UNMAP MAP ZERO UNMAP "lvremove -f vg/v\n");
	/* After a failed creation a whole volume is another's. */
	w.remains = true;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), -ENOENT);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" UNMAP);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(NEW), { 0 } }), 0);
	assert_non_null(strstr(buf_cstr(&f->story), "lvremove"));
	/* Unless it has the stamp of that creation, and no guest has had it. */
	w.stamp_us = 1798500000000007;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), -ENOENT);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("domus.stamp=1798500000000006")), { 0 } }), -ENOENT);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("domus.stamp=1798500000000007,domus.owner=1:1")), { 0 } }), -ENOENT);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("domus.stamp=1798500000000007")), { 0 } }), 0);
	assert_non_null(strstr(buf_cstr(&f->story), "lvremove"));
	w = (struct storage_work){ .op = STORAGE_CREATE, .volume = "v", .size = 8 * MIB, .stamp_us = w.stamp_us };
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(NEW), { 0 } }), 0);
	assert_non_null(strstr(buf_cstr(&f->story), " --addtag domus.stamp=1798500000000007 vg\n"));
}

static void test_resize(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_RESIZE, .volume = "v", .size = 16 * MIB };

	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(VOLUME("domus.old-from=8192")), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\nlvchange --addtag domus.old-from=16384 vg/v\nlvextend -L 16777216b vg/v\npvs\n" MAP
			    "/sbin/blkdiscard -f -o 4194304 -l 4194304 /dev/domus/p/v -z\n" UNMAP
			    "lvchange --deltag domus.old-from=8192 --deltag domus.size=4194304 --addtag domus.size=16777216 vg/v\n");
	/* Its guest goes on with it. */
	w.in_use = true;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(VOLUME("domus.old-from=8192")), { 0 } }), 0);
	assert_null(strstr(buf_cstr(&f->story), "unmap"));
	w.size = 8 * MIB;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(VOLUME("")), { 0 } }), 0);
	w.size = 4 * MIB;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), -EINVAL);
}

/* An image takes an eighth of its size at first, and all that it needs at once if it is not sparse. */
static void test_create_image(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .size = 1024 * MIB, .format = "qcow2", .sparse = true };

	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(VOLUME("domus.old-from=0," IMAGE)), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\nlvcreate -an -Zn -Wn --setautoactivation n --addtag domus.old-from=0 --addtag domus.size=1073741824 -L "
			    "134217728b -n v --addtag domus.format=qcow2 vg\n"
			    "pvs\ndm map v 0 16384 linear 8:0 2048\n/usr/bin/qemu-img create -f qcow2 /dev/domus/p/v 1073741824\n"
			    "dm unmap v\nlvchange --deltag domus.old-from=0 vg/v\n");
	w.sparse = false;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(VOLUME("domus.old-from=0," IMAGE)), { 0 } }), 0);
	assert_non_null(strstr(buf_cstr(&f->story), " -L 1078984704b "));
}

/* Its first gigabyte, or none at all. */
#define SIZED_W "json:{\"driver\":\"raw\",\"size\":1073741824,\"file.driver\":\"qcow2\",\"file.file.filename\":\"/dev/domus/p/w\"}"

/* A full copy is measured first; a thin one holds nothing but its base's name. */
static void test_copies(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .size = 1024 * MIB, .format = "qcow2", .sparse = true, .from = { .volume = "w" } };

	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP),
							REPORTS(REPORT(ROW("w", IMAGE, ""))),
							{ "/usr/bin/qemu-img measure", "{\"required\":67108864,\"fully-allocated\":1}", 0, "" },
							REPORTS(VOLUME("domus.old-from=0," IMAGE)),
							{ 0 } }),
			 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\npvs\ndm map w 0 16384 linear 8:0 2048\n/usr/bin/qemu-img measure --output=json -O qcow2 -f raw " SIZED_W "\n"
			    "lvcreate -an -Zn -Wn --setautoactivation n --addtag domus.old-from=0 --addtag domus.size=1073741824 -L "
			    "201326592b -n v --addtag domus.format=qcow2 vg\npvs\ndm map v 0 16384 linear 8:0 2048\n"
			    "/usr/bin/qemu-img create -f qcow2 /dev/domus/p/v 1073741824\n"
			    "/usr/bin/qemu-img convert -p -n -t none -W -m 8 -f raw -O qcow2 --target-is-zero " SIZED_W " /dev/domus/p/v\n"
			    "dm unmap v\ndm unmap w\nlvchange --deltag domus.old-from=0 vg/v\n");
	w.from.thin = true;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(REPORT(ROW("w", "", ""))),
							REPORTS(VOLUME("domus.old-from=0," IMAGE)), { 0 } }),
			 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\npvs\nlvcreate -an -Zn -Wn --setautoactivation n --addtag domus.old-from=0 --addtag domus.size=1073741824 -L "
			    "134217728b -n v --addtag domus.format=qcow2 --addtag domus.base=w vg\npvs\ndm map v 0 16384 linear 8:0 2048\n"
			    "/usr/bin/qemu-img create -f qcow2 -u -F raw -b /dev/domus/p/w /dev/domus/p/v 1073741824\n"
			    "dm unmap v\nlvchange --deltag domus.old-from=0 vg/v\n");
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(GROUP), { 0 } }), -ENODATA);
}

/* An image cannot be read as it was with another size. */
static void test_copies_of_another_size(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .size = 512 * MIB, .from = { .volume = "w", .snapshot = "s" } };

	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(REPORT(ROW("w", IMAGE, ""))), { 0 } }), -EINVAL);
	assert_non_null(strstr(f->result.text, "w had another size when s was taken"));
	w.size = 1024 * MIB;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(REPORT(ROW("w", IMAGE, ""))), REPORTS(NEW), { 0 } }), 0);
	assert_non_null(strstr(buf_cstr(&f->story), " -f qcow2 -O raw -l snapshot.name=s-s /dev/domus/p/w /dev/domus/p/v\n"));
}

/* A server's disk that wants a password: each tool that reads it is told where that lies, and people what is wrong. */
static void test_copies_from_a_server(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .size = 1024 * MIB, .format = "qcow2", .sparse = true,
				  .from = { .path = "iscsi://a:3260/iqn.b/1?chap=bob@/etc/p", .format = "raw" } };
	static const char disk[] = " --object secret,file=/etc/p/password,id=secret json:{\"driver\":\"raw\",\"size\":1073741824,\"file.driver\":\"iscsi\",\"file.transport\":\"tcp\","
				   "\"file.portal\":\"a:3260\",\"file.target\":\"iqn.b\",\"file.user\":\"bob\",\"file.password-secret\":\"secret\",\"file.lun\":\"1\"}";
	const char *at;

	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP),
							{ "/usr/bin/qemu-img measure", "{\"required\":67108864,\"fully-allocated\":1}", 0, "" },
							REPORTS(VOLUME("domus.old-from=0," IMAGE)),
							{ 0 } }),
			 0);
	at = strstr(buf_cstr(&f->story), disk);
	assert_non_null(at);
	assert_non_null(strstr(at + 1, disk));
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP),
							{ "/usr/bin/qemu-img measure", "", 1, "qemu-img: Could not open 'json:{\"file.driver\":\"iscsi\"}': Refused\n" },
							{ 0 } }),
			 -EIO);
	assert_string_equal(f->result.text, "create vg/v: Refused");
}

#define LEFT REPORT(ROW("v+s", "domus.old-from=0", ""))

/* What a raw one held is another volume; of an image that is open the hypervisor does it. */
static void test_snapshots(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_SNAPSHOT, .volume = "v", .name = "s" };

	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(GROUP),
							REPORTS(REPORT(ROW("v+s", "domus.old-from=0", ""))), { 0 } }),
			 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\npvs\nlvcreate -an -Zn -Wn --setautoactivation n --addtag domus.old-from=0 --addtag domus.size=8388608 -L 8388608b "
			    "-n v+s vg\npvs\n" MAP "dm map v+s 0 16384 linear 8:0 2048\n"
			    "/usr/bin/qemu-img convert -p -n -t none -W -m 8 -f raw -O raw /dev/domus/p/v /dev/domus/p/v+s\n"
			    "dm unmap v+s\n" UNMAP "lvchange --deltag domus.old-from=0 vg/v+s\n");
	STRCPY(w.format, "raw");
	f->cancel_at = "/usr/bin/qemu-img";
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(GROUP), REPORTS(LEFT), REPORTS(LEFT), { 0 } }), -ECANCELED);
	assert_non_null(strstr(buf_cstr(&f->story), "/dev/domus/p/v+s\n" UNMAP "dm unmap v+s\npvs\ndm cut v+s\nlvremove -f vg/v+s\n"));
	f->cancel_at = NULL;
	w.in_use = true;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME(IMAGE)), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
	w.in_use = false;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME(IMAGE)), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" MAP "/bin/sh snapshot /dev/domus/p/v s\n" UNMAP);
	w.op = STORAGE_REVERT;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(GROUP), { 0 } }), -ENODATA);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(REPORT(ROW("v+s", "domus.size=4194304", ""))), REPORTS(VOLUME("")),
							{ 0 } }),
			 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\npvs\npvs\ndm map v 0 8192 linear 8:0 2048\ndm map v+s 0 8192 linear 8:0 2048\n"
			    "/usr/bin/qemu-img convert -p -n -t none -W -m 8 -f raw -O raw /dev/domus/p/v+s /dev/domus/p/v\n"
			    "dm unmap v+s\n" UNMAP "lvchange --deltag domus.size=8388608 --addtag domus.size=4194304 vg/v\n");
}

static void on_place(void *arg, const struct storage_progress *p)
{
	struct fixture *f = arg;

	if (p->place)
		buf_printf(&f->story, "place %s\n", p->place);
	if (p->size)
		buf_printf(&f->story, "size %u\n", (unsigned)p->size);
}

/* The agent before this one may have made it, and have died before it said how large it is. */
static void test_import_again(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .from.file = "/image" };

	f->answers = (struct answer[]){ REPORTS(VOLUME("domus.size=4194304")), { 0 } };
	assert_int_equal(settle(f, storage_work(f->storage, "p", &w, on_place, on_done, f, NULL)), -EEXIST);
	assert_string_equal(buf_cstr(&f->story), "pvs\nsize 4194304\n");
}

/*
 * Of a raw one in use the hypervisor makes the copy: until it has, the volume for that is no snapshot, and what was left of an earlier try goes
 * first.
 */
static void test_snapshot_in_use(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_SNAPSHOT, .volume = "v", .name = "s", .in_use = true };

	f->answers = (struct answer[]){ REPORTS(VOLUME("")), REPORTS(LEFT), REPORTS(LEFT), { 0 } };
	assert_int_equal(settle(f, storage_work(f->storage, "p", &w, on_place, on_done, f, NULL)), 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\npvs\ndm cut v+s\nlvremove -f vg/v+s\n"
			    "lvcreate -an -Zn -Wn --setautoactivation n --addtag domus.old-from=0 --addtag domus.size=8388608 -L 8388608b -n v+s vg\n"
			    "pvs\n" MAP "dm map v+s 0 16384 linear 8:0 2048\nplace /dev/domus/p/v+s\n");
	w.op = STORAGE_SNAPSHOT_COPIED;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(GROUP), { 0 } }), -ENOENT);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(LEFT), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\npvs\n/bin/sync -- /dev/domus/p/v+s\ndm cut v+s\nlvchange --deltag domus.old-from=0 vg/v+s\n");
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(REPORT(ROW("v+s", "", ""))), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\npvs\n");
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME(IMAGE)), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
	w.op = STORAGE_SNAPSHOT_REMOVE;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), REPORTS(LEFT), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\npvs\ndm cut v+s\nlvremove -f vg/v+s\n" MAP);
}

/* They go with their volume, and get its name; those of others do not, however alike their names are. */
static void test_kept_ones_follow(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_RENAME, .volume = "v", .name = "n" };
	const struct answer answers[] = { REPORTS(REPORT(ROW("v", "", "") "," ROW("v+a", "", "") "," ROW("v+b", "", "") "," ROW("vx+c", "", ""))),
					  REPORTS(GROUP), { 0 } };

	assert_int_equal(work(f, &w, answers), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\npvs\n" UNMAP "lvrename vg v+b n+b\nlvrename vg v+a n+a\nlvrename vg v n\n");
	/* Done by an agent that could not say so any more. */
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(REPORT(ROW("n", "", ""))), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\npvs\n");
	w = (struct storage_work){ .op = STORAGE_REMOVE, .volume = "v" };
	assert_int_equal(work(f, &w, (struct answer[]){ answers[0], REPORTS(REPORT(ROW("v+b", "", ""))), REPORTS(REPORT(ROW("v+a", "", ""))), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story),
			    "pvs\n" UNMAP "pvs\ndm unmap v+b\nlvremove -f vg/v+b\npvs\ndm unmap v+a\nlvremove -f vg/v+a\nlvremove -f vg/v\n");
	/* One of them goes just now, by a tool of an earlier agent. */
	assert_int_equal(work(f, &w, (struct answer[]){ answers[0], REPORTS(GROUP), REPORTS(REPORT(ROW("v+a", "", ""))), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" UNMAP "pvs\npvs\ndm unmap v+a\nlvremove -f vg/v+a\nlvremove -f vg/v\n");
}

/* An image gets more before it is full; asked twice it gets it once. */
static void test_room(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_ROOM, .volume = "v", .in_use = true, .size = 6 * MIB };

	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME(IMAGE)), REPORTS(VOLUME(IMAGE)), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\nlvextend -L 140509184b vg/v\npvs\n" MAP);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
}

static void test_refused(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .size = MIB, .format = "vmdk" };
	struct pool_conf conf = { .name = "q", .backend = "lvm" };
	struct err err;

	assert_int_equal(storage_work(f->storage, "p", &w, NULL, on_done, f, &err), -ENOTSUP);
	STRCPY(w.format, "raw");
	w.sparse = true;
	assert_int_equal(storage_work(f->storage, "p", &w, NULL, on_done, f, &err), -ENOTSUP);
	assert_int_equal(storage_pool(f->storage, &conf, &err), -EINVAL);
	STRCPY(conf.path, "-f");
	assert_int_equal(storage_pool(f->storage, &conf, &err), -EINVAL);
	STRCPY(conf.path, "/srv/domus");
	assert_int_equal(storage_pool(f->storage, &conf, &err), -EINVAL);
}

static void on_list(void *ctx, const struct err *err, const struct volume_info *volumes, size_t n)
{
	(void)volumes;
	assert_int_equal(n, err->code ? 0 : 1);
	on_done(ctx, err);
}

/* A pool that is made of it later is looked at so. */
static void test_list(void **state)
{
	struct fixture *f = *state;
	struct err err;

	f->answers = (struct answer[]){ REPORTS(GROUP),
					{ "lvs", "{\"report\":[{\"lv\":[{\"lv_name\":\"v\",\"lv_size\":\"4096\"}]}]}", 0, "" },
					{ 0 } };
	assert_int_equal(settle(f, storage_list(f->storage, "p", on_list, f, &err)), 0);
	f->answers = (struct answer[]){ REPORTS("{\"report\":[{\"pvseg\":[]}]}"), { 0 } };
	assert_int_equal(settle(f, storage_list(f->storage, "p", on_list, f, &err)), -ENODEV);
}

/* An agent may end at any step. */
static void test_closed_meanwhile(void **state)
{
	struct fixture *f = *state;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .size = MIB };
	struct err err;

	f->answers = (struct answer[]){ REPORTS(GROUP), REPORTS(NEW), { 0 } };
	assert_int_equal(storage_work(f->storage, "p", &w, NULL, on_done, f, &err), 0);
	for (int i = 0; i < 4; i++)
		venv_step(f->venv, (struct mono){ INT64_MAX });
	assert_int_equal(f->done, 0);
}

/* lvm's last line only points to its help. */
static void test_reason_before_help(void **state)
{
	static const char said[] = "  Names including \"_x\" are reserved.\n  Run `lvcreate --help' for more information.\n";
	struct fixture *f = *state;

	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP), { "lvcreate", "", 3, said }, REPORTS(GROUP), { 0 } }), -EINVAL);
	assert_non_null(strstr(f->result.text, "are reserved"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_create, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_reason_before_help, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_create_again, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_import_again, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_half_grown, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_no_room, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_undone, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_unmap_waits_for_a_reader, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_unmap_does_not_wait_forever, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_remove, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_resize, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_create_image, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_copies, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_copies_of_another_size, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_copies_from_a_server, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_snapshots, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_snapshot_in_use, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_kept_ones_follow, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_room, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_refused, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_list, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_closed_meanwhile, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
