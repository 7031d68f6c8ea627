/* SPDX-License-Identifier: Apache-2.0
 * Issues certificates, each for a new P-256 key. Both return 0 or -EIO; chain_clear @ret in any
 * case. */
#ifndef DOMUS_CERTIFY_ISSUE_H
#define DOMUS_CERTIFY_ISSUE_H

#include "chain.h"

#define AUTHORITY_DAYS 3650
#define NODE_DAYS      365

int issue_authority(const char *cluster, time_t now, struct chain *ret, struct err *ret_err);
/* @names: an array of host names and addresses, the first of which is the subject. */
int issue_node(const struct chain *authority, const json_t *names, time_t now, struct chain *ret,
	       struct err *ret_err);

#endif
