/* SPDX-License-Identifier: Apache-2.0
 * domus-login: reads a request of verify.h, and prints the answer. */
#include "login/verify.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#define NICENESS 10 /* strangers can start it, and must not slow a failover */

int main(int argc, char **argv)
{
	json_auto_t *request = NULL, *answer = NULL;
	/* A PAM module may print. */
	int out = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);

	(void)argv;
	dup2(STDERR_FILENO, STDOUT_FILENO);
	prctl(PR_SET_DUMPABLE, 0);
	setpriority(PRIO_PROCESS, 0, NICENESS);
	if (argc == 1 && !isatty(STDIN_FILENO))
		request = json_loadf(stdin, 0, NULL);
	if (!request) {
		fputs("only domus-agentd calls domus-login; see domus-web(7)\n", stderr);
		return 2;
	}
	answer = verify_request(request, NULL);
	return json_dumpfd(answer, out, JSON_COMPACT) < 0;
}
