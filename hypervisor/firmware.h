/* SPDX-License-Identifier: Apache-2.0
 * The UEFI variables that new guests get on this host. The calls read local files. */
#ifndef DOMUS_HYPERVISOR_FIRMWARE_H
#define DOMUS_HYPERVISOR_FIRMWARE_H

#define QEMU_OVMF          "/usr/share/OVMF/"
#define FIRMWARE_SITE_VARS "secure-boot-vars.fd" /* in @site_dir; replaces the package's template */

/* The path of the template, on the heap. The file may be missing. */
char *firmware_template(const char *site_dir, bool secure_boot);
/* Whether the one for Secure Boot can be read, and lacks a Microsoft certificate of 2023. */
bool firmware_lacks_2023(const char *site_dir);

#endif
