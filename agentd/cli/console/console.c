/* SPDX-License-Identifier: Apache-2.0
 * domus guest console: the terminal becomes the guest's serial line. */
#include "cli/guest/guest_verbs.h"
#include "guest_access.h"

#include "base/mem.h"

#include <poll.h>
#include <string.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

#define ESCAPE 0x1d /* Ctrl-] */
#define QUIET_MS 500
#define LAST_WORDS_S 3

/* What is typed goes to the guest, up to Ctrl-]. False: that was the end. */
static bool pass_typed(int from, int to)
{
	char chunk[4096];
	ssize_t n = TEMP_FAILURE_RETRY(read(from, chunk, sizeof(chunk)));
	const char *end = n > 0 ? memchr(chunk, ESCAPE, (size_t)n) : NULL;

	return n > 0 && reach_write(to, chunk, end ? (size_t)(end - chunk) : (size_t)n) && !end;
}

static void copy(int s, int in, int out)
{
	struct pollfd fds[] = { { s, POLLIN, 0 }, { in, POLLIN, 0 } };

	while (TEMP_FAILURE_RETRY(poll(fds, 2, -1)) > 0)
		if ((fds[0].revents && !reach_pass(s, out)) || (fds[1].revents && !pass_typed(in, s)))
			return;
}

static time_t seconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec;
}

/* A script that pipes a command in wants to see the guest's answer. */
static void copy_last_words(int s, int out)
{
	struct pollfd fd = { s, POLLIN, 0 };
	time_t end = seconds() + LAST_WORDS_S;

	while (seconds() < end && poll(&fd, 1, QUIET_MS) > 0 && reach_pass(s, out))
		;
}

static void talk(struct cli *cli, int s)
{
	int in = fileno(cli->io->in), out = fileno(cli->io->out);
	struct termios before, raw;

	if (!cli->io->in_tty || tcgetattr(in, &before) < 0) {
		copy(s, in, out);
		copy_last_words(s, out);
		return;
	}
	raw = before;
	cfmakeraw(&raw);
	tcsetattr(in, TCSADRAIN, &raw);
	fprintf(cli->io->err, "console of %s; Ctrl-] exits\r\n", cli->args[0]);
	copy(s, in, out);
	tcsetattr(in, TCSADRAIN, &before);
	fputs("\nconsole ended\n", cli->io->err);
}

/* The socket of a further port is called as the first one, with its number behind. */
static int choose_port(struct cli *cli, json_t *place, const char *port)
{
	if (!port || *port == '0' || !cli_bool(place, "here") || cli->io->url)
		return 0;
	json_object_set_new(place, "path", json_sprintf("%s%s", cli_str(place, "path"), port));
	if (access(cli_str(place, "path"), F_OK) == 0 || errno != ENOENT)
		return 0;
	return cli_error(cli, EXIT_REFUSED, "guest console: %s has no serial port %s; the key \"serials\" sets how many it has", cli->args[0], port);
}

static int attach(struct cli *cli, const json_t *place, const char *port)
{
	struct reach_socket s;
	int ret;

	if (!cli_bool(place, "here"))
		return reach_run(cli, cli_str(place, "node"), port, fileno(cli->io->in), fileno(cli->io->out));
	ret = reach_connect(cli, cli_str(place, "path"), &s);
	if (ret)
		return ret;
	talk(cli, s.fd);
	return reach_close(cli, s);
}

int guest_console(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const char *port = cli->n_args > 1 ? cli->args[1] : NULL;
	int ret;

	if (port && (*port < '0' || *port > '3' || port[1]))
		return cli_error(cli, EXIT_USAGE, "guest console: the port is 0, 1, 2 or 3, as in ttyS0");
	ret = reach_find(cli, &r) ?: choose_port(cli, r.result, port);
	return ret || cli_json(cli, &r) ? ret : attach(cli, r.result, port);
}
