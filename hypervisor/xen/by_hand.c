/* SPDX-License-Identifier: Apache-2.0
 * The calls that block: the host's facts, and a guest found and ended without the agent. */
#include "record.h"
#include "status.h"
#include "xen.h"

#include "base/clock.h"
#include "base/jsonr.h"
#include "base/line.h"

#include <fcntl.h>
#include <jansson.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#define ASK_S   30
#define LOOK_US (200 * US_PER_MS)

bool xen_is_dom0(void)
{
	char line[64];

	return line_read(XEN_CAPABILITIES, line, sizeof(line)) && strstr(line, XEN_DOM0);
}

static int read_until(int fd, struct mono until, struct buf *out)
{
	char chunk[4096];

	for (ssize_t n = 1; n > 0;) {
		int64_t left_ms = mono_diff_us(until, clock_now()) / US_PER_MS;

		if (left_ms < 0 || poll(&(struct pollfd){ fd, POLLIN, 0 }, 1, (int)left_ms) == 0)
			return -ETIMEDOUT;
		n = read(fd, chunk, sizeof(chunk));
		buf_add(out, chunk, n > 0 ? (size_t)n : 0);
	}
	return 0;
}

/* One that hangs in the kernel is not waited for. */
static int run(const char *const *argv, unsigned seconds, struct buf *out, struct err *ret_err)
{
	posix_spawn_file_actions_t actions;
	int pipes[2], r;
	pid_t pid;

	if (pipe2(pipes, O_CLOEXEC) < 0)
		return err_set(ret_err, -EIO, "pipe: %s", strerror(errno));
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_adddup2(&actions, pipes[1], STDOUT_FILENO);
	r = -posix_spawn(&pid, argv[0], &actions, NULL, (char *const *)argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	close(pipes[1]);
	if (r == 0) {
		r = read_until(pipes[0], mono_add(clock_now(), seconds * US_PER_S), out);
		kill(pid, SIGKILL);
		waitpid(pid, NULL, r ? WNOHANG : 0);
	}
	close(pipes[0]);
	return r ? err_set(ret_err, r, "%s %s: %s", argv[0], argv[1], strerror(-r)) : 0;
}

int xen_ask_host(const char *program, const char *run_dir, struct xen_host *ret,
		 struct err *ret_err)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	int r = run((const char *[]){ program, "host", run_dir, NULL }, ASK_S, &out, ret_err);
	json_auto_t *json = json_loads(buf_cstr(&out), 0, NULL);

	if (r < 0)
		return r;
	ret->memory_mib = jsonr_u64(json, "memory_mib");
	ret->cpus = (uint32_t)jsonr_u64(json, "cpus");
	ret->dom0_fixed = json_is_true(json_object_get(json, "dom0_fixed"));
	if (!ret->cpus || STRCPY(ret->offers, jsonr_str(json, "offers")) < 0)
		return err_set(ret_err, -EIO, "%s cannot ask Xen; is xen.service running?",
			       program);
	return 0;
}

int xen_by_hand_describe(const char *program, const char *run_dir, const char *name, bool lends,
			 struct buf *ret, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	const char *argv[] = { program, lends ? "lend" : "describe", run_dir, name, NULL };
	int r = run(argv, ASK_S, &out, ret_err);
	json_auto_t *json = json_loads(buf_cstr(&out), 0, NULL);

	if (r == 0 && !*jsonr_str(json, "cfg"))
		r = err_set(ret_err, -(int)jsonr_u64(json, "errno") ?: -EIO, "%s",
			    json ? jsonr_str(json, "error") : XEN_PROGRAM " gave no answer");
	buf_str(ret, jsonr_str(json, "cfg"));
	return r;
}

/* 1: it is the one, and has not gone. */
static int is_living(const struct xen_files *f, const char *name, struct guest_process *ret,
		     struct err *ret_err)
{
	_cleanup_(xen_record_clear) struct xen_record record = { 0 };
	struct xen_life life = { 0 };
	int r = xen_record_read(f, &record, ret_err) ?: xen_life_read(f, &life, ret_err);

	if (r < 0 || life.phase == XEN_GONE || (name && strcmp(name, record.spec->name) != 0))
		return r;
	*ret = (struct guest_process){ .uuid = f->uuid };
	STRCPY(ret->name, record.spec->name);
	return 1;
}

/* A claim without a record cannot be read, and may be any guest's. */
int xen_by_hand_find(const char *run_dir, const char *name, struct guest_process *ret,
		     struct err *ret_err)
{
	xen_ids all = { 0 };
	struct xen_files f;
	int r;

	snprintf(f.dir, sizeof(f.dir), "%s/guests", run_dir);
	r = xen_records(f.dir, &all, ret_err) ?: xen_claims(&all, ret_err);
	for (size_t i = 0; r == 0 && i < all.n; i++) {
		f.uuid = all.v[i];
		r = is_living(&f, name, ret, ret_err);
	}
	vec_free(&all);
	return r > 0 ? 0 : r ?: -ESRCH;
}

static int ask(const char *program, const char *run_dir, const struct guest_process *guest,
	       enum xen_verb verb, unsigned seconds, struct xen_status *ret)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	char uuid[ID_TEXT_SIZE];
	const char *argv[] = { program, xen_verb_text(verb), run_dir, id_text(&guest->uuid, uuid),
			       NULL };

	*ret = (struct xen_status){ .state = DOMAIN_STATE_INVALID };
	if (run(argv, seconds, &out, &ret->err) == 0 && !xen_status_in(buf_cstr(&out), ret))
		err_set(&ret->err, -EIO, "%s was killed", program);
	return ret->err.code;
}

int xen_by_hand_end(const char *program, const char *run_dir, const struct guest_process *guest,
		    unsigned grace_s, unsigned kill_s, struct err *ret_err)
{
	struct mono until = mono_add(clock_now(), grace_s * US_PER_S);
	struct guest_process again;
	struct xen_status s;

	if (grace_s && ask(program, run_dir, guest, XEN_SHUTDOWN, grace_s, &s) == 0)
		while (s.state == DOMAIN_RUNNING && mono_diff_us(until, clock_now()) > 0) {
			usleep(LOOK_US);
			ask(program, run_dir, guest, XEN_LOOK, ASK_S, &s);
		}
	/* The agent may end it too, and remove its files. */
	if (ask(program, run_dir, guest, XEN_END, kill_s, &s) == 0 ||
	    xen_by_hand_find(run_dir, guest->name, &again, NULL) == -ESRCH)
		return 0;
	return err_set(ret_err, s.err.code, "the domain of %s does not end: %s", guest->name,
		       s.err.text);
}
