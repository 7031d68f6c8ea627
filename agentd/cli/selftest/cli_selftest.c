/* SPDX-License-Identifier: Apache-2.0
 * domus selftest. */
#include "selftest.h"

#include "cli/task/task.h"

static int run_selftest(struct cli *cli)
{
	struct selftest t = { .cli = cli };
	int ret;

	if (!cli->io->worker)
		return cli_error(cli, EXIT_REFUSED,
				 "selftest: no task can run here, so nothing would clean up after "
				 "it; run it on a node of a cluster whose agents are all updated, "
				 "outside any container");
	ret = task_claim(cli, OBJECT_CLUSTER, NULL) ?: survey_take(&t);
	if (ret == 0) {
		task_begun(cli);
		results_open(&t);
		survey_tell_absent(&t);
		selftest_storage(&t);
		selftest_networks(&t);
		ret = results_close(&t);
	}
	survey_clear(&t);
	return ret;
}

const struct cli_verb cli_selftest_verbs[] = {
	{ "", "", 0, 0, TASK_OPTIONS,
	  "try each node, pool, network and repository with a test guest", run_selftest, 0 },
	{ 0 }
};
