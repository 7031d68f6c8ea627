/* SPDX-License-Identifier: Apache-2.0
 * Stores a cluster's configuration in a repository, and reads it back. */
#include "configuration.h"

#include "durable.h"
#include "file_sums.h"
#include "seal.h"

#include "base/buf.h"
#include "base/id.h"
#include "base/mono.h"
#include "base/saved.h"
#include "base/jsonr.h"
#include "policy/repository.h"

#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define FILE_MAX    (256 << 20)
#define FILES       "2[0-9][0-9][0-9][0-9][0-9][0-9][0-9]-*.json"
#define IMAGES      "*@*.qcow2"
#define DATE_LEN    8
#define KEEP_NEWEST 10
#define KEEP_DAYS   30 /* of earlier days on which it changed, the last file of each */

/* A new array of the names in @dir that match @pattern, the last first. */
static json_t *names_in(int dir, const char *pattern)
{
	struct dirent **all = NULL;
	json_t *names = json_array();

	for (int i = scandirat(dir, ".", &all, NULL, alphasort); i-- > 0; free(all[i]))
		if (fnmatch(pattern, all[i]->d_name, FNM_PERIOD) == 0)
			json_array_append_new(names, json_string(all[i]->d_name));
	free((void *)all);
	return names;
}

static int open_in(int dir, const char *name)
{
	return openat(dir, name, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

static void close_dir(const int *dir)
{
	if (*dir >= 0)
		close(*dir);
}

json_t *configuration_list(int root)
{
	_cleanup_(close_dir) int clusters = open_in(root, REPOSITORY_CLUSTERS);
	json_auto_t *ids = names_in(clusters, "*");
	json_t *list = json_array(), *id;
	size_t i;

	json_array_foreach(ids, i, id) {
		_cleanup_(close_dir) int dir = open_in(clusters, json_string_value(id));
		json_auto_t *files = names_in(dir, FILES);

		if (json_array_size(files))
			json_array_append_new(
				list, json_pack("{s:O, s:o}", "cluster_id", id, "file",
						json_sprintf(REPOSITORY_CLUSTERS "/%s/%s",
							     json_string_value(id),
							     json_string_value(
								     json_array_get(files, 0)))));
	}
	return list;
}

static int read_text(int dir, const char *file, struct buf *out, struct err *ret_err)
{
	int fd = openat(dir, file, O_RDONLY | O_CLOEXEC | O_NONBLOCK), r = 0;
	char chunk[65536];
	ssize_t n = -1;

	while (fd >= 0 && out->len <= FILE_MAX && (n = read(fd, chunk, sizeof(chunk))) > 0)
		buf_add(out, chunk, (size_t)n);
	if (n)
		r = err_set(ret_err, -EINVAL, "%s: %s", file,
			    n < 0 ? strerror(errno) : "it is larger than 256 MiB");
	if (fd >= 0)
		close(fd);
	return r;
}

int configuration_read(int dir, const char *file, json_t **ret, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	json_auto_t *whole = NULL;
	struct err err;

	if (read_text(dir, file, &text, ret_err) < 0)
		return -EINVAL;
	if (saved_clean(&text, &err) < 0)
		return err_set(ret_err, -EINVAL, "%s: %s", file, err.text);
	whole = json_loadb(buf_cstr(&text), text.len, JSON_REJECT_DUPLICATES, NULL);
	if (jsonr_u64(whole, "version") != CONFIGURATION_VERSION ||
	    !jsonr_object(jsonr_object(whole, "content"), "configuration"))
		return err_set(ret_err, -EINVAL,
			       "%s is damaged, is no configuration, or is of a later version",
			       file);
	*ret = json_incref(whole);
	return 0;
}

static char *canonical(const json_t *json)
{
	return json_dumps(json, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENSURE_ASCII);
}

json_t *configuration_unseal(const json_t *whole, const char *key)
{
	_cleanup_(mem_freep) char *plain = canonical(jsonr_object(whole, "content")),
				  *secrets =
					  seal_open(key, plain ?: "", jsonr_str(whole, "sealed"));

	return secrets ? json_loads(secrets, 0, NULL) : NULL;
}

/* The images of a stored file, as a new object; NULL: it cannot be read. */
static json_t *images_of(int dir, const json_t *file)
{
	json_auto_t *whole = NULL;

	if (!file || configuration_read(dir, json_string_value(file), &whole, NULL) < 0)
		return NULL;
	return json_incref(json_object_get(jsonr_object(whole, "content"), "images"));
}

/* An image never changes, so it is read only once. */
static json_t *sum_images(int dir, const json_t *configuration, json_t *missing)
{
	json_auto_t *files = names_in(dir, FILES),
		    *known = images_of(dir, json_array_get(files, 0));
	json_t *sums = json_object(), *volume;
	size_t i;

	json_array_foreach(json_object_get(configuration, "volumes"), i, volume) {
		const char *image = jsonr_str(volume, "image");
		struct file_sums found;

		if (!*image)
			continue;
		if (*jsonr_str(known, image) && faccessat(dir, image, F_OK, 0) == 0)
			json_object_set(sums, image, json_object_get(known, image));
		else if (file_sums_read(dir, image, FILE_SUMS_SHA256, &found, NULL) == 0)
			json_object_set_new(sums, image, json_string(found.sha256));
		else
			json_array_append(missing, volume);
	}
	return sums;
}

static void delete_old_files(int dir, const char *newest)
{
	json_auto_t *files = names_in(dir, FILES);
	const char *before = "";
	size_t i, days = 0;
	json_t *file;

	json_array_foreach(files, i, file) {
		const char *name = json_string_value(file);
		bool ends_day = strncmp(name, before, DATE_LEN) != 0;

		before = name;
		if (i >= KEEP_NEWEST && (!ends_day || ++days > KEEP_DAYS) &&
		    strcmp(name, newest) != 0)
			unlinkat(dir, name, 0);
	}
}

static void delete_old_images(int dir, json_t *current)
{
	json_auto_t *files = names_in(dir, FILES), *images = names_in(dir, IMAGES);
	json_auto_t *needed = json_copy(current);
	json_t *name;
	size_t i;

	if (json_array_size(images) == json_object_size(current))
		return;
	json_array_foreach(files, i, name) {
		json_auto_t *named = images_of(dir, name);

		if (!named)
			return;
		json_object_update(needed, named);
	}
	json_array_foreach(images, i, name)
		if (!json_object_get(needed, json_string_value(name)))
			unlinkat(dir, json_string_value(name), 0);
}

static int add_seal(json_t *whole, const json_t *request, struct err *ret_err)
{
	_cleanup_(mem_freep) char *plain = canonical(jsonr_object(whole, "content")),
				  *secrets = canonical(jsonr_object(request, "secrets")),
				  *sealed = NULL;

	if (!*jsonr_str(request, "key"))
		return 0;
	sealed = plain && secrets ? seal_close(jsonr_str(request, "key"), plain, secrets) : NULL;
	if (!sealed)
		return err_set(ret_err, -EIO, "cannot encrypt the secrets");
	json_object_set(whole, "salt", json_object_get(request, "salt"));
	json_object_set_new(whole, "sealed", json_string(sealed));
	return 0;
}

static void name_file(int64_t time_us, char ret[static 48])
{
	time_t time = time_us / US_PER_S;
	struct tm tm;
	size_t len = strftime(ret, 32, "%Y%m%d-%H%M%S", gmtime_r(&time, &tm));

	snprintf(ret + len, 48 - len, "-%03d.json", (int)(time_us % US_PER_S / US_PER_MS));
}

static int write_file(int dir, const json_t *request, json_t *missing, struct err *ret_err)
{
	json_t *configuration = json_object_get(request, "configuration"),
	       *images = sum_images(dir, configuration, missing);
	json_auto_t *whole =
		json_pack("{s:i, s:{s:s, s:I, s:O?, s:o}}", "version", CONFIGURATION_VERSION,
			  "content", "cluster_id", jsonr_str(request, "cluster_id"), "time_us",
			  (json_int_t)jsonr_u64(request, "time_us"), "configuration", configuration,
			  "images", images);
	_cleanup_(mem_freep) char *text = NULL;
	char name[48];

	if (add_seal(whole, request, ret_err) < 0)
		return -EIO;
	text = json_dumps(whole, JSON_INDENT(1) | JSON_SORT_KEYS);
	name_file((int64_t)jsonr_u64(request, "time_us"), name);
	if (durable_write(dir, name, text, ret_err) < 0)
		return -EIO;
	delete_old_files(dir, name);
	delete_old_images(dir, images);
	return 0;
}

static int make_directory(int parent, const char *name)
{
	if (parent < 0 || (mkdirat(parent, name, 0700) < 0 ? errno != EEXIST : fsync(parent) < 0))
		return -1;
	return open_in(parent, name);
}

int configuration_store(int root, const json_t *request, json_t *result, struct err *ret_err)
{
	_cleanup_(close_dir) int clusters = make_directory(root, REPOSITORY_CLUSTERS),
				 dir = make_directory(clusters, jsonr_str(request, "cluster_id"));
	json_t *missing;

	if (dir < 0)
		return err_set(ret_err, -EIO, "cannot write to %s: %s", jsonr_str(request, "path"),
			       strerror(errno));
	missing = json_array();
	json_object_set_new(result, "missing", missing);
	return write_file(dir, request, missing, ret_err);
}
