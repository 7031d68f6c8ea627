/* SPDX-License-Identifier: Apache-2.0
 * The names of the accelerators. */
#include "accelerator.h"

static const char *const accel_names[ACCEL_MAX] = {
	[ACCEL_AUTO] = "auto",
	[ACCEL_KVM] = "kvm",
	[ACCEL_TCG] = "tcg",
};
TABLE_DEFINE(accel, enum accel, ACCEL_MAX);
