/* SPDX-License-Identifier: Apache-2.0
 * Finds storage that hosts can share, and plans the first pool. No disk is used unless it was named. */
#include "setup.h"

#include <sys/stat.h>

#define FSTAB        "/etc/fstab"
#define FSTAB_MARK   "x-domus-setup" /* mount ignores options that begin so */
#define MOUNT        "/srv/domus"
#define GROUP        "domus"
#define SHARED_TYPES "nfs,nfs4,ceph,fuse.glusterfs,gfs2,ocfs2"

static const char *look_at_mounts(struct setup *s)
{
	json_auto_t *all =
		system_json(WORDS("findmnt", "--json", "--list", "-t", SHARED_TYPES, "-O", "rw"));
	const char *folder = NULL;
	json_t *mount;
	size_t i;

	json_array_foreach(json_object_get(all, "filesystems"), i, mount) {
		const char *target = text_at(mount, "target");

		report_add(s->facts, "storage",
			   fmt("%s from %s (%s)", target, text_at(mount, "source"),
			       text_at(mount, "fstype")));
		if (!matches(SETUP_PATH, target) || matches("/|/(home|usr|root)(/.*)?", target))
			continue;
		folder = g_str_has_suffix(target, "/domus") ? target : folder ?: fmt("%s/domus", target);
	}
	return folder;
}

/* lsblk knows only what udev has seen; wipefs without options reads the disk. */
static bool is_empty(const char *disk)
{
	json_auto_t *found = system_json(WORDS("wipefs", "--no-act", "--json", disk));

	return found && !json_array_size(json_object_get(found, "signatures"));
}

static void look_at_disks(struct setup *s)
{
	json_auto_t *all = system_json(WORDS("lsblk", "--json", "--paths"));
	json_t *disk;
	size_t i;

	json_array_foreach(json_object_get(all, "blockdevices"), i, disk)
		if (g_str_equal(text_at(disk, "type"), "disk") &&
		    !g_str_equal(text_at(disk, "size"), "0B") &&
		    !json_object_get(disk, "children") && is_empty(text_at(disk, "name")))
			report_add(s->facts, "storage",
				   fmt("%s is empty (%s)", text_at(disk, "name"),
				       text_at(disk, "size")));
}

static const char *mounted_at(const char *folder)
{
	return capture("(.*)", system_output(WORDS("findmnt", "-n", "-o", "SOURCE", "--mountpoint",
						   folder)));
}

static bool has_files(const char *folder)
{
	g_autoptr(GDir) dir = g_dir_open(folder, 0, NULL);

	return dir && g_dir_read_name(dir);
}

static int plan_mount(struct setup *s, struct err *ret_err)
{
	const char *export = s->wishes.export, *mount = s->wishes.mount,
		   *fstab = system_read(FSTAB);
	const char *line =
		fmt("%s %s nfs hard,bg,_netdev,x-systemd.before=domus-shares.service," FSTAB_MARK
		    " 0 0\n",
		    export, mount);
	const char *listed =
		capture(fmt("^[ \\t]*([^#\\s]\\S*)[ \\t]+\\Q%s\\E/?\\s", mount), fstab);
	const char *present = *listed ? listed : mounted_at(mount);
	struct phase *p = &s->phases[PHASE_STORAGE];

	if (s->options[OPTION_POOL] && *present && !g_str_equal(present, export))
		return err_set(ret_err, -EEXIST, "%s is the place of %s already", mount, present);
	if (*mounted_at(mount))
		return 0;
	if (has_files(mount))
		return err_set(ret_err, -EEXIST,
			       "%s holds files, which %s would hide: move them away", mount,
			       export);
	if (!system_has("/sbin/mount.nfs"))
		return err_set(ret_err, -ENOPKG,
			       "%s needs an NFS client: apt-get install nfs-common", export);
	steps_run(&p->forth, "mkdir", "-p", mount);
	if (!*listed) {
		phase_replace(p, FSTAB,
			      fmt("%s%s%s", fstab, matches("(?s)|.*\n", fstab) ? "" : "\n", line));
		p->forth.v[p->forth.n - 1].shown = fmt("...\n%s", line);
		steps_run(&p->forth, "systemctl", "daemon-reload");
		steps_run(&p->back, "systemctl", "daemon-reload");
	}
	/* Nothing is to be written to the local disk while the server is away. */
	steps_try(&p->forth, "chattr", "+i", mount);
	steps_try(&p->back, "chattr", "-i", mount);
	steps_run(&p->forth, "mount", "-o", "fg,retry=0", mount);
	return 0;
}

