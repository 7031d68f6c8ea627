/* SPDX-License-Identifier: Apache-2.0
 * domus ledger verify: whether all nodes have the same. */
#include "cli/show.h"

#include "ledger_verbs.h"
#include "cli/text.h"

#include <inttypes.h>

#define DIGEST_SHOWN 12	/* digits: enough to tell two apart */

static void print_verdicts(struct cli *cli, const json_t *result)
{
	static const char *const headers[] = { "NODE", "INDEX", "DIGEST", "STATE", NULL };
	struct text_table t = text_table(headers);
	const json_t *nodes = json_object_get(result, "nodes");
	json_t *n;
	size_t i;

	json_array_foreach(nodes, i, n) {
		const char *digest = cli_str(n, "digest");

		text_cell(&t, cli_str(n, "node"));
		text_cellf(&t, "%" PRId64, cli_int(result, "index"));
		text_cellf(&t, "%.*s", DIGEST_SHOWN, *digest ? digest : "-");
		text_cell(&t, cli_str(n, "verdict"));
	}
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

int run_ledger_verify(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_LEDGER_VERIFY, NULL, &r);

	if (ret == 0 && !cli_json(cli, &r))
		print_verdicts(cli, r.result);
	if (ret == 0 && cli_bool(r.result, "differs"))
		ret = cli_error(cli, reply_exit_code(REPLY_FAILED),
				"ledger verify: not all nodes have the same state; see the alarms in `domus status`");
	reply_clear(&r);
	return ret;
}
