/* SPDX-License-Identifier: Apache-2.0
 * Keys on the disks of a volume group (SCSI-3 persistent reservations): only who has one there can write.
 *
 * Each life of a node has its own, and puts it on the group's disks before it writes to them. Before a volume is used, all keys of lives that are over are
 * taken away. So a node of which somebody says wrongly that it is off can do no harm. */
#include "lvm_priv.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define GUARD_US (60 * US_PER_S)

static const char script[] =
#include <storage/lvm/lvm_guard.inc>
	;

static int guard_begin(struct lvm_job *j, struct err *ret_err)
{
	const struct storage_lives *lives = &j->lvm->site->lives;
	_cleanup_(buf_free) struct buf alive = { 0 };
	char ours[24], newest[24];

	if (!j->lvm->reserves)
		return 0;
	if (!lives->revision)
		return err_set(ret_err, -EAGAIN, "which nodes may write to it is not known now");
	if (j->lvm->guarded == lives->revision)
		return 0;
	snprintf(ours, sizeof(ours), "0x%" PRIx64, lives->own);
	snprintf(newest, sizeof(newest), "%" PRIu64, lives->newest);
	for (size_t i = 0; i < lives->n; i++)
		buf_printf(&alive, "%s0x%" PRIx64, i ? " " : "", lives->keys[i]);
	j->guards = lives->revision;
	return lvm_run(j,
		       (const char *[]){ "/bin/sh", "-c", script, "domus-storage", j->lvm->group,
					 ours, buf_cstr(&alive), newest, NULL },
		       GUARD_US, ret_err);
}

static int guard_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	(void)end;
	(void)ret_err;
	j->lvm->guarded = j->guards;
	return 0;
}

const struct lvm_step lvm_guard = { .begin = guard_begin, .ended = guard_ended };
