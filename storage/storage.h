/* SPDX-License-Identifier: Apache-2.0
 * Storage: pools and the volumes in them, as one node sees them. All asynchronous.
 *
 * The truth about who may use a volume is in the ledger's model. This room gets a ticket and obeys
 * it. */
#ifndef DOMUS_STORAGE_STORAGE_H
#define DOMUS_STORAGE_STORAGE_H

#include "base/child.h"
#include "base/env.h"
#include "base/err.h"
#include "base/hosts.h"
#include "base/table.h"
#include "base/vec.h"

#include <stdint.h>

#define STORAGE_NAME_MAX 64 /* with the zero: [A-Za-z0-9][A-Za-z0-9._-]* */
#define STORAGE_PATH_MAX 1024

enum access_mode {
	ACCESS_DEPORTED, /* nobody; shown to people as "not in use" */
	ACCESS_PRIVATE,  /* one owner */
	ACCESS_SHARED,   /* owner and migration target, or guests that share it */
	ACCESS_MODE_MAX,
	ACCESS_MODE_INVALID = -1
};
TABLE_DECLARE(access_mode, enum access_mode); /* "not-in-use", "private", "shared" */

/* This node's copy of a replicated volume (drbd.h), as the ledger has it. All zero for other volumes. */
struct storage_copy {
	uint32_t port;
	bool stale;
	uint32_t resync_mib; /* MiB/s at which it may be filled; 0: the default */
	uint64_t size;
	char label[48]; /* NODE.REST; only the other copy has the same REST, also among deleted volumes and other clusters */
};

/* How the two copies reach each other. */
struct storage_link {
	char own[HOST_TEXT_MAX], peer[HOST_TEXT_MAX], secret[64];
};

/* The right to use a volume on this node. A plain value. @epoch is the ledger index of the grant;
 * of two tickets the higher epoch wins. Guests that share a volume have one ticket on each node. */
struct ticket {
	char pool[STORAGE_NAME_MAX], volume[STORAGE_NAME_MAX];
	uint32_t node;
	uint64_t epoch;
	enum access_mode mode;
	char stored[8]; /* the volume's format, "raw" or "qcow2": a file of its name with another ending is not it; "": not known */
	bool if_unlocked; /* a map fails with -ETXTBSY while another process has a lock on its file */
	struct storage_copy copy;
};

/* One pool's place. @path: the folder of a `dir` pool (absolute). */
struct pool_conf {
	char name[STORAGE_NAME_MAX];
	char backend[16];
	char path[STORAGE_PATH_MAX];
};

struct volume_info {
	char name[STORAGE_NAME_MAX];
	uint64_t size; /* bytes, as its guest sees it */
	uint64_t used; /* bytes that it takes, its snapshots included; 0: not known */
	char format[8]; /* "qcow2"; "": raw */
	char base[STORAGE_NAME_MAX]; /* of a thin copy: the volume that it needs; "/": a file that is none */
	char label[48];              /* of a replicated volume's copy, as in struct storage_copy; else "" */
};

/* Called exactly once for each call that returned 0, from the loop, never from inside the call.
 * @err->code is 0 on success. */
typedef void storage_done_fn(void *ctx, const struct err *err);
/* @path: what a hypervisor opens. */
typedef void storage_mapped_fn(void *ctx, const struct err *err, const char *path);
/* For qsort and bsearch: by name. */
int volume_info_order(const void *a, const void *b);
typedef void storage_list_fn(void *ctx, const struct err *err, const struct volume_info *volumes,
			     size_t n);

