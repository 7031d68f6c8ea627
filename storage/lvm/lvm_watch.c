/* SPDX-License-Identifier: Apache-2.0
 * What may be amiss with a volume group on this node: volumes that others have activated, and paths to its disks that are lost. */
#include "lvm_priv.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define LOOK_US      (60 * US_PER_S)
#define FINDINGS_MAX 16

static void add(struct lvm_job *j, const char *text, size_t len)
{
	struct storage_finding *f;

	if (j->findings.n == FINDINGS_MAX || !len)
		return;
	f = vec_add(&j->findings);
	snprintf(f->text, sizeof(f->text), "%.*s", (int)len, text);
}

static bool is_known(const struct lvm *l, const char *name)
{
	const struct lvm_name *mapped;
	const struct lvm_base *b;
	struct lvm_job *const *j;

	vec_each(mapped, &l->mapped)
		if (!strcmp(mapped->text, name))
			return true;
	vec_each(b, &l->bases)
		if (!strcmp(b->base, name))
			return true;
	vec_each(j, &l->jobs)
		for (size_t i = 0; i < LVM_PARTS; i++)
			if (!strcmp((*j)->parts[i].name, name))
				return true;
	return false;
}

/* Only what we have mapped has such a link. */
static bool was_ours(const struct lvm *l, const char *name)
{
	char link[STORAGE_PATH_MAX];

	lvm_link(l, name, link);
	return access(link, F_OK) == 0;
}

/* An agent before us may have left what nobody needs any more: that is unmapped. One that is cut off goes by itself. */
static void judge_device(struct lvm_job *j, const struct dm_device *d)
{
	char text[ERR_TEXT_MAX];

	if (d->layer[0] || d->cut || is_known(j->lvm, d->volume))
		return;
	if (was_ours(j->lvm, d->volume)) {
		struct lvm_name *left = d->open ? NULL : vec_add(&j->left);

		if (left)
			STRCPY(left->text, d->volume);
		return;
	}
	add(j, text,
	    (size_t)snprintf(text, sizeof(text),
			     "volume %s is active here, but not by the cluster: lvchange -an %s/%s "
			     "ends that",
			     d->volume, j->lvm->group, d->volume));
}

static void listed(void *arg, const struct err *err, const struct dm_device *devices, size_t n)
{
	struct lvm_job *j = arg;

	for (size_t i = 0; i < n; i++)
		judge_device(j, &devices[i]);
	lvm_went(j, err);
}

/* With lvmlockd others may use the group as well. */
static int devices_begin(struct lvm_job *j, struct err *ret_err)
{
	const struct dm_order order = { .verb = DM_LIST, .group = j->lvm->group };
	int r = j->lvm->locked ? 0
			       : dm_client_order(j->lvm->dm, &order, LOOK_US, listed, j, ret_err);

	return r < 0 ? r : j->lvm->locked ? 0 : LVM_WAIT;
}

static int sweep_begin(struct lvm_job *j, struct err *ret_err)
{
	return j->left.n ? lvm_device(j, DM_UNMAP, j->left.v[--j->left.n].text, NULL, NULL, ret_err)
			 : 0;
}

static int sweep_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	(void)j;
	(void)end;
	(void)ret_err;
	return 1;
}

static const char paths[] =
#include <storage/lvm/lvm_paths.inc>
	;

static int paths_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_run(
		j, (const char *[]){ "/bin/sh", "-c", paths, "domus-storage", j->lvm->group, NULL },
		LOOK_US, ret_err);
}

static struct lvm_disk *disk_of(struct lvm *l, const char *name)
{
	struct lvm_disk *d;

	vec_each(d, &l->disks)
		if (!strcmp(d->name, name))
			return d;
	d = vec_add(&l->disks);
	STRCPY(d->name, name);
	return d;
}

/* The kernel forgets a path that has been lost for some minutes: it is lost all the same. */
static void judge_disk(struct lvm_job *j, const char *name, unsigned all, unsigned lost)
{
	struct lvm_disk *d = disk_of(j->lvm, name);
	char text[ERR_TEXT_MAX];

	if (all > d->paths)
		d->paths = all;
	lost += d->paths - all;
	if (lost)
		add(j, text, (size_t)snprintf(text, sizeof(text), "%s has lost %u of %u paths", name, lost, d->paths));
}

static int paths_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	static const char none[] = "none of its disks can be read", missing[] = "one of its disks is missing";
	char name[LVM_DISK_SIZE];
	unsigned all, lost;

	(void)ret_err;
	if (!*end->out)
		add(j, none, strlen(none));
	for (const char *line = end->out; *line; line += strcspn(line, "\n"), line += *line == '\n')
		if (!strncmp(line, "[unknown]", strlen("[unknown]")))
			add(j, missing, strlen(missing));
		else if (sscanf(line, "%255s %u %u", name, &all, &lost) == 3)
			judge_disk(j, name, all, lost);
	return 0;
}

static const struct lvm_step devices = { .begin = devices_begin };
static const struct lvm_step sweep = { .begin = sweep_begin,
				       .ended = sweep_ended,
				       .may_fail = true };
static const struct lvm_step look_at_paths = { .begin = paths_begin, .ended = paths_ended };

const struct lvm_step *const lvm_watch[] = { &devices, &sweep, &look_at_paths, NULL };
