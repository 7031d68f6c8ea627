/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: files for a QEMU that may open none. The agent opens each, and QEMU calls the
 * descriptor /dev/fdset/N. A link of that number in its home keeps the real path for later agents. */
#include "chain_open.h"
#include "launch.h"
#include "qemu_int.h"

#include <endian.h>
#include <fcntl.h>
#include <jansson.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define FDSET "/dev/fdset/"

/* A blockdev-add whose files are being opened. */
struct loan {
	struct domain *d;
	struct chain_opening *opening; /* NULL: it could not be started */
};

/*
 * QEMU before 9.1 closes a removed descriptor only while the guest runs, and an open device cannot be
 * unmapped. So for a guest that stands still, a device's node is opened to QEMU's user until it is unmapped.
 * That takes an access list: udev may still be about to set the group of a new device.
 */
static bool open_to_user(const struct domain *d, const struct chain_file *f)
{
	const uint16_t both = htole16(ACL_READ | ACL_WRITE);
	const struct {
		struct posix_acl_xattr_header header;
		struct posix_acl_xattr_entry entries[5];
	} list = { { htole32(POSIX_ACL_XATTR_VERSION) },
		   {
			   { htole16(ACL_USER_OBJ), both, 0 },
			   { htole16(ACL_USER), both, htole32(LAUNCH_USER(d->info.pid)) },
			   { htole16(ACL_GROUP_OBJ), 0, 0 },
			   { htole16(ACL_MASK), both, 0 },
			   { htole16(ACL_OTHER), 0, 0 },
		   } };

	return f->is_device && f->writable && !state_runs(d->info.state) &&
	       fsetxattr(f->fd, "system.posix_acl_access", &list, sizeof(list), 0) == 0;
}

/* The next set of descriptors. With @path, its link is made. */
static int new_set(struct domain *d, const char *path)
{
	_cleanup_(mem_freep) char *link = NULL;
	char number[16];

	do {
		snprintf(number, sizeof(number), "%d", ++d->last_fdset);
		free(link);
		link = qemu_home_path(d, number);
	} while (path && symlink(path, link) < 0 && errno == EEXIST);
	return d->last_fdset;
}

/* The file goes to QEMU before the command that waits at @place. A file that is not lent keeps its name, so that QEMU's answer names it. */
static int lend_file(struct domain *d, const void *place, json_t *node, int fd, bool links)
{
	int set = new_set(d, links ? jsonr_str(node, "filename") : NULL);
	char args[48];

	snprintf(args, sizeof(args), "{\"fdset-id\":%d}", set);
	qmp_conn_pass_before(d->qmp, place, "add-fd", args, fd, chain_close_file);
	json_object_set_new(node, "filename", json_sprintf(FDSET "%d", set));
	return set;
}

static void send_command(struct domain *d, const void *place, const json_t *arguments,
			 const int *sets, size_t n)
{
	_cleanup_(mem_freep) char *text = json_dumps(arguments, JSON_COMPACT);

	qmp_conn_fill(d->qmp, place, text);
	for (size_t i = 0; i < n; i++)
		qmp_conn_callf(d->qmp, "remove-fd", qmp_ignore, NULL, "{s:i}", "fdset-id", sets[i]);
}

/* The connection may have ended meanwhile, and has answered the command then. */
static void chain_opened(void *ctx, struct chain *chain)
{
	_cleanup_(mem_freep) struct loan *l = ctx;
	struct domain *d = l->d;
	int sets[CHAIN_MAX];
	size_t n = 0;

	vec_drop(&d->loans, l);
	if (!d->qmp || !qmp_conn_awaits(d->qmp, l))
		return;
	for (struct chain_file *f = chain->files; f < chain->files + chain->n; f++) {
		if (!open_to_user(d, f))
			sets[n++] = lend_file(d, l, f->node, f->fd, true);
		else
			close(f->fd);
		f->fd = -1;
	}
	send_command(d, l, chain->arguments, sets, n);
}

/* Takes @arguments. If no thread starts, the command times out. */
static void lend_chain(struct domain *d, json_t *arguments, qmp_done_fn *done, void *ctx)
{
	struct loan *l = mem_new(struct loan);

	l->d = d;
	qmp_conn_reserve(d->qmp, l, "blockdev-add", done, ctx);
	l->opening = chain_open(d->q->loop, arguments, chain_opened, l);
	vec_push(&d->loans, l);
}

/* Its file is in the run directory. */
static void lend_screen(struct domain *d, json_t *arguments, qmp_done_fn *done, void *ctx)
{
	int fd = open(jsonr_str(arguments, "filename"), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC,
		      0600),
	    set = 0;

	qmp_conn_reserve(d->qmp, arguments, "screendump", done, ctx);
	if (fd >= 0)
		set = lend_file(d, arguments, arguments, fd, false);
	send_command(d, arguments, arguments, &set, fd >= 0);
}

void qemu_lend(struct domain *d, const char *command, const char *arguments, qmp_done_fn *done,
	       void *ctx)
{
	json_auto_t *args = json_loads(arguments ?: "{}", 0, NULL);

	if (d->record.confined && !strcmp(command, "object-add"))
		qemu_home_secrets(d, args);
	if (d->record.confined && !strcmp(command, "blockdev-add"))
		lend_chain(d, TAKE_PTR(args), done, ctx);
	else if (d->record.confined && !strcmp(command, "screendump"))
		lend_screen(d, args, done, ctx);
	else
		qmp_conn_callf(d->qmp, command, done, ctx, "O", args);
}

void qemu_lend_forget(struct domain *d)
{
	while (d->loans.n) {
		struct loan *l = d->loans.v[--d->loans.n];

		if (l->opening)
			chain_open_cancel(l->opening);
		free(l);
	}
	vec_free(&d->loans);
}

bool qemu_is_device(const char *path)
{
	struct stat st;

	return strncmp(path, "/dev/", strlen("/dev/")) == 0 && stat(path, &st) == 0 &&
	       S_ISBLK(st.st_mode);
}

const char *qemu_real_path(const struct domain *d, const char *file, char ret[static PATH_MAX])
{
	bool lent = !strncmp(file, FDSET, strlen(FDSET)) && !strchr(file + strlen(FDSET), '/');
	_cleanup_(mem_freep) char *link = lent ? qemu_home_path(d, file + strlen(FDSET)) : NULL;
	ssize_t len = lent ? readlink(link, ret, PATH_MAX - 1) : -1;

	if (len < 0)
		return file;
	ret[len] = '\0';
	return ret;
}
