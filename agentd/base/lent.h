/* SPDX-License-Identifier: Apache-2.0
 * How domus-xen tells domus-dm that a guest which Domus did not start has a logical volume open.
 *
 * While the empty file LENT_MARK, with the device-mapper name behind it, exists, domus-dm maps that
 * open device as it is, and never resumes or cuts it. The unmap removes the file. */
#ifndef DOMUS_BASE_LENT_H
#define DOMUS_BASE_LENT_H

#define LENT_MARK "/dev/.domus-lent-"

#endif
