/* SPDX-License-Identifier: Apache-2.0
 * Domains, by libxl. The guard lists and pauses them, so those two need only a hypercall. */
#include "real.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xenctrl.h>
#include <xenstore.h>

#define LIST_BATCH 64

static struct listed listed_of(const xc_domaininfo_t *info)
{
	static const enum shutdown reasons[] = {
		[SHUTDOWN_poweroff] = SHUT_POWEROFF, [SHUTDOWN_reboot] = SHUT_REBOOT,
		[SHUTDOWN_suspend] = SHUT_SUSPEND,   [SHUTDOWN_crash] = SHUT_CRASH,
		[SHUTDOWN_watchdog] = SHUT_WATCHDOG, [SHUTDOWN_soft_reset] = SHUT_REBOOT,
	};
	unsigned reason = info->flags >> XEN_DOMINF_shutdownshift & XEN_DOMINF_shutdownmask;
	struct listed d = { .id = info->domain,
			    .paused = info->flags & XEN_DOMINF_paused,
			    .dying = info->flags & XEN_DOMINF_dying,
			    .cpu_us = info->cpu_time / 1000,
			    .memory_bytes = info->tot_pages * XC_PAGE_SIZE };

	memcpy(d.uuid.b, info->handle, sizeof(d.uuid.b));
	if (info->flags & XEN_DOMINF_shutdown)
		d.shutdown = reason < ARRAY_SIZE(reasons) ? reasons[reason] : SHUT_CRASH;
	return d;
}

static int list(void *h, domain_list *ret, struct err *ret_err)
{
	xc_interface *xc = real_xc(h, ret_err);
	xc_domaininfo_t batch[LIST_BATCH];
	uint32_t first = 1;

	if (!xc)
		return -EIO;
	for (int n = LIST_BATCH; n == LIST_BATCH;) {
		n = xc_domain_getinfolist(xc, first, LIST_BATCH, batch);
		if (n < 0)
			return err_set(ret_err, -EIO, "Xen does not list its domains: %s",
				       strerror(errno));
		for (int i = 0; i < n; i++) {
			vec_push(ret, listed_of(&batch[i]));
			first = batch[i].domain + 1u;
		}
	}
	return 0;
}

static int pause_domain(void *h, uint32_t id, struct err *ret_err)
{
	xc_interface *xc = real_xc(h, ret_err);

	if (xc && (xc_domain_pause(xc, id) == 0 || errno == ESRCH))
		return 0;
	return err_set(ret_err, -EIO, "Xen does not pause domain %u: %s", id, strerror(errno));
}

static bool write_to(const char *cgroup, const char *file, const char *text)
{
	char path[PATH_MAX];
	int fd;
	bool done;

	snprintf(path, sizeof(path), "%s/%s", cgroup, file);
	fd = open(path, O_WRONLY | O_CLOEXEC);
	done = fd >= 0 && write(fd, text, strlen(text)) > 0;
	if (fd >= 0)
		close(fd);
	return done;
}

/* It was born among the tools, where a freeze or the agent's end would kill it. */
static int move_device_model(struct real *r, uint32_t id, const char *cgroup, struct err *ret_err)
{
	_cleanup_(mem_freep) char *pid = cgroup ? real_read(r, id, "image/device-model-pid") : NULL;

	if (pid && ((mkdir(cgroup, 0755) < 0 && errno != EEXIST) ||
		    !write_to(cgroup, "cgroup.procs", pid)))
		return err_set(ret_err, -EIO, "cannot move its device model to %s", cgroup);
	return 0;
}

/* cloud-init prefers this to its seed, so a clone is another instance. hvmloader reads it at boot. */
static int put_serial(struct real *r, uint32_t id, const struct guest_spec *spec,
		      struct err *ret_err)
{
	_cleanup_(buf_free) struct buf serial = { 0 };
	char path[96];

	if (!spec->cloud_init)
		return 0;
	spec_cloud_serial(spec, &serial);
	snprintf(path, sizeof(path), "/local/domain/%u/bios-strings/system-serial-number", id);
	if (!real_store(r, NULL) ||
	    !xs_write(r->store, XBT_NULL, path, serial.data, (unsigned)serial.len))
		return err_set(ret_err, -EIO, "cannot write to xenstore");
	return 0;
}

static int create(void *h, const struct machine *m, int stream, struct err *ret_err)
{
	_cleanup_(libxl_domain_restore_params_dispose) libxl_domain_restore_params how = { 0 };
	_cleanup_(libxl_domain_config_dispose) libxl_domain_config config = { 0 };
	libxl_ctx *ctx = real_libxl(h, ret_err);
	uint32_t id = INVALID_DOMID;
	int r = ctx ? config_domain(h, m, &config, ret_err) : -EIO;

	if (r < 0)
		return r;
	libxl_domain_restore_params_init(&how);
	how.stream_version = 2;
	r = stream < 0
		    ? libxl_domain_create_new(ctx, &config, &id, NULL, NULL)
		    : libxl_domain_create_restore(ctx, &config, &id, stream, -1, &how, NULL, NULL);
	return real_result(h, r, ret_err) ?: move_device_model(h, id, m->cgroup, ret_err) ?: put_serial(h, id, m->spec, ret_err);
}

