/* SPDX-License-Identifier: Apache-2.0
 * The verbs of domus-xen. All block, and return 0 or a negative errno with h->status.err. */
#ifndef DOMUS_XEN_HELPER_HELPER_H
#define DOMUS_XEN_HELPER_HELPER_H

#include "host.h"

#include <jansson.h>

/* One run for one guest. */
struct helper {
	struct host host;
	struct xen_files files;
	int out; /* for statuses */
	json_t *order;
	struct xen_record record;
	struct xen_life life;
	struct xen_status status;
};

#define HOST(x, op, ...) ((x)->host.ops->op((x)->host.h, __VA_ARGS__))

typedef int verb_fn(struct helper *h);
verb_fn verb_usage;                                                                   /* look.c */
verb_fn verb_create, verb_prepare, verb_cont, verb_pause, verb_shutdown, verb_reboot; /* life.c */
verb_fn verb_end;                                                                     /* end.c */
verb_fn verb_send, verb_receive, verb_save, verb_load;                                /* stream.c */
verb_fn verb_change, verb_resize;                                                     /* valves.c */

/* whole_host.c: the verbs without a guest. They return the exit status. */
int serve_facts(const struct host *host, const char *dir);
int serve_watch(const struct host *host, const char *dir);
int serve_hold(const struct host *host, const char *dir);

/* helper.c */
void helper_print(const struct helper *h, const struct xen_status *status);
int helper_set_phase(struct helper *h, enum xen_phase phase);
/* -EINVAL unless the phase is one of @phases, a bit for each. */
int helper_expect(struct helper *h, unsigned phases);

/* look.c */
void look_sign(const struct listed *d, char ret[static XEN_SIGN_MAX]);
/* The domain with the guest's UUID that is not dying; -ESRCH: there is none. */
int look_find(const struct helper *h, struct listed *ret, struct err *ret_err);
/* Fills the state of h->status; that stays unknown if Xen cannot be asked. */
void look_state(struct helper *h);
int mark_set(const struct xen_files *f, struct err *ret_err);

/* life.c: the machine with all its valves, and the domain's console. */
int life_create(struct helper *h, int stream);

/* end.c: takes domain and valves away, in an order that ends the guest's writes first. */
int end_domain(struct helper *h, bool keeps_claim);

/* valves.c */
struct valve_name {
	char text[VALVE_NAME_MAX];
};
struct valve_name valve_name(const struct id *uuid, const char *last);
int valves_claim(struct helper *h);
int valves_open(struct helper *h, const struct xen_record *record, struct machine *ret);
/* For each valve of the guest but its claim. */
int valves_act(struct helper *h, enum valve_act act, struct err *ret_err);

#endif
