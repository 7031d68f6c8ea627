/* SPDX-License-Identifier: Apache-2.0
 * Waiting for a node to be out of the cluster. */
#include "cli/follow.h"
#include "cli/show.h"

#include "base/mem.h"

#include <string.h>

#define GONE_TIMEOUT_S 120

static enum verdict gone_look(struct follow *f, const struct reply *r, struct buf *text)
{
	_cleanup_(buf_free) struct buf state = { 0 };
	json_t *node;
	size_t i;

	json_array_foreach(r->result, i, node) {
		if (strcmp(cli_str(node, "name"), f->ctx) != 0)
			continue;
		if (!*cli_str(node, "going"))
			return FOLLOW_DONE; /* it went, and has come again */
		show_node_state(&state, node);
		buf_printf(text, "%s: %s", (const char *)f->ctx, buf_cstr(&state));
		return FOLLOW_ON;
	}
	return FOLLOW_DONE;
}

int show_gone(struct cli *cli, enum method method, json_t *params, const char *node, const char *done)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_NODE_LIST,
			    .timeout_s = GONE_TIMEOUT_S,
			    .wait_ms = 500,
			    .look = gone_look,
			    .failed_code = 1,
			    .ctx = (void *)node };
	struct reply r;
	bool wait = !cli_flag(cli, OPT_NO_WAIT);
	int ret;

	if (cli_flag(cli, OPT_FORCE))
		show_staying(cli, node);
	ret = cli_call(cli, method, params, &r);
	if (ret == 0 && wait) {
		reply_clear(&r);
		ret = follow(&f, &r);
	}
	if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "%s %s\n", node,
			wait ? done : "is being removed; see `domus node list`");
	reply_clear(&r);
	return ret;
}
