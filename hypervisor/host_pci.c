/* SPDX-License-Identifier: Apache-2.0
 * PCI devices and IOMMU groups in sysfs. */
#include "host_pci.h"

#include "base/mem.h"
#include "vfio.h"

#include <ctype.h>
#include <dirent.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#define HEX      "[0-9a-f]"
#define VFIO     "vfio-pci"
#define SLOT_LEN (sizeof("0000:03:00.") - 1)

struct text {
	char text[PATH_MAX];
};

int host_pci_parse(const char *text, struct host_pci *ret, struct err *ret_err)
{
	struct host_pci d = { 0 };

	snprintf(d.address, sizeof(d.address), strlen(text) < SLOT_LEN ? "0000:%.10s" : "%.15s",
		 text);
	for (char *c = d.address; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	if (fnmatch(HEX HEX HEX HEX ":" HEX HEX ":[01]" HEX ".[0-7]", d.address, 0) != 0)
		return err_set(
			ret_err, -EINVAL,
			"\"%.40s\" is not a PCI address such as 0000:03:00.0; see `lspci -D`",
			text);
	*ret = d;
	return 0;
}

static struct text path_of(const char *sysfs, const char *address, const char *name)
{
	struct text path;

	snprintf(path.text, sizeof(path.text), "%s/bus/pci/devices/%s/%s", sysfs, address, name);
	return path;
}

/* The first four digits of a hexadecimal attribute; "": there is none. */
static struct text digits_of(const char *sysfs, const char *address, const char *name)
{
	FILE *file = fopen(path_of(sysfs, address, name).text, "re");
	struct text digits;

	if (!file || fscanf(file, "0x%4[0-9a-f]", digits.text) != 1)
		digits.text[0] = '\0';
	if (file)
		fclose(file);
	return digits;
}

static struct text target_of(int dir, const char *link)
{
	struct text target;
	ssize_t n = readlinkat(dir, link, target.text, sizeof(target.text) - 1);

	/* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): readlinkat keeps to the size */
	target.text[n > 0 ? n : 0] = '\0';
	return target;
}

/* The last name in a link's target; "": there is no link. */
static struct text link_of(const char *sysfs, const char *address, const char *name)
{
	struct text target = target_of(AT_FDCWD, path_of(sysfs, address, name).text), last;

	STRCPY(last.text, basename(target.text));
	return last;
}

/* Finds an interface or a disk that the host has from this device. */
static bool find_user(const char *sysfs, const char *class, const char *address, struct text *ret)
{
	const struct dirent *entry;
	struct text path;
	bool found = false;
	DIR *dir;

	snprintf(path.text, sizeof(path.text), "%s/%s", sysfs, class);
	dir = opendir(path.text);
	if (!dir)
		return false;
	while (!found && (entry = readdir(dir)))
		if (strstr(target_of(dirfd(dir), entry->d_name).text, address))
			found = STRCPY(ret->text, entry->d_name) == 0;
	closedir(dir);
	return found;
}

static int refuse_used(const char *sysfs, const struct host_pci *d, const char *member,
		       struct err *ret_err)
{
	struct text user = link_of(sysfs, member, "driver");
	bool named = find_user(sysfs, "class/net", member, &user) ||
		     find_user(sysfs, "block", member, &user);
	bool other = strcmp(member, d->address) != 0;

	return err_set(ret_err, -EBUSY,
		       "the host uses %s (%s%.32s)%s%s; only if it can do without that, run "
		       "`driverctl set-override %s " VFIO "`",
		       member, named ? "" : "driver ", user.text,
		       other ? ", in the IOMMU group of " : "", other ? d->address : "", member);
}

/* The kernel accepts the same drivers beside a guest's device: they do no DMA. */
static int check_member(const char *sysfs, struct host_pci *d, const char *member,
			struct err *ret_err)
{
	struct text driver = link_of(sysfs, member, "driver");

	if (fnmatch("?(" VFIO "|pci-stub|pcieport)", driver.text, FNM_EXTMATCH) != 0)
		return refuse_used(sysfs, d, member, ret_err);
	if (strcmp(driver.text, VFIO) == 0 && strncmp(member, d->address, SLOT_LEN) == 0 &&
	    member[SLOT_LEN] > d->address[SLOT_LEN])
		d->companions |= 1U << (member[SLOT_LEN] - '0');
	return 0;
}

static int check_group(const char *sysfs, struct host_pci *d, struct err *ret_err)
{
	DIR *dir = opendir(path_of(sysfs, d->address, "iommu_group/devices").text);
	const struct dirent *entry;
	int r = 0;

	if (!dir)
		return err_set(ret_err, -EINVAL,
			       "%s has no IOMMU group; enable VT-d or AMD-Vi in the firmware, and "
			       "boot an Intel host with intel_iommu=on",
			       d->address);
	snprintf(d->group, sizeof(d->group), "/dev/vfio/%.16s",
		 link_of(sysfs, d->address, "iommu_group").text);
	d->companions = 0;
	while (r == 0 && (entry = readdir(dir)))
		if (entry->d_name[0] != '.')
			r = check_member(sysfs, d, entry->d_name, ret_err);
	closedir(dir);
	return r;
}

static int check_identity(const char *sysfs, struct host_pci *d, struct err *ret_err)
{
	char id[sizeof(d->id)];

	snprintf(id, sizeof(id), "%.4s:%.4s", digits_of(sysfs, d->address, "vendor").text,
		 digits_of(sysfs, d->address, "device").text);
	if (strlen(id) != sizeof(id) - 1)
		return err_set(ret_err, -ENOENT, "the host has no PCI device %s; see `lspci -D`",
			       d->address);
	if (d->id[0] && strcmp(d->id, id) != 0)
		return err_set(ret_err, -ENOENT, "%s is other hardware now (%s, not %s)",
			       d->address, id, d->id);
	if (fnmatch("060[0-7]", digits_of(sysfs, d->address, "class").text, 0) == 0)
		return err_set(ret_err, -EINVAL, "%s is a bridge, which no guest can have",
			       d->address);
	return STRCPY(d->id, id);
}

int host_pci_inspect(const char *sysfs, struct host_pci *device, struct err *ret_err)
{
	int r = check_identity(sysfs, device, ret_err) ?: check_group(sysfs, device, ret_err);

	if (r < 0 || strcmp(link_of(sysfs, device->address, "driver").text, VFIO) == 0)
		return r;
	return err_set(ret_err, -EINVAL,
		       "%s is not bound to " VFIO "; run `driverctl set-override %s " VFIO "`",
		       device->address, device->address);
}

int host_pci_check_free(const struct host_pci *device, struct err *ret_err)
{
	if (vfio_is_released(device->group))
		return 0;
	return err_set(ret_err, -EBUSY, "%s is in use by another process; see `fuser -v %s`",
		       device->address, device->group);
}
