/* SPDX-License-Identifier: Apache-2.0
 * The disc with the answers: xorriso writes it, and GRUB makes it bootable. */
#include "disc.h"

#include "base/mem.h"
#include "base/url.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define TREE          "disc"
#define KERNEL        TREE "/boot/kernel"
#define INITRD        TREE "/boot/initrd"
#define FILE_LIMIT    "--fsize=2147483648" /* of a kernel or an initrd */
#define GRUB_PACKAGES "grub-common grub-pc-bin grub-efi-amd64-bin xorriso mtools"
#define RUN(s, packages, ret_err, ...) \
	scratch_run(s, (const char *const[]){ __VA_ARGS__, NULL }, packages, ret_err)
#define DEBIAN(folder) { folder "linux", folder "initrd.gz", ANSWERS_PRESEED, NULL }

static const struct disc_layout layouts[] = {
	{ "install.amd/vmlinuz", "install.amd/initrd.gz", ANSWERS_PRESEED, NULL },
	{ "install/vmlinuz", "install/initrd.gz", ANSWERS_PRESEED, NULL },
	{ "casper/vmlinuz", "casper/initrd", ANSWERS_AUTOINSTALL, NULL },
	{ "images/pxeboot/vmlinuz", "images/pxeboot/initrd.img", ANSWERS_KICKSTART, "inst.repo=" },
	{ "boot/x86_64/loader/linux", "boot/x86_64/loader/initrd", ANSWERS_AUTOYAST, "install=" },
	DEBIAN("main/installer-amd64/current/images/netboot/debian-installer/amd64/"),
	DEBIAN("current/images/netboot/debian-installer/amd64/"),
	DEBIAN("debian-installer/amd64/"),
	DEBIAN(""),
	{ "linux", "initrd", ANSWERS_OTHER, NULL },
	{ "vmlinuz", "initrd.img", ANSWERS_OTHER, NULL },
};

/* A server that cannot be reached is not asked for each layout. */
static int download(struct scratch *s, const char *url, const char *to, struct err *ret_err)
{
	int rc = RUN(s, "util-linux", ret_err, "prlimit", FILE_LIMIT, "curl", "-qfsSLg", "--proto",
		     "=http,https", "--connect-timeout", "30", "--speed-time", "60", "-o", to, url);

	return rc == -EIO && strstr(ret_err->text, "(22)") ? -ENOENT : rc;
}

/* -ENOENT: @source has no such file. */
static int fetch(struct scratch *s, const char *source, const char *name, const char *to,
		 struct err *ret_err)
{
	_cleanup_(buf_free) struct buf path = { 0 };
	struct stat st;
	int rc;

	unlink(scratch_path(s, to).text);
	buf_printf(&path, "%s%s%s", source, source[strlen(source) - 1] == '/' ? "" : "/", name);
	if (url_is(source))
		return download(s, path.data, to, ret_err);
	if (stat(source, &st) == 0 && S_ISDIR(st.st_mode)) {
		if (stat(path.data, &st) < 0 || !S_ISREG(st.st_mode))
			return -ENOENT;
		return RUN(s, "coreutils", ret_err, "cp", "--no-preserve=mode", path.data, to);
	}
	/* -concat writes a plain file, also where the ISO has a link or a device. */
	rc = RUN(s, "xorriso", ret_err, "xorriso", "-no_rc", "-osirrox", "on", "-indev", source,
		 "-follow", "link", "-concat", "overwrite", to, name);
	return rc == -EIO ? -ENOENT : rc;
}

int disc_find(struct scratch *s, const char *iso, const char *name, struct err *ret_err)
{
	return fetch(s, iso, name, "found", ret_err);
}

/* Some servers answer each address with a page. */
static bool is_linux(const struct scratch *s)
{
	FILE *f = fopen(scratch_path(s, KERNEL).text, "re");
	char head[0x206];
	bool is = f && fread(head, sizeof(head), 1, f) == 1 && !memcmp(head + 0x202, "HdrS", 4);

	if (f)
		fclose(f);
	return is;
}

static int try_layout(struct scratch *s, const char *source, const struct disc_layout *l,
		      struct disc_layout *ret_found, struct err *ret_err)
{
	int rc = fetch(s, source, l->kernel, KERNEL, ret_err);

