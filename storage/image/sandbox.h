/* SPDX-License-Identifier: Apache-2.0
 * The system calls that a tool may not make which reads hostile files. Private to storage/. */
#ifndef DOMUS_STORAGE_SANDBOX_H
#define DOMUS_STORAGE_SANDBOX_H

/* A file in memory with the filter, as bwrap's --seccomp wants it; the caller closes it. @network: it may connect. -1: there is none. */
int sandbox_filter(bool network);

#endif
