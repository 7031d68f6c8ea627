/* SPDX-License-Identifier: Apache-2.0
 * What lvm.c and the steps of the `lvm` backend share: a job, and what it consists of. Private to storage/. */
#ifndef DOMUS_STORAGE_LVM_PRIV_H
#define DOMUS_STORAGE_LVM_PRIV_H

#include "dm_client.h"
#include "lvm_config.h"
#include "lvm_look.h"
#include "lvm_report.h"
#include "storage/backend.h"
#include "storage/image/image.h"

#include "base/mem.h"

/* A thin copy that is mapped here, and a volume that it needs for that. */
struct lvm_base {
	char volume[STORAGE_NAME_MAX], base[STORAGE_NAME_MAX];
};

#define LVM_DISK_SIZE 256
/* A disk of the group, and the most paths that this agent has seen of it. */
struct lvm_disk {
	char name[LVM_DISK_SIZE];
	unsigned paths;
};

struct lvm {
	const struct storage_site *site;
	struct dm_client *dm;
	struct lvm_look *look; /* at the whole group */
	char pool[STORAGE_NAME_MAX];
	char group[STORAGE_NAME_MAX];
	bool reserves;	  /* its disks take writes only from who has a key there */
	uint64_t guarded; /* for this revision of the lives that may write; 0: not yet */
	bool locked; /* the group is lvmlockd's, as was seen last */
	bool seen;   /* that was looked at */
	VEC(struct lvm_job *) jobs;
	VEC(struct lvm_base) bases;
	VEC(struct lvm_name) mapped; /* by this agent, under tickets or for a hypervisor's copy */
	VEC(struct lvm_disk) disks;
};

struct lvm_job;

/* Which of a job's volumes a step is about. */
enum lvm_which {
	LVM_SELF,  /* the volume that the work names */
	LVM_OTHER, /* what it is copied from or to, or is to be called */
	LVM_MADE, /* whichever of them the job has made; a step about it is left out when that is none */
	LVM_PARTS = LVM_MADE /* so many are there */
};

/*
 * One thing that a job does. begin: LVM_WAIT when something runs now that ends this step, 0 when there was nothing to do,
 * LVM_OVER when there is nothing left for the whole job either, else a negative errno. ended judges what ended well (NULL: that is all; @end is NULL
 * unless it was a child): 0 for the next step, n to go back to the one n - 1 before, or a negative errno.
 */
struct lvm_step {
	int (*begin)(struct lvm_job *j, struct err *ret_err);
	int (*ended)(struct lvm_job *j, const struct child_end *end, struct err *ret_err);
	enum lvm_which which;
	/* the group's metadata, under the cluster's lock of the pool: begin is called again when that is there */
	bool writes;
	bool slow;     /* it writes data, and may be ended in the middle when the job is given up */
	bool may_fail; /* the job goes on all the same */
	bool unmaps;   /* begin is called again while a device that the job has mapped is open */
};
#define LVM_WAIT 1
#define LVM_OVER 2

struct lvm_part {
	char name[LVM_NAME_SIZE];
	bool there;  /* when it was looked for last; then @found is set */
	bool mapped; /* for this job alone */
	bool swept;  /* what an earlier agent may have left mapped is not */
	struct lvm_volume found;
};

/*
 * Steps are done one after the other. Every plan can be begun anew after its agent died at any place, here or on another node:
 * the steps look at what is there first. A child of the dead agent may still run: lvm's own lock of the group makes the
 * next lvm wait for it, and cutting a device off ends whatever writes to it.
 */
struct lvm_job {
	struct lvm *lvm;
	struct storage_work work;
	struct ticket ticket;               /* of map and unmap */
	const struct lvm_step *const *step; /* the one that is done now; *step is NULL at the end */
	struct lvm_part parts[LVM_PARTS], *on; /* @on: what the step that is done now is about */
	VEC(struct lvm_part) chain; /* what a thin copy among them needs, the nearest first */
	size_t chained;             /* so many of these are mapped, or unmapped */
	struct child *child;
	const json_t *report; /* see lvm_ask */
	struct image *image; /* that it is made of */
	char scratch[64];    /* a file that may have been made for that; "" */
	struct storage_salt salt; /* of an export */
	bool asks_lock, has_lock;
	uint64_t generation; /* of the lock, if it is held */
	struct env_timer *soon;
	unsigned retries; /* of the current step */
	uint64_t guards; /* the revision of lives that is being seen to */
	uint64_t need;         /* bytes that a new image takes in the group */
	uint64_t at;           /* sectors: what is being cleared begins here; 0 at first */
	struct lvm_part *made; /* goes if this fails */
	bool undoing, cancelled;
	bool unwanted; /* it waits for no lock any more */
	bool tells; /* it is lvm_tell: these take turns */
	struct mono due; /* when it may tell */
	struct err result; /* while undoing: why */
	unsigned per_cent; /* the last that was told */
	struct storage_space space;
	struct storage_mark mark;
	lvm_infos infos;
	VEC(struct storage_finding) findings;
	VEC(struct lvm_name) left; /* what nobody needs, and is still to be unmapped */
	union storage_told fn; /* .done may be NULL */
	storage_progress_fn *progress;
	void *arg;
};

