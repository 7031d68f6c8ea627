/* SPDX-License-Identifier: Apache-2.0
 * Finds the files that a foreign description names. */
#include "disk_import.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define HEAD_BYTES   8192
#define DESCRIPTOR   "# Disk DescriptorFile"
#define QCOW_BASE_AT 8 /* eight bytes: where the name of its base stands, or 0 */

static void read_head(const char *path, char ret[static HEAD_BYTES])
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	memset(ret, 0, HEAD_BYTES);
	if (fd < 0)
		return;
	if (read(fd, ret, HEAD_BYTES - 1) < 0)
		*ret = '\0';
	close(fd);
}

/* A device keeps its name, which tells its volume group. */
static bool find_beside(const char *neighbour, const char *name, char ret[static PATH_MAX])
{
	_cleanup_(buf_free) struct buf path = { 0 };
	struct stat st;

	buf_printf(&path, "%.*s%s", *name == '/' ? 0 : (int)(basename(neighbour) - neighbour),
		   neighbour, name);
	if (stat(path.data, &st) < 0)
		return false;
	if (S_ISBLK(st.st_mode))
		return mem_strcpy(ret, PATH_MAX, path.data) == 0;
	return S_ISREG(st.st_mode) && realpath(path.data, ret);
}

/* An upload has one underscore for each run of signs that a name cannot have: "Windows_10.vmdk". */
static bool find_by_name(const char *neighbour, const char *path, char ret[static PATH_MAX])
{
	_cleanup_(buf_free) struct buf name = { 0 };
	bool was_plain = true;

	if (strncmp(neighbour, PROTO_UPLOADS "/", strlen(PROTO_UPLOADS "/")) != 0)
		return find_beside(neighbour, basename(path), ret);
	for (const char *c = basename(path); *c; c++) {
		bool is_plain = isalnum((unsigned char)*c) || strchr("._-", *c);

		if (is_plain || was_plain)
			buf_add(&name, is_plain ? c : "_", 1);
		was_plain = is_plain;
	}
	if (find_beside(neighbour, buf_cstr(&name), ret))
		return true;
	buf_str(&name, ".raw"); /* a copy of a logical volume */
	return find_beside(neighbour, name.data, ret);
}

/* ESXi's NAME.vmdk is a text that names the raw file NAME-flat.vmdk. */
static bool follow_descriptor(struct brought *one)
{
	char head[HEAD_BYTES], kind[16], name[256];
	const char *extent;
	long offset = 0;

	read_head(one->path, head);
	if (strncmp(head, DESCRIPTOR, strlen(DESCRIPTOR)))
		return true;
	extent = strstr(head, "\nRW ");
	return extent && !strstr(extent + 1, "\nRW ") &&
	       sscanf(extent, " RW %*s %15s \"%255[^\"]\" %ld", kind, name, &offset) >= 2 &&
	       !offset && (!strcmp(kind, "VMFS") || !strcmp(kind, "FLAT")) &&
	       find_by_name(one->path, name, one->path);
}

static bool has_ending(const char *path, const char *ending)
{
	return !strcasecmp(strrchr(path, '.') ?: "", ending);
}

bool bring_locate(const char *described_in, struct brought *one, struct err *ret_err)
{
	const char *path = cli_str(one->source, "path");

	if (*cli_str(one->source, "obstacle")) {
		err_set(ret_err, -ENOENT, "%s", cli_str(one->source, "obstacle"));
	} else if (!*path) {
		err_set(ret_err, -ENOENT,
			"the disk is neither a file nor a volume of this cluster: copy it to a "
			"file, and name that");
	} else if (ova_is_archive(described_in)) {
		if (ova_read(described_in, path, NULL, NULL, ret_err) == 0 &&
		    realpath(described_in, one->path)) {
			one->member = path;
			return true;
		}
	} else if (!find_beside(described_in, path, one->path) &&
		   !find_by_name(described_in, path, one->path)) {
		/* The rest of a server's address may be a password. */
		err_set(ret_err, -ENOENT,
			"%.*s is not on this node; copy it there, or next to this file",
			(int)strcspn(path, *path == '/' || path[1] == ':' ? "" : ":"), path);
	} else if (!has_ending(path, ".vmdk") || follow_descriptor(one)) {
		return true;
	} else {
		err_set(ret_err, -EINVAL,
			"%s has several extents, or lacks one; join them with `qemu-img convert`",
			path);
	}
	*one->path = '\0';
	return false;
}

bool bring_needs_base(const struct brought *one)
{
	char head[HEAD_BYTES];

	read_head(one->path, head);
	return !memcmp(head, "QFI\xfb", 4) && memcmp(head + QCOW_BASE_AT, (char[8]){ 0 }, 8);
}

/* The content never makes a qcow2 of a disk: a guest can write any header into its raw disk. */
const char *bring_format(const struct brought *one)
{
	static const char *const others[] = { ".vmdk", ".vhd", ".vhdx", ".vdi",
					      ".qed",  ".gz",  ".xz",   ".zst" };
	const char *format = cli_str(one->source, "format");
	char head[HEAD_BYTES];
	bool is_qcow;

	read_head(one->path, head);
	is_qcow = !memcmp(head, "QFI\xfb", 4);
	if (*format ? !strcmp(format, "qcow2") : has_ending(one->path, ".qcow2"))
		return is_qcow && !memcmp(head + QCOW_BASE_AT, (char[8]){ 0 }, 8) ? "qcow2" : NULL;
	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (has_ending(one->path, others[i]) && !strstr(basename(one->path), "-flat.vmdk"))
			return NULL;
	return !is_qcow && (!*format || !strcmp(format, "raw")) ? "raw" : NULL;
}
