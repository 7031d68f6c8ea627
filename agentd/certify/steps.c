/* SPDX-License-Identifier: Apache-2.0
 * The steps of domus-certify. People accept a node's certificate by its fingerprint, so it is kept
 * for as long as it will do. */
#include "steps.h"
#include "issue.h"

#include "base/buf.h"
#include "base/hosts.h"
#include "base/jsonr.h"
#include "base/mem.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

static int read_chain(const json_t *object, struct chain *ret, struct err *ret_err)
{
	return chain_read(jsonr_str(object, "certificate"), jsonr_str(object, "key"), ret, ret_err);
}

static bool has_names(X509 *x, const json_t *names)
{
	const json_t *member;
	size_t i;

	json_array_foreach(names, i, member) {
		const char *name = json_string_value(member) ?: "";

		if (hosts_is_address(name)
			    ? X509_check_ip_asc(x, name, 0) != 1
			    : hosts_is_name(name) && X509_check_host(x, name, 0, 0, NULL) != 1)
			return false;
	}
	return true;
}

/* NULL: there is none that will do. */
static json_t *load(const json_t *request, const struct chain *authority, time_t now)
{
	json_auto_t *kept = json_load_file(jsonr_str(request, "file"), 0, NULL);
	_cleanup_(chain_clear) struct chain c = { 0 };
	struct err err;

	if (read_chain(kept, &c, &err) < 0 || chain_check(&c, now, &err) < 0 ||
	    chain_expiry(&c) - now < RENEW_DAYS * DAY_S ||
	    X509_verify(c.leaf, authority->key) != 1 ||
	    !json_equal(json_object_get(kept, "names"), json_object_get(request, "names")) ||
	    !has_names(c.leaf, json_object_get(request, "found")))
		return NULL;
	return chain_json(&c);
}

/* A crash leaves the old file or the new one. */
static int store(const char *file, const json_t *content)
{
	_cleanup_(buf_free) struct buf next = { 0 };
	int fd, rc = 0;

	buf_printf(&next, "%s.new", file);
	fd = open(next.data, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	errno = ENOSPC; /* a short write sets none */
	if (json_dumpfd(content, fd, 0) < 0 || fsync(fd) < 0 || rename(next.data, file) < 0) {
		rc = -errno;
		unlink(next.data);
	}
	close(fd);
	return rc;
}

/* A full disk must not close the web, which is where one would look for the cause. */
static json_t *renew(const json_t *request, const struct chain *authority, time_t now,
		     struct err *ret_err)
{
	json_auto_t *names = json_copy(json_object_get(request, "names"));
	_cleanup_(chain_clear) struct chain c = { 0 };
	const char *file = jsonr_str(request, "file");
	json_t *answer;
	int rc;

	json_array_extend(names, json_object_get(request, "found"));
	if (issue_node(authority, names, now, &c, ret_err) < 0)
		return NULL;
	answer = chain_json(&c);
	json_object_set(answer, "names", json_object_get(request, "names"));
	rc = store(file, answer);
	json_object_del(answer, "names");
	if (rc < 0)
		json_object_set_new(answer, "problem",
				    json_sprintf("cannot write %s (%s)", file, strerror(-rc)));
	return answer;
}

json_t *certify_step(const json_t *request, struct err *ret_err)
{
	time_t now = json_integer_value(json_object_get(request, "now_s"));
	_cleanup_(chain_clear) struct chain c = { 0 };
	const char *step = jsonr_str(request, "step");

	if (!strcmp(step, "authority"))
		return issue_authority(jsonr_str(request, "cluster"), now, &c, ret_err) < 0
			       ? NULL
			       : chain_json(&c);
	if (read_chain(request, &c, ret_err) < 0)
		return NULL;
	if (!strcmp(step, "node"))
		return load(request, &c, now) ?: renew(request, &c, now, ret_err);
	return chain_check(&c, now, ret_err) < 0 ? NULL : chain_json(&c);
}