/* What storage does. The numbers stand nowhere but in this process. */
enum storage_op {
	/* volume, size, format, sparse; or a copy: see struct storage_source. -EEXIST if it is there, -ENOSPC if it
	 * does not fit; nothing is left half made */
	STORAGE_CREATE,
	STORAGE_REMOVE, /* volume, wipe: its snapshots go too. -ENOENT if it is gone already */
	STORAGE_LIST,
	STORAGE_MAP,
	STORAGE_UNMAP,
	STORAGE_RESIZE, /* volume, size, sparse: it never shrinks (-EINVAL). One that has the size is done */
	STORAGE_RENAME, /* volume, name: the new one. -EEXIST if another one has it */
	/* volume, name, format (its own): what it holds now is kept. One of that name is what is left of an earlier try: it is replaced. Of a raw one that is in use
	 * only a place is made, which progress tells: its hypervisor copies it there, and COPIED follows */
	STORAGE_SNAPSHOT,
	STORAGE_SNAPSHOT_COPIED, /* volume, name: that place holds all of it, and nobody has it open. Only now it is a snapshot */
	STORAGE_SNAPSHOT_REMOVE, /* volume, name. Gone already: done */
	STORAGE_REVERT,          /* volume, name: it holds again what it did then, its size too. The snapshot stays */
	STORAGE_EXPORT,          /* volume, file, format: an image is made of it, under that name only when it is whole */
	/* volume, size: its image is about to need so many bytes of the pool, or waits for them already. It gets them, and some in advance;
	 * -ENOSPC: not now. Volumes whose space is theirs from the start are done at once */
	STORAGE_ROOM,
	STORAGE_SPACE,
	STORAGE_WATCH,
	STORAGE_IDENTIFY,
	STORAGE_TEND, /* volume, size, copy, link: the copy is set up and seeks the other one. A stale one that is missing is made */
	STORAGE_TOUCH,
	STORAGE_OP_MAX
};

enum storage_wipe {
	WIPE_NOT,
	WIPE_ZERO,    /* overwritten before it goes */
	WIPE_DISCARD, /* the disk is told that it is not needed any more */
	WIPE_MAX
};

/* Where the content of a new volume comes from. All "": there is none. */
struct storage_source {
	char volume[STORAGE_NAME_MAX];   /* of the same pool, which nobody writes meanwhile */
	char snapshot[STORAGE_NAME_MAX]; /* of it; "": as it is now */
	bool thin;                       /* only what differs is kept: the source must never change again */
	bool in_use;                     /* a guest of this node writes @volume after all, but never @snapshot */
	char path[STORAGE_PATH_MAX];     /* a volume of another pool, as it is mapped here */
	uint32_t mib_per_s;              /* at which @path is read; 0: no limit */
	char format[8];                  /* of that, or of @volume: "raw", "qcow2" */
	char file[STORAGE_PATH_MAX];     /* an image, which may be anybody's */
	bool chain;                      /* @file is a backup's: see struct image_conf */
	char sha256[65];                 /* that the file must have; "": any */
};

/* One thing to be done to one volume. Only the fields that its operation names are set. A plain value. */
struct storage_work {
	enum storage_op op;
	char volume[STORAGE_NAME_MAX];
	char stored[8]; /* as in a ticket */
	/* a guest of this node has it open (RESIZE, SNAPSHOT, SNAPSHOT_COPIED, SNAPSHOT_REMOVE), and its hypervisor does its part afterwards */
	bool in_use;
	bool stale_locks; /* a lost node that can no longer write may hold locks on it, or on its source: tools take none */
	uint64_t size;  /* bytes; of an image's copy 0: as large as that is */
	char format[8]; /* "raw", "qcow2"; "": raw. Of an image also others, see image.h */
	bool sparse;    /* space is taken when it is written to */
	char name[STORAGE_NAME_MAX];
	char file[STORAGE_PATH_MAX];
	struct storage_source from;
	enum storage_wipe wipe;
	struct storage_copy copy;
	struct storage_link link;
	bool remains; /* of REMOVE: only what a creation has left half made goes; a whole volume stays (-ENOENT) */
	/*
	 * Of CREATE, and of REMOVE with @remains: a wall time that only this creation has; 0: none. A whole
	 * volume is among the remains if that creation has made it and nobody has used it.
	 */
	uint64_t stamp_us;
};

/* How far it is. @size: of a volume that is made of an image, once that is known; else 0. */
struct storage_progress {
	unsigned per_cent;
	uint64_t size;
	const char *place; /* a file or device for a hypervisor to copy the volume to, see SNAPSHOT; else NULL. Valid during the call */
};
typedef void storage_progress_fn(void *arg, const struct storage_progress *p);

/* Of the pool's place, in bytes, whoever uses it. */
struct storage_space {
	uint64_t total, free;
};
typedef void storage_space_fn(void *ctx, const struct err *err, const struct storage_space *space);