void plan_unmount(steps *list)
{
	const char *fstab = system_read(FSTAB),
		   *line = capture("^([^#\n]*" FSTAB_MARK ".*\n?)", fstab);
	const char *at = strstr(fstab, line);

	if (!*line)
		return;
	steps_try(list, "umount", capture("\\S\\s+(\\S+)", line));
	steps_try(list, "chattr", "-i", capture("\\S\\s+(\\S+)", line));
	vec_push(list,
		 (struct step){ .path = FSTAB,
				.text = fmt("%.*s%s", (int)(at - fstab), fstab, at + strlen(line)),
				.shown = fmt("without: %s", line) });
	steps_run(list, "systemctl", "daemon-reload");
}

static int plan_group(struct setup *s, const char *disk, struct err *ret_err)
{
	const char *group = capture(
		"(\\S+)", system_output(WORDS("pvs", "--noheadings", "-o", "vg_name", disk)));
	struct stat st;

	if (stat(disk, &st) < 0 || !S_ISBLK(st.st_mode))
		return err_set(ret_err, -EINVAL, "--pool: %s is not a disk", disk);
	if (!g_str_equal(group, GROUP) && !is_empty(disk))
		return err_set(ret_err, -EEXIST,
			       "%s is not empty, and setup erases nothing: see: wipefs %s", disk,
			       disk);
	if (!*group)
		steps_run(&s->phases[PHASE_STORAGE].forth, "vgcreate", GROUP, disk);
	steps_run(&s->phases[PHASE_CLUSTER].forth, "domus", "pool", "create", "default", "--lvm",
		  GROUP);
	return 0;
}

/* If the folder lies on NFS, the next hosts mount that too. */
static void wish_mount_of(struct setup *s, const char *folder)
{
	g_autofree char *parent = g_path_get_dirname(folder);
	json_auto_t *all = system_json(WORDS("findmnt", "--json", "-t", "nfs,nfs4", "--target",
					     system_has(folder) ? folder : parent));
	json_t *mount = json_array_get(json_object_get(all, "filesystems"), 0);

	s->wishes.export = text_at(mount, "source");
	s->wishes.mount = text_at(mount, "target");
}

static const char *folder_of(const char *place)
{
	return *place == '/' ? place : MOUNT;
}

static int plan_place(struct setup *s, const char *place, bool exists, struct err *ret_err)
{
	report_add(s->proposal, "pool", fmt("default, in %s [--pool]", place));
	if (g_str_has_prefix(place, "/dev/"))
		return exists ? 0 : plan_group(s, place, ret_err);
	if (!exists)
		steps_run(&s->phases[PHASE_CLUSTER].forth, "domus", "pool", "create", "default",
			  folder_of(place));
	if (*place != '/') {
		s->wishes.export = place;
		s->wishes.mount = MOUNT;
		return plan_mount(s, ret_err);
	}
	if (system_has(place) && !g_file_test(place, G_FILE_TEST_IS_DIR))
		return err_set(ret_err, -EINVAL, "--pool: %s is not a directory", place);
	if (!system_has(place))
		steps_run(&s->phases[PHASE_STORAGE].forth, "mkdir", "-p", place);
	wish_mount_of(s, place);
	return 0;
}

/* The folder or the group of the pool "default"; "" if there is none. */
static const char *default_path(const json_t *pools)
{
	json_t *pool;
	size_t i;

	json_array_foreach(pools, i, pool)
		if (g_str_equal(text_at(pool, "name"), "default"))
			return text_at(pool, "path");
	return "";
}

static int plan_chosen(struct setup *s, const char *place, const char *present, struct err *ret_err)
{
	place = capture("(.*?[^:])/*$", place);
	if (*present &&
	    !g_str_equal(present, g_str_has_prefix(place, "/dev/") ? GROUP : folder_of(place)))
		return err_set(ret_err, -EEXIST,
			       "the pool default is in %s already; run `domus pool delete default` "
			       "first, or add another with `domus pool create`",
			       present);
	return plan_place(s, place, *present, ret_err);
}

int plan_pool(struct setup *s, struct err *ret_err)
{
	json_auto_t *pools = s->is_member ? look_ask_agent("pool", "list") : NULL;
	bool founds = !s->is_member && g_str_equal(s->wishes.role, "first");
	const char *found = look_at_mounts(s), *place = s->options[OPTION_POOL]
								?: founds ? found
									  : NULL;

	look_at_disks(s);
	if (!*text_at(s->facts, "storage"))
		report_add(s->facts, "storage", "no shared directory, no empty disk");
	if (place && !g_str_equal(place, "none"))
		return plan_chosen(s, place, default_path(pools), ret_err);
	if (founds || (pools && !json_array_size(pools))) {
		report_add(s->proposal, "pool", "none yet [--pool]");
	} else if (!s->is_member && *s->wishes.export && *s->wishes.mount) {
		report_add(
			s->proposal, "pool",
			fmt("%s at %s, as on the other hosts", s->wishes.export, s->wishes.mount));
		return plan_mount(s, ret_err);
	}
	return 0;
}
