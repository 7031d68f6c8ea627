/* SPDX-License-Identifier: Apache-2.0
 * Small images that come in parts, from a caller who may not name a host's file. They lie in the
 * run directory, which is in memory, so that no write blocks. Each goes with its connection. */
#include "api_priv.h"

#include "base/id.h"
#include "base/mem.h"
#include "base/tree.h"

#include <fcntl.h>
#include <jansson.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define UPLOADS_MAX   32
#define RESERVE_BYTES (UINT64_C(64) << 20) /* of the run directory, for the guests' records */

static void remove_upload(struct api *api, size_t i)
{
	unlink(api->uploads.v[i].path);
	vec_remove(&api->uploads, i);
}

void api_uploads_gone(struct api *api, const struct ipc_client *client)
{
	for (size_t i = api->uploads.n; i-- > 0;)
		if (!client || api->uploads.v[i].client == client)
			remove_upload(api, i);
	if (!api->uploads.n)
		vec_free(&api->uploads);
}

static struct upload *find(const struct api *api, const struct call *call)
{
	for (size_t i = 0; i < api->uploads.n; i++)
		if (api->uploads.v[i].client == call->client)
			return &api->uploads.v[i];
	return NULL;
}

/* An image that is checked must not change before it is converted. */
const char *api_upload_take(struct api *api, const struct call *call)
{
	struct upload *u = find(api, call);

	if (u)
		u->is_whole = true;
	return u ? u->path : NULL;
}

/* The first one removes what an earlier agent has left. */
static struct upload *begin(struct api *api, const struct call *call)
{
	struct id name = id_random(&api->env);
	char text[ID_TEXT_SIZE];
	struct upload *u;

	api_uploads_gone(api, call->client);
	if (!api->services.uploads || api->uploads.n == UPLOADS_MAX)
		return NULL;
	if (!api->uploads.n)
		tree_remove(api->services.uploads);
	mkdir(api->services.uploads, 0700);
	u = vec_add(&api->uploads);
	u->client = call->client;
	snprintf(u->path, sizeof(u->path), "%s/%s", api->services.uploads, id_text(&name, text));
	return u;
}

static bool has_room(const struct api *api, size_t len)
{
	uint64_t all = len;
	struct statvfs space;

	for (size_t i = 0; i < api->uploads.n; i++)
		all += api->uploads.v[i].bytes;
	return all <= PROTO_UPLOAD_MAX && statvfs(api->services.uploads, &space) == 0 &&
	       space.f_bavail * space.f_frsize >= RESERVE_BYTES + len;
}

static bool decode(const json_t *text, struct buf *out)
{
	const char *digits = json_string_value(text);
	size_t len = json_string_length(text);
	int n = digits ? EVP_DecodeBlock((unsigned char *)buf_extend(out, len),
					 (const unsigned char *)digits, (int)len)
		       : -1;

	if (n < 3)
		return false;
	out->len = (size_t)n - (digits[len - 1] == '=') - (digits[len - 2] == '=');
	return true;
}

static int append(struct api *api, const struct call *call, struct err *ret_err)
{
	struct upload *u = call->params.at ? find(api, call) : begin(api, call);
	_cleanup_(buf_free) struct buf part = { 0 };
	bool written;
	int fd;

	if (!decode(call->params.data, &part))
		return err_set(ret_err, -EBADMSG, "parameter \"data\" must be base64");
	if (call->params.at && (!u || u->is_whole || u->bytes != call->params.at))
		return err_set(ret_err, -EINVAL, "the parts of an upload must come in order");
	if (!u || !has_room(api, part.len))
		return err_set(ret_err, -ENOSPC,
			       "this node has no room for the upload now; use a URL that root has "
			       "allowed");
	fd = open(u->path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	written = fd >= 0 && pwrite(fd, part.data, part.len, (off_t)u->bytes) == (ssize_t)part.len;
	if (fd >= 0)
		close(fd);
	if (!written)
		return err_set(ret_err, -EIO, "the upload cannot be stored");
	u->bytes += part.len;
	return 0;
}

void api_image_upload(void *ctx, struct call *call)
{
	struct err err;

	if (append(ctx, call, &err) < 0) {
		call_fail_err(call, &err);
		return;
	}
	jsonw_raw(call_result(call), "{}");
	call_answer(call);
}
