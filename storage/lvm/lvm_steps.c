/* SPDX-License-Identifier: Apache-2.0
 * What the `lvm` backend does for each operation, and its steps that run lvm. What changes the group's metadata never touches the kernel, and what maps
 * volumes never writes metadata: so a node's guests do not depend on the disks' answers to lvm. */
#include "lvm_priv.h"

#include <inttypes.h>
#include <stdio.h>

#define SECTOR    512
#define MIB       (UINT64_C(1) << 20)
#define REPORT_US (60 * US_PER_S)

/*
 * An image gets an eighth of what its guest sees at a time, within these: a fast guest fills half of it while lvm is at it, and few
 * volumes leave much unused.
 */
#define ROOM_MIN (64 * MIB)
#define ROOM_MAX (1024 * MIB)

bool lvm_is_image(const struct lvm_part *p)
{
	return p->found.format[0] != '\0';
}

bool lvm_half_made(const struct lvm_part *p)
{
	return p->there && !p->found.whole && !p->found.old;
}

/* It is there, and all of it is its own. */
static bool is_made(const struct lvm_part *p)
{
	return p->there && !lvm_half_made(p);
}

bool lvm_copies(const struct lvm_job *j)
{
	return j->work.op == STORAGE_CREATE && !j->work.from.thin &&
	       (j->work.from.volume[0] || j->work.from.path[0]);
}

static bool makes_image(const struct lvm_job *j)
{
	return j->work.op == STORAGE_CREATE && !strcmp(j->work.format, "qcow2");
}

static uint64_t room_of(uint64_t size)
{
	uint64_t room = size / 8 / MIB * MIB;

	return room < ROOM_MIN ? ROOM_MIN : room > ROOM_MAX ? ROOM_MAX : room;
}

/* For 64 KiB of data qcow2 has 8 bytes in a table, and 2 that count references: less than 1/4096, and some clusters. lvm takes whole sectors only. */
uint64_t lvm_image_full(uint64_t size)
{
	return (size + size / 4096 + 5 * MIB - 1) / MIB * MIB;
}

/* What a new one that holds @data takes at first. */
static uint64_t image_begin(uint64_t size, uint64_t data)
{
	uint64_t full = lvm_image_full(size), first = data + room_of(size);

	return first < full ? first : full;
}

/* ---- reading ---- */

#define REPORT(command, unit, fields) \
	"/sbin/lvm", command, "--config", LVM_CONFIG, \
		"--driverloaded", "n", "--reportformat", "json", "--units", unit, "--nosuffix", \
		"-o", fields

struct lvm_look *lvm_look_of(const struct lvm *l)
{
	char select[STORAGE_NAME_MAX + 16];
	const char *words[] = { REPORT("pvs", "s", LVM_VOLUME_FIELDS), "--segments", "-S", select, NULL };

	snprintf(select, sizeof(select), "vg_name=\"%s\"", l->group);
	return lvm_look_new(l->site->children, &l->site->env, words, REPORT_US);
}

int lvm_find_begin(struct lvm_job *j, struct err *ret_err)
{
	(void)ret_err;
	return lvm_ask(j);
}

int lvm_find_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	struct lvm_part *p = j->on;
	int r;

	(void)end;
	if (p->there)
		lvm_volume_clear(&p->found);
	r = lvm_volume_of(j->report, p->name, &p->found, ret_err);
	p->there = r == 0;
	if (p->there) {
		j->lvm->locked = p->found.locked;
		j->lvm->seen = true;
	}
	return r == -ENOENT ? 0 : r;
}

/* A snapshot of a raw volume is a volume. That of an image stands in it. */
static void name_other(struct lvm_job *j)
{
	const struct storage_work *w = &j->work;

	if (w->op == STORAGE_CREATE)
		STRCPY(j->on->name, w->from.volume);
	else if (w->op == STORAGE_RENAME)
		STRCPY(j->on->name, w->name);
	else if (!lvm_is_image(&j->parts[LVM_SELF]))
		snprintf(j->on->name, sizeof(j->on->name), "%s+%s", w->volume, w->name);
}

static int find_other_begin(struct lvm_job *j, struct err *ret_err)
{
	if (!j->on->name[0])
		name_other(j);
	return j->on->name[0] ? lvm_find_begin(j, ret_err) : 0;
}

