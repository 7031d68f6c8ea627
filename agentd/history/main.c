/* SPDX-License-Identifier: Apache-2.0
 * domus-history: all I/O on the history of load, outside the agent. See request.h. */
#include "base/mem.h"
#include "history/request.h"
#include "history/serve.h"

#include <stdio.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#define NICENESS 10 /* the kernel derives the priority of its I/O from this */

static void read_request(struct buf *out)
{
	char chunk[65536];
	ssize_t n;

	while (out->len < HISTORY_REQUEST_MAX &&
	       (n = read(HISTORY_REQUEST_FD, chunk, sizeof(chunk))) > 0)
		buf_add(out, chunk, (size_t)n);
}

int main(int argc, char **argv)
{
	_cleanup_(buf_free) struct buf request = { 0 }, out = { 0 };
	struct err err = { 0 };
	int status;

	if (argc != 2 || argv[1][0] != '/') {
		fputs("domus-history is started by domus-agentd; see domus-helpers(8)\n", stderr);
		return 2;
	}
	umask(077);
	setpriority(PRIO_PROCESS, 0, NICENESS);
	read_request(&request);
	status = history_serve(argv[1], buf_cstr(&request), request.len, &out, &err);
	fputs(err.text, stderr);
	return fwrite(buf_cstr(&out), 1, out.len, stdout) == out.len && fflush(stdout) == 0 ? status
											    : 1;
}
