/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: files for a QEMU that may open none. The agent opens each, and QEMU calls the
 * descriptor /dev/fdset/N. A link of that number in its home keeps the real path for later agents. */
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

#define FDSET      "/dev/fdset/"
#define CHAIN_MAX  16 /* thin copies of thin copies */
#define HEADER_MAX 4096

struct loan {
	struct domain *d;
	int sets[CHAIN_MAX];
	size_t n;
};

/*
 * QEMU before 9.1 closes a removed descriptor only while the guest runs, and an open device cannot be
 * unmapped. So for a guest that stands still, a device's node is opened to QEMU's user until it is unmapped.
 * That takes an access list: udev may still be about to set the group of a new device.
 */
static bool open_to_user(const struct domain *d, int fd, int flags, const struct stat *st)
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

	return S_ISBLK(st->st_mode) && !state_runs(d->info.state) &&
	       (flags & O_ACCMODE) == O_RDWR &&
	       fsetxattr(fd, "system.posix_acl_access", &list, sizeof(list), 0) == 0;
}

/* A file that cannot be opened keeps its name, so that QEMU's answer names it. */
static void lend_file(struct loan *l, json_t *node, int flags)
{
	const char *path = jsonr_str(node, "filename");
	int fd = open(path, flags | O_CLOEXEC, 0600);
	_cleanup_(mem_freep) char *link = NULL;
	char number[16], args[48];
	struct stat st;

	if (fd < 0)
		return;
	if (fstat(fd, &st) < 0 || open_to_user(l->d, fd, flags, &st)) {
		close(fd);
		return;
	}
	do {
		snprintf(number, sizeof(number), "%d", ++l->d->last_fdset);
		free(link);
		link = qemu_home_path(l->d, number);
	} while (!(flags & O_CREAT) && symlink(path, link) < 0 && errno == EEXIST);
	l->sets[l->n++] = l->d->last_fdset;
	snprintf(args, sizeof(args), "{\"fdset-id\":%s}", number);
	qmp_conn_call_fd(l->d->qmp, "add-fd", args, fd, qmp_ignore, NULL);
	json_object_set_new(node, "filename", json_sprintf(FDSET "%s", number));
}

/* The node for the base that a qcow2 file's header names, or NULL. Domus writes the base's format into each header. */
static json_t *base_of(const char *path, json_t *cache)
{
	static const char is_qcow2[] = "\xe2\x79\x2a\xca\0\0\0\5qcow2";
	union {
		char bytes[HEADER_MAX];
		struct {
			uint64_t magic, at;
			uint32_t len;
		} base;
	} head = { "" };
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool good = read(fd, &head, sizeof(head)) > 0;
	size_t at = be64toh(head.base.at), len = be32toh(head.base.len);
	json_t *name;
	struct stat st;

	if (fd >= 0)
		close(fd);
	if (!good || !at || at >= HEADER_MAX || len > HEADER_MAX - at || path[0] != '/')
		return NULL;
	name = json_sprintf("%.*s%.*s",
			    head.bytes[at] == '/' ? 0 : (int)(strrchr(path, '/') + 1 - path), path,
			    (int)len, head.bytes + at);
	good = name && stat(json_string_value(name), &st) == 0;
	return json_pack("{s:s, s:b, s:O*, s:{s:s, s:o}}", "driver",
			 memmem(head.bytes, at, is_qcow2, sizeof(is_qcow2) - 1) ? "qcow2" : "raw",
			 "read-only", 1, "cache", cache, "file", "driver",
			 good && S_ISBLK(st.st_mode) ? "host_device" : "file", "filename", name);
}

/* A node without a word on its cache does as the node above it. */
static bool is_direct(const json_t *node, bool above)
{
	const json_t *direct = json_object_get(json_object_get(node, "cache"), "direct");

	return direct ? json_is_true(direct) : above;
}

/* QEMU 7 sets O_DIRECT by itself. QEMU 10 takes a descriptor only if that flag is right already. */
static void lend_chain(struct loan *l, json_t *node)
{
	bool direct = false;

	for (int depth = 0; json_is_object(node) && depth < CHAIN_MAX; depth++) {
		json_t *file = json_object_get(node, "file") ?: node;
		int mode = json_is_true(json_object_get(node, "read-only")) ? O_RDONLY : O_RDWR;

		if (!strcmp(jsonr_str(node, "driver"), "qcow2") &&
		    !json_object_get(node, "backing"))
			json_object_set_new(node, "backing",
					    base_of(jsonr_str(file, "filename"),
						    json_object_get(node, "cache")));
		direct = is_direct(node, direct);
		lend_file(l, file, mode | (is_direct(file, direct) ? O_DIRECT : 0));
		node = json_object_get(node, "backing");
	}
}

void qemu_lend(struct domain *d, const char *command, const char *arguments, qmp_done_fn *done,
	       void *ctx)
{
	json_auto_t *args = json_loads(arguments ?: "{}", 0, NULL);
	struct loan l = { .d = d };

	if (d->record.confined && !strcmp(command, "blockdev-add"))
		lend_chain(&l, args);
	else if (d->record.confined && !strcmp(command, "screendump"))
		lend_file(&l, args, O_WRONLY | O_CREAT | O_TRUNC);
	else if (d->record.confined && !strcmp(command, "object-add"))
		qemu_home_secrets(d, args);
	qmp_conn_callf(d->qmp, command, done, ctx, "O", args);
	for (size_t i = 0; i < l.n; i++)
		qmp_conn_callf(d->qmp, "remove-fd", qmp_ignore, NULL, "{s:i}", "fdset-id",
			       l.sets[i]);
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
