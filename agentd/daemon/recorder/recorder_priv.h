/* SPDX-License-Identifier: Apache-2.0
 * What the files of the recorder share.
 *
 * Its messages begin with their kind and the sender's interval:
 *	SAMPLES  id of the sender's process, number of the message, parts
 *	PULL     the node that is asked, ticket, a pull
 *	FRAMES   the node that has asked, its ticket, cursor, parts */
#ifndef DOMUS_RECORDER_PRIV_H
#define DOMUS_RECORDER_PRIV_H

#include "recorder.h"

#include "history/frame.h"

/* One run of domus-history. */
struct job {
	enum history_verb verb;
	struct buf body;
	/* @out is the program's output unless @err has a code. */
	void (*done)(struct recorder *r, const struct job *job, const struct err *err,
		     const char *out, size_t len);
	uint32_t node, ticket;     /* ANSWER: whose pull it is */
	recorder_done_fn *queried; /* QUERY; NULL once it is cancelled */
	void *ctx;
};

struct peer_history {
	uint32_t node;
	uint64_t process, number; /* of its last SAMPLES */
	bool due; /* it may have what this node lacks, and no pass over it has begun since */
};

struct recorder {
	struct recorder_conf conf;
	uint64_t process, sent; /* as in SAMPLES */
	/* sampler.c */
	struct {
		struct map *probes;       /* guest -> struct probe */
		VEC(struct probe *) todo; /* of this round */
		size_t awaited;           /* visits of this round without an answer */
		uint64_t round, slot; /* @slot 0: the round only reads the counters to begin with */
		frame samples;
		struct usage host, host_before;
		struct env_timer *next, *step, *end; /* @end is set during a round */
	} sampler;
	/* jobs.c */
	struct {
		struct buf unstored; /* parts */
		VEC(struct job *) queue;
		struct job *running;
		struct child *child;
		struct env_timer *pause, *flush;
		struct err problem; /* of the last STORE */
		bool dropped; /* parts were not stored, and are to be pulled once storing works */
	} jobs;
	/* catch_up.c */
	struct {
		struct map *peers; /* node -> struct peer_history */
		uint32_t from;     /* the node that a pass is over; 0: there is none */
		struct history_cursor cursor;
		uint32_t ticket, tries;
		struct mono quiet_until; /* another node is being answered */
		struct env_timer *timer, *daily;
	} pull;
};

/* recorder.c */
const struct model *recorder_model(const struct recorder *r);
/* NULL while this node is no member of a cluster. */
const struct node *recorder_node(const struct recorder *r);
int64_t recorder_interval_us(const struct recorder *r);
/* Sends @parts as SAMPLES; they may be empty. Returns how many other nodes listen. */
size_t recorder_send_samples(struct recorder *r, const struct buf *parts);
/* Sends a PULL or FRAMES. */
void recorder_send_to(struct recorder *r, enum side_kind kind, uint32_t node, uint32_t ticket,
		      const void *data, size_t len);

/* sampler.c */
void sampler_start(struct recorder *r);
void sampler_free(struct recorder *r);

/* jobs.c. add takes over the job's body; false: too many wait. A job sees all parts that were kept before it. */
bool jobs_add(struct recorder *r, struct job *job);
/* Keeps the rest of @w for the next STORE, unless it is malformed. */
void jobs_keep_parts(struct recorder *r, struct wire w);
void jobs_free(struct recorder *r);

/* catch_up.c */
void catch_up_start(struct recorder *r);
void catch_up_free(struct recorder *r);
/* Makes all peers due. */
void catch_up_all(struct recorder *r);
/* A SAMPLES has come. True: the one before it has not. */
bool catch_up_heard(struct recorder *r, uint32_t node, uint64_t process, uint64_t number);
void catch_up_on_pull(struct recorder *r, uint32_t node, struct wire *w);
void catch_up_on_frames(struct recorder *r, uint32_t node, struct wire *w);

#endif
