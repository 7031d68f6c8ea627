/* SPDX-License-Identifier: Apache-2.0
 * domus-osinfo OS ISO NAME: prints what a system needs, for `domus guest install`.
 *
 * It is a program of its own, since libosinfo takes a second and 60 MB. */
#include "osinfo/systems.h"

#include <unistd.h>

int main(int argc, char **argv)
{
	json_auto_t *result = NULL;
	struct systems *systems;
	struct err err;
	int code;

	if (argc != 4) {
		fputs("only domus calls domus-osinfo; see domus-install(7)\n", stderr);
		return 2;
	}
	systems = systems_load(&err);
	if (systems)
		result = systems_describe(
			systems, &(struct system_clues){ argv[1], argv[2], argv[3] }, &err);
	systems_free(systems);
	if (!result)
		result = json_pack("{s:s}", "error", err.text);
	code = json_dumpf(result, stdout, JSON_SORT_KEYS) < 0 || fflush(stdout) != 0;
	/* A sanitizer's exit handler needs /proc, which a task's jail lacks. */
	if (access("/proc/self/task", F_OK) < 0)
		_exit(code);
	return code;
}