static int find_source_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	const char *kept = j->work.from.snapshot;
	size_t len = strlen(j->on->name);
	int r = lvm_find_ended(j, end, ret_err);

	if (r < 0)
		return r;
	if (!is_made(j->on))
		return err_set(ret_err, -ENODATA, "there is no %s that could be copied",
			       j->on->name);
	/* qemu-img would copy as much as there is now. */
	if (kept[0] && lvm_is_image(j->on) && j->on->found.seen != j->work.size)
		return err_set(ret_err, -EINVAL, "%s had another size when %s was taken: go back to it, and copy that", j->on->name, kept);
	if (!kept[0] || lvm_is_image(j->on) || strchr(j->on->name, '+'))
		return 0;
	snprintf(j->on->name + len, sizeof(j->on->name) - len, "+%s", kept);
	return 1;
}

static int list_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_run(j,
		       (const char *[]){ REPORT("lvs", "b", LVM_LIST_FIELDS), j->lvm->group, NULL },
		       REPORT_US, ret_err);
}

static int list_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	return lvm_list_in(end->out, end->out_len, &j->infos, ret_err);
}

static int space_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_run(
		j, (const char *[]){ REPORT("vgs", "b", LVM_SPACE_FIELDS), j->lvm->group, NULL },
		REPORT_US, ret_err);
}

static int space_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	return lvm_space_in(end->out, end->out_len, &j->space, ret_err);
}

static int identify_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_run(j, (const char *[]){ REPORT("vgs", "b", LVM_IDENTITY_FIELDS), j->lvm->group, NULL }, REPORT_US, ret_err);
}

static int identify_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	return lvm_identity_in(end->out, end->out_len, &j->mark, ret_err);
}

/* ---- metadata ---- */

#define FULL_SIZE (STORAGE_NAME_MAX + LVM_NAME_SIZE)

static void full_name(const struct lvm_job *j, char ret[static FULL_SIZE])
{
	snprintf(ret, FULL_SIZE, "%s/%s", j->lvm->group, j->on->name);
}

static int delete_begin(struct lvm_job *j, struct err *ret_err)
{
	char name[FULL_SIZE];

	if (!j->on->there)
		return 0;
	full_name(j, name);
	return lvm_change(j, "lvremove", (const char *[]){ "-f", name, NULL }, ret_err);
}

static int deleted(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	(void)end;
	(void)ret_err;
	j->on->there = false;
	lvm_volume_clear(&j->on->found);
	return 0;
}

/* Unless somebody else made one of that name meanwhile. */
static int delete_left_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_half_made(j->on) ? delete_begin(j, ret_err) : 0;
}

/* What an earlier try left is begun anew, since nobody knows how far it came. */
static int check_new_begin(struct lvm_job *j, struct err *ret_err)
{
	if (!is_made(j->on))
		return 0;
	/* An agent that has died may have made it of an image, and not have said how large that is. */
	lvm_progress(j, &(struct storage_progress){ .size = j->on->found.seen });
	return err_set(ret_err, -EEXIST, "there is a volume of that name already");
}

#define TAG_SIZE 96

static void size_tag(uint64_t size, char ret[static TAG_SIZE])
{
	snprintf(ret, TAG_SIZE, LVM_TAG_SIZE "%" PRIu64, size);
}

/* It comes to be with the tag by which nobody can use it. No node activates it by itself. @size: as its guest sees it; @takes: in the group. */
static int make(struct lvm_job *j, uint64_t size, uint64_t takes, const char *format,
		const char *base, struct err *ret_err)
{
	char text[32], seen[TAG_SIZE], image[TAG_SIZE], of[TAG_SIZE], stamp[TAG_SIZE];
	const char *words[LVM_ARGS_MAX - 8] = { "-an",
						"-Zn",
						"-Wn",
						"--setautoactivation",
						"n",
						"--addtag",
						LVM_TAG_OLD "0",
						"--addtag",
						seen,
						"-L",
						text,
						"-n",
						j->on->name };
	size_t n = 13;

	snprintf(text, sizeof(text), "%" PRIu64 "b", takes);
	size_tag(size, seen);
	snprintf(image, sizeof(image), LVM_TAG_FORMAT "%s", format);
	snprintf(of, sizeof(of), LVM_TAG_BASE "%s", base);
	if (*format) {
		words[n++] = "--addtag";
		words[n++] = image;
	}
	if (*base) {
		words[n++] = "--addtag";
		words[n++] = of;
	}
	if (j->work.stamp_us) {
		snprintf(stamp, sizeof(stamp), LVM_TAG_STAMP "%" PRIu64, j->work.stamp_us);
		words[n++] = "--addtag";
		words[n++] = stamp;
	}
	words[n++] = j->lvm->group;
	j->made = j->on;
	return lvm_change(j, "lvcreate", words, ret_err);
}

