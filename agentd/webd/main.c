/* SPDX-License-Identifier: Apache-2.0
 * domus-webd: the HTTPS API of a node. */
#include "base/log.h"
#include "webd/server.h"

#include <signal.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#define NICENESS 10 /* a failover comes first */

static const char help[] =
	"usage: domus-webd [--socket SUFFIX]\n"
	"Serves the HTTPS API of this node's agent, while `domus web on` holds.\n";

static void quit(void *loop)
{
	loop_quit(loop);
}

/* A core file would hold its callers' credentials. */
static void set_limits(void)
{
	struct rlimit files;

	getrlimit(RLIMIT_NOFILE, &files);
	files.rlim_cur = files.rlim_max;
	setrlimit(RLIMIT_NOFILE, &files);
	setrlimit(RLIMIT_CORE, &(struct rlimit){ 0 });
	setpriority(PRIO_PROCESS, 0, NICENESS);
}

static int run(const char *service)
{
	struct loop *loop = loop_new();
	struct server *s = server_new(loop, service);

	if (!s) {
		log_error("libmicrohttpd cannot start");
		loop_free(loop);
		return 1;
	}
	loop_signal(loop, SIGTERM, quit, loop);
	loop_signal(loop, SIGINT, quit, loop);
	loop_run(loop);
	server_free(s);
	loop_free(loop);
	return 0;
}

int main(int argc, char **argv)
{
	bool has_suffix = argc == 3 && !strcmp(argv[1], "--socket");
	char service[PROTO_SERVICE_SIZE];
	int status;

	if (argc == 2 && !strcmp(argv[1], "--version"))
		return puts("domus-webd " DOMUS_VERSION) < 0;
	if (argc == 2 && !strcmp(argv[1], "--help"))
		return fputs(help, stdout) < 0;
	if ((argc > 1 && !has_suffix) ||
	    proto_service_name(has_suffix ? argv[2] : NULL, service) < 0) {
		fputs(help, stderr);
		return 2;
	}
	if (geteuid() == 0) {
		fputs("domus-webd: it must not run as root; use `systemctl start domus-webd`\n",
		      stderr);
		return 1;
	}
	log_open("domus-webd", false);
	set_limits();
	status = run(service);
	log_close();
	return status;
}
