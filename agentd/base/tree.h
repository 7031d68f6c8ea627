/* SPDX-License-Identifier: Apache-2.0
 * Removes a directory with all that it holds. */
#ifndef DOMUS_BASE_TREE_H
#define DOMUS_BASE_TREE_H

/* Follows no symbolic link, and skips what it cannot remove. Blocks. */
void tree_remove(const char *path);

#endif
