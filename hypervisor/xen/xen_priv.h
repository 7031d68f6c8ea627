/* SPDX-License-Identifier: Apache-2.0
 * The inside of the Xen driver. No call blocks. */
#ifndef DOMUS_XEN_XEN_PRIV_H
#define DOMUS_XEN_XEN_PRIV_H

#include "record.h"
#include "status.h"
#include "xen.h"

#include "hypervisor/steps.h"
#include "net/stream.h"
#include "net/stream_key.h"

#include <jansson.h>

#define XEN_RETRY_US US_PER_S

struct xen_visit {
	struct xen *x;
	struct id uuid;
	struct visit visit;
};

struct xen {
	struct env env;
	struct loop *loop;
	struct children children;
	const struct driver_events *events;
	void *ctx;
	char *program, *keeper, *run_dir, *cgroup, *offers;
	char guests_dir[256], consoles_dir[64];
	gid_t console_gid; /* -1: root alone */
	struct stream_key key;
	unsigned next_port;
	VEC(struct domain *) domains;
	VEC(struct keeper *) keepers;
	VEC(struct run *) runs;
	VEC(struct xen_visit *) visits;

	struct child *watch;
	struct buf watch_text;
	char *strays; /* as offers; NULL until the watch has told */
	uint64_t strays_mib;
	struct env_timer *watch_timer, *adopt_timer;
	bool adopting, complained;
};

/* ---- run.c: one domus-xen for one guest ---- */

struct run;
/* @s->state is INVALID if it was killed or could not ask Xen; then @s->err says so. */
typedef void run_fn(void *ctx, const struct xen_status *s);

struct run_spec {
	enum xen_verb verb;
	json_t *order;    /* may be NULL */
	int stream;       /* or -1 */
	run_fn *progress; /* may be NULL */
	run_fn *done; /* once, from the loop, also if it cannot be started; the run is gone then */
	void *ctx;
};

struct run *run_start(struct xen *x, const struct id *uuid, const struct run_spec *spec);
void run_cancel(struct run *r); /* kills it, and calls nothing; accepts NULL */
/* Moves the first whole line of @text to @ret, which is on the heap; false: there is none. */
bool take_line(struct buf *text, char **ret);

/* ---- domain.c: a guest's runs, one at a time ---- */

struct waiter {
	driver_done_fn *done;
	void *ctx;
};

/* What follows a verb, once the state is known. It completes whoever waits. */
typedef void after_fn(struct domain *d, const struct xen_status *s);

struct work {
	enum xen_verb verb;
	json_t *order;   /* owned */
	after_fn *after; /* NULL: no work */
};

struct domain {
	struct xen *x;
	struct xen_files files;
	struct xen_record record;
	struct xen_record changed; /* what a change under way leads to */
	struct domain_info info;

	struct work work; /* waits for @run if @begun is false */
	bool begun;
	struct err failure; /* of a verb that left no state: a look follows */
	struct run *run;
	struct env_timer *timer, *linger;
	char sign[XEN_SIGN_MAX];
	bool stale;     /* Xen may show something else than @sign says */
	bool announced; /* the caller has this domain */
	bool borrowed;  /* xl has made it */

	enum step step;
	struct waiter waiter;
	VEC(struct waiter) kills;
	char end_reason[ERR_TEXT_MAX]; /* info.state is ENDING once this is set */

	/* migrate.c */
	struct stream_in *listening;
	struct stream_out *connecting;
	int stream;  /* or -1 */
	json_t *way; /* the order for send or receive */
	char address[HOST_TEXT_MAX + 16];
	bool cancelled;
	bool expects_memory; /* INCOMING, for a keeper */

	struct keeper *keeper; /* moves its memory, or backs it up */
	struct console *console;
};

/* Takes over the members of @record. */
struct domain *domain_new(struct xen *x, const struct id *uuid, struct xen_record *record);
void domain_free(struct domain *d);
struct domain *domain_find(const struct xen *x, const struct id *uuid);
/* Takes over @work.order. There is no other work. */
void domain_work(struct domain *d, struct work work);
/* Looks at Xen soon, and does what is due. */
void domain_wake(struct domain *d);
/* Destroys it, whatever is under way. */
void domain_end(struct domain *d, const char *why);
void domain_tell(struct domain *d, enum domain_event event, const char *why);
/* Completes the step under way, if there is one. */
void domain_done(struct domain *d, const struct err *err);
/* 0 if @step may begin now; then it is under way. */
int domain_begin(struct domain *d, enum step step, struct waiter waiter, struct err *ret_err);
after_fn after_step, after_reboot;

/* ---- xen.c ---- */

/* A domain in BEING_CREATED with its record, and @step under way. */
int xen_make(struct xen *x, const struct domain_args *args, enum step step, struct waiter waiter,
	     struct domain **ret, struct err *ret_err);

/* ---- watch.c ---- */

void xen_watch(void *x);
void xen_adopt(void *x);
/* A domain that the caller does not have yet was looked at, with this result. */
void xen_adoption_goes_on(struct xen *x, const struct err *err);

/* ---- migrate.c ---- */

int xen_prepare_in(void *drv, const struct domain_args *args, driver_done_fn *done, void *ctx,
		   struct domain **ret, struct err *ret_err);
int xen_send(void *drv, struct domain *d, const struct send_params *params, driver_done_fn *done,
	     void *ctx, struct err *ret_err);
int xen_cancel_send(void *drv, struct domain *d, driver_done_fn *done, void *ctx,
		    struct err *ret_err);
run_fn migrate_progress;
void migrate_close(struct domain *d);

/* ---- keep.c ---- */

int xen_keep(void *drv, struct domain *d, const char *order, keeper_done_fn *done, void *ctx,
	     struct keeper **ret, struct err *ret_err);
void xen_keep_stop(struct keeper *k);
void keeper_lose_domain(struct keeper *k, const struct err *why);
void keeper_free(struct keeper *k);

/* ---- console.c ---- */

/* Serves the pty at info.serial. It is called again with each status. */
void console_follow(struct domain *d, const char *pty);
void console_free(struct console *c); /* accepts NULL */

#endif
