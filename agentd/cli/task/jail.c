/* SPDX-License-Identifier: Apache-2.0
 * Builds a root directory in memory, and enters it. bubblewrap would start another process, but the
 * agent knows and signals a worker by its process id. */
#include "jail.h"

#include "base/mem.h"
#include "base/temp.h"
#include "cli/import/converter.h"
#include "proto/methods.h"
#include "spool/spool.h"

#include <fcntl.h>
#include <glob.h>
#include <grp.h>
#include <limits.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BUILDING_SITE "/dev/shm" /* any directory from which the jail needs nothing */
#define REQUEST       "/request"
#define SCRATCH       "/var/tmp"
#define FIRST_UID 0x70000000 /* systemd assigns none of the next 2^22, one for each process id */
#define NICENESS  19
#define PROCESSES_MAX 64
#define READ_ONLY     (MS_RDONLY | MS_NOSUID | MS_NODEV)

/* What programs need of the host; libosinfo reads usb.ids. */
static const struct {
	const char *path;
	unsigned long flags;
} shared[] = {
	{ "/usr", READ_ONLY },
	{ "/bin", READ_ONLY },
	{ "/lib", READ_ONLY },
	{ "/lib64", READ_ONLY },
	{ "/etc/alternatives", READ_ONLY },
	{ "/etc/ld.so.cache", READ_ONLY },
	{ "/etc/localtime", READ_ONLY },
	{ "/var/lib/usbutils", READ_ONLY },
	{ "/dev/null", MS_NOSUID },
	{ "/dev/zero", MS_NOSUID },
	{ "/dev/urandom", MS_NOSUID },
};

/* Up to pivot_root, the working directory is the new root: so PATH + 1 is PATH in the jail. */

static void make_parents(const char *relative)
{
	_cleanup_(mem_freep) char *path = mem_strdup(relative);

	for (char *at = path; *at && (at = strchr(at + 1, '/')); *at = '/') {
		*at = '\0';
		mkdir(path, 0755);
	}
}

static bool bind_to(const char *source, const char *path, unsigned long flags)
{
	struct stat st;

	make_parents(path + 1);
	if (stat(source, &st) < 0)
		return errno == ENOENT;
	if (S_ISDIR(st.st_mode))
		mkdir(path + 1, 0755);
	else
		mknod(path + 1, S_IFREG | 0644, 0);
	return mount(source, path + 1, NULL, MS_BIND, NULL) == 0 &&
	       mount(NULL, path + 1, NULL, MS_BIND | MS_REMOUNT | flags, NULL) == 0;
}

/* A link stays a link: /etc/localtime tells the zone's name so. */
static bool share(const char *path, unsigned long flags)
{
	char target[PATH_MAX] = "";

	if (readlink(path, target, sizeof(target) - 1) < 0)
		return bind_to(path, path, flags);
	make_parents(path + 1);
	return symlink(target, path + 1) == 0;
}

/* Its helpers lie beside this program, and are found by /proc/self/exe. */
static bool share_programs(void)
{
	_cleanup_(mem_freep) char *self = realpath("/proc/self/exe", NULL);

	if (!self)
		return false;
	*strrchr(self, '/') = '\0';
	make_parents("proc/self/");
	return bind_to(self, "/programs", READ_ONLY) &&
	       symlink("/programs/domus", "proc/self/exe") == 0;
}

