/* SPDX-License-Identifier: Apache-2.0
 * Runs a job's program on this host, and lets nothing of it stay behind.
 *
 * The worker dies by SIGKILL with its agent. So a supervisor in a session of its own stands between
 * them. It inherits all that the program leaves, and kills that when the program or the worker ends. */
#include "part.h"

#include "base/line.h"
#include "policy/text.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <libgen.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#define ACCOUNT       "domus-job"
#define GRACE_MS      30000              /* from SIGTERM to SIGKILL */
#define PROCESSES_MAX 1024               /* of an account other than root */
#define FLOOD_BYTES   ((size_t)16 << 20) /* then the output is read slowly */

struct supervisor {
	const json_t *input;
	const struct passwd *account;
	char directory[32];
	struct part_output output;
	int pipe, signals;
	pid_t pid;           /* of the program; 0 once it has ended */
	int status;          /* as from waitpid */
	int64_t deadline_ms; /* for the next signal */
	const char *ended_by;
};

static bool is_child(const char *pid)
{
	const char *name_end;
	char stat[256];

	line_read(SAY("/proc/", pid, "/stat"), stat, sizeof(stat));
	name_end = strrchr(stat, ')');
	return name_end && strlen(name_end) > 4 && strtol(name_end + 4, NULL, 10) == getpid();
}

/* The children of a killed process become ours, and are killed in the next round. */
static void kill_descendants(void)
{
	for (pid_t pid; (pid = waitpid(-1, NULL, WNOHANG)) >= 0;) {
		DIR *all = pid ? NULL : opendir("/proc");
		const struct dirent *entry;

		if (!all)
			continue;
		while ((entry = readdir(all)))
			if ((pid = (pid_t)strtol(entry->d_name, NULL, 10)) > 0 &&
			    is_child(entry->d_name))
				kill(pid, SIGKILL);
		closedir(all);
		usleep(2000);
	}
}

static bool become(const struct passwd *account)
{
	return initgroups(account->pw_name, account->pw_gid) == 0 && setgid(account->pw_gid) == 0 &&
	       setuid(account->pw_uid) == 0;
}

/* Guests and the agent come first when CPUs or memory are short. */
static void give_way(void)
{
	static const char *const settings[][2] = { { "/proc/self/oom_score_adj", "1000" },
						   { "/proc/self/autogroup", "10" } };

	for (size_t i = 0; i < ARRAY_SIZE(settings); i++) {
		int fd = open(settings[i][0], O_WRONLY | O_CLOEXEC);

		dprintf(fd, "%s", settings[i][1]);
		close(fd);
	}
	setpriority(PRIO_PROCESS, 0, 10);
	setrlimit(RLIMIT_NPROC, &(struct rlimit){ PROCESSES_MAX, PROCESSES_MAX });
}

static void set_environment(const struct supervisor *s)
{
	json_t *all = part_environment(s->input), *entry;
	char domus[PATH_MAX];
	size_t i;

	cli_find_helper("domus", domus);
	json_array_append_new(
		all, json_sprintf("PATH=%s:%s", getenv("PATH") ?: "/usr/bin", dirname(domus)));
	json_array_foreach(all, i, entry)
		putenv((char *)json_string_value(entry));
	setenv("HOME", access(s->account->pw_dir, W_OK) == 0 ? s->account->pw_dir : s->directory,
	       1);
	setenv("USER", s->account->pw_name, 1);
	setenv("DOMUS_TOKEN", cli_str(s->input, "token"), 1);
	if (*cli_str(s->input, "socket"))
		setenv("DOMUS_SOCKET", cli_str(s->input, "socket"), 1);
}

/* Above the descriptors that shell scripts choose for themselves. */
static int file_in_memory(const char *text)
{
	int fd = memfd_create("job", MFD_CLOEXEC);

	return dprintf(fd, "%s\n", text) > 0 && lseek(fd, 0, SEEK_SET) == 0 ? fcntl(fd, F_DUPFD, 64)
									    : -1;
}

[[noreturn]] static void exec_program(const struct supervisor *s, int out)
{
	const json_t *data = json_object_get(s->input, "data");
	const char *program = cli_str(s->input, "program");
	sigset_t none;

	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	signal(SIGPIPE, SIG_DFL);
	setpgid(0, 0);
	dup2(out, STDOUT_FILENO);
	dup2(out, STDERR_FILENO);
	give_way();
	/* Only its owner can open a pipe again, as >/dev/stderr does. */
	if (dup2(file_in_memory(json_dumps(data, JSON_COMPACT)), STDIN_FILENO) == STDIN_FILENO &&
	    fchown(out, s->account->pw_uid, s->account->pw_gid) == 0 && become(s->account) &&
	    chdir(s->directory) == 0) {
		set_environment(s);
		fexecve(file_in_memory(program), (char *[]){ (char *)cli_str(data, "job"), NULL },
			environ);
	}
	dprintf(STDERR_FILENO, "cannot run %.*s: %s\n", (int)strcspn(program, "\n"), program,
		strerror(errno));
	_exit(127);
}

