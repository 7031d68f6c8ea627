/* SPDX-License-Identifier: Apache-2.0
 * What setup would do to a host, as data: the person reads the same list that is run. */
#ifndef DOMUS_SETUP_STEPS_H
#define DOMUS_SETUP_STEPS_H

#include "base/vec.h"
#include "system.h"

struct setup;
typedef int step_fn(struct setup *s, struct err *ret_err);

#define STEP_WORDS_MAX 10

/* Exactly one of @argv, @path and @call is set. */
struct step {
	const char *argv[STEP_WORDS_MAX];
	const char *path; /* is replaced by @text, or removed if that is NULL */
	step_fn *call;    /* @text says what it does */
	const char *text;
	const char *shown; /* in place of @text, where that file may hold passwords */
	bool may_fail;
	bool quiet; /* only its errors are shown */
};
typedef VEC(struct step) steps;

#define steps_run(list, ...) vec_push(list, (struct step){ .argv = { __VA_ARGS__ } })
#define steps_try(list, ...) \
	vec_push(list, (struct step){ .argv = { __VA_ARGS__ }, .may_fail = true })
#define steps_write(list, file, content) \
	vec_push(list, (struct step){ .path = (file), .text = (content) })
#define steps_call(list, fn, about) vec_push(list, (struct step){ .call = (fn), .text = (about) })

/* Steps, and what undoes any number of them. */
struct phase {
	steps forth, back;
};

/* Writes a file, keeps a copy of the old one, and on the way back restores what is there now. */
void phase_replace(struct phase *p, const char *path, const char *text);
/* Runs the steps until one fails or a held signal has come (-EINTR). Says each. Blocks. */
int phase_forth(const struct phase *p, struct setup *s, struct err *ret_err);
void phase_back(const struct phase *p, struct setup *s); /* tries every step */
void phase_free(struct phase *p);

const char *step_title(const struct step *step);
const char *steps_text(const steps *list); /* the titles, and the files' contents */

#endif