static int make_begin(struct lvm_job *j, struct err *ret_err)
{
	const struct storage_work *w = &j->work;
	bool image = makes_image(j);
	uint64_t takes = !image      ? w->size
			 : w->sparse ? image_begin(w->size, j->need)
				     : lvm_image_full(w->size);

	return make(j, w->size, takes, image ? "qcow2" : "", w->from.thin ? w->from.volume : "",
		    ret_err);
}

/* What is kept of a raw volume is another one, which is mapped as large as that: a hypervisor copies only to its like. */
static int make_kept_begin(struct lvm_job *j, struct err *ret_err)
{
	uint64_t size = j->parts[LVM_SELF].found.seen;

	if (!j->on->name[0])
		return 0;
	j->work.size = size;
	return make(j, size, size, "", "", ret_err);
}

/* All of it is its own now, and it is as large as the work says. */
static int finish_as(struct lvm_job *j, uint64_t size, struct err *ret_err)
{
	char name[FULL_SIZE], old[TAG_SIZE], was[TAG_SIZE], is[TAG_SIZE];
	const char *words[10];
	size_t n = 0;

	if (!j->on->found.whole) {
		snprintf(old, sizeof(old), LVM_TAG_OLD "%" PRIu64, j->on->found.old);
		words[n++] = "--deltag";
		words[n++] = old;
	}
	if (size && size != j->on->found.seen) {
		size_tag(j->on->found.seen, was);
		size_tag(size, is);
		words[n++] = "--deltag";
		words[n++] = was;
		words[n++] = "--addtag";
		words[n++] = is;
	}
	if (!n)
		return 0;
	full_name(j, name);
	words[n++] = name;
	words[n] = NULL;
	return lvm_change(j, "lvchange", words, ret_err);
}

static int finish_begin(struct lvm_job *j, struct err *ret_err)
{
	return j->on->there ? finish_as(j, j->work.size, ret_err) : 0;
}

static int finish_kept_begin(struct lvm_job *j, struct err *ret_err)
{
	return j->on->there ? finish_as(j, 0, ret_err) : 0;
}

static int need_begin(struct lvm_job *j, struct err *ret_err)
{
	return is_made(j->on) ? 0 : err_set(ret_err, -ENOENT, "there is no such volume");
}

/* The creation that is undone has made it, and no guest has had it. */
static bool has_stamp(const struct lvm_job *j)
{
	return j->work.stamp_us && j->on->found.stamp_us == j->work.stamp_us && !j->on->found.owner[0];
}

/* One that is half made, or half grown, will do too. */
static int need_any_begin(struct lvm_job *j, struct err *ret_err)
{
	if (j->work.remains && is_made(j->on) && !has_stamp(j))
		return err_set(ret_err, -ENOENT, "nothing half made has that name");
	return j->on->there ? 0 : err_set(ret_err, -ENOENT, "there is no such volume");
}

static int need_kept_begin(struct lvm_job *j, struct err *ret_err)
{
	return !j->on->name[0] || (j->on->there && j->on->found.whole)
		       ? 0
		       : err_set(ret_err, -ENODATA, "it has no such snapshot");
}

/* ---- growing ---- */

/* First it is noted from where on a raw one will hold what was others'; then it grows. */
static int mark_begin(struct lvm_job *j, struct err *ret_err)
{
	const struct lvm_volume *v = &j->on->found;
	char name[FULL_SIZE], tag[TAG_SIZE];

	if (v->clean == 0)
		return err_set(ret_err, -ENOENT, "its creation has not come to an end");
	if (v->seen > j->work.size)
		return err_set(ret_err, -EINVAL,
			       "it is larger than that, and shrinking is not supported");
	if (lvm_is_image(j->on) || !v->whole || v->seen == j->work.size)
		return 0;
	full_name(j, name);
	snprintf(tag, sizeof(tag), LVM_TAG_OLD "%" PRIu64, v->seen / SECTOR);
	return lvm_change(j, "lvchange", (const char *[]){ "--addtag", tag, name, NULL }, ret_err);
}

