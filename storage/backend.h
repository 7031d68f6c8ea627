/* SPDX-License-Identifier: Apache-2.0
 * What a kind of pool has to be able to do: dir.c's files, lvm's logical volumes, the simulator's. */
#ifndef DOMUS_STORAGE_BACKEND_H
#define DOMUS_STORAGE_BACKEND_H

#include "storage.h"

#include <inttypes.h>
#include <stdio.h>

/* Whom a call tells how it ended; which of them, its operation says. */
union storage_told {
	storage_done_fn *done;
	storage_mapped_fn *mapped;
	storage_list_fn *list;
	storage_space_fn *space;
	storage_watch_fn *watch;
	storage_marks_fn *marks;
};

/* What makes the name of a temporary file a call's alone. */
struct storage_salt {
	char text[17];
};

static inline struct storage_salt storage_salt(const struct env *env)
{
	struct storage_salt ret;
	uint64_t number;

	env_random(env, &number, sizeof(number));
	snprintf(ret.text, sizeof(ret.text), "%016" PRIx64, number);
	return ret;
}

/* What a node's storage lives on. Its backends keep the pointer: the locks may come later than their pools. */
struct storage_site {
	struct env env;
	const struct children *children;
	struct storage_locks locks;
	struct storage_lives lives;
	const char *secrets; /* the folder of secrets.h, or NULL */
};

/*
 * @ctx is what open gave. Names are checked before they come here, and one volume is never worked at
 * twice at a time on this node. Each call that returns 0 ends with one @done, later, from the loop.
 * close cancels what runs without calling its done functions, unmaps nothing, and may be called
 * from inside a done.
 *
 * work: what its operation means is told with enum storage_op. The agent that began it may have died, and
 * another one, here or elsewhere, does it again from the start: so each must be able to find itself half done or done.
 * @progress may be called from the loop until @done is.
 *
 * cancel: of the work that was begun with @arg: it ends as soon as nothing is left half done, with -ECANCELED, or
 * as it would have when it is too late. Only what is new (CREATE), a copy (EXPORT, SNAPSHOT of a raw volume), or waits for more room (ROOM) is given
 * up, and whatever waits for its pool's lock, now or later.
 *
 * list: of a pool whose changes need its lock, it ends after whatever tools of an earlier agent of this node may still change there:
 * then that lock is given back.
 *
 * shut: nobody knows any more whether this node may write (the site's lives are forgotten): what would give it the right to ends before this returns.
 *
 * map: readable and, unless deported, writable at the returned path. unmap: what is not mapped is no error.
 */
struct storage_backend {
	const char *name;
	void *shared; /* what all its pools share: the simulator's world, else NULL; not owned */
	int (*open)(void *shared, const struct pool_conf *conf, const struct storage_site *site, void **ret_ctx, struct err *ret_err);
	void (*close)(void *ctx);
	int (*work)(void *ctx, const struct storage_work *work, storage_progress_fn *progress,
		    storage_done_fn *done, void *arg, struct err *ret_err);
	void (*cancel)(void *ctx, const void *arg);
	int (*list)(void *ctx, storage_list_fn *done, void *arg, struct err *ret_err);
	int (*space)(void *ctx, storage_space_fn *done, void *arg, struct err *ret_err);
	int (*watch)(void *ctx, storage_watch_fn *done, void *arg, struct err *ret_err); /* NULL: it finds nothing */
	int (*touch)(void *ctx, const char *files, storage_done_fn *done, void *arg, struct err *ret_err); /* NULL: it has no files */
	/*
	 * As storage_identify; with @ours NULL nothing is written, and folders around it count too, unless @instead is given: that mark goes.
	 * NULL: nothing can be told
	 */
	int (*identify)(void *ctx, const char *ours, const char *instead, storage_marks_fn *done, void *arg, struct err *ret_err);
	void (*shut)(void *ctx); /* NULL: there is nothing of the kind */
	int (*map)(void *ctx, const struct ticket *ticket, storage_mapped_fn *done, void *arg,
		   struct err *ret_err);
	int (*unmap)(void *ctx, const struct ticket *ticket, storage_done_fn *done, void *arg,
		     struct err *ret_err);
};

#endif