/* Only a device model needs libxl for this, and a migrated guest is waiting. */
static int unpause_domain(void *h, uint32_t id, struct err *ret_err)
{
	_cleanup_(mem_freep) char *model = real_read(h, id, "image/device-model-pid");
	struct real *r = h;

	if (model)
		return real_libxl(r, ret_err)
			       ? real_result(r, libxl_domain_unpause(r->libxl, id, NULL), ret_err)
			       : -EIO;
	if (real_xc(r, ret_err) && xc_domain_unpause(r->xc, id) == 0)
		return 0;
	return err_set(ret_err, -EIO, "Xen does not unpause domain %u: %s", id, strerror(errno));
}

/* libxl would wait a minute for the guest, and then withdraw a request that a booting one still reads. */
static int ask_shutdown(void *h, uint32_t id, struct err *ret_err)
{
	_cleanup_(mem_freep) char *model = real_read(h, id, "image/device-model-pid");
	struct real *r = h;
	uint64_t has_drivers = 1;
	char path[64];

	if (!real_libxl(r, ret_err) || !real_xc(r, ret_err) || !real_store(r, ret_err))
		return -EIO;
	if (model)
		xc_hvm_param_get(r->xc, id, HVM_PARAM_CALLBACK_IRQ, &has_drivers);
	if (!has_drivers)
		return real_result(
			r, libxl_send_trigger(r->libxl, id, LIBXL_TRIGGER_POWER, 0, NULL), ret_err);
	snprintf(path, sizeof(path), "/local/domain/%u/control/shutdown", id);
	if (!xs_write(r->store, XBT_NULL, path, "poweroff", strlen("poweroff")))
		return err_set(ret_err, -EIO, "cannot write to xenstore: %s", strerror(errno));
	return 0;
}

/* libxl ends a device model by SIGHUP, which a frozen one does not hear. */
static int destroy(void *h, uint32_t id, const char *cgroup, struct err *ret_err)
{
	libxl_ctx *ctx = real_libxl(h, ret_err);
	int rc;

	if (!ctx)
		return -EIO;
	if (cgroup)
		write_to(cgroup, "cgroup.kill", "1");
	rc = libxl_domain_destroy(ctx, id, NULL);
	if (cgroup)
		rmdir(cgroup);
	return real_result(h, rc == ERROR_DOMAIN_NOTFOUND ? 0 : rc, ret_err);
}

static int suspend(void *h, uint32_t id, int stream, bool live, struct err *ret_err)
{
	libxl_ctx *ctx = real_libxl(h, ret_err);
	int flags = live ? LIBXL_SUSPEND_LIVE : 0;

	return ctx ? real_result(h, libxl_domain_suspend(ctx, id, stream, flags, NULL), ret_err)
		   : -EIO;
}

static int resume(void *h, uint32_t id, struct err *ret_err)
{
	libxl_ctx *ctx = real_libxl(h, ret_err);

	return ctx ? real_result(h, libxl_domain_resume(ctx, id, 1, NULL), ret_err) : -EIO;
}

/* A zombie has no program either. */
static bool lost_model(void *h, uint32_t id)
{
	_cleanup_(mem_freep) char *pid = real_read(h, id, "image/device-model-pid");
	char path[64], first;

	snprintf(path, sizeof(path), "/proc/%s/exe", pid ?: "self");
	return readlink(path, &first, 1) < 0 && errno == ENOENT;
}

static void name(void *h, uint32_t id, char *ret, size_t size)
{
	_cleanup_(mem_freep) char *text = real_read(h, id, "name");

	mem_strcpy(ret, size, text ?: "");
}

static int inherit(void *h, uint32_t id, const char *cgroup, struct err *ret_err)
{
	char text[SPEC_NAME_MAX];
	int r = move_device_model(h, id, cgroup, ret_err);

	name(h, id, text, sizeof(text));
	if (r == 0)
		monitor_end(id, text);
	return r;
}

/* libxl lets a guest write none of these keys. */
static void console(void *h, uint32_t id, char *ret, size_t size)
{
	_cleanup_(mem_freep) char *model = real_read(h, id, "image/device-model-pid");
	_cleanup_(mem_freep) char *pty = real_read(h, id, model ? "serial/0/tty" : "console/tty");

	mem_strcpy(ret, size,
		   pty && fnmatch("/dev/pts/+([0-9])", pty, FNM_EXTMATCH) == 0 ? pty : "");
}

const struct host_ops real_ops = {
	.facts = real_facts,
	.list = list,
	.create = create,
	.pause = pause_domain,
	.unpause = unpause_domain,
	.shutdown = ask_shutdown,
	.destroy = destroy,
	.suspend = suspend,
	.resume = resume,
	.change = real_change,
	.lost_model = lost_model,
	.name = name,
	.console = console,
	.usage = real_usage,
	.describe = real_describe,
	.lend = real_lend,
	.compare = real_compare,
	.inherit = inherit,
	.valves = real_valves,
	.valve_open = real_valve_open,
	.valve_borrow = real_valve_borrow,
	.snapshots = real_snapshots,
	.valve_act = real_valve_act,
	.valve_grow = real_valve_grow,
};
