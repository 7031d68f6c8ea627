/* SPDX-License-Identifier: Apache-2.0
 * Where pools are: whether a place is a pool's already, under whatever name it is reached. Pure.
 *
 * A place has an identity. A folder's is "CLUSTER:INDEX", the index at which its pool was made: it stands in a file in the folder (storage/dir_scripts.h),
 * so all nodes write the same there, each into its own folder where the folders are local. A volume group has its UUID, and an iSCSI target those of its disks. The ledger keeps what is known (CMD_POOL_KNOWN), since a
 * cluster that is born of an export has another id. */
#ifndef DOMUS_EXEC_PLACE_H
#define DOMUS_EXEC_PLACE_H

#include "policy/model.h"
#include "storage/storage.h"

/* What a folder of the pool is to say of itself. */
void place_identity(const struct id *cluster, const struct pool *p,
		    char ret[static STORAGE_IDENTITY_MAX]);

/*
 * Whether a folder of pool @p that says @found can be told anew: that was left by a pool of this cluster which is gone. One of a later index may be a pool that this
 * node has not heard of yet.
 */
bool place_is_left(const struct model *m, const struct id *cluster, const struct pool *p,
		   const char *found);

/*
 * Whether an empty directory without a mark may be a bare mount point on node @n, and so must not become pool @p: the node has
 * found the pool before, or several nodes share it. The first look of a node that was there when the pool was created is exempt.
 */
bool place_expects_mark(const struct model *m, const struct pool *p, const struct node *n);

/*
 * Whether a pool may be made at @conf, whose place has @marks: 0, or -EEXIST with a sentence that says what to do. A pool of the same name does not
 * count: whoever asks twice for the same gets it.
 */
int place_check(const struct model *m, const struct id *cluster, const struct pool_conf *conf,
		const struct storage_mark *marks, size_t n, struct err *ret_err);

#endif
