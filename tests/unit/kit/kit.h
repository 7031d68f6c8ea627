/* SPDX-License-Identifier: Apache-2.0
 * What unit tests share: cmocka with its includes, golden files, a folder of one's own,
 * waiting with a deadline. */
#ifndef DOMUS_TESTS_KIT_H
#define DOMUS_TESTS_KIT_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

/*
 * Fails the test unless @text is what tests/golden/@name holds; the message names the
 * first line that differs. With `make golden` the file is written instead.
 */
void kit_golden(const char *name, const char *text);

/* A new folder below $TMPDIR or /tmp; kit_rmdir removes it with all in it and frees the path. */
char *kit_mkdir(void);
void kit_rmdir(char *path);

/*
 * @dir/@name; the content of a file: both on the heap. kit_read ends the text with a
 * zero and fails the test if there is no such file.
 */
char *kit_path(const char *dir, const char *name);
char *kit_read(const char *path);
void kit_write(const char *path, const char *text);

/*
 * An address of loopback that answers no call: a socket of the test's own whose queue is full. kit_deaf_close ends it. So
 * no test has to call a host that may be there.
 */
struct kit_deaf {
	int listener, callers[2];
	uint16_t port;
};
struct kit_deaf kit_deaf_open(const char *host, uint16_t port); /* 0: any */
void kit_deaf_close(struct kit_deaf *d);
/* One that refuses: bound, and nobody listens. The caller closes it. */
int kit_refusing(const char *host, uint16_t port, uint16_t *ret_port);

/* Runs @loop until @done says true; fails the test with @what after @seconds. */
struct loop;
void kit_loop_until(struct loop *loop, bool (*done)(void *ctx), void *ctx, int seconds,
		    const char *what);

#endif
