/* SPDX-License-Identifier: Apache-2.0
 * Finds a lost cluster's configuration in a repository, and authenticates it. */
#include "passphrase.h"
#include "recovery.h"
#include "cli/text.h"

#include "base/mem.h"
#include "base/saved.h"
#include "backup/configuration.h"
#include "backup/request.h"
#include "backup/seal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

json_t *recovery_mark(const char *path, struct err *ret_err)
{
	json_auto_t *request = json_pack("{s:s, s:s, s:b}", "action", "mark", "path", path,
					 "read_only", 1),
		    *result = NULL;

	request_run(request, &result, ret_err);
	return json_incref(json_object_get(result, "id"));
}

static void describe(const json_t *stored, struct buf *out)
{
	const json_t *content = json_object_get(stored, "content"),
		     *configuration = json_object_get(content, "configuration");

	buf_printf(out, "cluster %s, with %zu guest%s, as of ", cli_str(configuration, "cluster"),
		   json_array_size(json_object_get(configuration, "guests")),
		   json_array_size(json_object_get(configuration, "guests")) == 1 ? "" : "s");
	text_time(out, cli_int(content, "time_us"));
}

static int refuse_several(struct recovery *r, int root, const json_t *found)
{
	const json_t *one;
	size_t i;

	json_array_foreach(found, i, one) {
		_cleanup_(buf_free) struct buf text = { 0 };
		json_auto_t *stored = NULL;

		if (configuration_read(root, cli_str(one, "file"), &stored, NULL) == 0)
			describe(stored, &text);
		cli_error(r->cli, 0, "%s/%s: %s", r->directory, cli_str(one, "file"),
			  text.len ? text.data : "damaged");
	}
	return cli_error(r->cli, EXIT_REFUSED,
			 "cluster restore: several clusters have used %s; choose a file, usually "
			 "the newest, with "
			 "--configuration",
			 r->directory);
}

/* When a cluster last adopted the backups of this repository, as far as @file knows; 0: never. */
static json_int_t adopted_us(const json_t *file, const json_t *mark)
{
	const json_t *configuration =
		json_object_get(json_object_get(file, "content"), "configuration");

	return cli_int(cli_member(json_object_get(configuration, "repositories"), "id",
				  json_string_value(mark) ?: ""),
		       "adopted_us");
}

/* Adopting a cluster's backups was the operator's word that it is gone. */
static void drop_adopted(const struct recovery *r, int root, json_t *found)
{
	json_int_t last = 0;
	json_t *one;
	size_t i;

	json_array_foreach(found, i, one) {
		json_auto_t *file = NULL;

		if (configuration_read(root, cli_str(one, "file"), &file, NULL) < 0)
			continue;
		json_object_set(one, "time_us",
				json_object_get(json_object_get(file, "content"), "time_us"));
		if (adopted_us(file, r->mark) > last)
			last = adopted_us(file, r->mark);
	}
	for (i = json_array_size(found); i-- > 0;) {
		json_int_t time_us = cli_int(json_array_get(found, i), "time_us");

		if (time_us && time_us < last && json_array_size(found) > 1)
			json_array_remove(found, i);
	}
}

static int choose_file(struct recovery *r, int root, const char *own_cluster)
{
	json_auto_t *found = configuration_list(root);
	size_t all = json_array_size(found);

	for (size_t i = all; i-- > 0;)
		if (!strcmp(cli_str(json_array_get(found, i), "cluster_id"), own_cluster))
			json_array_remove(found, i);
	if (json_array_size(found) > 1)
		drop_adopted(r, root, found);
	if (json_array_size(found) > 1)
		return refuse_several(r, root, found);
	if (!json_array_size(found))
		return cli_error(
			r->cli, reply_exit_code(REPLY_NOT_FOUND),
			"cluster restore: %s has %s; restore single guests with `domus backup "
			"restore GUEST --in %s`",
			r->directory,
			all ? "only this cluster's own configuration"
			    : "no configuration of a cluster (is the share mounted?)",
			r->directory);
	snprintf(r->file, sizeof(r->file), "%.3000s/%s", r->directory,
		 cli_str(json_array_get(found, 0), "file"));
	return 0;
}

static int find_file(struct recovery *r, const char *own_cluster)
{
	const char *from = r->cli->options[OPT_CONFIGURATION], *given = r->cli->args[0];
	int root = realpath(given, r->directory) ? open(given, O_DIRECTORY | O_CLOEXEC) : -1,
	    ret = 0;

	if (root < 0)
		return cli_error(r->cli, EXIT_USAGE, "cluster restore: %s: %s", given,
				 strerror(errno));
	r->mark = recovery_mark(r->directory, &r->mark_err);
	if (!from)
		ret = choose_file(r, root, own_cluster);
	else if (!realpath(from, r->file))
		ret = cli_error(r->cli, EXIT_USAGE, "cluster restore: %s: %s", from,
				strerror(errno));
	close(root);
	return ret;
}

/* Whoever can write to the repository can also take a seal away, so a passphrase demands one. */
static int check_unsealed(struct recovery *r)
{
	if (cli_flag(r->cli, OPT_PASSPHRASE_FILE))
		return cli_error(
			r->cli, EXIT_REFUSED,
			"cluster restore: no passphrase protects %s; if the repository had one, "
			"the file is forged, and if not, leave --passphrase-file out",
			r->file);
	recovery_note(r, SITE_OTHER, "configuration", "",
		      "no passphrase protects it, so anyone who can write to the repository may "
		      "have changed it");
	return 0;
}

static int unseal(struct recovery *r)
{
	char passphrase[PASSPHRASE_MAX], key[SEAL_KEY_SIZE];
	int ret = passphrase_read(r->cli, false, passphrase);

	if (ret)
		return ret;
	if (!*passphrase && cli_flag(r->cli, OPT_FORCE)) {
		recovery_note(
			r, SITE_OTHER, "configuration", "",
			"without the passphrase it is not authenticated; read the plan with care");
		return 0;
	}
	if (!*passphrase)
		return cli_error(r->cli, EXIT_USAGE,
				 "cluster restore: give the repository's passphrase with "
				 "--passphrase-file; if it is lost, --force restores all but fence "
				 "devices and alerts");
	if (seal_derive(passphrase, cli_str(r->stored, "salt"), key))
		r->secrets = configuration_unseal(r->stored, key);
	if (!r->secrets && saved_bad_line(passphrase))
		return cli_error(r->cli, EXIT_REFUSED,
				 "cluster restore: the passphrase is wrong, and it is not UTF-8; "
				 "save its file as UTF-8");
	if (!r->secrets)
		return cli_error(r->cli, EXIT_REFUSED,
				 "cluster restore: the passphrase is wrong, or %s was changed",
				 r->file);
	return 0;
}

int recovery_read(struct recovery *r, const char *own_cluster)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int ret = find_file(r, own_cluster);
	struct err err;

	if (ret)
		return ret;
	if (configuration_read(AT_FDCWD, r->file, &r->stored, &err) < 0)
		return cli_error(r->cli, 1,
				 "cluster restore: %s; choose an earlier file beside it with "
				 "--configuration",
				 err.text);
	r->configuration = json_object_get(json_object_get(r->stored, "content"), "configuration");
	r->is_own =
		!strcmp(cli_str(json_object_get(r->stored, "content"), "cluster_id"), own_cluster);
	describe(r->stored, &text);
	recovery_note(r, SITE_OTHER, "configuration", "", "%s\n%s", text.data, r->file);
	return json_object_get(r->stored, "sealed") ? unseal(r) : check_unsealed(r);
}
