/* SPDX-License-Identifier: Apache-2.0
 * The MAC addresses of guests: on one bridge each belongs to one guest. */
#ifndef DOMUS_POLICY_NIC_H
#define DOMUS_POLICY_NIC_H

#include "base/err.h"
#include "policy/model.h"

struct nic {
	char bridge[MODEL_NAME_MAX];
	char mac[MODEL_NAME_MAX]; /* in lower case */
	const char *rest;         /* private: where the walk goes on */
};

/* Steps to the guest's next NIC; @nic is all zero at first. False: the guest has no further one. */
bool nic_next(const struct guest *g, struct nic *nic);

/*
 * Returns 0, or -EEXIST if the definition @def takes an address that another guest has on that
 * bridge. A guest may keep an address that it has already: the first release let guests share one.
 */
int nic_check(const struct model *m, const struct guest *def, struct err *ret_err);

#endif
