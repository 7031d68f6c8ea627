/* SPDX-License-Identifier: Apache-2.0
 * One run of domus-setup: it looks, plans, shows the plan, and then follows it.
 *
 * A plan holds only what the host lacks, so a second run finishes a first one that failed.
 * Functions named plan_ change nothing. -EINVAL means a wrong option, -EIO and -EINTR a failure,
 * and any other code a refusal. All calls may block. */
#ifndef DOMUS_SETUP_SETUP_H
#define DOMUS_SETUP_SETUP_H

#include "setup/address/address.h"
#include "bridge.h"
#include "channel.h"
#include "conf.h"

#define SETUP_STATE_DIR    "/var/lib/domus"
#define SETUP_WISHES_PATH  SETUP_STATE_DIR "/setup.json"
#define SETUP_SOFTDOG_PATH "/etc/modules-load.d/domus-softdog.conf"
#define SETUP_VOTERS       3 /* the fewest that outvote a lost one, and that the guard needs */
#define SETUP_INVITATION_S 1800
/* Neither fstab nor a command line needs quotes for these. */
#define SETUP_PATH         "/[A-Za-z0-9_./:@+-]{0,200}"
#define SETUP_EXPORT       "[A-Za-z0-9\\[][A-Za-z0-9_.:\\]-]{0,200}:" SETUP_PATH

enum option {
	OPTION_JOIN,
	OPTION_LEAVE,
	OPTION_FORGET,
	OPTION_CHANGE_ADDRESS,
	OPTION_NODE,
	OPTION_NAME,
	OPTION_ADDRESS,
	OPTION_TIMING,
	OPTION_RING_TIMEOUT,
	OPTION_BRIDGE_ON,
	OPTION_VLANS,
	OPTION_POOL,
	OPTION_GUARD,
	OPTION_WEB,
	OPTION_ARBITER,
	OPTION_INVITE,
	OPTION_FORCE,
	OPTION_YES,
	OPTION_DRY_RUN,
	OPTION_JSON,
	OPTION_HELP,
	OPTION_MAX,
};

/* Choices that each host keeps and hands to the next one. "": not chosen. */
struct wishes {
	const char *bridge;         /* its name, or "none" */
	const char *port;           /* of the bridge, unless that carries the default route */
	const char *vlans;          /* on or off, as the inviting host's bridge was */
	const char *guard;          /* on, soft or off */
	const char *timing;         /* the profile that a new cluster is to get */
	const char *export, *mount; /* of the NFS server with the pool, and where it is mounted */
	const char *role;           /* how this host enters: first, member or arbiter */
};

/* In the order in which they run. One that fails is taken back; those before it stay. */
enum { PHASE_BRIDGE, PHASE_STORAGE, PHASE_RING, PHASE_CLUSTER, PHASE_MAX };

struct setup {
	const char *options[OPTION_MAX]; /* NULL: not given; "" or the argument */
	const char *node, *cluster;
	nics nics;
	struct conf conf; /* this host's, as it was found */
	bool has_ring;    /* @conf is in use, and stays */
	json_t *status;   /* the agent's; NULL: it does not answer */
	bool is_member;
	size_t voters; /* of the cluster, once this host is one */
	bool has_pool; /* known once this host is a member */
	struct wishes wishes;

	json_t *facts, *proposal; /* texts by their headings */
	json_t *left;             /* texts: what a person has to do */
	struct phase phases[PHASE_MAX];
	struct bridge bridge;
	struct conf_change change; /* of a join or a leave */
	struct address_change address;
	json_int_t disarmed; /* the ledger index at which this run has disarmed the cluster, or 0 */

	struct token token;  /* of --join, as is all below */
	struct conf offered; /* the inviter's */
	const char *offered_base64;
	gint64 arrival_deadline;
	SSL *inviter; /* open while it waits for this host in the ring */
};

/* options.c. Wipes the token from @argv, which every user of the host can read. */
int options_read(struct setup *s, int argc, char **argv, struct err *ret_err);
void options_help(void);