/* To at least @bytes of the group; what has them is done. */
static int extend(struct lvm_job *j, uint64_t bytes, struct err *ret_err)
{
	char name[FULL_SIZE], size[32];

	if (j->on->found.size >= bytes / SECTOR)
		return 0;
	full_name(j, name);
	snprintf(size, sizeof(size), "%" PRIu64 "b", (bytes + SECTOR - 1) / SECTOR * SECTOR);
	return lvm_change(j, "lvextend", (const char *[]){ "-L", size, name, NULL }, ret_err);
}

static int grow_begin(struct lvm_job *j, struct err *ret_err)
{
	bool image = lvm_is_image(j->on);

	if (image && j->work.sparse)
		return 0;
	return extend(j, image ? lvm_image_full(j->work.size) : j->work.size, ret_err);
}

/* Whoever asks again gets no more than the first time. */
static int more_begin(struct lvm_job *j, struct err *ret_err)
{
	uint64_t room = room_of(j->on->found.seen);

	if (!lvm_is_image(j->on))
		return LVM_OVER;
	if (!j->work.size)	/* only what another node has added is to be seen */
		return 0;
	return j->on->found.size * SECTOR >= j->work.size + room / 2
		       ? 0
		       : extend(j, j->work.size + room, ret_err);
}

/* A raw volume that is to be as it was when it had another size. */
static int fit_begin(struct lvm_job *j, struct err *ret_err)
{
	if (lvm_is_image(j->on))
		return 0;
	j->work.size = j->parts[LVM_OTHER].found.seen;
	return extend(j, j->work.size, ret_err);
}

/* ---- names ---- */

/* An earlier try may have come to its end without a word. */
static int renamed_begin(struct lvm_job *j, struct err *ret_err)
{
	bool there = j->parts[LVM_SELF].there;

	if (there && j->on->there)
		return err_set(ret_err, -EEXIST, "there is a volume %s already", j->on->name);
	return j->on->there ? LVM_OVER : 0;
}

static int rename_to(struct lvm_job *j, const char *from, const char *to, struct err *ret_err)
{
	return lvm_change(j, "lvrename", (const char *[]){ j->lvm->group, from, to, NULL },
			  ret_err);
}

/* Snapshots first, since by the volume's name they are found again. */
static int rename_kept_begin(struct lvm_job *j, struct err *ret_err)
{
	const struct lvm_name *kept =
		j->on->found.kept.n ? &j->on->found.kept.v[j->on->found.kept.n - 1] : NULL;
	char to[LVM_NAME_SIZE];

	if (!kept)
		return 0;
	snprintf(to, sizeof(to), "%s%s", j->work.name, strchr(kept->text, '+'));
	return rename_to(j, kept->text, to, ret_err);
}

static int kept_renamed(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	(void)end;
	(void)ret_err;
	j->on->found.kept.n--;
	return 1;
}

static int rename_begin(struct lvm_job *j, struct err *ret_err)
{
	return rename_to(j, j->work.volume, j->work.name, ret_err);
}

/* ---- snapshots that are volumes go with theirs ---- */

static int next_kept_begin(struct lvm_job *j, struct err *ret_err)
{
	struct lvm_volume *v = &j->parts[LVM_SELF].found;

	if (!v->kept.n)
		return 0;
	STRCPY(j->on->name, v->kept.v[--v->kept.n].text);
	j->on->swept = false;
	return lvm_find_begin(j, ret_err);
}

/* One that an earlier try has just deleted is passed over. */
static int next_kept_found(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	int r = lvm_find_ended(j, end, ret_err);

	return r < 0 ? r : !j->on->there && j->parts[LVM_SELF].found.kept.n;
}

static int kept_deleted(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	j->at = 0;
	deleted(j, end, ret_err);
	return j->parts[LVM_SELF].found.kept.n ? 5 : 0; /* back to next_kept */
}

/* ---- for people ---- */

