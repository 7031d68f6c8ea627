/* SPDX-License-Identifier: Apache-2.0
 * domus-import text|json FILE [FOLDER]: does the work of `domus import pacemaker`.
 *
 * It is a program of its own, since loading libxml2 would double the time of each start of domus. */
#include "base/mem.h"
#include "cib/import.h"

#include <string.h>

enum { EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_REFUSED = 4 }; /* as in domus(8) */

static int fail(int status, const char *text)
{
	fprintf(stderr, "domus: import pacemaker: %s\n", text);
	return status;
}

/* The envelope is that of all verbs; no agent was asked. */
static void print_json(json_t *result)
{
	json_auto_t *all = json_pack("{s:i, s:b, s:i, s:O, s:i}", "age_ms", 0, "current", 0,
				     "index", 0, "result", result, "term", 0);

	json_dumpf(all, stdout, JSON_INDENT(2) | JSON_SORT_KEYS | JSON_ENSURE_ASCII);
	putchar('\n');
}

int main(int argc, char **argv)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	json_auto_t *result = NULL;
	struct err err;

	if (argc < 3 || argc > 4 || (strcmp(argv[1], "text") && strcmp(argv[1], "json")))
		return fail(EXIT_USAGE, "only domus calls domus-import; see domus(8)");
	if (import_pacemaker(argv[2], &result, &err) < 0)
		return fail(EXIT_USAGE, err.text);
	if (argc == 4 && output_save(result, argv[3], &err) < 0)
		return fail(err.code == -EEXIST ? EXIT_REFUSED : EXIT_FAILED, err.text);
	if (!strcmp(argv[1], "json")) {
		print_json(result);
	} else {
		output_print(result, &text);
		fputs(text.data, stdout);
	}
	return fflush(stdout) || ferror(stdout) ? fail(EXIT_FAILED, "cannot write the output") : 0;
}
