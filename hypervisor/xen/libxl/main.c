/* SPDX-License-Identifier: Apache-2.0
 * domus-xen: see hypervisor/xen/status.h. */
#include "real.h"

int main(int argc, char **argv)
{
	struct real real = { 0 };

	return helper_main(&(struct host){ &real_ops, &real }, argc, argv);
}
