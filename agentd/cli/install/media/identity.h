/* SPDX-License-Identifier: Apache-2.0
 * The script that lets copies of a guest renew their identity. */
#ifndef DOMUS_MEDIA_IDENTITY_H
#define DOMUS_MEDIA_IDENTITY_H

/* The text of identity.sh, which root runs once in the guest. Each line ends with a newline. */
extern const char identity_installer[];

#endif