static int tell_begin(struct lvm_job *j, struct err *ret_err)
{
	char name[FULL_SIZE], is[TAG_SIZE], was[TAG_SIZE];

	snprintf(is, sizeof(is), "%" PRIu32 ":%" PRIu64, j->ticket.node, j->ticket.epoch);
	if (!strcmp(is, j->on->found.owner))
		return 0;
	full_name(j, name);
	snprintf(is, sizeof(is), LVM_TAG_OWNER "%" PRIu32 ":%" PRIu64, j->ticket.node,
		 j->ticket.epoch);
	snprintf(was, sizeof(was), LVM_TAG_OWNER "%s",
		 j->on->found.owner[0] ? j->on->found.owner : "none");
	return lvm_change(j, "lvchange",
			  (const char *[]){ "--deltag", was, "--addtag", is, name, NULL }, ret_err);
}

/* ---- the plans ---- */

#define STEP(...) (&(const struct lvm_step){ __VA_ARGS__ })
#define OF_OTHER  .which = LVM_OTHER
#define WRITES    .writes = true

#define FIND        STEP(.begin = lvm_find_begin, .ended = lvm_find_ended)
#define FIND_OTHER  STEP(.begin = find_other_begin, .ended = lvm_find_ended, OF_OTHER)
#define FIND_SOURCE STEP(.begin = find_other_begin, .ended = find_source_ended, OF_OTHER)
#define NEED        STEP(.begin = need_begin)
#define NEED_ANY    STEP(.begin = need_any_begin)
#define NEED_KEPT   STEP(.begin = need_kept_begin, OF_OTHER)
#define CHECK_NEW   STEP(.begin = check_new_begin)
#define DELETE      STEP(.begin = delete_begin, .ended = deleted, WRITES)
#define DELETE_KEPT STEP(.begin = delete_begin, .ended = deleted, OF_OTHER, WRITES)
#define FINISH      STEP(.begin = finish_begin, WRITES)
#define FINISH_KEPT STEP(.begin = finish_kept_begin, OF_OTHER, WRITES)

/* What a volume holds is reached so, and let go so. */
#define OPEN        &lvm_chain, &lvm_chain_map, &lvm_claim, &lvm_map
#define CLOSE       &lvm_unmap, &lvm_release, &lvm_chain_unmap
#define CLOSE_OTHER &lvm_unmap_other, &lvm_release_other

typedef const struct lvm_step *const plan[];

static plan create_plan = { &lvm_guard, FIND,
			    CHECK_NEW,
			    &lvm_cut_left,
			    DELETE,
			    FIND_SOURCE,
			    &lvm_chain,
			    &lvm_chain_map,
			    &lvm_claim_other,
			    &lvm_map_other,
			    &lvm_measure,
			    &lvm_open_image,
			    STEP(.begin = make_begin, WRITES),
			    FIND,
			    &lvm_claim,
			    &lvm_map_all,
			    &lvm_format,
			    &lvm_copy,
			    &lvm_write_image,
			    &lvm_zero,
			    &lvm_unmap,
			    &lvm_release,
			    CLOSE_OTHER,
			    &lvm_chain_unmap,
			    FINISH,
			    NULL };
static plan remove_plan = { &lvm_guard, FIND,
			    NEED_ANY,
			    &lvm_unmap,
			    STEP(.begin = next_kept_begin, .ended = next_kept_found, OF_OTHER),
			    &lvm_map_all_other,
			    &lvm_wipe_other,
			    &lvm_unmap_other,
			    STEP(.begin = delete_begin, .ended = kept_deleted, OF_OTHER, WRITES),
			    &lvm_map_all,
			    &lvm_wipe,
			    &lvm_unmap,
			    DELETE,
			    NULL };
static plan resize_plan = { &lvm_guard, FIND,
			    NEED_ANY,
			    STEP(.begin = mark_begin, WRITES),
			    STEP(.begin = grow_begin, WRITES),
			    FIND,
			    &lvm_chain,
			    &lvm_chain_map,
			    &lvm_claim,
			    &lvm_map_all,
			    &lvm_zero,
			    &lvm_resize,
			    CLOSE,
			    FINISH,
			    NULL };
static plan rename_plan = { &lvm_guard, FIND,
			    FIND_OTHER,
			    STEP(.begin = renamed_begin, OF_OTHER),
			    NEED,
			    &lvm_unmap,
			    STEP(.begin = rename_kept_begin, .ended = kept_renamed, WRITES),
			    STEP(.begin = rename_begin, WRITES),
			    NULL };
