/* SPDX-License-Identifier: Apache-2.0
 * The values of headers. */
#include "headers.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS_MAX 18 /* fit into a JSON integer */

/* These two move *@at past what they have found. */

static bool skip(const char **at, const char *text)
{
	if (!*at || strncasecmp(*at, text, strlen(text)) != 0)
		return false;
	*at += strlen(text);
	return true;
}

static bool take_number(const char **at, uint64_t *ret)
{
	size_t digits = *at ? strspn(*at, "0123456789") : 0;

	if (!digits || digits > DIGITS_MAX)
		return false;
	*ret = strtoull(*at, NULL, 10);
	*at += digits;
	return true;
}

bool header_number(const char *value, uint64_t *ret)
{
	return take_number(&value, ret) && !*value;
}

/* A proxy that compresses makes an ETag weak, and a shell drops its quotes. */
bool header_revision(const char *value, uint64_t *ret)
{
	bool is_quoted = skip(&value, "W/\"") || skip(&value, "\"");

	return take_number(&value, ret) && *ret && !strcmp(value, is_quoted ? "\"" : "");
}

bool header_range(const char *value, uint64_t length, uint64_t *ret_at, uint64_t *ret_size)
{
	uint64_t last;

	return skip(&value, "bytes ") && take_number(&value, ret_at) && skip(&value, "-") &&
	       take_number(&value, &last) && skip(&value, "/") && header_number(value, ret_size) &&
	       *ret_at <= last && last < *ret_size && last - *ret_at + 1 == length;
}

bool header_has(const char *value, const char *word)
{
	for (; value; value = strchr(value, ',')) {
		value += strspn(value, ", \t");
		if (skip(&value, word) && strchr(",; \t", *value))
			return true;
	}
	return false;
}

/* @longer may name the default port. */
static bool is_same_host(const char *shorter, const char *longer)
{
	return *shorter && skip(&longer, shorter) && (!*longer || !strcmp(longer, ":443"));
}

bool header_is_origin(const char *value, const char *host)
{
	return host && skip(&value, "https://") &&
	       (is_same_host(value, host) || is_same_host(host, value));
}

bool header_last_address(const char *value, char ret[static INET6_ADDRSTRLEN])
{
	struct in6_addr bytes;
	int family;

	if (!value)
		return false;
	value = strrchr(value, ',') ?: value;
	value += strspn(value, ", \t");
	family = strchr(value, ':') ? AF_INET6 : AF_INET;
	return inet_pton(family, value, &bytes) == 1 &&
	       inet_ntop(family, &bytes, ret, INET6_ADDRSTRLEN);
}

bool header_secret(const char *value, char ret[static SECRET_SIZE])
{
	size_t len = value ? strspn(value, "abcdefghijklmnopqrstuvwxyz0123456789_") : 0;

	if (!len || len >= SECRET_SIZE || value[len + strspn(value + len, " \t\r")])
		return false;
	snprintf(ret, SECRET_SIZE, "%.*s", (int)len, value);
	return true;
}

bool header_bearer(const char *value, char ret[static SECRET_SIZE])
{
	return skip(&value, "Bearer ") && header_secret(value + strspn(value, " "), ret);
}
