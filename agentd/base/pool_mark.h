/* SPDX-License-Identifier: Apache-2.0
 * The hidden files in a pool's directory that both the agent and the command line know. */
#ifndef DOMUS_BASE_POOL_MARK_H
#define DOMUS_BASE_POOL_MARK_H

/* Says which pool the directory is. Only agents write it. */
#define POOL_MARK        ".domus-pool"
/* An empty file that lets the agent mark an empty directory. The agent removes it then. */
#define POOL_MARK_ACCEPT POOL_MARK ".accept"

#endif
