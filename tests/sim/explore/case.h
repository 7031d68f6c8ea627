/* SPDX-License-Identifier: Apache-2.0
 * Cases: scripts that are kept, each in a file with what must come of it. */
#ifndef DOMUS_TESTS_CASE_H
#define DOMUS_TESTS_CASE_H

#include "must.h"
#include "script.h"

/*
 *	What the case shows, in one sentence.
 *
 *	covers rule L3
 *	then g1: running on n2
 *
 *	script:
 *	seed 1
 *	0.000 crash n1
 *
 *	story:
 *	    3.5 s g1: running on n1
 */
struct case_file {
	char *text;           /* owned: the whole file */
	struct must must;     /* owned */
	struct script script; /* owned */
	const char *story;    /* in @text, up to its end; "" as long as there is none */
};
void case_free(struct case_file *c);

/* 0, or -EIO when @path cannot be read, or -EINVAL when it is no case. Nothing is owned then. */
int case_read(const char *path, struct case_file *ret, struct err *ret_err);

/*
 * Plays the script of the case in @path. 0 when every promise was kept, the claims hold, and the
 * story is the one that is written there, which @update writes anew; else what case_read says,
 * -EPROTO (a promise was broken), -ENOMSG (a claim does not hold), -ESTALE (another story: the
 * first line that differs).
 */
int case_play(const char *path, bool update, struct err *ret_err);

#endif