static plan snapshot_plan = { &lvm_guard, FIND,
			      NEED,
			      &lvm_check_keep,
			      FIND_OTHER,
			      &lvm_cut_left_other,
			      DELETE_KEPT,
			      STEP(.begin = make_kept_begin, OF_OTHER, WRITES),
			      FIND_OTHER,
			      OPEN,
			      &lvm_claim_other,
			      &lvm_map_all_other,
			      &lvm_place,
			      &lvm_keep,
			      CLOSE_OTHER,
			      CLOSE,
			      FINISH_KEPT,
			      NULL };
static plan copied_plan = { &lvm_guard, FIND, NEED, &lvm_check_keep, FIND_OTHER, STEP(.begin = need_any_begin, OF_OTHER),
			    &lvm_settle, &lvm_cut_left_other, &lvm_release_other, FINISH_KEPT, NULL };
static plan forget_plan = { &lvm_guard, FIND,        NEED, &lvm_check_keep, FIND_OTHER, &lvm_cut_left_other,
			    DELETE_KEPT, OPEN, &lvm_forget,     CLOSE,      NULL };
static plan revert_plan = { &lvm_guard, FIND,
			    NEED_ANY,
			    FIND_OTHER,
			    NEED_KEPT,
			    STEP(.begin = fit_begin, WRITES),
			    FIND,
			    &lvm_chain,
			    &lvm_chain_map,
			    &lvm_claim,
			    &lvm_map_all,
			    &lvm_claim_other,
			    &lvm_map_other,
			    &lvm_revert,
			    &lvm_read_size,
			    CLOSE_OTHER,
			    CLOSE,
			    FINISH,
			    NULL };
static plan export_plan = { &lvm_guard, FIND, NEED, OPEN, &lvm_export, CLOSE, NULL };
static plan room_plan = { &lvm_guard, FIND, NEED_ANY, STEP(.begin = more_begin, WRITES), FIND, &lvm_map, NULL };
static plan list_plan = { FIND, STEP(.begin = list_begin, .ended = list_ended), NULL };
static plan space_plan = { STEP(.begin = space_begin, .ended = space_ended), NULL };
static plan identify_plan = { STEP(.begin = identify_begin, .ended = identify_ended), NULL };
static plan map_plan = { &lvm_guard, FIND, NEED_ANY, OPEN, NULL };
static plan unmap_plan = { &lvm_cut, &lvm_release, &lvm_chain_unmap, NULL };

/* If it cannot be told, the volume is in use all the same: nothing of that is undone. */
const struct lvm_step *const lvm_tell[] = { STEP(.begin = tell_begin, WRITES, .may_fail = true), NULL };

/* What was mapped for the job alone is unmapped; then what it made goes, unless somebody else made a volume of that name. */
const struct lvm_step *const lvm_undo[] = {
	&lvm_unexport,
	&lvm_leave,
	&lvm_release,
	&lvm_leave_other,
	&lvm_release_other,
	&lvm_chain_unmap,
	STEP(.begin = lvm_find_begin, .ended = lvm_find_ended, .which = LVM_MADE),
	&lvm_cut_made,
	STEP(.begin = delete_left_begin, .ended = deleted, WRITES, .which = LVM_MADE),
	NULL
};

const struct lvm_step *const *const lvm_plans[STORAGE_OP_MAX] = {
	[STORAGE_CREATE] = create_plan,     [STORAGE_REMOVE] = remove_plan,
	[STORAGE_LIST] = list_plan,         [STORAGE_MAP] = map_plan,
	[STORAGE_UNMAP] = unmap_plan,       [STORAGE_RESIZE] = resize_plan,
	[STORAGE_RENAME] = rename_plan,     [STORAGE_SPACE] = space_plan,
	[STORAGE_SNAPSHOT] = snapshot_plan, [STORAGE_SNAPSHOT_COPIED] = copied_plan,
	[STORAGE_SNAPSHOT_REMOVE] = forget_plan,
	[STORAGE_REVERT] = revert_plan,     [STORAGE_EXPORT] = export_plan,
	[STORAGE_ROOM] = room_plan,
	[STORAGE_WATCH] = lvm_watch,         [STORAGE_IDENTIFY] = identify_plan,
};