/* look.c */
int look_at_host(struct setup *s, struct err *ret_err);
/* The "result" of `domus NOUN VERB --json`, the caller's; NULL: no answer. @verb may be NULL. */
json_t *look_ask_agent(const char *noun, const char *verb);
bool look_is_current(const json_t *status); /* that agent reaches the majority */
/* Why the guard could not use this host's watchdog; NULL: it could. */
const char *look_watchdog_fault(void);

/* wishes.c. What is not a sane wish reads as not chosen. */
struct wishes wishes_in(const json_t *json);
json_t *wishes_out(const struct wishes *w); /* the caller's */
struct wishes wishes_read(void);
int wishes_write(const struct wishes *w, struct err *ret_err);
int wishes_take(json_t *some, struct err *ret_err); /* changes just these in this host's file */
void wishes_share(struct setup *s); /* this run's choices, since any member may invite next */
struct wishes wishes_offer(void);   /* for a newcomer */

/* report.c */
void report_add(json_t *table, const char *heading, const char *text);
void report_left(struct setup *s, const char *text);
void report_plan(const struct setup *s);
void report_check(struct setup *s); /* adds the warnings of `domus check` to what is left */
void report_end(const struct setup *s, const char *token); /* @token may be NULL */
void report_json(const struct setup *s, const char *token, int fd);

/* The jobs. */
int plan_host(struct setup *s, struct err *ret_err);
int plan_join(struct setup *s, struct err *ret_err);
int plan_leave(struct setup *s, struct err *ret_err);
int plan_forget(struct setup *s, struct err *ret_err);
int plan_address(struct setup *s, struct err *ret_err);
/* address/switch.c. Adds the steps for a host that is in the ring. */
void plan_address_switch(struct setup *s);
/* Follows plan_address in a process that outlives this one. -EINTR: it goes on unobserved. */
int follow_address(struct setup *s, struct err *ret_err);
/* plan_leave.c. Takes ring_lock; -EAGAIN if the file has changed since the plan. */
step_fn lock_ring;

/* planned.c. The last one ends only this run's disarming, and only when that can fence nobody. */
step_fn planned_disarm, planned_await_guards, planned_arm;
/* -EBUSY: a program uses the ring that fences also while Domus is disarmed. */
int planned_check_other_users(struct err *ret_err);

/* Parts of plan_host and plan_join. */
int plan_addresses(struct setup *s, struct conf_node *ret, struct err *ret_err); /* of --address */
void plan_new_ring(struct setup *s, const struct conf_node *self, const char *text,
		   struct step key);
void plan_old_ring(struct setup *s);
int plan_member(struct setup *s, struct err *ret_err); /* all but the ring */
int plan_bridge(struct setup *s, struct err *ret_err);
/* plan_vlans.c. Fills s->bridge and its phase for a @bridge that is there; or -ENOTSUP. */
int plan_vlans(struct setup *s, const struct nic *bridge, struct err *ret_err);
/* -ENOTSUP: no bridge on @port can be VLAN-aware. */
int plan_vlans_check(const struct nic *port, struct err *ret_err);
json_t *
xen_look(void); /* plan_xen.c: what `domus-xen host` says, the caller's; NULL: no Xen node */
void plan_xen(struct setup *s);
void plan_web(struct setup *s); /* may ask the person */
int plan_pool(struct setup *s, struct err *ret_err);
void plan_unmount(steps *list); /* of what plan_pool has mounted */

/* token.c. Gives all hosts the token of that timing profile, and reloads the ring. */
int token_follow(const char *name, bool dry_run, struct err *ret_err);

/*
 * invite.c. Leaves a process behind that lets one host in, and ends the one before it. @ret_token stays
 * as it is if @seconds is 0.
 */
int invite(unsigned seconds, const char **ret_token, struct err *ret_err);
/* admit.c. Serves one connection of the inviting process @door, and ends @door when its token is used. */
void admit_serve(SSL *channel, pid_t door);

#endif
