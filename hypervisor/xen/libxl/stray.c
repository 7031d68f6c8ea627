/* SPDX-License-Identifier: Apache-2.0
 * A domain that xl has started: what it is made of, and whether Domus can take it over. */
#include "valve.h"

#include "base/lent.h"
#include "spec/spec_xen.h"

#include <fcntl.h>
#include <libxl_utils.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <xenstore.h>

/* The logical volume that blkback has open. */
struct held {
	dev_t number;
	char name[DM_NAME_SIZE], path[DM_NAME_SIZE + 8];
};

struct stray {
	libxl_domain_config config;
	struct held disks[SPEC_DRIVES_MAX]; /* as in @config; no name: an empty drive */
};

static void stray_clear(struct stray *s)
{
	libxl_domain_config_dispose(&s->config);
}

/* By xenstore, since the configuration's path may name another device by now. Only blkback counts. */
static bool find_number(struct real *r, uint32_t id, const libxl_device_disk *disk, dev_t *ret)
{
	_cleanup_(libxl_diskinfo_dispose) libxl_diskinfo info = { 0 };
	_cleanup_(mem_freep) char *text = NULL;
	char path[256], *colon;
	unsigned long first;

	if (libxl_device_disk_getinfo(r->libxl, id, disk, &info) != 0 || !real_store(r, NULL) ||
	    !strstr(info.backend ?: "", "/backend/vbd/"))
		return false;
	snprintf(path, sizeof(path), "%s/physical-device", info.backend);
	text = xs_read(r->store, XBT_NULL, path, NULL);
	first = strtoul(text ?: "", &colon, 16);
	if (*colon == ':')
		*ret = makedev(first, strtoul(colon + 1, NULL, 16));
	return *colon == ':';
}

static bool name_volume(struct held *held)
{
	struct dm_pool *pool = dm_pool_create("name", 1024);
	char number[32], *group = NULL, *volume = NULL, *layer = NULL;
	bool is;

	snprintf(number, sizeof(number), "%u:%u", major(held->number), minor(held->number));
	is = pool && device_mapper_name(number, held->name) &&
	     dm_split_lvm_name(pool, held->name, &group, &volume, &layer) && *volume && !*layer;
	if (is)
		snprintf(held->path, sizeof(held->path), "/dev/%s/%s", group, volume);
	if (pool)
		dm_pool_destroy(pool);
	return is;
}

static int find_disks(struct real *r, uint32_t id, struct stray *s, struct err *ret_err)
{
	for (int i = 0; i < s->config.num_disks; i++) {
		const libxl_device_disk *disk = &s->config.disks[i];

		if (disk->format == LIBXL_DISK_FORMAT_EMPTY)
			continue;
		if (disk->is_cdrom)
			return err_set(ret_err, -ENOTSUP,
				       "its drive %s has a medium; `xl cd-eject` removes that",
				       disk->vdev);
		if (disk->backend_domid || !find_number(r, id, disk, &s->disks[i].number) ||
		    !name_volume(&s->disks[i]))
			return err_set(ret_err, -ENOTSUP, "its disk %s is not a logical volume",
				       disk->vdev);
	}
	return 0;
}

static bool has_libvirt(struct real *r, uint32_t id)
{
	uint8_t *data = NULL;
	int len = 0;

	libxl_userdata_retrieve(r->libxl, id, "libvirt-xml", &data, &len);
	free(data);
	return len > 0;
}

static bool has_gaps(const libxl_domain_config *c)
{
	for (int i = 0; i < c->num_nics; i++)
		if (c->nics[i].devid != i)
			return true;
	return false;
}

static bool is_true(libxl_defbool value)
{
	return !libxl_defbool_is_default(value) && libxl_defbool_val(value);
}

static const char *obstacle(struct real *r, uint32_t id, const libxl_domain_config *c)
{
	const struct {
		bool stands;
		const char *why;
	} rows[] = {
		{ has_libvirt(r, id), "libvirt manages it" },
		{ c->num_pcidevs || c->num_usbdevs, "it has devices of the host" },
		{ c->num_p9s, "it writes to the host's files by 9pfs" },
		{ c->num_vfbs || c->num_channels || c->num_vtpms || c->num_usbctrls,
		  "it has a frame buffer, a channel, a TPM or a USB controller" },
		{ is_true(c->b_info.device_model_stubdomain), "its device model is a stub domain" },
		{ c->num_disks > SPEC_DRIVES_MAX, "it has too many disks" },
		{ has_gaps(c), "one of its NICs was removed while it ran" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (rows[i].stands)
			return rows[i].why;
	return NULL;
}

/* @ret is zero, and is cleared by the caller in any case. */
static int stray_read(struct real *r, uint32_t id, struct stray *ret, struct err *ret_err)
{
	const char *why;

	libxl_domain_config_init(&ret->config);
	if (!real_libxl(r, ret_err) ||
	    real_result(r, libxl_retrieve_domain_configuration(r->libxl, id, &ret->config, NULL),
			ret_err) < 0)
		return -EIO;
	why = obstacle(r, id, &ret->config);
	return why ? err_set(ret_err, -ENOTSUP, "%s", why) : find_disks(r, id, ret, ret_err) ?: monitor_check(ret_err);
}

int real_describe(void *h, uint32_t id, struct buf *ret, struct err *ret_err)
{
	_cleanup_(stray_clear) struct stray s = { 0 };
	const char *paths[SPEC_DRIVES_MAX];
	int r = stray_read(h, id, &s, ret_err);

	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		paths[i] = s.disks[i].path;
	if (r == 0)
		cfg_write(&s.config, paths, ret);
	return r;
}

int real_lend(void *h, uint32_t id, struct err *ret_err)
{
	_cleanup_(stray_clear) struct stray s = { 0 };
	int r = stray_read(h, id, &s, ret_err);

	for (size_t i = 0; r == 0 && i < SPEC_DRIVES_MAX; i++) {
		char path[sizeof(LENT_MARK) + DM_NAME_SIZE];
		_cleanup_(fd_close) int fd = -1;

		if (!s.disks[i].name[0])
			continue;
		snprintf(path, sizeof(path), LENT_MARK "%s", s.disks[i].name);
		fd = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
		if (fd < 0)
			r = err_set(ret_err, -EIO, "cannot create %s: %s", path, strerror(errno));
	}
	return r;
}

static bool has_drive(const struct stray *s, const char *vdev, const char *path)
{
	struct stat st;

	for (int i = 0; i < s->config.num_disks; i++)
		if (!strcmp(s->config.disks[i].vdev, vdev))
			return stat(path, &st) == 0 && S_ISBLK(st.st_mode) &&
			       st.st_rdev == s->disks[i].number;
	return false;
}

int real_compare(void *h, uint32_t id, const struct xen_record *record, struct err *ret_err)
{
	_cleanup_(stray_clear) struct stray s = { 0 };
	const struct spec_disk *drive;
	size_t has = 0, same = 0, wanted = 0;
	char vdev[SPEC_VDEV_MAX];
	int r = stray_read(h, id, &s, ret_err);

	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		has += s.disks[i].name[0] != '\0';
	for (; r == 0 && (drive = spec_volume(record->spec, wanted)); wanted++)
		same += has_drive(&s, spec_xen_vdev(record->spec, drive, vdev),
				  record->paths[drive->at.slot]);
	if (r == 0 && (same != has || same != wanted))
		return err_set(
			ret_err, -ENOTSUP,
			"the domain that xl has started has other disks than the definition");
	return r;
}