/* Starts a child for this step; returns LVM_WAIT or a negative errno. @words end with NULL. */
int lvm_run(struct lvm_job *j, const char *const *words, int64_t deadline_us, struct err *ret_err);
/* Runs lvm with the options that all commands have, and @words. */
int lvm_change(struct lvm_job *j, const char *command, const char *const *words,
	       struct err *ret_err);
#define LVM_ARGS_MAX 32
/* The same for an order to device-mapper about the volume @name. */
int lvm_device(struct lvm_job *j, enum dm_verb verb, const char *name, const char *uuid,
	       const char *table, struct err *ret_err);
/* The same for a report of the whole group, that others may have asked for too: it is in j->report while the step's end is judged. */
int lvm_ask(struct lvm_job *j);
struct lvm_look *lvm_look_of(const struct lvm *l);
/* What this step waited for has come: 0, or an error. The last thing that is done with @j. */
void lvm_went(struct lvm_job *j, const struct err *err);
void lvm_progress(struct lvm_job *j, const struct storage_progress *p);
/* What is mapped for longer than a job lasts is left alone by lvm_watch. */
void lvm_note_mapped(struct lvm *l, const char *name, bool mapped);

/* What is done for each operation; NULL: it cannot be done. */
extern const struct lvm_step *const *const lvm_plans[STORAGE_OP_MAX];
/* What is done when one of them fails. */
extern const struct lvm_step *const lvm_undo[];
/* lvm_watch.c: what is amiss. */
extern const struct lvm_step *const lvm_watch[];
/* After a volume was mapped: its tags tell by whom. */
extern const struct lvm_step *const lvm_tell[];

/* /dev/domus/POOL/NAME */
void lvm_link(const struct lvm *l, const char *name, char ret[static STORAGE_PATH_MAX]);
/* Its space is taken bit by bit, as its guest writes; else it is raw. */
bool lvm_is_image(const struct lvm_part *p);
/* It is there, but not all of it may be its own yet; one that is half grown has all that it had. */
bool lvm_half_made(const struct lvm_part *p);
/* Whether the work copies what another volume holds; not so of thin copies. */
bool lvm_copies(const struct lvm_job *j);
/* All that an image of @size bytes can take, but for snapshots. */
uint64_t lvm_image_full(uint64_t size);

/* Looks for the volume that the step is about. */
int lvm_find_begin(struct lvm_job *j, struct err *ret_err);
int lvm_find_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err);

/* lvm_devices.c: what is mapped, and unmapped, for a job or a ticket. */
extern const struct lvm_step lvm_chain, lvm_chain_map, lvm_chain_unmap;
extern const struct lvm_step lvm_claim, lvm_claim_other, lvm_release, lvm_release_other;
extern const struct lvm_step lvm_map, lvm_map_all, lvm_map_other, lvm_map_all_other;
extern const struct lvm_step lvm_unmap, lvm_unmap_other, lvm_leave, lvm_leave_other, lvm_cut,
	lvm_cut_left, lvm_cut_left_other, lvm_cut_made;

/* lvm_guard.c: before anything is written or used. */
extern const struct lvm_step lvm_guard;

/* lvm_data.c: what volumes hold. */
extern const struct lvm_step lvm_open_image, lvm_measure, lvm_format, lvm_copy, lvm_write_image,
	lvm_zero, lvm_wipe, lvm_wipe_other;
extern const struct lvm_step lvm_check_keep, lvm_place, lvm_settle, lvm_keep, lvm_forget, lvm_revert, lvm_read_size,
	lvm_resize, lvm_export, lvm_unexport;

#endif
