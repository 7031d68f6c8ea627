/* SPDX-License-Identifier: Apache-2.0
 * The part of `domus cluster timing` that changes corosync.conf on all hosts. */
#include "ring.h"
#include "setup.h"

#include "policy/timing.h"

#include <unistd.h>

#define BY_HAND "set the token to %u ms there, and add --keep-token here"

/* Steady leaves a longer token as it is: a person or a slow link has asked for it. */
static unsigned token_for(const struct conf *c, enum profile profile)
{
	unsigned token_ms = timing_of(profile)->token_ms;

	return profile == PROFILE_STEADY ? MAX(token_ms, conf_token_ms(c)) : token_ms;
}

/* An empty change shows whether each host would take one. */
static int try_hosts(const struct conf *c, struct err *ret_err)
{
	json_auto_t *nothing = conf_change_out(&(struct conf_change){ .node.name = "" });

	return ring_tell(c, 0, nothing, ret_err);
}

/* The hosts are told even if this file is right: an earlier run may have ended before the reload. */
int token_follow(const char *name, bool dry_run, struct err *ret_err)
{
	enum profile profile = profile_parse(name);
	struct conf_change change;
	const char *owner;
	struct conf c;

	if (profile == PROFILE_INVALID)
		return err_set(ret_err, -EINVAL, "the timing profiles are steady and fast");
	if (geteuid() != 0)
		return err_set(ret_err, -EACCES, "only root can change corosync's token");
	if (ring_read(&c, ret_err) < 0)
		return ret_err->code;
	change = conf_token_change(&c, token_for(&c, profile));
	owner = ring_owner(&c);
	if (change.token_ms == conf_token_ms(&c) && (owner || change.token_ms > CONF_TOKEN_MAX_MS))
		return 0;
	if (owner)
		return err_set(ret_err, -EPERM, "%s manages corosync.conf; " BY_HAND, owner,
			       change.token_ms);
	if (ring_check_complete(&c, 0, ret_err) < 0)
		return ret_err->code;
	if (dry_run)
		return try_hosts(&c, ret_err);
	return ring_lock(ret_err) ?: ring_change(&c, &change, ret_err);
}
