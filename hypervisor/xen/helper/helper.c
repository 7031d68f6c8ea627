/* SPDX-License-Identifier: Apache-2.0
 * One run of domus-xen: its arguments, the guest's lock, the verb, and the status. */
#include "helper.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>

#define EXIT_USAGE   2
#define LOCK_WAIT_US 20000

static int do_nothing(struct helper *h)
{
	(void)h;
	return 0;
}

static const struct {
	verb_fn *run;
	bool changes;
} verbs[XEN_VERB_MAX] = {
	[XEN_LOOK] = { do_nothing, false },       [XEN_USAGE] = { verb_usage, false },
	[XEN_CREATE] = { verb_create, true },     [XEN_PREPARE] = { verb_prepare, true },
	[XEN_CONT] = { verb_cont, true },         [XEN_PAUSE] = { verb_pause, true },
	[XEN_SHUTDOWN] = { verb_shutdown, true }, [XEN_REBOOT] = { verb_reboot, true },
	[XEN_END] = { verb_end, true },           [XEN_SEND] = { verb_send, true },
	[XEN_RECEIVE] = { verb_receive, true },   [XEN_SAVE] = { verb_save, true },
	[XEN_LOAD] = { verb_load, true },         [XEN_CHANGE] = { verb_change, true },
	[XEN_RESIZE] = { verb_resize, true },     [XEN_BACKUP] = { verb_backup, true },
};

void helper_print(const struct helper *h, const struct xen_status *status)
{
	_cleanup_(buf_free) struct buf line = { 0 };

	xen_status_out(status, &line);
	dprintf(h->out, "%s", line.data);
}

int helper_set_phase(struct helper *h, enum xen_phase phase)
{
	struct xen_life life = h->life;
	int r;

	life.phase = phase;
	life.ran |= phase == XEN_STARTED;
	r = xen_life_write(&h->files, &life, &h->status.err);
	if (r == 0)
		h->life = life;
	return r;
}

int helper_expect(struct helper *h, unsigned phases)
{
	if (phases & 1u << h->life.phase)
		return 0;
	return err_set(&h->status.err, -EINVAL, "its domain is %s",
		       h->life.phase >= XEN_ENDING ? "being destroyed" : "not ready for that");
}

/* An end waits for no other step, which may hang for a minute. It does wait for another end. */
static void preempt(const struct helper *h, int fd)
{
	struct flock holder = { .l_type = F_WRLCK };
	struct xen_life life;

	if (xen_life_read(&h->files, &life, NULL) == 0 && life.phase < XEN_ENDING &&
	    fcntl(fd, F_GETLK, &holder) == 0 && holder.l_type != F_UNLCK && holder.l_pid > 0)
		kill(holder.l_pid, SIGKILL);
}

/* A lock of fcntl, which libxl's children do not inherit. It ends with the process. */
int helper_lock(struct helper *h, bool preempts)
{
	if (h->lock < 0)
		h->lock = open(xen_file(&h->files, XEN_LOCK).text, O_RDWR | O_CREAT | O_CLOEXEC,
			       0600);
	while (fcntl(h->lock, F_SETLK, &(struct flock){ .l_type = F_WRLCK }) < 0) {
		if (errno != EAGAIN && errno != EACCES)
			return err_set(&h->status.err, -EIO, "cannot lock a file in %s",
				       h->files.dir);
		if (preempts)
			preempt(h, h->lock);
		usleep(LOCK_WAIT_US);
	}
	return xen_life_read(&h->files, &h->life, &h->status.err);
}

void helper_unlock(const struct helper *h)
{
	fcntl(h->lock, F_SETLK, &(struct flock){ .l_type = F_UNLCK });
}

/* libxl's children inherit the standard descriptors, and a device model keeps them. */
static void divert_output(struct helper *h)
{
	int log = open(xen_file(&h->files, XEN_LOG).text, O_WRONLY | O_CREAT | O_APPEND, 0600);

	if (log < 0)
		return;
	dup2(log, STDOUT_FILENO);
	dup2(log, STDERR_FILENO);
	close(log);
}

static void run_verb(struct helper *h, enum xen_verb verb)
{
	struct err *err = &h->status.err;

	if (xen_record_read(&h->files, &h->record, err) < 0)
		return;
	if (verbs[verb].changes)
		divert_output(h);
	if (verbs[verb].changes ? helper_lock(h, verb == XEN_END)
				: xen_life_read(&h->files, &h->life, err))
		return;
	if (verbs[verb].run(h) == 0)
		*err = (struct err){ 0 };
	if (verb != XEN_BACKUP)
		look_state(h);
}

static int serve_guest(const struct host *host, enum xen_verb verb, const struct xen_files *files)
{
	struct helper h = { .host = *host,
			    .files = *files,
			    .out = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, XEN_STREAM_FD + 1),
			    .lock = -1,
			    .status.state = DOMAIN_STATE_INVALID };

	h.order = isatty(STDIN_FILENO) ? NULL : json_loadf(stdin, 0, NULL);
	run_verb(&h, verb);
	if (verb == XEN_BACKUP)
		dprintf(h.out, "%s", h.status.err.text);
	else
		helper_print(&h, &h.status);
	json_decref(h.order);
	xen_record_clear(&h.record);
	return h.status.err.code != 0;
}

/* A step must not go on behind the back of the next agent. The parent may have died already. */
static bool die_with_parent(void)
{
	struct pollfd out = { .fd = STDOUT_FILENO };

	prctl(PR_SET_PDEATHSIG, SIGKILL);
	return poll(&out, 1, 0) == 0;
}

int helper_main(const struct host *host, int argc, char **argv)
{
	static const struct {
		const char *name;
		int (*serve)(const struct host *host, const char *dir);
	} others[] = { { "host", serve_facts }, { "watch", serve_watch }, { "hold", serve_hold } };
	struct xen_files files;

	signal(SIGPIPE, SIG_IGN);
	fcntl(XEN_STREAM_FD, F_SETFD, FD_CLOEXEC);
	if (!die_with_parent())
		return 1;
	snprintf(files.dir, sizeof(files.dir), "%s/guests", argc > 2 ? argv[2] : "");
	for (size_t i = 0; argc == 3 && i < ARRAY_SIZE(others); i++)
		if (!strcmp(argv[1], others[i].name))
			return others[i].serve(host, files.dir);
	if (argc == 4 && !strcmp(argv[1], "describe"))
		return serve_describe(host, files.dir, argv[3]);
	if (argc == 4 && !strcmp(argv[1], "lend"))
		return serve_lend(host, files.dir, argv[3]);
	if (argc == 4 && xen_verb_parse(argv[1]) != XEN_VERB_INVALID &&
	    id_parse(argv[3], &files.uuid) == 0)
		return serve_guest(host, xen_verb_parse(argv[1]), &files);
	fputs("only Domus calls domus-xen; see domus-xen(7)\n", stderr);
	return EXIT_USAGE;
}
