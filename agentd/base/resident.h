/* SPDX-License-Identifier: Apache-2.0
 * Keeps a daemon in memory and alive while its host is short of memory or its disk stalls. */
#ifndef DOMUS_BASE_RESIDENT_H
#define DOMUS_BASE_RESIDENT_H

/*
 * Locks the program, and every other page from its first use on. False: this process may lock only a
 * limited amount, and has locked nothing. Blocks while it reads the program from disk.
 */
bool resident_lock(void);
/* The OOM killer spares this process and, unless they call resident_expose, its children. */
bool resident_protect(void);
/* Takes that back, if this process has it. Safe between fork and exec, also without a heap. */
void resident_expose(void);

#endif
