/* SPDX-License-Identifier: Apache-2.0
 * domus import: hands over to domus-import, which stands beside this program. */
#include "cli/cli.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

static int run_pacemaker(struct cli *cli)
{
	static const char name[] = "domus-import";
	char path[PATH_MAX];
	ssize_t len = readlink("/proc/self/exe", path, sizeof(path) - sizeof(name));
	int failed = reply_exit_code(REPLY_FAILED);

	if (len < 0)
		return cli_error(cli, failed, "import pacemaker: /proc/self/exe: %s",
				 strerror(errno));
	while (len > 0 && path[len - 1] != '/')
		len--;
	memcpy(path + len, name, sizeof(name));
	execl(path, name, cli_flag(cli, OPT_JSON) ? "json" : "text", cli->args[0],
	      cli->n_args > 1 ? cli->args[1] : NULL, NULL);
	return cli_error(cli, failed, "import pacemaker: %s: %s", path, strerror(errno));
}

const struct cli_verb cli_import_verbs[] = {
	{ "pacemaker", "FILE [DIRECTORY]", 1, 2, 0,
	  "convert Pacemaker's CIB to definitions and rules; changes nothing", run_pacemaker, 0 },
	{ 0 }
};
