/* SPDX-License-Identifier: Apache-2.0
 * domus check. */
#include "cli/show.h"

#include "base/mem.h"
#include "cli/text.h"

#include <inttypes.h>
#include <string.h>

#define EXIT_WARNINGS 1
#define EXIT_ERRORS   2

static void line(struct cli *cli, const char *before, const char *text)
{
	_cleanup_(buf_free) struct buf safe = { 0 };

	text_safe(&safe, text);
	fprintf(cli->io->out, "%s%s\n", before, buf_cstr(&safe));
}

static void show_finding(struct cli *cli, const json_t *f)
{
	_cleanup_(buf_free) struct buf head = { 0 };

	buf_printf(&head, "%s: %s: %s", cli_str(f, "severity"), cli_str(f, "about"), cli_str(f, "what"));
	line(cli, "", buf_cstr(&head));
	line(cli, "  why: ", cli_str(f, "why"));
	line(cli, "  do:  ", cli_str(f, "do"));
}

static void show_findings(struct cli *cli, const json_t *s)
{
	json_t *list = json_object_get(s, "findings"), *f;
	size_t i;

	json_array_foreach(list, i, f) {
		show_finding(cli, f);
		fputc('\n', cli->io->out);
	}
	fprintf(cli->io->out, "%" PRId64 " errors, %" PRId64 " warnings, %" PRId64 " notes, as ", cli_int(s, "errors"), cli_int(s, "warnings"),
		cli_int(s, "notes"));
	line(cli, "", *cli_str(s, "node") ? cli_str(s, "node") : "this node");
}

static int run_check(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_CHECK, NULL, &r);

	if (ret == 0 && !cli_json(cli, &r))
		show_findings(cli, r.result);
	if (ret == 0 && cli_int(r.result, "errors"))
		ret = EXIT_ERRORS;
	else if (ret == 0 && cli_int(r.result, "warnings"))
		ret = EXIT_WARNINGS;
	reply_clear(&r);
	return ret;
}

const struct cli_verb cli_check_verbs[] = {
	{ "", "", 0, 0, 0, "check this node's configuration; run it on every node", run_check, 0 },
	{ 0 }
};