/* As its user, who could else make root delete other files. */
static void remove_directory(const struct supervisor *s)
{
	if (rmdir(s->directory) == 0)
		return;
	if (fork() == 0) {
		if (become(s->account))
			execlp("rm", "rm", "-rf", "--one-file-system", s->directory, NULL);
		_exit(1);
	}
	wait(NULL);
}

static bool read_output(struct supervisor *s)
{
	char bytes[65536];
	ssize_t n = read(s->pipe, bytes, sizeof(bytes));

	if (n > 0)
		part_output_add(&s->output, bytes, (size_t)n);
	if (s->output.total > FLOOD_BYTES)
		usleep(10000);
	return n > 0;
}

static void end_program(struct supervisor *s, const char *why)
{
	if (kill(s->ended_by ? s->pid : -s->pid, s->ended_by ? SIGKILL : SIGTERM) < 0)
		kill(s->pid, SIGTERM);
	s->ended_by = s->ended_by ?: why;
	s->deadline_ms = part_now_ms() + GRACE_MS;
}

static void take_signal(struct supervisor *s)
{
	struct signalfd_siginfo info;
	int status;

	if (read(s->signals, &info, sizeof(info)) != sizeof(info) || info.ssi_signo == SIGHUP)
		kill(s->pid, SIGKILL);
	else if (info.ssi_signo != SIGCHLD)
		end_program(s, "it was cancelled");
	for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;)
		if (pid == s->pid) {
			s->status = status;
			s->pid = 0;
		}
}

/* We hold the pipe's other end too, so it never ends. */
static void follow(struct supervisor *s)
{
	while (s->pid > 0) {
		struct pollfd fds[] = { { .fd = s->signals, .events = POLLIN },
					{ .fd = s->pipe, .events = POLLIN } };
		int64_t left_ms = s->deadline_ms - part_now_ms();

		if (left_ms <= 0)
			end_program(s, "the program timed out");
		else if (poll(fds, ARRAY_SIZE(fds), (int)left_ms) > 0 && fds[0].revents)
			take_signal(s);
		else
			read_output(s);
	}
	kill_descendants();
	read_output(s);
	part_output_close(&s->output);
}

static bool start(struct supervisor *s)
{
	int ends[2];

	if (s->signals < 0 || pipe2(ends, O_CLOEXEC) < 0 || !mkdtemp(s->directory) ||
	    chown(s->directory, s->account->pw_uid, s->account->pw_gid) < 0)
		return false;
	s->pipe = ends[0];
	fcntl(s->pipe, F_SETFL, O_NONBLOCK);
	s->pid = fork();
	if (s->pid == 0)
		exec_program(s, ends[1]);
	return s->pid > 0;
}

static int supervise(const json_t *input, int log, const sigset_t *signals)
{
	const char *user = cli_str(input, "user");
	struct supervisor s = { .input = input,
				.account = *user ? getpwnam(user) : getpwnam(ACCOUNT) ?: getpwnam("nobody"),
				.directory = "/var/tmp/domus-job-XXXXXX",
				.output.fd = log,
				.signals = signalfd(-1, signals, SFD_CLOEXEC),
				.deadline_ms = part_now_ms() + cli_int(input, "timeout_s") * 1000 };

	if (!s.account || !start(&s)) {
		printf("cannot start the program: %s",
		       s.account ? strerror(errno) : SAY("its node has no account ", user));
		return 1;
	}
	follow(&s);
	remove_directory(&s);
	if (!s.ended_by)
		return part_exited(input, WIFEXITED(s.status) ? WEXITSTATUS(s.status)
							      : 128 + WTERMSIG(s.status));
	fputs(s.ended_by, stdout);
	return PART_EXIT_TIMEOUT;
}

static int await_supervisor(pid_t supervisor, const sigset_t *signals)
{
	int status = SIGKILL, signo;

	while (supervisor > 0 && waitpid(supervisor, &status, WNOHANG) == 0)
		if (sigwait(signals, &signo) == 0 && signo != SIGCHLD)
			kill(supervisor, signo);
	kill_descendants();
	if (WIFEXITED(status))
		return WEXITSTATUS(status);
	fputs(PROTO_PART_UNKNOWN "its supervisor was killed", stdout);
	return 1;
}

int part_run_on_host(const json_t *input, int log)
{
	static const int handled[] = { SIGCHLD, SIGHUP, SIGINT, SIGTERM };
	pid_t worker = getpid(), supervisor;
	sigset_t signals;

	sigemptyset(&signals);
	for (size_t i = 0; i < ARRAY_SIZE(handled); i++)
		sigaddset(&signals, handled[i]);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	supervisor = fork();
	if (supervisor)
		return await_supervisor(supervisor, &signals);
	setsid();
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	prctl(PR_SET_PDEATHSIG, SIGHUP);
	return getppid() == worker ? supervise(input, log, &signals) : 1;
}
