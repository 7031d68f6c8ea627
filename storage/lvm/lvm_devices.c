/* SPDX-License-Identifier: Apache-2.0
 * Steps of the `lvm` backend that map and unmap volumes on this node. */
#include "lvm_priv.h"

#include <stdio.h>
#include <unistd.h>

#define SECTOR 512

static int map_part(struct lvm_job *j, uint64_t sectors, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf table = { 0 };

	lvm_volume_table(&j->on->found, sectors, &table);
	j->on->mapped = !j->work.in_use && j->work.op != STORAGE_MAP && j->work.op != STORAGE_ROOM;
	return lvm_device(j, DM_MAP, j->on->name, j->on->found.uuid, buf_cstr(&table), ret_err);
}

/* What may still hold data of others is not shown to a guest. */
static int map_begin(struct lvm_job *j, struct err *ret_err)
{
	if (!j->on->there)
		return 0;
	if (j->on->found.clean == 0)
		return err_set(ret_err, -ENOENT, "its creation has not come to an end");
	return map_part(j, j->on->found.clean, ret_err);
}

/* An image holds its snapshots, so a clone of one reads the device that its running guest has. */
static bool is_source_in_use(const struct lvm_job *j)
{
	return j->work.from.in_use && !strcmp(j->on->name, j->work.from.volume);
}

/* A thin copy need not be read to be made. */
static int map_source_begin(struct lvm_job *j, struct err *ret_err)
{
	return j->work.from.thin || is_source_in_use(j) ? 0 : map_begin(j, ret_err);
}

/* To write it: a raw one is as large as it will be, and not as the group's extents. */
static int map_all_begin(struct lvm_job *j, struct err *ret_err)
{
	uint64_t wanted = j->work.size / SECTOR, size = j->on->found.size;

	if (!j->on->there || (j->work.op == STORAGE_REMOVE && !j->work.wipe))
		return 0;
	return map_part(j, wanted && wanted < size && !lvm_is_image(j->on) ? wanted : size,
			ret_err);
}

/* By a thin copy that is mapped here: then whoever else had it mapped leaves it as it is. */
static bool is_needed(const struct lvm *l, const char *base)
{
	const struct lvm_base *b;

	vec_each(b, &l->bases)
		if (!strcmp(b->base, base))
			return true;
	return false;
}

static int unmap_begin(struct lvm_job *j, struct err *ret_err)
{
	/* An earlier agent may have left it mapped. */
	bool sweeps = j->work.op == STORAGE_REMOVE || j->work.op == STORAGE_RENAME;

	if (!j->on->mapped && (!sweeps || j->on->swept || !j->on->there))
		return 0;
	if (!sweeps && is_needed(j->lvm, j->on->name))
		return 0;
	return lvm_device(j, DM_UNMAP, j->on->name, NULL, NULL, ret_err);
}

static int unmap_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	(void)end;
	(void)ret_err;
	j->on->mapped = false;
	j->on->swept = true;
	return 0;
}

static int cut_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_device(j, DM_CUT, j->on->name, NULL, NULL, ret_err);
}

static int cut_mapped_begin(struct lvm_job *j, struct err *ret_err)
{
	return is_needed(j->lvm, j->on->name) ? 0 : cut_begin(j, ret_err);
}

/* What an earlier try left, and an older tool may still write to. */
static int cut_left_begin(struct lvm_job *j, struct err *ret_err)
{
	lvm_note_mapped(j->lvm, j->on->name, false);
	return j->on->there ? cut_begin(j, ret_err) : 0;
}

static int cut_made_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_half_made(j->on) ? cut_begin(j, ret_err) : 0;
}

/* ---- what a thin copy needs: its base never changes, and may be mapped on many nodes ---- */

static const char *next_base(const struct lvm_job *j)
{
	if (j->work.op == STORAGE_CREATE && j->work.from.thin)
		return "";
	if (j->chain.n)
		return j->chain.v[j->chain.n - 1].found.base;
	for (size_t i = 0; i < LVM_PARTS; i++)
		if (j->parts[i].there && j->parts[i].found.base[0])
			return j->parts[i].found.base;
	return "";
}

#define CHAIN_MAX 16

static int chain_begin(struct lvm_job *j, struct err *ret_err)
{
	const char *name = next_base(j);
	struct lvm_part base = { 0 };

	if (!*name || j->work.in_use || j->work.from.in_use)
		return 0;
	if (j->chain.n == CHAIN_MAX)
		return err_set(ret_err, -ELOOP,
			       "it is a linked clone of a linked clone, and so on: too many to follow");
	STRCPY(base.name, name);
	vec_push(&j->chain, base);
	j->on = &j->chain.v[j->chain.n - 1];
	return lvm_find_begin(j, ret_err);
}

static int chain_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	int r = lvm_find_ended(j, end, ret_err);

	if (r < 0)
		return r;
	return j->on->there ? 1
			    : err_set(ret_err, -EIO, "it is a linked clone of %s, which is not there",
				      j->on->name);
}

static void add_base(struct lvm *l, const char *volume, const char *base)
{
	struct lvm_base *b;

	vec_each(b, &l->bases)
		if (!strcmp(b->volume, volume) && !strcmp(b->base, base))
			return;
	b = vec_add(&l->bases);
	STRCPY(b->volume, volume);
	STRCPY(b->base, base);
}

