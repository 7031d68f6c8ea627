/* SPDX-License-Identifier: Apache-2.0
 * Tries in a directory what backups do with their files, before it becomes a repository. */
#ifndef DOMUS_BACKUP_TRIAL_H
#define DOMUS_BACKUP_TRIAL_H

#include "base/err.h"

/*
 * @root is a borrowed descriptor of the directory @path, and @salt makes the trial's names unique.
 * @is_new: it is no repository yet, and so also has to keep other accounts from new files.
 * Returns 0, or -EIO with the step and the likely setting. Blocks, and removes what it has created.
 */
int trial_run(int root, const char *path, const char *salt, bool is_new, struct err *ret_err);

#endif
