/* SPDX-License-Identifier: Apache-2.0
 * An alert as the call of a program: sendmail, curl, or the recipient's own. Parameters may be
 * secrets, so they reach the program on its standard input only. */
#ifndef DOMUS_ALERT_LETTER_H
#define DOMUS_ALERT_LETTER_H

#include "base/child.h"
#include "policy/model.h"

#define LETTER_TIME_S 30

struct letter {
	const struct recipient *to;
	const struct alert *alert;
	const char *cluster, *sender;
};

/* Whether this node could call @r: 0, or -EINVAL and what to change. */
int letter_check(const struct recipient *r, struct err *ret_err);
/* As child_ops.spawn. */
int letter_send(const struct letter *l, const struct children *children, child_done_fn *done,
		void *ctx, struct child **ret_child, struct err *ret_err);
/* 0 if the letter has arrived; else a sentence without the values of parameters. */
int letter_outcome(const struct recipient *r, const struct child_end *end, struct err *ret_err);

#endif