/* Something that is amiss with a pool on this node, as a sentence for people. The same thing has the same text each time. */
struct storage_finding {
	char text[ERR_TEXT_MAX];
};
typedef void storage_watch_fn(void *ctx, const struct err *err, const struct storage_finding *findings, size_t n);

#define STORAGE_IDENTITY_MAX 128

/* What tells that a place is a pool's, whatever name it was reached by: a file that a pool has left in its folder, or a volume group's UUID. */
struct storage_mark {
	char identity[STORAGE_IDENTITY_MAX]; /* "": it cannot be read */
	char where[STORAGE_PATH_MAX];        /* that file; "": there is none */
	/* Of storage_identify: equal on nodes that find this very folder or group. 0: that cannot be told. */
	uint32_t site;
};
typedef void storage_marks_fn(void *ctx, const struct err *err, const struct storage_mark *marks, size_t n);

/* What a backend is stands in backend.h. */
struct storage_backend;
extern const struct storage_backend storage_dir;
/* Disks of servers in the network, which QEMU opens itself. @shared of the iSCSI one: the path of domus-luns, which tells them from others; or NULL. */
extern const struct storage_backend storage_nbd, storage_iscsi;
/* In memory, with faults; storage_world_backend (storage/sim.h) makes one that has a world. */
extern const struct storage_backend storage_sim;

/*
 * The cluster's lock of a pool: who holds it may change what all nodes have in common there, as a volume group's metadata. It does not
 * pass to another node by time, only when it is given back, or with the proof that its holder's life is over. @generation: of this
 * holding; the next one's is higher.
 *
 * take: 0, and @done once it is held here, or cannot be any more; or a negative errno. Who takes what this node holds shares it.
 * holds: whether that is still so. To be asked before each change.
 * give: for each take that ended well, after the last tool that could write has ended.
 * forget: @done with this @arg will not be called; whatever came of the take is given back.
 */
typedef void storage_locked_fn(void *arg, const struct err *err, uint64_t generation);
struct storage_lock_ops {
	int (*take)(void *ctx, const char *pool, storage_locked_fn *done, void *arg, struct err *ret_err);
	bool (*holds)(void *ctx, const char *pool, uint64_t generation);
	void (*give)(void *ctx, const char *pool, uint64_t generation);
	void (*forget)(void *ctx, const void *arg);
};
struct storage_locks {
	const struct storage_lock_ops *ops; /* NULL: this node is alone, and takes what it needs */
	void *ctx;
};

/*
 * A node's storage: its pools by name. @backends ends with NULL and outlives it. @env and @children
 * are copied; @children may be NULL if no backend starts a program.
 */
struct storage;
struct storage *storage_new(const struct env *env, const struct children *children,
			    const struct storage_backend *const *backends);
/*
 * Which lives of nodes may write to shared disks: for pools that can keep others out. A key begins with the byte 0xd5, is never used for another life,
 * and its last forty bits are not lower than those of any earlier life. @revision: another one for each change of @keys; 0: nothing is known, and nobody may
 * begin to write. @own is among @keys.
 */
struct storage_lives {
	uint64_t revision;
	uint64_t newest; /* lives whose last forty bits are higher are not over, but unknown here yet */
	uint64_t own;
	const uint64_t *keys; /* the caller's, until the next call, or the storage's end */
	size_t n;
};
void storage_set_lives(struct storage *s, const struct storage_lives *lives);
/* Before the first work at a pool that needs them. */
void storage_set_locks(struct storage *s, const struct storage_locks *locks);
/* Before the first pool. @dir: what this node has to show to servers (secrets.h); it outlives the storage. */
void storage_set_secrets(struct storage *s, const char *dir);
/* Running calls are cancelled; their done functions are not called. */
void storage_free(struct storage *s);

/*
 * Adds a pool, or changes its place while none of its volumes is mapped and no call on it is
 * running (-EBUSY otherwise). -EINVAL for an unknown backend or a bad path.
 */
int storage_pool(struct storage *s, const struct pool_conf *conf, struct err *ret_err);
/*
 * Whether this node sees a pool's place, for one that is yet to be made: it is listed. What is wrong
 * with it comes by @done, or at once (as storage_pool). cancel: @done with this @arg will not be
 * called.
 */
