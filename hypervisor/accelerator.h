/* SPDX-License-Identifier: Apache-2.0
 * What runs a guest's instructions: the CPU, or an emulator. */
#ifndef DOMUS_HYPERVISOR_ACCELERATOR_H
#define DOMUS_HYPERVISOR_ACCELERATOR_H

#include "base/table.h"

enum accel { ACCEL_AUTO, ACCEL_KVM, ACCEL_TCG, ACCEL_MAX, ACCEL_INVALID = -1 };
TABLE_DECLARE(accel, enum accel); /* "auto", "kvm", "tcg" */

#endif
