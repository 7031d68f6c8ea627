/* SPDX-License-Identifier: Apache-2.0
 * What the reader and the writer of libvirt's domain XML share. */
#ifndef DOMUS_FORMATS_LIBVIRT_H
#define DOMUS_FORMATS_LIBVIRT_H

#include "draft.h"

extern const struct pair libvirt_guest_pairs[], libvirt_disk_pairs[], libvirt_nic_pairs[];

void libvirt_write(const json_t *guest, struct item *root);

#endif