int storage_look(struct storage *s, const struct pool_conf *conf, storage_done_fn *done, void *arg,
		 struct err *ret_err);
/* The same, and its marks, with those of folders around it: one that lies in another pool's, or holds one, is no place for a pool. */
int storage_look_marks(struct storage *s, const struct pool_conf *conf, storage_marks_fn *done, void *arg, struct err *ret_err);
/* The same, and what is in it. */
int storage_look_list(struct storage *s, const struct pool_conf *conf, storage_list_fn *done, void *arg, struct err *ret_err);
void storage_look_cancel(struct storage *s, const void *arg);
/* Running calls end as usual; what was mapped stays open in whoever opened it, but is no longer
 * known here. */
void storage_pool_forget(struct storage *s, const char *name);

/*
 * Does @work to a volume of @pool. -EBUSY while it is mapped here, unless the work says so, or another call is at it.
 * @progress may be NULL.
 */
int storage_work(struct storage *s, const char *pool, const struct storage_work *work, storage_progress_fn *progress,
		 storage_done_fn *done, void *arg, struct err *ret_err);
/* Gives up the work with this @arg, if it can be given up; @done comes in any case. */
void storage_cancel(struct storage *s, const void *arg);
int storage_space(struct storage *s, const char *pool, storage_space_fn *done, void *arg, struct err *ret_err);
/*
 * Looks for what nobody has ordered, and for disks that are about to be lost. -ENOTSUP: of this kind of pool nothing can be found.
 * A directory has no findings. Its @done gets -ETIMEDOUT, -EROFS, -EACCES, -ESTALE, -EPERM if other accounts cannot be kept out,
 * -EREMCHG if it was stale and has been mounted anew, or another error.
 */
int storage_watch(struct storage *s, const char *pool, storage_watch_fn *done, void *arg, struct err *ret_err);
/*
 * For volumes that are in use, here or elsewhere: has an NFS server recall other nodes' delegations of them, and opens their modes where
 * trims need that. @files: NAME.FORMAT of each, with blanks between; copied. No other call waits for this one. -ENOTSUP: it is no directory.
 */
int storage_touch(struct storage *s, const char *pool, const char *files, storage_done_fn *done, void *arg, struct err *ret_err);
/*
 * Tells the mark of a pool's place. A folder without one, or with the mark @instead (NULL: none), gets @ours first; several nodes may do that
 * at the same time, and the first one's stands. -ENOTSUP: of this kind of pool nothing can be told.
 *
 * With STORAGE_IF_USED for @instead, a directory without a mark gets one only if it holds a volume or the file POOL_MARK_ACCEPT. Else it
 * may be a bare mount point, and @done gets -ENOMEDIUM.
 */
#define STORAGE_IF_USED "?"
int storage_identify(struct storage *s, const char *pool, const char *ours, const char *instead, storage_marks_fn *done, void *arg,
		     struct err *ret_err);
/* Takes the mark @identity away from the folder of a pool that is about to be forgotten, and again after a running
 * storage_identify, which may still write it. Nobody waits for that. */
void storage_unmark(struct storage *s, const char *pool, const char *identity);
int storage_list(struct storage *s, const char *pool, storage_list_fn *done, void *arg,
		 struct err *ret_err);

/*
 * Maps a volume under @ticket. -ESTALE when a newer epoch of this volume has been seen on this
 * node, -EBUSY when it is mapped under another ticket that excludes it. Asked twice with the same
 * ticket it answers the same path. unmap with an older epoch than the mapped one is -ESTALE; of
 * what this agent has not mapped it goes to the backend all the same (an earlier agent may have).
 */
int storage_map(struct storage *s, const struct ticket *ticket, storage_mapped_fn *done, void *arg,
		struct err *ret_err);
int storage_unmap(struct storage *s, const struct ticket *ticket, storage_done_fn *done, void *arg,
		  struct err *ret_err);
/*
 * What this node holds of a volume: the ticket, or NULL, also while a call that may change it is
 * under way. Valid until the next call.
 */
const struct ticket *storage_held(const struct storage *s, const char *pool, const char *volume);
bool storage_name_ok(const char *name);

#endif
