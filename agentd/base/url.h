/* SPDX-License-Identifier: Apache-2.0
 * Addresses of files on web servers, as people give them. */
#ifndef DOMUS_BASE_URL_H
#define DOMUS_BASE_URL_H

/* Whether it begins as one: "http://", "https://". */
bool url_is(const char *text);
/*
 * Whether it is a whole one that may be kept and shown: a host, printable characters without spaces and quotes, and
 * no name and password, which would stand in logs.
 */
bool url_ok(const char *text);

#endif
