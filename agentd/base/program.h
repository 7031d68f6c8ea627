/* SPDX-License-Identifier: Apache-2.0
 * The programs that the agent runs and that a host may lack, with their Debian packages. */
#ifndef DOMUS_BASE_PROGRAM_H
#define DOMUS_BASE_PROGRAM_H

enum program {
	PROGRAM_QEMU,
	PROGRAM_QEMU_IMG,
	PROGRAM_QEMU_NBD,
	PROGRAM_BWRAP,
	PROGRAM_CURL,
	PROGRAM_XZ,
	PROGRAM_ZSTD,
	PROGRAM_LVM,
	PROGRAM_DRBD,
	PROGRAM_FENCE, /* one agent stands for its package */
	PROGRAM_MAX
};

struct program_info {
	const char *name, *path;
	const char *missing; /* a sentence with the cause and the remedy */
	const char *remedy;
};
extern const struct program_info programs[PROGRAM_MAX];

/* The sentence for the missing program at @path; NULL if the table does not have it. */
const char *program_missing_at(const char *path);
/* The sentence for a program that a shell or setpriv did not find, by what they @said; or NULL. */
const char *program_missing_in(const char *said);

#endif
