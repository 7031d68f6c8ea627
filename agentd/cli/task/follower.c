/* SPDX-License-Identifier: Apache-2.0
 * Relays between a terminal and a task's worker. A hang-up simply ends this process. */
#include "follower.h"

#include "cli/failure.h"
#include "frames.h"

#include "base/mem.h"
#include "base/wire.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>

#define LOOK_MS    250 /* for a task that ends before its worker connects */
#define LINE_BYTES 4096

/* A signal that is ignored stays so. */
static void hold_signals(struct follower *f)
{
	static const int cancelling[] = { SIGINT, SIGTERM };
	struct sigaction now;
	sigset_t set;

	sigemptyset(&set);
	for (size_t i = 0; i < ARRAY_SIZE(cancelling); i++)
		if (sigaction(cancelling[i], NULL, &now) == 0 && now.sa_handler != SIG_IGN)
			sigaddset(&set, cancelling[i]);
	sigprocmask(SIG_BLOCK, &set, &f->before);
	f->signals = signalfd(-1, &set, SFD_CLOEXEC);
}

bool follower_open(struct follower *f, struct cli *cli)
{
	struct sockaddr_un address;
	uint64_t random = 0;
	socklen_t len;

	*f = (struct follower){ .cli = cli, .exit_code = -1 };
	hold_signals(f);
	f->directory = open("/proc/self/cwd", O_PATH | O_CLOEXEC);
	f->listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (getrandom(&random, sizeof(random), 0) < 0)
		return false;
	snprintf(f->name, sizeof(f->name), "%016llx", (unsigned long long)random);
	len = frame_address(f->name, &address);
	return f->signals >= 0 && f->directory >= 0 &&
	       bind(f->listener, (struct sockaddr *)&address, len) == 0 &&
	       listen(f->listener, SOMAXCONN) == 0;
}

void follower_close(struct follower *f)
{
	close(f->listener);
	close(f->directory);
	close(f->signals);
	buf_free(&f->held);
	if (f->signal) {
		if (cli_flag(f->cli, OPT_JSON))
			failure_print_interrupted(f->cli->failure);
		fflush(f->cli->io->out);
		raise(f->signal);
	}
	sigprocmask(SIG_SETMASK, &f->before, NULL);
}

static json_t *task_params(const struct follower *f)
{
	return json_pack("{s:I}", "id", (json_int_t)f->task);
}

/* The first signal cancels the task, and the second one stops the wait for that. */
static void on_signal(struct follower *f)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct signalfd_siginfo info;
	bool is_second = f->signal;

	if (read(f->signals, &info, sizeof(info)) != sizeof(info))
		return;
	f->signal = (int)info.ssi_signo;
	if (!is_second &&
	    (cli_try(f->cli, METHOD_TASK_CANCEL, task_params(f), &r) || r.code == REPLY_REFUSED))
		return;
	f->detached = true;
	if (is_second)
		cli_error(f->cli, 0, "stopped waiting; task %lld is being cancelled",
			  (long long)f->task);
	else
		cli_error(f->cli, 0, "task %lld is not cancelled: %s", (long long)f->task, r.error);
}

/* The events of @fd and @other, which may be -1; none after @ms or a signal. */
static int await(struct follower *f, int fd, int other, int ms)
{
	struct pollfd fds[] = { { fd, POLLIN, 0 },
				{ other, POLLIN, 0 },
				{ f->signals, POLLIN, 0 } };

	if (poll(fds, ARRAY_SIZE(fds), ms) > 0 && fds[2].revents)
		on_signal(f);
	return (fds[0].revents ? 1 : 0) | (fds[1].revents ? 2 : 0);
}

static bool task_runs(struct follower *f)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	return cli_try(f->cli, METHOD_TASK_SHOW, task_params(f), &r) &&
	       !strcmp(cli_str(r.result, "state"), "running");
}

/* The worker connects as root, or as the user whose agent it is. -1: none will. */
static int accept_worker(struct follower *f)
{
	while (!f->detached) {
		int fd = await(f, f->listener, -1, LOOK_MS)
				 ? accept4(f->listener, NULL, NULL, SOCK_CLOEXEC)
				 : -1;

		if (fd >= 0 && (frame_peer(fd) == 0 || frame_peer(fd) == geteuid()))
			return fd;
		if (fd >= 0)
			close(fd);
		if (!task_runs(f))
			break;
	}
	return -1;
}

static void add_descriptor(struct frame *hello, long fd)
{
	if (fd < 0 || fd >= FRAME_FD_END || hello->n_fds == FRAME_FDS_MAX ||
	    fcntl((int)fd, F_GETFD) != 0)
		return;
	wire_put_u8(&hello->data, (uint8_t)fd);
	hello->fds[hello->n_fds++] = (int)fd;
}

