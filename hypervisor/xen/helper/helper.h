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
	int out;  /* for statuses */
	int lock; /* or -1 */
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
verb_fn verb_backup;                                                                  /* backup.c */

/* whole_host.c: the verbs without a guest. They return the exit status. */
int serve_facts(const struct host *host, const char *dir);
int serve_watch(const struct host *host, const char *dir);
int serve_hold(const struct host *host, const char *dir);

/* stray.c: domains of other tools. The first two return the exit status. */
int serve_describe(const struct host *host, const char *dir, const char *name);
int serve_lend(const struct host *host, const char *dir, const char *name);
/* Adds the keys strays and strays_mib to the watch's @line. */
void strays_describe(const struct host *host, const char *dir, const domain_list *all,
		     json_t *line);
/* Whether a domain with the guest's UUID is to be taken over. */
bool borrow_is_due(const struct helper *h);
int borrow_check(struct helper *h, uint32_t id); /* changes nothing of the domain */
int borrow_domain(struct helper *h);             /* leads to XEN_STARTED */
int borrow_give_back(struct helper *h); /* undoes a borrow_domain that has not come so far */

/* helper.c */
int helper_lock(struct helper *h, bool preempts); /* and reads the phase */
void helper_unlock(const struct helper *h);
void helper_print(const struct helper *h, const struct xen_status *status);
int helper_set_phase(struct helper *h, enum xen_phase phase);
/* -EINVAL unless the phase is one of @phases, a bit for each. */
int helper_expect(struct helper *h, unsigned phases);

/* look.c */
void look_sign(const struct listed *d, char ret[static XEN_SIGN_MAX]);
/* Gives @d the reason SHUT_NO_MODEL if that applies. It asks xenstore, so the guard must not. */
void look_model(const struct host *host, struct listed *d);
/* The domain with the guest's UUID that is not dying; -ESRCH: there is none. */
int look_find(const struct helper *h, struct listed *ret, struct err *ret_err);
/* Fills the state of h->status; that stays unknown if Xen cannot be asked. */
void look_state(struct helper *h);

/* life.c: the machine with all its valves, and the domain's console. */
int life_create(struct helper *h, int stream);

/* end.c: takes domain and valves away, in an order that ends the guest's writes first. */
int end_domain(struct helper *h, bool keeps_claim);

/* valves.c */
struct valve_name {
	char text[VALVE_NAME_MAX];
};
struct valve_name valve_name(const struct id *uuid, const char *last);
struct valve_name valve_at(const struct helper *h, unsigned slot);
/* Reads of them fail from now on. */
int valves_drop_snapshots(struct helper *h);
int valves_claim(struct helper *h);
int valves_open(struct helper *h, const struct xen_record *record, struct machine *ret);
/* For each valve of the guest but its claim. */
int valves_act(struct helper *h, enum valve_act act, struct err *ret_err);

#endif
