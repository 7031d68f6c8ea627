/* SPDX-License-Identifier: Apache-2.0
 * Opens Xen's libraries, and keeps what libxl logs. Its return codes alone say nothing. */
#include "real.h"

#include <stdio.h>
#include <unistd.h>
#include <xenctrl.h>
#include <xenstore.h>

static void message(xentoollog_logger *logger, xentoollog_level level, int error,
		    const char *context, const char *format, va_list ap)
{
	struct real *r = container_of(logger, struct real, logger);
	char text[1024];
	const char *after_place;

	if (level < XTL_WARN)
		return;
	vsnprintf(text, sizeof(text), format, ap);
	fprintf(stderr, "%s: %s%s%s\n", context ?: "xen", text, error > 0 ? ": " : "",
		error > 0 ? strerror(error) : "");
	/* "libxl_create.c:1234:function: Domain 3:text" */
	after_place = strstr(text, ".c:") ? strstr(text, ": ") : NULL;
	if (level >= XTL_ERROR && !r->first_error.code)
		err_set(&r->first_error, -EIO, "Xen: %s%s%s", after_place ? after_place + 2 : text,
			error > 0 ? ": " : "", error > 0 ? strerror(error) : "");
}

static void find_hotplug(struct real *r)
{
	ssize_t len = readlink("/proc/self/exe", r->hotplug, PATH_MAX - sizeof(HOTPLUG_PROGRAM));

	/* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): readlink keeps to the size */
	while (len > 0 && r->hotplug[len - 1] != '/')
		len--;
	memcpy(r->hotplug + (len > 0 ? len : 0), HOTPLUG_PROGRAM, sizeof(HOTPLUG_PROGRAM));
}

libxl_ctx *real_libxl(struct real *r, struct err *ret_err)
{
	r->first_error.code = 0;
	if (r->libxl)
		return r->libxl;
	r->logger.vmessage = message;
	find_hotplug(r);
	real_result(r, libxl_ctx_alloc(&r->libxl, LIBXL_VERSION, 0, &r->logger), ret_err);
	return r->libxl;
}

int real_result(struct real *r, int rc, struct err *ret_err)
{
	if (rc == 0)
		return 0;
	if (r->first_error.code)
		return err_set(ret_err, -EIO, "%s", r->first_error.text);
	return err_set(ret_err, -EIO, "Xen: libxl's error %s", libxl_error_to_string(rc) ?: "?");
}

xc_interface *real_xc(struct real *r, struct err *ret_err)
{
	r->xc = r->xc ?: xc_interface_open(NULL, NULL, 0);
	if (!r->xc)
		err_set(ret_err, -EIO, "cannot reach Xen: %s", strerror(errno));
	return r->xc;
}

struct xs_handle *real_store(struct real *r, struct err *ret_err)
{
	r->store = r->store ?: xs_open(0);
	if (!r->store)
		err_set(ret_err, -EIO, "cannot reach xenstore; is xen.service running?");
	return r->store;
}

char *real_read(struct real *r, uint32_t id, const char *key)
{
	char path[128];

	snprintf(path, sizeof(path), "/local/domain/%u/%s", id, key);
	return real_store(r, NULL) ? xs_read(r->store, XBT_NULL, path, NULL) : NULL;
}
