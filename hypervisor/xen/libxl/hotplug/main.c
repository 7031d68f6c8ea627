/* SPDX-License-Identifier: Apache-2.0
 * domus-xen-hotplug: libxl runs it for each disk and NIC, instead of Xen's shell scripts. Those take
 * seconds, during which a migrated guest stands. XENBUS_PATH names the device's backend in xenstore. */
#include "base/mem.h"
#include "xenhost/vif.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <xenstore.h>

struct backend {
	struct xs_handle *store;
	const char *path;
};

/* On the heap; "" if there is none. */
static char *get(const struct backend *b, const char *key)
{
	char path[256];

	snprintf(path, sizeof(path), "%s/%s", b->path, key);
	return xs_read(b->store, XBT_NULL, path, NULL) ?: mem_strdup("");
}

static bool put(const struct backend *b, const char *key, const char *value)
{
	char path[256];

	snprintf(path, sizeof(path), "%s/%s", b->path, key);
	return xs_write(b->store, XBT_NULL, path, value, (unsigned)strlen(value));
}

static int add_disk(const struct backend *b, struct err *ret_err)
{
	_cleanup_(mem_freep) char *device = get(b, "params");
	char number[32];
	struct stat st;

	if (stat(device, &st) < 0 || !S_ISBLK(st.st_mode))
		return err_set(ret_err, -ENODEV, "%s is no block device", device);
	snprintf(number, sizeof(number), "%x:%x", major(st.st_rdev), minor(st.st_rdev));
	if (!put(b, "physical-device-path", device) || !put(b, "physical-device", number))
		return err_set(ret_err, -EIO, "cannot write to xenstore");
	return 0;
}

static int add_nic(const struct backend *b, const char *name, struct err *ret_err)
{
	_cleanup_(mem_freep) char *bridge = get(b, "bridge"), *ip = get(b, "ip");
	bool tagged = !strncmp(ip, VIF_VLAN, strlen(VIF_VLAN));

	return vif_join(name, bridge,
			tagged ? (unsigned)strtoul(ip + strlen(VIF_VLAN), NULL, 10) : 0, ret_err);
}

/* A removal needs nothing: an interface leaves its bridge when it goes, and domus-xen removes the valves. */
int main(int argc, char **argv)
{
	struct backend b = { .path = getenv("XENBUS_PATH") };
	const char *kind = argc > 2 ? argv[2] : "";
	const char *name = getenv(strcmp(kind, "type_if=tap") ? "vif" : "INTERFACE");
	struct err err;

	if (argc < 2 || !b.path)
		return fputs("only libxl calls domus-xen-hotplug; see domus-xen(7)\n", stderr) < 0
			       ? 1
			       : 2;
	if (strcmp(argv[1], "add") != 0 && strcmp(argv[1], "online") != 0)
		return 0;
	b.store = xs_open(0);
	if (!b.store)
		return 1;
	if ((*kind ? add_nic(&b, name ?: "", &err) : add_disk(&b, &err)) == 0)
		return !put(&b, "hotplug-status", "connected");
	put(&b, "hotplug-error", err.text);
	put(&b, "hotplug-status", "error");
	return 1;
}
