/* SPDX-License-Identifier: Apache-2.0
 * What is known of a node's watchdog, and when it may be tested (rule G7). Pure.
 *
 * In a test domus-guardd stops feeding, and the agent reports with each tick how long the host has lived
 * since. The node's next life ends the test with the last of these times. @name is the name of a driver. */
#ifndef DOMUS_POLICY_WATCHDOG_H
#define DOMUS_POLICY_WATCHDOG_H

#include "base/err.h"
#include "policy/text.h"

#define WATCHDOG_TIMEOUT_MAX_S 3600
#define WATCHDOG_FAILED_TEXT \
	"its watchdog did not reset the host in a test: fix it, then run `domus guard test` again"

static inline bool watchdog_is_in_test(const struct node *n)
{
	return n->watchdog.running.index != 0;
}

/* The last test with a result was one of that watchdog, and the host was reset, or was not. */
bool watchdog_has_passed(const struct node *n, const char *name);
bool watchdog_has_failed(const struct node *n, const char *name);

/* The time from the last feed to the reset that @run has shown, at most. */
uint32_t watchdog_measured_ms(const struct watchdog_run *run);
/* The same time as others have to assume it for these terms: twice the timeout until it is measured. */
uint32_t watchdog_bite_ms(const struct node *n, const struct guard_terms *t);
/* A host that lives so long after the last feed has failed the test. */
uint32_t watchdog_patience_ms(uint32_t timeout_s);

/* 0 if a test of @n may begin; else -EBUSY or -EINVAL, with the reason. */
int watchdog_check_test(const struct model *m, const struct node *n, struct err *ret_err);

#endif
