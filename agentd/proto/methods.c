/* SPDX-License-Identifier: Apache-2.0
 * The tables of the local API: methods and roles, reply codes, errno and exit codes. */
#include "methods.h"

#include "base/jsonr.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#define METHOD(kind, handler, name, ...) [METHOD_##kind] = name,
static const char *const method_names[METHOD_MAX] = {
#include "proto/method_list.h"
};
#undef METHOD
TABLE_DEFINE(method, enum method, METHOD_MAX)

static const char *const role_names[ROLE_MAX] = {
	[ROLE_NONE] = "none",
	[ROLE_OWN] = "any",
	[ROLE_READ] = "viewer",
	[ROLE_USE] = "user",
	[ROLE_OPERATE] = "operator",
	[ROLE_HOSTS] = "domus",
	[ROLE_ADMIN] = "admin",
	[ROLE_ROOT] = "root",
};
TABLE_DEFINE(role, enum role, ROLE_MAX)

#define METHOD(kind, handler, name, role, ...) [METHOD_##kind] = ROLE_##role,
static const enum role method_roles[METHOD_MAX] = {
#include "proto/method_list.h"
};
#undef METHOD

enum role method_role(enum method m)
{
	return m >= 0 && m < METHOD_MAX ? method_roles[m] : ROLE_ROOT;
}

/* Here a parameter is its name. */
#define REQUIRED(type, name, ...) name
#define OPTIONAL(type, name, ...) name "?"
#include "method_params.h"

static const struct {
	const char *help, *params[PROTO_PARAMS_MAX + 1];
} shown[METHOD_MAX] = {
#define METHOD(kind, handler, name, role, help, ...) [METHOD_##kind] = { help, { __VA_ARGS__ } },
#include "proto/method_list.h"
#undef METHOD
};

const char *method_help(enum method m)
{
	return shown[m].help;
}

const char *const *method_params(enum method m)
{
	return shown[m].params;
}

static const char *const reply_code_names[REPLY_CODE_MAX] = {
	[REPLY_OK] = "ok",
	[REPLY_FAILED] = "failed",
	[REPLY_BAD_REQUEST] = "bad-request",
	[REPLY_NOT_FOUND] = "not-found",
	[REPLY_EXISTS] = "exists",
	[REPLY_REFUSED] = "refused",
	[REPLY_BUSY] = "busy",
	[REPLY_NOT_QUORATE] = "not-quorate",
	[REPLY_UNKNOWN] = "unknown",
	[REPLY_NO_AGENT] = "no-agent",
	[REPLY_DENIED] = "denied",
	[REPLY_CHANGED] = "changed",
	[REPLY_KEY_REUSED] = "key-reused",
};
TABLE_DEFINE(reply_code, enum reply_code, REPLY_CODE_MAX)

static const int exit_codes[REPLY_CODE_MAX] = {
	[REPLY_OK] = 0,
	[REPLY_FAILED] = 1,
	[REPLY_BAD_REQUEST] = 2,
	[REPLY_NOT_FOUND] = 3,
	[REPLY_EXISTS] = 4,
	[REPLY_REFUSED] = 4,
	[REPLY_BUSY] = 4,
	[REPLY_NOT_QUORATE] = 5,
	[REPLY_UNKNOWN] = 6,
	[REPLY_NO_AGENT] = 7,
	[REPLY_DENIED] = 8,
	[REPLY_CHANGED] = 4,
	[REPLY_KEY_REUSED] = 4,
};

int reply_exit_code(enum reply_code code)
{
	return code >= 0 && code < REPLY_CODE_MAX ? exit_codes[code] : 1;
}

enum reply_code reply_code_of_exit(int exit_code)
{
	if (exit_code == reply_exit_code(REPLY_REFUSED))
		return REPLY_REFUSED; /* several codes have this exit status */
	for (enum reply_code code = 0; code < REPLY_CODE_MAX; code++)
		if (reply_exit_code(code) == exit_code)
			return code;
	return REPLY_FAILED;
}

static const struct {
	int err;
	enum reply_code code;
} errno_codes[] = {
	{ 0, REPLY_OK },
	{ -ENOENT, REPLY_NOT_FOUND },
	{ -EEXIST, REPLY_EXISTS },
	{ -EINVAL, REPLY_REFUSED },
	{ -ESTALE, REPLY_REFUSED },
	{ -ENOSPC, REPLY_REFUSED },
	{ -ENODEV, REPLY_REFUSED },
	{ -EALREADY, REPLY_REFUSED },
	{ -EBUSY, REPLY_BUSY },
	{ -ENOBUFS, REPLY_BUSY },
	{ -EMSGSIZE, REPLY_BAD_REQUEST },
	{ -EBADMSG, REPLY_BAD_REQUEST },
	{ -EAGAIN, REPLY_NOT_QUORATE },
	{ -ETIMEDOUT, REPLY_UNKNOWN },
	{ -EACCES, REPLY_DENIED },
	{ -EPERM, REPLY_DENIED },
};

enum reply_code reply_code_of_errno(int err)
{
	for (size_t i = 0; i < sizeof(errno_codes) / sizeof(errno_codes[0]); i++)
		if (errno_codes[i].err == err)
			return errno_codes[i].code;
	return REPLY_FAILED;
}

int proto_service_name(const char *suffix, char ret[static PROTO_SERVICE_SIZE])
{
	static const char allowed[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-";

	if (!suffix || !*suffix) {
		memcpy(ret, PROTO_SERVICE, sizeof(PROTO_SERVICE));
		return 0;
	}
	if (strlen(suffix) > PROTO_SUFFIX_MAX || suffix[strspn(suffix, allowed)])
		return -EINVAL;
	snprintf(ret, PROTO_SERVICE_SIZE, "%s-%s", PROTO_SERVICE, suffix);
	return 0;
}

unsigned int proto_stream_address(const char *service, struct sockaddr_un *ret)
{
	*ret = (struct sockaddr_un){ .sun_family = AF_UNIX };
	snprintf(ret->sun_path + 1, sizeof(ret->sun_path) - 1, "%s@stream", service);
	return (unsigned int)(offsetof(struct sockaddr_un, sun_path) + 1 + strlen(ret->sun_path + 1));
}

bool proto_depth_ok(const char *text, size_t len)
{
	return jsonr_depth_ok(text, len, PROTO_DEPTH_MAX);
}
