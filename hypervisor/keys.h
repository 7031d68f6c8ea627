/* SPDX-License-Identifier: Apache-2.0
 * The keys of a guest's keyboard, by QEMU's names. */
#ifndef DOMUS_HYPERVISOR_KEYS_H
#define DOMUS_HYPERVISOR_KEYS_H

#include <stddef.h>

#define CHORD_KEYS_MAX 6
#define CHORD_TEXT_MAX 96

/* Keys that are held down together. */
struct chord {
	char keys[CHORD_KEYS_MAX][16];
	size_t n;
};

/* Reads "ctrl-alt-del", "Alt+F2" or virsh's "KEY_ENTER". Returns 0 or -EINVAL. */
int keys_parse(const char *text, struct chord *ret);
/* The chord that types @c on a US keyboard. Returns 0, or -EINVAL if there is none. */
int keys_of_char(char c, char ret[static CHORD_TEXT_MAX]);

#endif