/* `guest install` chooses a bridge by these directories. */
static void copy_bridge_names(void)
{
	glob_t found = { 0 };

	glob("/sys/class/net/*/bridge", GLOB_MARK, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		make_parents(found.gl_pathv[i] + 1);
	globfree(&found);
}

static bool make_own(const char *path, uid_t uid)
{
	make_parents(path + 1);
	mkdir(path + 1, 0700);
	return chown(path + 1, uid, uid) == 0;
}

static bool furnish(const struct jail_conf *conf, const char *scratch, uid_t uid)
{
	char uploads[PATH_MAX];

	for (size_t i = 0; i < ARRAY_SIZE(shared); i++)
		if (!share(shared[i].path, shared[i].flags))
			return false;
	copy_bridge_names();
	snprintf(uploads, sizeof(uploads), "%s/" SPOOL_USERS "/%s", conf->spool, conf->user);
	return share_programs() && bind_to(uploads, PROTO_UPLOADS, READ_ONLY | MS_NOEXEC) &&
	       bind_to(scratch, SCRATCH, MS_NOSUID | MS_NODEV) && make_own(SCRATCH, uid) &&
	       make_own(REQUEST, uid);
}

/*
 * The temporary directory's own child removes it when this process ends. With a full disk there is
 * none, and @ret stays "": a task must still be able to delete guests then.
 */
static void make_scratch(const char *spool, char ret[static PATH_MAX])
{
	struct rlimit largest;
	struct temp temp;

	mkdir(spool, 0700);
	if (temp_open(&temp, spool, ".domus-scratch") < 0 || spool_room(temp.lock) < (16 << 20))
		return;
	largest.rlim_cur = largest.rlim_max = spool_room(temp.lock);
	setrlimit(RLIMIT_FSIZE, &largest);
	snprintf(ret, PATH_MAX, "%s/files", temp.path);
	mkdir(ret, 0700);
}

static bool change_root(const struct jail_conf *conf, const char *scratch, uid_t uid)
{
	return unshare(CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC) == 0 &&
	       mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
	       mount("jail", BUILDING_SITE, "tmpfs", MS_NOSUID | MS_NODEV,
		     "size=16m,nr_inodes=4k,mode=755") == 0 &&
	       chdir(BUILDING_SITE) == 0 && furnish(conf, scratch, uid) &&
	       syscall(SYS_pivot_root, ".", ".") == 0 && umount2(".", MNT_DETACH) == 0 &&
	       chdir(REQUEST) == 0;
}

/* Its tools have the same user id, and must not reach the connection to the agent by ptrace. */
static bool drop_privileges(uid_t uid)
{
	return setrlimit(RLIMIT_NPROC, &(struct rlimit){ PROCESSES_MAX, PROCESSES_MAX }) == 0 &&
	       setgroups(0, NULL) == 0 && setresgid(uid, uid, uid) == 0 &&
	       setresuid(uid, uid, uid) == 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
	       prctl(PR_SET_DUMPABLE, 0) == 0;
}

static int write_file(const char *path, const json_t *text, struct err *ret_err)
{
	size_t len = json_string_length(text);
	bool is_written;
	int fd;

	if (*path == '/' || strstr(path, "../"))
		return err_set(ret_err, -EINVAL,
			       "%s: the name of a file must be relative, and without ..", path);
	make_parents(path);
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	is_written = fd >= 0 && write(fd, json_string_value(text), len) == (ssize_t)len;
	if (fd >= 0)
		close(fd);
	return is_written ? 0 : err_set(ret_err, -EINVAL, "%s: %s", path, strerror(errno));
}

uid_t jail_uid(void)
{
	return FIRST_UID + (uid_t)getpid();
}

/* The subcommand reports a failure, when it needs the converter. */
static void start_converter(const struct jail_conf *conf, const char *scratch)
{
	char uploads[PATH_MAX];

	snprintf(uploads, sizeof(uploads), "%s/" SPOOL_USERS "/%s", conf->spool, conf->user);
	converter_start(jail_uid(), conf->spool, scratch,
			(const char *const[]){ uploads, PROTO_UPLOADS, NULL }, conf->converter);
}

int jail_enter(const struct jail_conf *conf, struct err *ret_err)
{
	uid_t uid = jail_uid();
	char scratch[PATH_MAX] = "";
	const char *path;
	json_t *text;

	umask(022);
	setpriority(PRIO_PROCESS, 0, NICENESS);
	if (conf->needs_disk)
		make_scratch(conf->spool, scratch);
	if (conf->converter && *scratch)
		start_converter(conf, scratch);
	if (!change_root(conf, scratch, uid) || !drop_privileges(uid))
		return err_set(ret_err, -EIO, "cannot confine the command: %s", strerror(errno));
	json_object_foreach(conf->files, path, text)
		if (write_file(path, text, ret_err) < 0)
			return -EINVAL;
	return 0;
}

bool jail_owns(const char *path)
{
	static const char *const own[] = { REQUEST "/", SCRATCH "/", PROTO_UPLOADS "/" };
	_cleanup_(mem_freep) char *real = realpath(path, NULL);

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		if (!strncmp(real ?: path, own[i], strlen(own[i])))
			return true;
	return !real && *path != '/';
}
