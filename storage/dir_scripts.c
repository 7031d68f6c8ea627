/* SPDX-License-Identifier: Apache-2.0
 * The text of dir.sh, and its step for each operation. */
#include "dir_scripts.h"

const char dir_script[] =
#include <storage/dir.inc>
	;

const char *const dir_steps[STORAGE_OP_MAX] = {
	[STORAGE_CREATE] = "create",
	[STORAGE_REMOVE] = "remove",
	[STORAGE_LIST] = "list",
	[STORAGE_MAP] = "map",
	[STORAGE_RESIZE] = "resize",
	[STORAGE_RENAME] = "rename",
	[STORAGE_SNAPSHOT] = "snapshot",
	[STORAGE_SNAPSHOT_COPIED] = "snapshot_copied",
	[STORAGE_SNAPSHOT_REMOVE] = "snapshot_remove",
	[STORAGE_REVERT] = "revert",
	[STORAGE_EXPORT] = "export",
	[STORAGE_ROOM] = "room",
	[STORAGE_SPACE] = "space",
	[STORAGE_WATCH] = "watch",
	[STORAGE_IDENTIFY] = "identify",
	[STORAGE_TOUCH] = "touch",
};
