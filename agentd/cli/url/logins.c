/* SPDX-License-Identifier: Apache-2.0
 * The file in which `domus login` keeps tokens. */
#include "url.h"

#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static void add_path(struct buf *out)
{
	const char *config = getenv("XDG_CONFIG_HOME");

	if (config && *config == '/')
		buf_str(out, config);
	else
		buf_printf(out, "%s/.config", getenv("HOME") ?: "/nonexistent");
	buf_str(out, "/domus/logins.json");
}

json_t *logins_load(struct err *ret_err)
{
	_cleanup_(buf_free) struct buf path = { 0 };
	json_auto_t *logins = NULL;

	add_path(&path);
	if (access(path.data, F_OK) < 0)
		return json_pack("{s:{}}", "logins");
	logins = json_load_file(path.data, 0, NULL);
	if (json_is_object(json_object_get(logins, "logins")))
		return TAKE_PTR(logins);
	err_set(ret_err, -EINVAL, "%s cannot be read; delete it, and log in again", path.data);
	return NULL;
}

int logins_store(struct cli *cli, const json_t *logins)
{
	_cleanup_(buf_free) struct buf path = { 0 }, fresh = { 0 };
	int fd, ret = 0;

	add_path(&path);
	for (char *at = path.data; (at = strchr(at + 1, '/')); *at = '/') {
		*at = '\0';
		mkdir(path.data, 0700);
	}
	buf_printf(&fresh, "%s.XXXXXX", path.data);
	fd = mkostemp(fresh.data, O_CLOEXEC);
	if (fd < 0 || json_dumpfd(logins, fd, JSON_INDENT(2)) < 0 || fsync(fd) < 0 ||
	    rename(fresh.data, path.data) < 0) {
		ret = cli_error(cli, 1, "%s: %s", path.data, strerror(errno));
		unlink(fresh.data);
	}
	if (fd >= 0)
		close(fd);
	return ret;
}
