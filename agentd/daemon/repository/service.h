/* SPDX-License-Identifier: Apache-2.0
 * This node's work in repositories: it looks for their marks, runs their tasks, stores the cluster's
 * configuration in them, and lists their backups for any node.
 *
 * No call blocks. A child process does all I/O in a repository, so a hung NAS stalls no agent. */
#ifndef DOMUS_REPOSITORY_SERVICE_H
#define DOMUS_REPOSITORY_SERVICE_H

#include "base/child.h"
#include "cluster/side.h"
#include "engine/engine.h"

#define SERVICE_GROUP "domus-repository"

struct service_conf {
	struct env env;
	struct children children;
	struct engine *engine;
	struct side *side; /* in SERVICE_GROUP */
	struct id incarnation;
	const char *program; /* domus-keep */
};

struct service;

/* The engine, the side and the program's path outlive it. */
struct service *service_new(const struct service_conf *conf);
void service_free(struct service *s); /* accepts NULL */

/* After a change of the model: a new verification begins without waiting for the timer. */
void service_poll(struct service *s);

/* Called once, from the loop. @result is JSON as in shelf/request.h, and is valid during the call. */
typedef void service_done_fn(void *ctx, const struct err *err, const char *result);

/* Reads the mark of the directory @path, and makes one unless it is @read_only. 0, or a negative errno. */
int service_mark(struct service *s, const char *path, bool read_only, service_done_fn *done,
		 void *ctx, struct err *ret_err);
/* Lists the backups of @guest, or of all with "", on a node that sees @r. 0, or a negative errno. */
int service_list(struct service *s, const struct repository *r, const char *guest,
		 service_done_fn *done, void *ctx, struct err *ret_err);
/* Nothing is called with @ctx any more. */
void service_cancel(struct service *s, const void *ctx);

#endif
