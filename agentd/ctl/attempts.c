/* SPDX-License-Identifier: Apache-2.0
 * Leaky buckets: each attempt is a debt that time pays off. */
#include "attempts.h"

#include "base/mem.h"

#include <arpa/inet.h>
#include <string.h>

#define PREFIX_BYTES 8

/* One IPv6 client has a whole /64. */
static const char *network_of(const char *from, char ret[static INET6_ADDRSTRLEN])
{
	struct in6_addr a;

	if (inet_pton(AF_INET6, from, &a) != 1 || IN6_IS_ADDR_V4MAPPED(&a))
		return from;
	memset(a.s6_addr + PREFIX_BYTES, 0, sizeof(a.s6_addr) - PREFIX_BYTES);
	return inet_ntop(AF_INET6, &a, ret, INET6_ADDRSTRLEN);
}

static struct debtor *find(const debtors *all, const char *name)
{
	struct debtor *d;

	vec_each(d, all)
		if (!strcmp(d->name, name))
			return d;
	return NULL;
}

static int64_t debt_us(const struct debtor *d, struct mono now)
{
	return d && mono_diff_us(d->free_at, now) > 0 ? mono_diff_us(d->free_at, now) : 0;
}

/* The smallest debt gives way, so a flood of other names does not free the one being guessed. */
static struct debtor *add(debtors *all, const char *name, struct mono now)
{
	struct debtor *d, *least = NULL;

	vec_each(d, all)
		if (!least || debt_us(d, now) < debt_us(least, now))
			least = d;
	if (!least || (debt_us(least, now) && all->n < ATTEMPTS_DEBTORS_MAX))
		least = vec_add(all);
	*least = (struct debtor){ .free_at = now };
	STRCPY(least->name, name);
	return least;
}

static void charge(debtors *all, const char *name, int64_t us, struct mono now)
{
	struct debtor *d;

	if (!*name)
		return;
	d = find(all, name) ?: add(all, name, now);
	d->free_at = mono_add(now, debt_us(d, now) + us);
}

int64_t attempts_wait_us(const struct attempts *a, const char *user, const char *from,
			 struct mono now)
{
	char network[INET6_ADDRSTRLEN];
	int64_t of_user =
		debt_us(find(&a->users, user), now) - (ATTEMPTS_OF_USER - 1) * ATTEMPT_OF_USER_US;
	int64_t of_address = debt_us(find(&a->addresses, network_of(from, network)), now) -
			     (ATTEMPTS_OF_ADDRESS - 1) * ATTEMPT_OF_ADDRESS_US;
	int64_t longer = of_user > of_address ? of_user : of_address;

	return longer > 0 ? longer : 0;
}

void attempts_count(struct attempts *a, const char *user, const char *from, int n, struct mono now)
{
	char network[INET6_ADDRSTRLEN];

	charge(&a->users, user, n * ATTEMPT_OF_USER_US, now);
	charge(&a->addresses, network_of(from, network), n * ATTEMPT_OF_ADDRESS_US, now);
}

void attempts_free(struct attempts *a)
{
	vec_free(&a->users);
	vec_free(&a->addresses);
}
