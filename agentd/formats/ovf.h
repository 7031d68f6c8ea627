/* SPDX-License-Identifier: Apache-2.0
 * What the reader and the writer of OVF (DMTF DSP0243) share. */
#ifndef DOMUS_FORMATS_OVF_H
#define DOMUS_FORMATS_OVF_H

#include "draft.h"

/* CIM's numbers of what a machine consists of. */
enum ovf_resource {
	OVF_PROCESSORS = 3,
	OVF_MEMORY = 4,
	OVF_IDE = 5,
	OVF_SCSI = 6,
	OVF_NETWORK = 10,
	OVF_CD = 15,
	OVF_DVD = 16,
	OVF_DISK = 17,
	OVF_SATA = 20,
	OVF_SERIAL = 21,
	OVF_LOGICAL_DISK = 31,
};

/* The paths of these are the keys of VMware's Config elements. */
extern const struct pair ovf_config_pairs[];

void ovf_write(const json_t *guest, struct item *root);

#endif
