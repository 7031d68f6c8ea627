/* SPDX-License-Identifier: Apache-2.0
 * domus --host: the whole command runs on a node, by the caller's own ssh. */
#include "remote.h"

#include "cli/url/url.h"

#include "base/buf.h"
#include "base/mem.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

/* Returns how many arguments the option takes up. */
static int take_option(char **args, const char *name, const char **value)
{
	size_t len = strlen(name);

	if (args[0] && !strncmp(args[0], name, len) && args[0][len] == '=') {
		*value = args[0] + len + 1;
		return 1;
	}
	if (!args[0] || strcmp(args[0], name))
		return 0;
	*value = args[1] ?: "";
	return args[1] ? 2 : 1;
}

static bool asks_for_help(char **args)
{
	for (char **arg = args; *arg && strcmp(*arg, "--"); arg++)
		if (!strcmp(*arg, "--help"))
			return true;
	return !args[0] || !strcmp(args[0], "help");
}

/* For the node's shell. */
static void add_quoted(struct buf *out, const char *word)
{
	buf_str(out, " '");
	for (; *word; word++)
		if (*word == '\'')
			buf_str(out, "'\\''");
		else
			buf_add(out, word, 1);
	buf_str(out, "'");
}

static int become_ssh(struct cli *cli, const char *host, char **args)
{
	_cleanup_(buf_free) struct buf script = { 0 }, command = { 0 };
	const struct cli_io *io = cli->io;

	if (!*host || *host == '-')
		return cli_error(cli, EXIT_USAGE, "usage: domus --host [USER@]NODE COMMAND ...");
	if (!*io->ssh)
		return cli_error(cli, EXIT_USAGE, "%s cannot be reached: DOMUS_SSH is empty", host);
	buf_printf(&script, "exec %s \"$@\"", io->ssh);
	buf_str(&command, "env DOMUS_HOST= domus");
	for (; *args; args++)
		add_quoted(&command, *args);
	execl("/bin/sh", "sh", "-c", script.data, "domus", io->in_tty && io->out_tty ? "-t" : "-T",
	      "-enone", "-oLogLevel=error", "-oConnectTimeout=10", "-oServerAliveInterval=10", host,
	      command.data, NULL);
	return cli_error(cli, 1, "ssh cannot be started: %s", strerror(errno));
}

int remote_main(int argc, char **argv, const char *host, const struct cli_io *io)
{
	struct cli cli = { .io = io };
	char stored[URL_SIZE];
	const char *url = NULL;
	int taken = argc > 1 ? take_option(argv + 1, "--host", &host)
				       ?: take_option(argv + 1, "--url", &url)
			     : 0;

	if (!taken && !(host && *host) && argc > 1 && strcmp(argv[1], "setup") != 0 &&
	    url_default(stored))
		url = stored;
	if (url)
		return url_main(argc - taken, argv + taken, url, io);
	if (!(taken || (host && *host)) || asks_for_help(argv + taken + 1))
		return cli_main(argc - taken, argv + taken, io);
	return become_ssh(&cli, host, argv + taken + 1);
}
