/* SPDX-License-Identifier: Apache-2.0
 * What a case is there to show: lines that its story must have, whatever else changes in it. */
#ifndef DOMUS_TESTS_MUST_H
#define DOMUS_TESTS_MUST_H

#include "base/buf.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/vec.h"

/*
 *	covers rule L3
 *	then n1: lost
 *	then g1: running on n2
 *	then "g2: waits until g1 is ready"
 *	never n2: lost
 *
 * A claim names a subject and its state, in the words of tests/sim/world/states.c. One in quotes is
 * about the product's own sentence: only such a claim breaks when that sentence is worded anew.
 */
enum must_kind {
	MUST_COVERS, /* what this case stands for: a line of tests/sim/cover, or of a state table */
	MUST_THEN,   /* stands in a line of the story, and below the line of the claim before */
	MUST_NEVER,  /* stands in no line */
};

struct must_line {
	enum must_kind kind;
	const char *text; /* in struct must's text */
};

struct must {
	char *text;                  /* owned */
	VEC(struct must_line) lines; /* owned */
};
void must_free(struct must *m);

/*
 * 0, or -EINVAL when a line of @text is no claim, or when the claims show nothing. Nothing is
 * owned then.
 */
int must_parse(const char *text, struct must *ret, struct err *ret_err);
/* 0, or -ENOMSG with the first claim that @story does not keep. */
int must_check(const struct must *m, const char *story, struct err *ret_err);
/* Adds to @out what a case keeps of @story: all states, and the sentences that a claim names. */
void must_keep(const struct must *m, const char *story, struct buf *out);

#endif
