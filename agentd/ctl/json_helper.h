/* SPDX-License-Identifier: Apache-2.0
 * One run of a helper program that reads a JSON request and prints a JSON answer. Neither appears
 * in a process list or a log. No call blocks. */
#ifndef DOMUS_CTL_JSON_HELPER_H
#define DOMUS_CTL_JSON_HELPER_H

#include "base/child.h"

struct json_t;

/* The texts outlive the API. Zero-initialised: none can be run. */
struct helpers {
	const char *certify, *login; /* programs */
	const char *certificate_file;
	const char *browse; /* a program too; see api_browse.c */
	const char *probe;  /* the image of a self-test's guest */
};

/* @answer is borrowed. If it is NULL, @err has -EINVAL for the helper's {error}, or else -EIO. */
typedef void json_helper_done_fn(void *ctx, struct json_t *answer, const struct err *err);

/* Zero-initialised is idle. It must not move while it runs. */
struct json_helper {
	struct child *child; /* NULL: idle. The rest is private */
	struct children children;
	const char *program;
	json_helper_done_fn *done;
	void *ctx;
};

/* 0, and @done is called once, later, and may free @h; or -EIO. */
int json_helper_start(struct json_helper *h, const struct children *children, const char *program,
		      const struct json_t *request, json_helper_done_fn *done, void *ctx,
		      struct err *ret_err);
/* @done is not called. Accepts an idle one. */
void json_helper_cancel(struct json_helper *h);

#endif
