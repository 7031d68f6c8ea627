/* SPDX-License-Identifier: Apache-2.0
 * Sends a small image to the agent, in parts. */
#include "upload.h"

#include "base/mem.h"
#include "base/url.h"

#include <errno.h>
#include <openssl/evp.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

bool cli_is_root(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (!cli_try(cli, METHOD_WHOAMI, NULL, &r) || !*cli_str(r.result, "role"))
		return geteuid() == 0;
	return !strcmp(cli_str(r.result, "role"), role_text(ROLE_ROOT));
}

static int send_part(struct cli *cli, const struct buf *image, size_t at)
{
	size_t len = MIN(image->len - at, (size_t)PROTO_UPLOAD_PART);
	_cleanup_(mem_freep) char *digits = mem_alloc0(2 * len + 4);
	_cleanup_(reply_clear) struct reply r = { 0 };

	EVP_EncodeBlock((unsigned char *)digits, (const unsigned char *)image->data + at, (int)len);
	cli_breathe();
	return cli_call(cli, METHOD_IMAGE_UPLOAD,
			json_pack("{s:I, s:s}", "at", (json_int_t)at, "data", digits), &r);
}

int upload_if_needed(struct cli *cli, json_t *params)
{
	_cleanup_(buf_free) struct buf image = { 0 };
	const char *path = cli_str(params, "path");
	struct stat st;
	int ret;

	if (url_is(path) || cli_is_root(cli))
		return 0;
	if (stat(path, &st) == 0 && (uint64_t)st.st_size > PROTO_UPLOAD_MAX)
		return cli_fail(
			cli, REPLY_DENIED,
			"%s: only root may import a file of more than 128 MiB; use a URL of "
			"`domus allow list`, or a volume",
			path);
	ret = cli_read_bytes(cli, path, PROTO_UPLOAD_MAX, &image);
	if (ret == 0 && !image.len)
		return cli_error(cli, 1, "%s is empty", path);
	for (size_t at = 0; ret == 0 && at < image.len; at += PROTO_UPLOAD_PART)
		ret = send_part(cli, &image, at);
	json_object_set_new(params, "upload", json_true());
	return ret;
}
