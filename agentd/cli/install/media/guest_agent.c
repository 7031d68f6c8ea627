/* SPDX-License-Identifier: Apache-2.0
 * The script that installs the QEMU guest agent in a cloud image. make turns it into a string. */
#include "guest_agent.h"

const char guest_agent_installer[] =
#include <agentd/cli/install/media/guest_agent.inc>
	;
