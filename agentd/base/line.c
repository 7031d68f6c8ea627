/* SPDX-License-Identifier: Apache-2.0
 * Reads a file that holds one line. */
#include "line.h"

#include <stdio.h>
#include <string.h>

bool line_read(const char *path, char *ret, size_t size)
{
	FILE *file = fopen(path, "re");
	bool has = file && fgets(ret, (int)size, file);

	if (file)
		fclose(file);
	/* NOLINTNEXTLINE(clang-analyzer-*): @ret is never NULL, and fgets has ended its string */
	ret[has ? strcspn(ret, "\n") : 0] = '\0';
	return has;
}