	if (rc == 0)
		rc = is_linux(s) ? fetch(s, source, l->initrd, INITRD, ret_err) : -ENOENT;
	if (rc == 0)
		*ret_found = *l;
	return rc;
}

int disc_add_kernel(struct scratch *s, const char *source, const struct disc_layout *hint,
		    struct disc_layout *ret_found, struct err *ret_err)
{
	int rc = scratch_append(s, KERNEL, &(struct buf){ 0 }, ret_err);

	if (rc < 0)
		return rc;
	rc = -ENOENT;
	for (size_t i = 0; rc == -ENOENT && i < ARRAY_SIZE(layouts); i++)
		rc = try_layout(s, source, &layouts[i], ret_found, ret_err);
	if (rc == -ENOENT && hint)
		rc = try_layout(s, source, hint, ret_found, ret_err);
	if (rc == -ENOENT)
		return err_set(ret_err, -EINVAL,
			       "no installer's kernel and initrd were found there: "
			       "domus-install(7) names the places");
	return rc;
}

static void pad(struct buf *archive, size_t offset)
{
	while ((offset + archive->len) % 4)
		buf_char(archive, '\0');
}

/* One file in cpio's format "newc". @offset: where @archive will begin in the initrd. */
static void add_member(struct buf *archive, size_t offset, const char *name, const struct buf *data)
{
	const size_t fields[13] = {
		[1] = S_IFREG | 0600, [4] = 1, [6] = data->len, [11] = strlen(name) + 1
	};

	pad(archive, offset);
	buf_str(archive, "070701");
	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		buf_printf(archive, "%08zX", fields[i]);
	buf_add(archive, name, strlen(name) + 1);
	pad(archive, offset);
	buf_add(archive, buf_cstr(data), data->len);
}

/* Linux unpacks one archive after the other. */
int disc_add_to_initrd(struct scratch *s, const char *name, const struct buf *data,
		       struct err *ret_err)
{
	_cleanup_(buf_free) struct buf archive = { 0 };
	struct stat st;

	if (stat(scratch_path(s, INITRD).text, &st) < 0)
		return err_set(ret_err, -EIO, "the installer's initrd: %s", strerror(errno));
	add_member(&archive, (size_t)st.st_size, name, data);
	add_member(&archive, (size_t)st.st_size, "TRAILER!!!", &(struct buf){ 0 });
	return scratch_append(s, INITRD, &archive, ret_err);
}

int disc_add_file(struct scratch *s, const char *name, const struct buf *data, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf path = { 0 };

	buf_printf(&path, TREE "/%s", name);
	return scratch_append(s, path.data, data, ret_err);
}

int disc_make(struct scratch *s, const char *label, struct err *ret_err)
{
	return RUN(s, "xorriso", ret_err, "xorriso", "-no_rc", "-as", "mkisofs", "-J", "-r", "-V",
		   label, "-o", DISC_FILE, TREE);
}

/* GRUB reads a script. Only blanks and double quotes keep their meaning, as they do for Linux. */
static void add_args(struct buf *script, const char *args)
{
	bool quoted = false;

	for (; *args; args++) {
		if (*args == '"') {
			quoted = !quoted;
			continue;
		}
		if (strchr("\\'$;&|<>{}#", *args) || (quoted && *args == ' '))
			buf_char(script, '\\');
		buf_char(script, (unsigned char)*args < ' ' ? ' ' : *args);
	}
}

int disc_make_bootable(struct scratch *s, const char *label, const char *args, bool uefi,
		       struct err *ret_err)
{
	const char *platform = uefi ? "/usr/lib/grub/x86_64-efi" : "/usr/lib/grub/i386-pc";
	_cleanup_(buf_free) struct buf script = { 0 };
	int rc;

	if (access(platform, F_OK) < 0)
		return err_set(ret_err, -ENOPKG, "%s is missing: install " GRUB_PACKAGES, platform);
	buf_printf(&script, "%slinux /boot/kernel ", uefi ? "insmod efi_gop\n" : "");
	add_args(&script, args);
	buf_str(&script, "\ninitrd /boot/initrd\nboot\n");
	rc = disc_add_file(s, "boot/grub/grub.cfg", &script, ret_err);
	if (rc < 0)
		return rc;
	return RUN(s, GRUB_PACKAGES, ret_err, "grub-mkrescue", "-d", platform,
		   "--fonts=", "--locales=", "--themes=", "-o", DISC_FILE, TREE, "-J", "-V", label);
}