/* An argument may name a descriptor, as the shell's <(...) does. */
static bool send_hello(struct follower *f, int worker)
{
	_cleanup_(frame_clear) struct frame hello = { .type = FRAME_HELLO,
						      .fds = { f->directory },
						      .n_fds = 1 };
	const struct cli *cli = f->cli;
	mode_t mask = umask(0);

	umask(mask);
	wire_put_u16(&hello.data, (uint16_t)mask);
	wire_put_u8(&hello.data, cli->io->in_tty);
	wire_put_u8(&hello.data, cli->io->out_tty && !f->detaches);
	if (!cli->io->in_tty)
		add_descriptor(&hello, STDIN_FILENO);
	for (int i = 0; i < cli->n_words; i++)
		if (strstr(cli->words[i], "/fd/"))
			add_descriptor(&hello, strtol(strstr(cli->words[i], "/fd/") + 4, NULL, 10));
	for (char **entry = environ; entry && *entry; entry++)
		wire_put_str(&hello.data, *entry);
	return frame_send(worker, &hello);
}

static void pass(FILE *to, const struct buf *text)
{
	fwrite(buf_cstr(text), 1, text->len, to);
	fflush(to);
}

/* With --no-wait the standard output is for the id alone. */
static void on_out(struct follower *f, int worker, const struct buf *text)
{
	const struct cli_io *io = f->cli->io;

	(void)worker;
	if (f->detaches && cli_flag(f->cli, OPT_JSON)) {
		buf_add(&f->held, text->data, text->len);
		return;
	}
	pass(f->detaches ? io->err : io->out, text);
	failure_note_result(f->cli->failure, io->out);
}

static void on_err(struct follower *f, int worker, const struct buf *text)
{
	(void)worker;
	pass(f->cli->io->err, text);
}

/* The worker may end while its question is open. */
static void on_ask(struct follower *f, int worker, const struct buf *text)
{
	_cleanup_(frame_clear) struct frame input = { .type = FRAME_INPUT };
	char line[LINE_BYTES];
	int ready = 0;
	ssize_t n;

	(void)text;
	while (!ready && !f->signal)
		ready = await(f, STDIN_FILENO, worker, -1);
	n = ready == 1 && !f->signal ? read(STDIN_FILENO, line, sizeof(line)) : 0;
	buf_add(&input.data, line, n > 0 ? (size_t)n : 0);
	if (!f->signal)
		frame_send(worker, &input);
}

static void on_ask_secret(struct follower *f, int worker, const struct buf *prompt)
{
	_cleanup_(frame_clear) struct frame input = { .type = FRAME_INPUT };

	(void)f;
	buf_str(&input.data, getpass(buf_cstr(prompt)) ?: "");
	frame_send(worker, &input);
}

static void on_begun(struct follower *f, int worker, const struct buf *text)
{
	(void)worker, (void)text;
	f->detached = f->detaches && !f->signal;
}

static void on_exit_code(struct follower *f, int worker, const struct buf *code)
{
	(void)worker;
	f->exit_code = (uint8_t)*buf_cstr(code);
	if (!f->exit_code || !f->held.len)
		return;
	pass(f->cli->io->out, &f->held);
	failure_note_result(f->cli->failure, f->cli->io->out);
}

static bool take_frame(struct follower *f, int worker)
{
	static void (*const handlers[])(struct follower *, int, const struct buf *) = {
		[FRAME_OUT] = on_out,     [FRAME_ERR] = on_err,
		[FRAME_ASK] = on_ask,     [FRAME_ASK_SECRET] = on_ask_secret,
		[FRAME_BEGUN] = on_begun, [FRAME_EXIT] = on_exit_code,
	};
	_cleanup_(frame_clear) struct frame frame = { 0 };

	if (!frame_receive(worker, &frame))
		return false;
	if (frame.type < ARRAY_SIZE(handlers) && handlers[frame.type])
		handlers[frame.type](f, worker, &frame.data);
	return frame.type != FRAME_EXIT;
}

/* A task may take hours, in which its follower needs none of the agent's connections. */
void follower_run(struct follower *f)
{
	int worker = accept_worker(f);
	bool goes_on = worker >= 0 && send_hello(f, worker);

	cli_disconnect(f->cli);
	while (goes_on && !f->detached)
		goes_on = !await(f, worker, -1, -1) || take_frame(f, worker);
	cli_disconnect(f->cli);
	if (worker >= 0)
		close(worker);
}