static int chain_map_begin(struct lvm_job *j, struct err *ret_err)
{
	if (j->chained == j->chain.n)
		return 0;
	j->on = &j->chain.v[j->chained];
	add_base(j->lvm, j->work.volume, j->on->name);
	return map_begin(j, ret_err);
}

static int chain_map_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	(void)end;
	(void)ret_err;
	j->chained++;
	return 1;
}

static bool is_mapped(const struct lvm *l, const char *volume)
{
	const struct lvm_name *m;

	vec_each(m, &l->mapped)
		if (!strcmp(m->text, volume))
			return true;
	return false;
}

/* By a job that reads or writes it. */
static bool is_worked_at(const struct lvm *l, const char *volume)
{
	struct lvm_job *const *j;

	vec_each(j, &l->jobs)
		for (size_t i = 0; i < LVM_PARTS; i++)
			if ((*j)->parts[i].mapped && !strcmp((*j)->parts[i].name, volume))
				return true;
	return false;
}

/* Its guest goes on with it: also when it was mapped already, and what failed was to do so under another ticket. */
static bool stays_in_use(const struct lvm_job *j)
{
	return j->on != &j->parts[LVM_OTHER] && (j->work.in_use || (j->undoing && is_mapped(j->lvm, j->work.volume)));
}

/* The next one that nobody else here needs. One that is open all the same stays. */
static int chain_unmap_begin(struct lvm_job *j, struct err *ret_err)
{
	struct lvm *l = j->lvm;

	for (size_t i = l->bases.n; i-- > 0 && !stays_in_use(j);) {
		struct lvm_base b = l->bases.v[i];

		if (strcmp(b.volume, j->work.volume))
			continue;
		vec_remove(&l->bases, i);
		if (!is_needed(l, b.base) && !is_mapped(l, b.base) && !is_worked_at(l, b.base))
			return lvm_device(j, DM_UNMAP, b.base, NULL, NULL, ret_err);
	}
	return 0;
}

static int again(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	(void)j;
	(void)end;
	(void)ret_err;
	return 1;
}

/* ---- groups of lvmlockd: it lets a volume be active on one node, or on several that share it ---- */

static int activate(struct lvm_job *j, const char *how, struct err *ret_err)
{
	char name[STORAGE_NAME_MAX + LVM_NAME_SIZE];

	snprintf(name, sizeof(name), "%s/%s", j->lvm->group, j->on->name);
	return lvm_change(j, "lvchange", (const char *[]){ how, name, NULL }, ret_err);
}

static int claim_begin(struct lvm_job *j, struct err *ret_err)
{
	if (!j->lvm->locked || !j->on->there || is_source_in_use(j) || (j->work.in_use && j->on == &j->parts[LVM_SELF]))
		return 0;
	return activate(j, j->ticket.mode == ACCESS_SHARED ? "-asy" : "-aey", ret_err);
}

/* An agent that has not seen the group yet may have to end what one before it has mapped: then it is taken for lvmlockd's if that runs. */
static bool is_locked(struct lvm *l)
{
	if (!l->seen)
		l->locked = access("/run/lvm/lvmlockd.socket", F_OK) == 0;
	return l->locked;
}

static int release_begin(struct lvm_job *j, struct err *ret_err)
{
	return j->on->name[0] && !stays_in_use(j) && !is_source_in_use(j) && is_locked(j->lvm) ? activate(j, "-an", ret_err) : 0;
}

#define OTHER .which = LVM_OTHER
#define UNMAP .begin = unmap_begin, .ended = unmap_ended, .unmaps = true

const struct lvm_step lvm_chain = { .begin = chain_begin, .ended = chain_ended };
const struct lvm_step lvm_chain_map = { .begin = chain_map_begin, .ended = chain_map_ended };
const struct lvm_step lvm_chain_unmap = { .begin = chain_unmap_begin,
					  .ended = again,
					  .may_fail = true };
const struct lvm_step lvm_claim = { .begin = claim_begin },
		      lvm_claim_other = { .begin = claim_begin, OTHER };
const struct lvm_step lvm_release = { .begin = release_begin, .may_fail = true },
		      lvm_release_other = { .begin = release_begin, OTHER, .may_fail = true };
const struct lvm_step lvm_map = { .begin = map_begin },
		      lvm_map_other = { .begin = map_source_begin, OTHER };
const struct lvm_step lvm_map_all = { .begin = map_all_begin },
		      lvm_map_all_other = { .begin = map_all_begin, OTHER };
const struct lvm_step lvm_unmap = { UNMAP },
		      lvm_unmap_other = { UNMAP, OTHER };
/* On the way back from a failure: what it was tells more than that it is still open. */
const struct lvm_step lvm_leave = { UNMAP, .may_fail = true },
		      lvm_leave_other = { UNMAP, OTHER, .may_fail = true };
const struct lvm_step lvm_cut = { .begin = cut_mapped_begin },
		      lvm_cut_made = { .begin = cut_made_begin, .which = LVM_MADE };
const struct lvm_step lvm_cut_left = { .begin = cut_left_begin },
		      lvm_cut_left_other = { .begin = cut_left_begin, OTHER };
