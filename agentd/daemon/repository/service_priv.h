/* SPDX-License-Identifier: Apache-2.0
 * What the files of the repository service share. */
#ifndef DOMUS_REPOSITORY_SERVICE_PRIV_H
#define DOMUS_REPOSITORY_SERVICE_PRIV_H

#include "service.h"

#include "base/jsonw.h"
#include "base/jsonr.h"
#include "policy/repository.h"
#include "policy/text.h"

#include <jansson.h>

/* This node's state for one revision of a repository. */
struct watch {
	struct service *s;
	char name[MODEL_NAME_MAX];
	uint64_t revision;
	bool looks;
	struct mono look_at;
	/* store.c */
	bool stores;
	struct mono store_at;
	char digest[65];              /* of the configuration that was written last, or is being */
	json_t *missing;              /* owned; the volumes whose images that one lacks */
	struct guest_volume exported; /* the last volume whose export was requested */
	bool exports;
	unsigned tries;         /* of @exported, in a row */
	json_t *given_up;       /* owned; image -> why it could not be exported */
	struct mono forgive_at; /* @given_up is emptied then */
};

struct service {
	struct service_conf conf;
	struct engine_status status; /* at the last look */
	struct env_timer *timer;
	struct map *watches; /* name -> struct watch */
	struct map *tasks;   /* index -> struct running; service.c */
	VEC(struct helper *) helpers;
	VEC(struct question *) questions; /* listing.c, as the next */
	VEC(struct answer *) answers;
	struct mono
		propose_at; /* before that, nothing is proposed that a later look would repeat */
	uint64_t configured_index; /* store.c: at which @configured was computed */
	struct mono configure_at;
	char configured[65];
};

const struct model *service_model(const struct service *s);
bool service_is_time(const struct service *s, struct mono when);
struct mono service_in(const struct service *s, int64_t us);
/* Proposes @c, and does not care what comes of it. False: this node is not current. */
bool service_propose(struct service *s, const struct command *c);

/* helper.c: begins the request of shelf/request.h for @action in @r. The caller adds keys to @j. */
void helper_begin(const struct repository *r, const char *action, struct jsonw *j);
/* Adds the key "claims". @only NULL: those of all guests. */
void helper_claims(struct service *s, const struct repository *r, const struct guest *only,
		   struct jsonw *j);
/* service_list on this node. */
int helper_list(struct service *s, const struct repository *r, const char *guest,
		service_done_fn *done, void *ctx, struct err *ret_err);
/* Ends the request, and has a child run it. 0, or a negative errno. */
int helper_run(struct service *s, struct jsonw *j, service_done_fn *done, void *ctx,
	       struct err *ret_err);
/* Kills the children that were started with @ctx; NULL: all. */
void helper_cancel(struct service *s, const void *ctx);

/* listing.c */
side_message_fn listing_message;
/* Repeats questions, and forgets old answers. */
void listing_follow(struct service *s);
/* @ctx NULL: all questions, and all answers. */
void listing_cancel(struct service *s, const void *ctx);

/* store.c */
void store_follow(struct watch *w, const struct repository *r);

#endif
