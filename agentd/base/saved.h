/* SPDX-License-Identifier: Apache-2.0
 * Text as editors and word processors save it: marks, line ends, signs that only look like ASCII. */
#ifndef DOMUS_BASE_SAVED_H
#define DOMUS_BASE_SAVED_H

#include "buf.h"
#include "err.h"

/* The bytes that UTF-8 byte order marks take at the start of @text. */
size_t saved_mark_length(const char *text, size_t len);
/* Whether @text begins as UTF-16 or UTF-32 does, with or without a mark. */
bool saved_is_wide(const char *text, size_t len);

/*
 * Drops the byte order mark, and ends each line with a newline alone. Returns -EILSEQ for UTF-16 and
 * UTF-32; the caller puts the file's name before the sentence.
 */
int saved_clean(struct buf *text, struct err *ret_err);

/* The first line that holds a byte which is not UTF-8, from 1 on; 0: none. */
size_t saved_bad_line(const char *text);

struct saved_sign {
	const char *bytes;
	const char *name; /* "a no-break space (U+00A0)" */
	const char *remedy;
};

/* The first sign in @text that a person cannot tell from ASCII, or cannot see; or NULL. */
const struct saved_sign *saved_sign_in(const char *text, size_t len);
/*
 * What a JSON parser has met that stopped behind byte @at: such a sign, a comment, a last comma, or
 * an empty text. NULL: something else.
 */
const struct saved_sign *saved_json_fault(const char *text, size_t len, size_t at);

#endif
