/* SPDX-License-Identifier: Apache-2.0
 * Files, programs and time, for a program that does one thing after the other. All calls block. */
#ifndef DOMUS_SETUP_SYSTEM_H
#define DOMUS_SETUP_SYSTEM_H

#include "base/err.h"

#include <glib.h>
#include <jansson.h>

#define SYSTEM_YES "(?i)\\s*y(es)?\\s*" /* a person's answer */
#define WORDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* Formats a text that lives until the program ends. So do all `const char *` of this room. */
const char *fmt(const char *format, ...) G_GNUC_PRINTF(1, 2);
/* Whether all of @text matches a Perl pattern. */
bool matches(const char *pattern, const char *text);
/* The first group of a Perl pattern, in which ^ and $ mean a line's ends; "" without a match. */
const char *capture(const char *pattern, const char *text);
const char *text_at(const json_t *object, const char *key); /* "" unless it is a text */
unsigned number_at(const json_t *object, const char *key);  /* 0 unless it fits 32 bits */

bool system_has(const char *path);
const char *system_read(const char *path); /* "" if it cannot be read or has more than 1 MiB */
/* Replaces the file in one step, durably. Follows a symbolic link, and makes missing folders. */
int system_write(const char *path, const void *data, size_t len, int mode, struct err *ret_err);

/* Runs a program of PATH for at most an hour; @quiet drops its output. -EIO unless it exits with 0. */
int system_run(const char *const *argv, bool quiet, struct err *ret_err);
/* What a program prints within 30 s, whatever its exit status; "" if it is not installed. */
const char *system_output(const char *const *argv);
json_t *system_json(const char *const *argv); /* the caller's; NULL: it printed no JSON */
/* Forks a process that outlives the terminal and writes to @log. Returns as fork does. */
pid_t system_detach(const char *log);

/* From now on SIGINT, SIGTERM and SIGHUP end nothing: system_interrupted tells of them. */
void system_hold_signals(void);
void system_release_signals(void);
bool system_interrupted(void);
gint64 system_deadline(int seconds);
/* For a loop that polls: pauses briefly. False after @deadline, or after a held signal. */
bool system_pause(gint64 deadline);

#endif
