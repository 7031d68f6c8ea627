/* SPDX-License-Identifier: Apache-2.0
 * The file that a command names as its first argument, if another program may have written it. */
#ifndef DOMUS_CLI_FOREIGN_FILE_H
#define DOMUS_CLI_FOREIGN_FILE_H

#include "cli/cli.h"
#include "formats/foreign.h"

struct foreign_file {
	struct buf bytes, text;      /* as it is, and decoded; of an .ova its description */
	const struct format *format; /* NULL: it may be JSON */
	struct err unknown;          /* for a file that is not */
};

/* Blocks. 0, or the exit code after it has told why. The caller clears @f in any case. */
int foreign_file_load(struct cli *cli, struct foreign_file *f);
void foreign_file_clear(struct foreign_file *f);
/* Tells what is wrong with the file, and returns the exit code. */
int foreign_file_refuse(struct cli *cli, const char *why);
/* Prints the notes of foreign_read: warnings first, and minor ones only with --verbose. */
void foreign_file_print_notes(struct cli *cli, const json_t *notes);

#endif
