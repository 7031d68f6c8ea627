/* SPDX-License-Identifier: Apache-2.0
 * Parsers for the values of HTTP headers. A value is hostile, and may be NULL. Each returns false
 * for one that is missing or wrong. */
#ifndef DOMUS_REST_HEADERS_H
#define DOMUS_REST_HEADERS_H

#include <netinet/in.h>
#include <stdint.h>

#define SECRET_SIZE 96

/* Up to 18 digits. */
bool header_number(const char *value, uint64_t *ret);
/* If-Match, with one revision. */
bool header_revision(const char *value, uint64_t *ret);
/* Content-Range of a body with @length bytes. */
bool header_range(const char *value, uint64_t length, uint64_t *ret_at, uint64_t *ret_size);
/* Whether a list that is separated by commas has @word, in any case. */
bool header_has(const char *value, const char *word);
/* Whether Origin is the HTTPS site @host. */
bool header_is_origin(const char *value, const char *host);
/* The last IP address of X-Forwarded-For: the only one that is the proxy's own word. */
bool header_last_address(const char *value, char ret[static INET6_ADDRSTRLEN]);
/* A token or a session's secret, alone or in Authorization. */
bool header_secret(const char *value, char ret[static SECRET_SIZE]);
bool header_bearer(const char *value, char ret[static SECRET_SIZE]);

#endif
