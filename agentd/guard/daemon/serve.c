/* SPDX-License-Identifier: Apache-2.0
 * One round of domus-guardd: hear the agent, freeze or thaw, feed the watchdog, tell the agent. */
#include "serve.h"

#include "base/mono.h"
#include "freeze.h"
#include "guard/link.h"
#include "planned.h"
#include "rehearsal.h"
#include "sleep.h"
#include "watchdog.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/pidfd.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

#define ROUND_US    (200 * US_PER_MS)
#define STEP_US     (2 * US_PER_MS) /* a round while the guests are being stopped */
#define PATIENCE_US (1 * US_PER_S)
#define RETRY_US    (3 * US_PER_S) /* after a refusal */

/* The next version reads this too: it grows only at its end. */
struct memory {
	int32_t holder;
	uint32_t softdog;
	struct guard_state state;
};

struct agent {
	int fd, pidfd; /* -1: no agent is connected */
	bool arms;
	int64_t silent_us, silence_us;
	struct guard_state told;
};

struct guardd {
	const struct serve_conf *conf;
	struct guard_state state;
	struct agent agent;
	struct watchdog watchdog;
	bool softdog;
	bool judged; /* the state's word on the watchdog is this process's, for this @softdog */
	struct guard_stamp judged_at, expired_at;
	bool impatient; /* this freeze has lasted PATIENCE_US */
	bool ends;
	bool rehearsed; /* a freeze can make all its system calls */
	struct planned planned;
	struct freeze freeze;
};

/* A successor must not find an older lease or phase than the one that was acted on. */
static void remember(const struct guardd *g)
{
	const struct memory m = { g->watchdog.holder, g->softdog, g->state };

	if (pwrite(g->conf->memory, &m, sizeof(m), 0) == sizeof(m))
		return;
	file_log(FMT("cannot write to %s: %m", g->conf->run_dir));
	_exit(1);
}

static void recall(struct guardd *g)
{
	struct memory m = { 0 };

	if (pread(g->conf->memory, &m, sizeof(m), 0) > 0)
		file_log("goes on where the last one ended");
	g->watchdog.holder = m.holder;
	g->softdog = m.softdog;
	g->state = m.state;
	g->state.adjustable = 1;
	g->watchdog.wanted_s = (int)guard_timeout_s(&g->state);
	g->expired_at = guard_now();
	if (g->state.phase == GUARD_RUNS)
		freeze_thaw(&g->freeze);
}

static void drop_agent(struct agent *a)
{
	close(a->fd);
	close(a->pidfd);
	*a = (struct agent){ .fd = -1, .pidfd = -1 };
}

/* The run folder has one agent at a time, so the newest connection is the one. */
static void accept_agent(struct agent *a, int listener)
{
	int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	struct ucred peer = { 0 };
	socklen_t len = sizeof(peer);

	if (fd < 0)
		return;
	drop_agent(a);
	getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len);
	*a = (struct agent){ .fd = fd, .pidfd = pidfd_open(peer.pid, 0), .told.phase = UINT32_MAX };
}

static void tell_agent(struct agent *a, const struct guard_state *s)
{
	a->told.lease.sent = s->lease.sent;
	if (a->fd >= 0 && memcmp(&a->told, s, sizeof(*s)) &&
	    send(a->fd, s, sizeof(*s), MSG_NOSIGNAL) > 0)
		a->told = *s;
}

static void end_silent_agent(struct agent *a)
{
	if (!a->silence_us || a->silent_us < a->silence_us)
		return;
	pidfd_send_signal(a->pidfd, SIGKILL, NULL, 0);
	file_log(FMT("killed the agent, which was silent for %lld ms",
		     (long long)(a->silent_us / US_PER_MS)));
	drop_agent(a);
}

static void expire(struct guardd *g, struct guard_stamp now)
{
	if (!guard_expire(&g->state, now))
		return;
	g->expired_at = now;
	g->impatient = false;
	remember(g);
	file_log("the lease has run out: stopping the guests");
}

static void obey(struct guardd *g, const struct guard_order *order, struct guard_stamp now)
{
	g->agent.silent_us = 0;
	g->agent.silence_us = order->silence_ms * US_PER_MS;
	g->agent.arms = order->arm;
	if (order->arm && g->softdog != !!order->softdog) {
		g->softdog = order->softdog;
		g->judged = false;
	}
	if (g->ends || !guard_obey(&g->state, order, now))
		return;
	remember(g);
	freeze_thaw(&g->freeze);
	file_log("thawed the guests' processes");
}

static void hear_agent(struct guardd *g)
{
	struct guard_order order = { 0 };
	ssize_t n = recv(g->agent.fd, &order, sizeof(order), 0);
	bool gone = n == 0 || (n < 0 && errno != EAGAIN);
	struct guard_stamp now = guard_now();

	expire(g, now);
	if (n > 0)
		obey(g, &order, now);
	else if (gone)
		drop_agent(&g->agent);
}

static void stop_writers(struct guardd *g)
{
	bool still = freeze_step(&g->freeze, g->impatient);
	int64_t us = guard_held_us(g->expired_at, guard_now());

	if (still) {
		g->state.phase = GUARD_STILL;
		file_log(FMT("all guests are still after %lld ms", (long long)(us / US_PER_MS)));
	} else if (us > PATIENCE_US && !g->impatient) {
		g->impatient = true;
		file_log(FMT("the watchdog is not fed: waiting for %s", g->freeze.waits_for.text));
	}
}

