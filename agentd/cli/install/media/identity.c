/* SPDX-License-Identifier: Apache-2.0
 * The script that lets copies of a guest renew their identity. make turns it into a string. */
#include "identity.h"

const char identity_installer[] =
#include <agentd/cli/install/media/identity.inc>
	;
