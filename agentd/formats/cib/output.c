/* SPDX-License-Identifier: Apache-2.0
 * The result of an import as text, and as files. */
#include "import.h"

#include "base/mem.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *text_of(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key));
}

/* The result's files, as [{name, text}]. */
static json_t *files_of(const json_t *result)
{
	json_t *files = json_array(), *guests = json_object_get(result, "guests");

	for (size_t i = 0; i < json_array_size(guests); i++) {
		const json_t *g = json_array_get(guests, i);
		_cleanup_(mem_freep) char *text = json_dumps(g, JSON_INDENT(2));

		json_array_append_new(files, json_pack("{s:s+, s:s+}", "name", text_of(g, "name"),
						       ".json", "text", text, "\n"));
	}
	json_array_append_new(
		files, json_pack("{s:s, s:s}", "name", "rules", "text", text_of(result, "rules")));
	return files;
}

void output_print(const json_t *result, struct buf *out)
{
	const json_t *commands = json_object_get(result, "commands"), *item;
	const json_t *differences = json_object_get(result, "differences");
	json_auto_t *files = files_of(result);

	for (size_t i = 0; (item = json_array_get(files, i)); i++)
		buf_printf(out, "# %s\n%s\n", text_of(item, "name"), text_of(item, "text"));
	buf_str(out, "# Commands: read the list below, and stop the guests in Pacemaker first.\n"
		     "# Run them in the directory with the files above. policy apply replaces all "
		     "rules:\n"
		     "# add those in force to the file first (domus policy show).\n");
	for (size_t i = 0; (item = json_array_get(commands, i)); i++)
		buf_printf(out, "%s\n", json_string_value(item));
	buf_printf(out, "\n# What differs or has no equivalent: %zu\n",
		   json_array_size(differences));
	for (size_t i = 0; (item = json_array_get(differences, i)); i++)
		buf_printf(out, "%s: %s\n", text_of(item, "id"), text_of(item, "reason"));
}

static int write_new(const char *path, const char *text)
{
	FILE *f = fopen(path, "wxe");
	int rc;

	if (!f)
		return -errno;
	rc = fputs(text, f) < 0 ? -errno : 0;
	if (fclose(f) != 0)
		rc = -errno;
	if (rc < 0)
		unlink(path);
	return rc;
}

static const char *path_of(const char *folder, const json_t *file, struct buf *path)
{
	buf_clear(path);
	buf_printf(path, "%s/%s", folder, text_of(file, "name"));
	return path->data;
}

int output_save(const json_t *result, const char *folder, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf path = { 0 };
	json_auto_t *files = files_of(result);
	const json_t *file;

	if (mkdir(folder, 0777) < 0 && errno != EEXIST)
		return err_set(ret_err, -errno, "%s: %s", folder, strerror(errno));
	for (size_t i = 0; (file = json_array_get(files, i)); i++) {
		int rc = write_new(path_of(folder, file, &path), text_of(file, "text"));

		if (rc == 0)
			continue;
		err_set(ret_err, rc, "%s: %s: no file was written", path.data, strerror(-rc));
		while (i--)
			unlink(path_of(folder, json_array_get(files, i), &path));
		return rc;
	}
	return 0;
}