static const char *why_no_freeze(struct guardd *g)
{
	const char *why_not = freeze_prepare(&g->freeze);

	/* A guardd before this one has judged the host, and a freeze without an answer feeds nothing. */
	why_not = why_not ?: xen_hold_prepare(&g->freeze.xen, g->watchdog.holder);
	g->watchdog.under_xen = g->freeze.xen.wanted && !why_not;
	if (!why_not && !g->rehearsed)
		why_not = rehearse_freeze(g->conf->cgroup);
	g->rehearsed = !why_not;
	return why_not;
}

static void arm(struct guardd *g)
{
	struct guard_state *s = &g->state, before = *s;
	const char *why_not;

	if (g->judged && (s->watchdog_s || guard_held_us(g->judged_at, guard_now()) < RETRY_US))
		return;
	g->judged = true;
	g->judged_at = guard_now();
	why_not = why_no_freeze(g);
	if (!why_not || g->watchdog.holder)
		watchdog_take(&g->watchdog, g->softdog, s);
	if (!why_not && s->watchdog_s)
		why_not = sleep_forbid();
	if (why_not) {
		s->watchdog_s = 0;
		snprintf(s->text, sizeof(s->text), "%s", why_not);
	}
	remember(g);
	if (strcmp(before.text, s->text))
		file_log(FMT("%s: %s", s->watchdog_s ? "armed" : "not armed", s->text));
}

/* A new timeout is judged like a new device. */
static void follow_grant(struct guardd *g)
{
	int wanted_s = (int)guard_timeout_s(&g->state);

	g->judged &= wanted_s == g->watchdog.wanted_s;
	g->watchdog.wanted_s = wanted_s;
}

/* A pause between the look at the clock and the feed gives the watchdog time that the others do not wait. */
static void feed(struct guardd *g)
{
	struct guard_stamp before = guard_now();

	if (!guard_may_feed(&g->state, before))
		return;
	follow_grant(g);
	if (g->agent.arms || g->watchdog.holder)
		arm(g);
	watchdog_feed(&g->watchdog);
	if (!guard_may_feed(&g->state, guard_now()))
		watchdog_set_shortest(&g->watchdog);
	else
		guard_fed(&g->state, before);
	if (!guard_starves(&g->state))
		return;
	remember(g);
	file_log(FMT("testing the watchdog: it should reset this host in %d s",
		     g->watchdog.timeout_s));
}

/* Rule G8. Nothing feeds while the new program is read from the disk. */
static void reload(struct guardd *g)
{
	g->planned.reloads = false;
	if (!g->state.lease.length_us)
		watchdog_set_longest(&g->watchdog);
	xen_hold_stop(&g->freeze.xen);
	execv(g->conf->program, g->conf->argv);
	file_log(FMT("cannot run %s (%m): the old program goes on", g->conf->program));
}

/* Rule G8. No process will watch the lease after this one, so the lease ends now. */
static void hear_signal(struct guardd *g)
{
	struct signalfd_siginfo info;

	if (read(g->conf->signals, &info, sizeof(info)) <= 0 || g->ends)
		return;
	if (info.ssi_signo == SIGHUP) {
		g->planned.reloads = true;
		file_log("reloading as soon as the cluster allows a longer watchdog time");
		return;
	}
	g->ends = true;
	g->state.lease.length_us = MIN(g->state.lease.length_us, 1);
}

/* The agent's silence grows by no more than the planned sleep: a pause of the host is not its fault. */
static void await_round(struct guardd *g)
{
	struct pollfd fds[] = { { g->agent.fd, POLLIN, 0 },
				{ g->conf->listener, POLLIN, 0 },
				{ g->conf->signals, POLLIN, 0 } };
	struct guard_stamp began = guard_now();
	int64_t us = g->state.phase == GUARD_STOPS ? STEP_US : ROUND_US, slept_us;

	if (g->state.phase == GUARD_RUNS)
		us = MAX(0, MIN(us, guard_left_us(&g->state.lease, began)));
	ppoll(fds, sizeof(fds) / sizeof(*fds), &(struct timespec){ .tv_nsec = us * 1000 }, NULL);
	slept_us = guard_waited_us(began, guard_now());
	g->agent.silent_us += MIN(us, slept_us);
}

static void do_round(struct guardd *g)
{
	accept_agent(&g->agent, g->conf->listener);
	hear_agent(g);
	end_silent_agent(&g->agent);
	xen_hold_keep(&g->freeze.xen);
	if (g->state.phase == GUARD_STOPS)
		stop_writers(g);
	else if (g->state.phase == GUARD_STILL)
		freeze_end_tools(&g->freeze);
	remember(g);
	feed(g);
	if (planned_step(&g->planned, &g->watchdog, &g->state) && !g->ends)
		reload(g);
	tell_agent(&g->agent, &g->state);
}

void serve(const struct serve_conf *conf)
{
	struct guardd g = {
		.conf = conf,
		.agent = { .fd = -1, .pidfd = -1 },
		.watchdog = { .path = conf->watchdog, .fd = -1 },
		.planned = { .run_dir = conf->run_dir },
		.freeze = { .run_dir = conf->run_dir,
			    .slice = conf->cgroup,
			    .xen = { .run_dir = conf->run_dir,
				     .program = conf->xen,
				     .anywhere = conf->xen_anywhere } },
	};

	recall(&g);
	xen_hold_prepare(&g.freeze.xen, false); /* so that it has answered by the first order */
	do_round(&g);
	while (!g.ends || (g.state.lease.length_us && g.state.phase != GUARD_STILL)) {
		await_round(&g);
		hear_signal(&g);
		do_round(&g);
	}
	g.state.unfed = (struct guard_stamp){ 0 }; /* a test begins anew with the next guardd */
	remember(&g);
	watchdog_set_longest(&g.watchdog);
	if (g.watchdog.fd >= 0)
		file_log(FMT("ends: the watchdog resets this host in %d s", g.watchdog.timeout_s));
}
