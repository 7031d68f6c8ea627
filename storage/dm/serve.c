/* SPDX-License-Identifier: Apache-2.0
 * Takes the agent's orders, and has a process of its own do each.
 *
 * Such a process is there beforehand and takes the order itself: on a busy node a fork takes longer than all that a cut consists of. */
#include "serve.h"

#include "base/vec.h"

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* So many wait for orders: the next one comes while the first is at work. */
#define SPARE 2
/* Whoever is at work is not disturbed by the birth of another, unless none is left to wait; and when there was no room for another, it is tried again then. */
#define QUIET_MS 100

/* What a worker tells when it has taken an order; a pipe takes it in one piece. */
struct taken {
	pid_t pid;
	uint64_t id;
	bool cut, stop; /* stop: no work for itself, but an end for who is at @id */
};

/* Invariant: @id is 0 while it waits for an order. */
struct worker {
	pid_t pid;
	uint64_t id;
	bool cut, stopped;
};

struct server {
	int orders, answers, taken[2];
	dm_work_fn *work;
	VEC(struct worker) workers;
	uint64_t ended[16]; /* IDs that were to be stopped before it was known who is at them; the oldest is forgotten */
	size_t n_ended;
};

bool dm_request_in(const char *packet, size_t len, struct dm_request *r)
{
	const char *words[7], *at = packet;
	char *end;

	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		const char *zero = memchr(at, '\0', len - (size_t)(at - packet));

		if (!zero)
			return false;
		words[i] = at;
		at = zero + 1;
	}
	*r = (struct dm_request){ strtoull(words[0], &end, 10), words[1], { words[2], words[3], words[4] }, words[5], words[6] };
	return at == packet + len && end > words[0] && !*end;
}

/* In one write, so that lines do not mix. */
static void answer(const struct server *s, uint64_t id, const struct err *err)
{
	char line[ERR_TEXT_MAX + 32];
	int n = snprintf(line, sizeof(line), "%" PRIu64 " %d %s\n", id, -err->code, err->text);

	if (write(s->answers, line, (size_t)n) < 0)
		_exit(1); /* nobody is there any more */
}

/* Waits for an order that is one. */
static void take(const struct server *s, char packet[static DM_ORDER_MAX], struct dm_request *r)
{
	ssize_t n;

	do {
		n = recv(s->orders, packet, DM_ORDER_MAX, 0);
		if (n <= 0)
			_exit(0);
	} while (!dm_request_in(packet, (size_t)n, r) || !r->id);
}

/* All that it needs it has used once before the order comes, and it stays in memory. */
[[noreturn]] static void work(const struct server *s)
{
	struct taken taken = { .pid = getpid() };
	char packet[DM_ORDER_MAX];
	struct dm_request r = { .verb = "ready" };
	struct err err = { 0 };

	setsid();
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	memset(packet, 0, sizeof(packet));
	s->work(&r, s->answers, &err);
	mlockall(MCL_CURRENT | MCL_ONFAULT); /* without the right to it, it is merely slower */
	do {
		take(s, packet, &r);
		taken.id = r.id;
		taken.cut = strcmp(r.verb, "cut") == 0;
		taken.stop = strcmp(r.verb, "stop") == 0;
		/* A cut goes on whatever becomes of the agent and of us; what makes volumes writable does not. */
		if (taken.cut)
			prctl(PR_SET_PDEATHSIG, 0);
		if (write(s->taken[1], &taken, sizeof(taken)) < 0 && !taken.cut)
			_exit(1);
	} while (taken.stop);
	err = (struct err){ 0 };
	s->work(&r, s->answers, &err);
	answer(s, r.id, &err);
	_exit(0);
}

static void add_worker(struct server *s)
{
	pid_t pid = fork();

	if (pid == 0)
		work(s);
	if (pid > 0)
		vec_push(&s->workers, (struct worker){ .pid = pid });
}

static void kill_worker(struct worker *w)
{
	if (w->cut)
		return;
	w->stopped = true;
	kill(w->pid, SIGKILL);
}

static void stop(struct server *s, uint64_t id)
{
	struct worker *w;

	vec_each (w, &s->workers) {
		if (w->id == id) {
			kill_worker(w);
			return;
		}
	}
	s->ended[s->n_ended++ % ARRAY_SIZE(s->ended)] = id;
}

static void note_work(struct server *s, const struct taken *t)
{
	struct worker *w;

	vec_each (w, &s->workers) {
		if (w->pid != t->pid)
			continue;
		w->id = t->id;
		w->cut = t->cut;
		for (size_t i = 0; i < ARRAY_SIZE(s->ended); i++)
			if (s->ended[i] == t->id)
				kill_worker(w);
	}
}

/* Notes who has taken what since. */
static void note_taken(struct server *s)
{
	struct taken t;

	while (read(s->taken[0], &t, sizeof(t)) == sizeof(t)) {
		if (t.stop)
			stop(s, t.id);
		else
			note_work(s, &t);
	}
}

/* Returns false when the agent is gone: only then does one end that has no order. */
static bool bury(struct server *s, pid_t pid, int status)
{
	struct err err;

	for (size_t i = 0; i < s->workers.n; i++) {
		struct worker w = s->workers.v[i];

		if (w.pid != pid)
			continue;
		vec_remove(&s->workers, i);
		err_set(&err, -EIO, "the process that was at it was killed");
		if (w.id && !w.stopped && WIFSIGNALED(status))
			answer(s, w.id, &err);
		return w.id || WIFSIGNALED(status);
	}
	return true;
}

static bool reap(struct server *s)
{
	bool goes_on = true;
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
		note_taken(s); /* it has told so before it ended */
		goes_on = bury(s, pid, status) && goes_on;
	}
	return goes_on;
}

static size_t spare(const struct server *s)
{
	const struct worker *w;
	size_t n = 0;

	vec_each (w, &s->workers)
		n += !w->id;
	return n;
}

static void refill(struct server *s, bool quiet)
{
	size_t n = spare(s);

	if (n && !quiet)
		return;
	for (; n < SPARE; n++)
		add_worker(s);
}

void dm_serve(int orders, int answers, dm_work_fn *work_fn)
{
	struct server s = { .orders = orders, .answers = answers, .work = work_fn };
	struct pollfd fds[2] = { { .events = POLLIN }, { .events = POLLIN } };
	struct signalfd_siginfo info;
	bool quiet = true;
	sigset_t ends;

	sigemptyset(&ends);
	sigaddset(&ends, SIGCHLD);
	sigprocmask(SIG_BLOCK, &ends, NULL);
	if (pipe2(s.taken, O_CLOEXEC | O_NONBLOCK) < 0)
		return;
	fds[0].fd = s.taken[0];
	fds[1].fd = signalfd(-1, &ends, SFD_CLOEXEC | SFD_NONBLOCK);
	do {
		note_taken(&s);
		refill(&s, quiet);
		quiet = poll(fds, 2, spare(&s) < SPARE ? QUIET_MS : -1) == 0;
		while (read(fds[1].fd, &info, sizeof(info)) > 0)
			;
	} while (reap(&s));
	close(fds[1].fd);
	close(s.taken[0]);
	close(s.taken[1]);
	vec_free(&s.workers);
}
