/* SPDX-License-Identifier: Apache-2.0
 * Limits failed logins on one node, for each user name and each client address. Its memory is
 * bounded. A @user or a @from that is "" is not counted. */
#ifndef DOMUS_CTL_ATTEMPTS_H
#define DOMUS_CTL_ATTEMPTS_H

#include "base/mono.h"
#include "base/vec.h"

/* So many at once, and then one for each interval. */
#define ATTEMPTS_OF_USER      10
#define ATTEMPT_OF_USER_US    (60 * US_PER_S)
#define ATTEMPTS_OF_ADDRESS   30
#define ATTEMPT_OF_ADDRESS_US (10 * US_PER_S)
#define ATTEMPTS_DEBTORS_MAX  4096 /* of each kind */

struct debtor {
	char name[64];
	struct mono free_at; /* when all its attempts are forgotten */
};
typedef VEC(struct debtor) debtors;

/* Zero-initialised is empty. The members are private. */
struct attempts {
	debtors users, addresses;
};

/* How long the next attempt has to wait; 0: not at all. */
int64_t attempts_wait_us(const struct attempts *a, const char *user, const char *from,
			 struct mono now);
/* @n: 1 for an attempt, or -1 to take back one that has succeeded. */
void attempts_count(struct attempts *a, const char *user, const char *from, int n, struct mono now);
void attempts_free(struct attempts *a);

#endif
