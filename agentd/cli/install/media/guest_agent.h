/* SPDX-License-Identifier: Apache-2.0
 * The script that installs the QEMU guest agent in a cloud image. */
#ifndef DOMUS_MEDIA_GUEST_AGENT_H
#define DOMUS_MEDIA_GUEST_AGENT_H

/* The text of guest_agent.sh. As a seed's vendor-data it runs once for each instance, beside any user-data. */
extern const char guest_agent_installer[];

#endif
