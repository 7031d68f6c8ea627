/* SPDX-License-Identifier: Apache-2.0
 * The ledger's inside, shared by ledger*.c only: its state, and what each file gives the others. */
#ifndef DOMUS_CLUSTER_LEDGER_PRIV_H
#define DOMUS_CLUSTER_LEDGER_PRIV_H

#include "base/vec.h"
#include "ledger.h"
#include "ledger_msg.h"

/* One call into the ledger: its time and its effects. */
struct step {
	struct mono now;
	ledger_effects *out;
};

/*
 * A node with an agent in the view. All of it comes from messages, in their order, so every
 * member has the same table, whether or not it has caught up (ticked_at aside, which is shown
 * and never decided by).
 */
struct member {
	/* Owner: ledger_member.c, which also clears the whole row for each round. */
	uint32_t node;
	/* its STATE of this round has been counted: nothing of it counts before */
	bool spoken;
	/* it lacks the version that is spoken here, and never counts as spoken in this view */
	bool outdated;
	struct msg_state state;		/* valid if spoken */

	/* Owner: ledger_view.c */
	bool relisted;			/* a round has been made for it in this view at once */
	/* its STATE shows another cluster: nothing of it counts (of this view) */
	bool foreign;
	bool promised;			/* this round's term */

	/* Owner: ledger_voters.c */
	bool regressed;			/* its store has lost something: no vote (rule L7) */
	uint64_t acked;			/* durable up to here in this term; 0: not even the OPEN */
	bool wants_in, join_arbiter;
	char join_name[LEDGER_NAME_MAX];

	/* Owner: ledger_leader.c */
	int64_t stamp_us;		/* its clock as of its STATE or last tick; 0: not known */
	bool gate_shut;			/* as of its last tick */
	bool ticked, silent;		/* in the open term */
	struct mono ticked_at;
	/* of each other member, since its own last one */
	uint32_t ticks_since[ORDER_MEMBERS_MAX];

	/* Owner: ledger_answer.c */
	uint64_t heard;			/* number of its last tick that came here; 0: none in this term */
	uint64_t answered;		/* number of our last tick that had come to it, as of its last one */

	/* Owner: ledger_digest.c */
	struct ledger_digest digests[LEDGER_DIGESTS];	/* of its state, as of its last tick */
	size_t n_digests;
	/* at this index it was compared last, and was of the majority, or not */
	uint64_t judged_at;
	bool agrees, differs;
	struct ledger_digest other;	/* the last one that was not the majority's */

	/* Owner: ledger_version.c */
	bool strange;			/* a message of it was in a version that is not known here */
};

/*
 * The open term, as the messages tell it: the same for all members at the same place in their
 * order. Invariant while open: commit and record_index are 0, or lie in open_index .. next - 1.
 */
struct term {
	/* an OPEN has been accepted (it is committed when commit > 0) */
	bool open;
	struct ledger_open listed;	/* its payload */
	uint32_t source;		/* whose log it goes on from */
	uint64_t open_index;
	uint64_t next;			/* index of the next accepted command (rule L5) */
	uint64_t commit;		/* highest index held by a majority; 0: not yet the OPEN */
	/* in force: the source's, then what was accepted in this term */
	struct ledger_voters record;
	/* of the last voters' record accepted in this term; 0: none */
	uint64_t record_index;
	uint32_t leader;		/* 0: none */
};

/* One who is not in the view is off. */
struct off_proof {
	uint32_t node, by;
	enum ledger_proof proof;
	bool said;			/* of this node's own ones: in this round */
};

/* How this node follows the open term. */
enum follow {
	/* not at all: no term, blank, barred or bound to a higher promise */
	FOLLOW_NOT,
	FOLLOW_FETCHING,		/* lacks entries; what is accepted meanwhile is held back */
	FOLLOW_CAUGHT_UP,		/* the log ends at term.next - 1 */
};

/*
 * What the log's beginning has become: @bytes stands for the entries up to @index, which were
 * committed and applied. index 0: nothing, the log is whole.
 */
struct base {
	uint64_t index, term;
	bool voted;			/* this store was in a voters' record up to there */
	struct ledger_voters voters;	/* the last record up to there */
	uint64_t admitted[LEDGER_VOTERS_MAX];	/* of each: index of the record that let it in */
	struct buf bytes;		/* all of it but index, term and voted; see ledger_snapshot.c */
	uint64_t sum;
	size_t state_at;		/* the state is the rest of them from here on */
};

/* A snapshot on its way here. Its sum tells it from others; kept over views, until caught up. */
struct fetched {
	uint64_t index, term, sum;
	uint32_t total;
	struct buf bytes;
};

/*
 * Catching up. Invariant while fetching: the log matches the source's below @want; @held
 * continues from @hold_from to term.next - 1 without a gap.
 */
struct catchup {
	enum follow follow;
	bool barred;			/* this log contradicts the others' committed entries */
	uint64_t want;			/* next index to be fetched */
	uint64_t hold_from;		/* first one that need not be fetched */
	VEC(struct ledger_entry *) held;
	size_t held_bytes;
	uint32_t server;
	unsigned int quiet_ticks;	/* own ticks since the server was asked or answered */
	struct fetched snapshot;
};

/* This node's state differs from the majority's, and takes theirs (ledger_digest.c). */
struct repair {
	bool needed;
	uint64_t least;			/* theirs must not be older: it was right there */
	uint64_t upto;			/* what was found before, up to there, is mended */
	unsigned int failures;		/* repairs since the state was the majority's last */
	struct mono again;		/* not before */
	uint32_t server;		/* 0: nobody was asked yet */
	unsigned int quiet_ticks;	/* own ticks since it was asked or has answered */
};

struct proposal {
	struct proposal *next;
	struct command_id id;
	int64_t stamp_us;
	uint64_t sent_term;		/* sent in this term; 0: in none, or refused */
	void *data;
	size_t len;
};

/* The write under way. */
struct writing {
	bool active;
	/* the log's entries are durable up to here when it is done */
	uint64_t upto;
	uint64_t promised, committed;
};

/* Alarms of one kind about one node are given once in a while only. */
enum ledger_alarm {
	ALARM_DISK,
	ALARM_FOREIGN,
	ALARM_REGRESSED,
	ALARM_DIVERGED,
	ALARM_LOST,
	ALARM_CLOCK,
	ALARM_PROMISE,
	ALARM_SNAPSHOT,
	ALARM_VERSION,
	ALARM_DIFFERS,
	ALARM_TIE,
	ALARM_MENDED,
	ALARM_MAX
};

/* An alarm, when it was given last, and what it said then. */
struct alarmed {
	enum ledger_alarm alarm;
	uint32_t node;
	struct mono at;
	char text[ERR_TEXT_MAX];
};

/*
 * Every file may read every part; only the part's owner writes it. The owners stand in the order of
 * their calls: a file calls only files that are named below it. tests/lint/ledger_owners.py reads
 * the "Owner" comments here and in struct member, and checks both rules.
 */
struct ledger {
	/* Owner: ledger.c */
	struct ledger_conf conf;
	struct {
		bool quorate;			/* corosync's gate (rule L8) */
		uint64_t bad_messages;
	} input;

	/* Owner: ledger_status.c */
	struct {
		struct ledger_status told;	/* as of the last LEDGER_CHANGED */
		char why[160];
	} status;

	/* Owner: ledger_view.c */
	struct {
		bool known;			/* this agent is in a view */
		struct view current;
		uint64_t digest;
		uint64_t round;
		struct mono round_since;
		unsigned int futile;		/* rounds of this view that have not opened */
		unsigned int reopened;		/* rounds of this view after one that has, at most REOPENED_MAX */
		unsigned int relists;		/* rounds that this node has begun so that the OPEN lists all */
		bool state_sent, open_sent;
		bool promising, promise_sent;	/* want_promised is this round's term; said so */
		uint64_t number;		/* this round's term; 0: not yet known */
		bool openable;			/* a majority has promised, at openable_since */
		struct mono openable_since;
		bool was_open;			/* this agent has been in a term whose OPEN was committed; the last one ended then: */
		struct mono open_until;
		/* voters.seen as of the round's start: the STATE tells this */
		struct ledger_seen said[LEDGER_VOTERS_MAX];
		size_t n_said;
	} view;

	/* Owner: ledger_propose.c */
	struct {
		struct proposal *pending, **pending_end;
		struct proposal **fresh;	/* from here on none has been sent in any term */
		size_t n_pending;
		/* some proposal before @fresh is to be sent in this term (again) */
		bool unsent;
		/* own messages with proposals that have not come back in this term */
		unsigned int under_way;
	} propose;

	/* Owner: ledger_pair.c */
	struct {
		bool steady;			/* this agent has voted in an open term */
		uint64_t occasion;		/* counts the views */
		struct off_proof mine[LEDGER_VOTERS_MAX];	/* what this node has proven in this view */
		size_t n_mine;
		struct off_proof proven[LEDGER_VOTERS_MAX];	/* what has been said of it in this round */
		size_t n_proven;
	} pair;

	/* Owner: ledger_catchup.c */
	struct catchup catchup;

	/* Owner: ledger_snapshot.c */
	struct {
		bool asked;			/* LEDGER_SNAPSHOT is out */
		/* from where the log's length is counted: the base's index, or where the state was too
		 * long for a snapshot */
		uint64_t long_from;
		size_t long_bytes;		/* of the applied entries from there on */
		unsigned int serving_ticks;	/* somebody fetches from here: the log is let grow so long */
		/* this node (0: none) waits for a snapshot that reaches this index */
		uint32_t repair_for;
		uint64_t repair_from;
	} snapshot;

	/* Owner: ledger_voters.c */
	struct {
		/* what this agent remembers of the voters' stores */
		struct ledger_seen seen[LEDGER_VOTERS_MAX];
		size_t n_seen;
		/* own ticks to wait before a voters' record is proposed again */
		unsigned int admission_ticks;
		struct ledger_exit exits[LEDGER_VOTERS_MAX];	/* as last told: who is to go */
		size_t n_exits;
	} voters;

	/* Owner: ledger_leader.c */
	struct {
		/* own ticks in a row that showed this node's clock far ahead */
		unsigned int ahead_ticks;
	} leader;

	/* Owner: ledger_answer.c */
	struct {
		uint64_t ticks;			/* number of the last one that this agent has made */
	} answer;

	/* Owner: ledger_digest.c */
	struct {
		/* of this node's state, the newest last */
		struct ledger_digest own[LEDGER_DIGESTS];
		size_t n_own;
		uint64_t judged_at;		/* index at which there was a majority last */
		uint64_t tie_at;		/* a later one at which there was none; 0: there is no such */
	} digest;
	struct repair repair;

	/* Owner: ledger_log.c */
	struct {
		struct id store, cluster;
		bool cluster_written;		/* handed to the store */
		bool failed;			/* the disk: it never gets a write again (rule L2) */
		int load_error;			/* what was wrong with what the disk held: failed, then */
		/*
		 * The log above its base: entries.v[i] has index base.index + 1 + i. durable <= handed <=
		 * log_last; base.index <= handed; base.index <= applied <= committed <= log_last;
		 * entries up to committed are never cut.
		 */
		VEC(struct ledger_entry *) entries;
		VEC(uint64_t) records;		/* indexes of the voters' records in it */
		struct ledger_voters voters;	/* the last of them, or the base's: in force (rule L8) */
		struct base base;
		bool base_unwritten;		/* the next write brings it to the disk */
		uint64_t durable, handed;
		uint64_t truncate_from;		/* to be deleted on disk with the next write; 0: nothing */
		uint64_t committed, committed_durable, applied;
		uint64_t promised, want_promised;	/* durable; to be made durable */
		struct writing writing;
		struct mono written_at;
		uint64_t last_acked;		/* in this term */
		/*
		 * Of the last term that this node has followed, caught up, and that a round of this view has
		 * ended: somebody has acknowledged it up to @sure. term 0: none, or another one is open.
		 */
		struct ended {
			uint64_t term, sure;
		} ended;
		uint64_t loaded;		/* the log's last index when the store was read; 0 once it has followed a term */
	} log;

	/* Owner: ledger_version.c */
	struct {
		uint8_t spoken;			/* in this round */
		uint8_t level;			/* that all speak for good, by this node's state; 0: not said */
	} version;

	/* Owner: ledger_out.c */
	struct {
		VEC(struct alarmed) alarmed;	/* one of each kind and node that there has been */
	} out;

	/* Owner: ledger_term.c */
	struct term term;

	/* Owner: ledger_member.c */
	struct {
		struct member v[ORDER_MEMBERS_MAX];	/* sorted by node, one each */
		size_t n;
	} members;

	/* Owner: ledger_self.c */
	struct {
		bool joining, join_arbiter;	/* asks to be let in; as what */
		bool rejoins;			/* blank, and joining without a person's word: see ledger_image.lost */
		uint64_t ids_taken;		/* the nonces go on from conf.first_nonce */
		struct wall wall;		/* as last told, at wall_at; 0: never */
		struct mono wall_at;
	} self;
};

/* ledger_self.c */
int64_t ledger_wall_us(const struct ledger *l, struct mono now);		/* 0: not known */
void self_set_wall(struct ledger *l, struct mono now, struct wall wall);
struct command_id self_take_id(struct ledger *l);
void self_join(struct ledger *l, bool arbiter);		/* a person has asked for it */
void self_rejoin(struct ledger *l);			/* the store replaces a damaged one */
void self_resume_join(struct ledger *l);		/* the log shows an unfinished join */
void self_end_join(struct ledger *l);

/* ledger_member.c */
struct member *ledger_member(const struct ledger *l, uint32_t node);	/* NULL: not in the view */
/* Its STATE has counted, and it may vote as far as that tells. */
bool member_trusted(const struct member *m);
bool voters_match(const struct ledger_voters *v, const struct member *m);
uint32_t voters_count(const struct ledger *l, const struct ledger_voters *v,
		      bool (*holds)(const struct member *));
/* by node, heard or not */
uint32_t voters_present(const struct ledger *l, const struct ledger_voters *v);
void member_list(struct ledger *l);			/* fills the table for a new view */
void member_round(struct ledger *l);			/* clears what the last round has said */
void member_note_state(struct member *m, const struct msg_state *state);
void member_take_out(struct member *m);			/* @m lacks the version of this view */
void member_admit(struct member *m, uint64_t index);	/* the record at @index lets @m in */

/* ledger_term.c */
bool term_committed(const struct ledger *l);		/* a majority holds the OPEN */
void term_open(struct ledger *l, const struct member *source, const struct msg_open *o);
void term_close(struct ledger *l);
uint64_t term_take_index(struct ledger *l);
int term_take_record(struct ledger *l, const struct ledger_entry *e);	/* 0 or -EBADMSG */
void term_commit(struct ledger *l, uint64_t held);	/* a majority holds the log up to @held */
void term_set_leader(struct ledger *l, uint32_t node);

/* ledger_out.c */
void ledger_say(struct ledger *l, struct step *s, enum ledger_class class, struct ledger_msg *m);
/* @node: whom it is about. */
void ledger_alarm(struct ledger *l, struct step *s, enum ledger_alarm alarm, uint32_t node,
		  const char *fmt, ...) __attribute__((format(printf, 5, 6)));
void out_free(struct ledger *l);

/* ledger_view.c: rounds, promises, OPEN (rules L3, L4, L6). */
/* @lost: the order itself is. */
void view_change(struct ledger *l, struct step *s, const struct view *view, bool lost);
void view_round(struct ledger *l, struct step *s, uint64_t round);
void view_progress(struct ledger *l, struct step *s);
void view_tick(struct ledger *l, struct step *s);
void view_on_state(struct ledger *l, struct step *s, struct member *from,
		   const struct ledger_msg *m);
void view_on_promise(struct ledger *l, struct step *s, struct member *from,
		     const struct ledger_msg *m);
void view_on_open(struct ledger *l, struct step *s, struct member *from,
		  const struct ledger_msg *m);
void view_on_proof(struct ledger *l, struct step *s, struct member *from,
		   const struct ledger_msg *m);
/* The promiser that the view may open from, or NULL while it may not. */
struct member *view_source(const struct ledger *l);
/* Nothing more is to be expected of @m before the term opens. */
bool view_settled(const struct ledger *l, const struct member *m);

/* ledger_log.c: the log in memory and its way to the disk (rules L1, L2, L4). */
struct ledger_entry *entry_new(const struct ledger_entry *like);	/* copies the data too */
void entry_free(struct ledger_entry *e);
const struct ledger_entry *log_get(const struct ledger *l, uint64_t index);
uint64_t log_last(const struct ledger *l);
/* 0 at index 0 and above the end */
uint64_t log_term(const struct ledger *l, uint64_t index);
/* What was loaded and is not known to be committed may have been heard above a hole, see ledger_catchup.c. */
bool log_doubtful(const struct ledger *l);
uint64_t log_record(const struct ledger *l);		/* its index, or the base's */
uint64_t log_admitted(const struct ledger *l, uint32_t node, const struct id *store);
/* The same by the base and the first @n records alone. */
uint64_t log_admitted_by(const struct ledger *l, size_t n, uint32_t node,
			    const struct id *store);
/* This store is in the base or in a record up to @index. */
bool log_voted(const struct ledger *l, uint64_t index);
bool log_half_joined(const struct ledger *l);
/* Takes over the image's entries and @base. After an error the log is empty and has failed. */
void log_load(struct ledger *l, struct ledger_image *image, const struct base *base, int base_error);
void log_free(struct ledger *l);
void log_set_cluster(struct ledger *l, struct id cluster);	/* changes a blank store only */
void log_set_base(struct ledger *l, const struct base *b);	/* takes over the bytes of @b */
void log_promise(struct ledger *l, uint64_t term);		/* the next write makes it durable */
void log_begin_term(struct ledger *l);
void log_end_doubt(struct ledger *l);				/* the log matches the source's */
void log_append(struct ledger *l, struct ledger_entry *e);
void log_cut(struct ledger *l, uint64_t from);			/* above committed only */
void log_forget_unwritten(struct ledger *l);
void log_forget_unsure(struct ledger *l, bool lost);		/* when the view ends */
void log_end_term(struct ledger *l);				/* when a round does */
void log_on_late_ack(struct ledger *l, const struct ledger_msg *m);	/* of an earlier round of the view */
/* memory and disk are the same */
bool log_at_rest(const struct ledger *l);
void log_write(struct ledger *l, struct step *s, bool even_if_only_committed);
/* Says what is durable and has not been said; after each write, or when it has become worth saying. */
void log_acknowledge(struct ledger *l, struct step *s);
void log_count(struct ledger *l);		/* commits what a majority holds of the open term */
/* Emits LEDGER_APPLY for the next committed entry and returns the entry; NULL: all are applied. */
const struct ledger_entry *log_apply_next(struct ledger *l, struct step *s);
void log_restart_at_base(struct ledger *l);	/* the entries above the base are applied anew */
void log_written(struct ledger *l, struct step *s, const struct err *err);
void log_tick(struct ledger *l, struct step *s);

/* ledger_catchup.c */
void catchup_start(struct ledger *l, struct step *s);
void catchup_stop(struct ledger *l);
void catchup_free(struct ledger *l);
/* A store that has left follows no more. */
void catchup_stop_if_left(struct ledger *l);
/* Takes over an accepted command or OPEN, gives it its index, and appends or holds it. */
void catchup_accept(struct ledger *l, struct ledger_entry *e);
void catchup_tick(struct ledger *l, struct step *s);
void catchup_on_fetch(struct ledger *l, struct step *s, struct member *from,
		      const struct ledger_msg *m);
void catchup_on_entries(struct ledger *l, struct step *s, struct member *from,
			const struct ledger_msg *m);
void catchup_on_part(struct ledger *l, struct step *s, struct member *from,
		      const struct ledger_msg *m);

/* ledger_version.c: which version is spoken, and by whom. */
struct msg_speaks version_speaks(const struct ledger *l);
void version_round(struct ledger *l);
void version_review(struct ledger *l, struct step *s);		/* a STATE has come */
bool version_counts(const struct ledger *l, const struct member *from, const struct ledger_msg *m);
void version_strange(struct ledger *l, struct step *s, struct member *from, uint8_t version);
bool version_alarm_stands(const struct member *m);
/* That all voters and all members here speak; 0: not all are here. */
uint8_t version_all(const struct ledger *l);
bool version_settled(const struct ledger *l);			/* the cluster has a level */
uint32_t version_kept_by(const struct ledger *l);		/* below ours; 0: by nobody */

/* ledger_answer.c: which ticks of ours were heard (rule L14). */
void answer_on_tick(struct ledger *l, struct member *from, const struct msg_tick *t);
void answer_say(struct ledger *l, struct msg_tick *t);

/* ledger_digest.c: whether the replicas are equal, and the repair of this one (rule L13). */
void digest_on_tick(struct ledger *l, struct step *s, struct member *from, const struct msg_tick *t);
void digest_say(const struct ledger *l, struct msg_tick *t);
void repair_tick(struct ledger *l, struct step *s);
void repair_round(struct ledger *l);				/* another one begins */
void repair_ask(struct ledger *l, struct step *s);
void repair_note_answer(struct ledger *l);
bool repair_wants(const struct ledger *l, const struct member *from, const struct msg_snapshot *p);
bool repair_fits(const struct ledger *l, const struct base *b);
void repair_finish(struct ledger *l, struct step *s);
void digest_reset(struct ledger *l);				/* the state is another one */

/* ledger_snapshot.c: what takes the place of the log's beginning. */
/* The base of a ledger that is born with the state @o, which this node alone has admitted. */
int snapshot_import(struct ledger *l, struct step *s, const struct ledger_origin *o,
		    struct err *ret_err);
void snapshot_restore(struct ledger *l, struct step *s);	/* has the state taken from the base */
void snapshot_count(struct ledger *l, const struct ledger_entry *applied);
void snapshot_review(struct ledger *l, struct step *s);		/* asks for one when it is time */
void snapshot_hold(struct ledger *l);				/* somebody fetches */
void snapshot_tick(struct ledger *l);
void snapshot_serve(struct ledger *l, struct step *s, const struct member *to,
		    const struct ledger_msg *fetch);
void snapshot_on_repair_fetch(struct ledger *l, struct step *s, struct member *from, const struct ledger_msg *m);
size_t snapshot_part_room(const struct ledger *l);		/* bytes in one part of a transfer */
/* Frees the data of @s. The caller owns @ret also after -EBADMSG or -EPROTO (a newer version's). */
int snapshot_load(struct ledger_snapshot *s, struct base *ret);
/* Reads the head of @f into @b, which has its index already. False: the bytes are damaged. */
bool snapshot_read(const struct fetched *f, struct base *b);
void snapshot_set_base(struct ledger *l, struct base *b);	/* takes over the bytes of @b */

/* ledger_leader.c: ticks, silence, the leader, the members' median clock (rules L10, L11). */
void leader_on_tick(struct ledger *l, struct step *s, struct member *from,
		    const struct ledger_msg *m);
void leader_review(struct ledger *l);
void leader_note_clock(struct member *m, int64_t stamp_us);
bool leader_stamp_fits(const struct ledger *l, int64_t stamp_us);
int64_t leader_clamp(const struct ledger *l, int64_t stamp_us);
/* This node's clock has been far ahead for a while. */
bool leader_clock_wrong(const struct ledger *l);
int64_t leader_age_us(const struct ledger *l, struct mono now);

/* ledger_voters.c: who counts (rules L7, L8). */
/* A committed record has taken this store's vote, and it does not ask to be let in again. */
bool voters_left(const struct ledger *l);
enum ledger_role voters_role(const struct ledger *l);
void voters_accept(struct ledger *l, const struct ledger_entry *e);
void voters_judge(struct ledger *l, struct step *s);
void voters_remember(struct ledger *l, const struct member *m, uint64_t promised, uint64_t acked);
void voters_note_applied(struct ledger *l, const struct ledger_entry *e);
void voters_note_committed(struct ledger *l, const struct ledger_voters *v);
void voters_tick(struct ledger *l, struct step *s);
void voters_on_ack(struct ledger *l, struct step *s, struct member *from, const struct ledger_msg *m);
void voters_on_join(struct ledger *l, struct step *s, struct member *from,
		    const struct ledger_msg *m);

/* ledger_pair.c: opening without the majority (rule L9). */
void pair_note_steady(struct ledger *l);
bool pair_steady(const struct ledger *l);			/* to be said in STATE */
/* The other one of the pair that this node is in; NULL: it is in none. */
const struct ledger_voter *pair_other(const struct ledger *l);
/* Those who hold have enough of @v's votes: the majority, or what rule L9 asks for. */
bool pair_suffices(const struct ledger *l, const struct ledger_voters *v,
		   bool (*holds)(const struct member *));
/* What the OPEN of @source has to say of those who are proven off; nothing if it has a majority. */
void pair_list(const struct ledger *l, const struct member *source,
	       bool (*holds)(const struct member *), struct ledger_open *ret);
bool pair_listed(const struct ledger_open *a, const struct ledger_open *b);	/* they say the same of that */
void pair_say(struct ledger *l, struct step *s);		/* in each round */
void pair_view(struct ledger *l);				/* another view: all is void */
void pair_round(struct ledger *l);
void pair_note_proof(struct ledger *l, const struct member *from, const struct ledger_msg *m);

/* ledger_propose.c: what this node has proposed and not yet seen committed. */
void propose_flush(struct ledger *l, struct step *s);
void propose_again(struct ledger *l, const struct command_id *id);
void propose_forget(struct ledger *l, const struct command_id *id);
void propose_new_term(struct ledger *l);
void propose_tick(struct ledger *l);
int propose_new(struct ledger *l, const void *data, size_t len, struct wall now,
		struct command_id *ret_id, struct err *ret_err);
void propose_init(struct ledger *l);
void propose_free(struct ledger *l);
void propose_on_command(struct ledger *l, struct step *s, struct member *from,
			const struct ledger_msg *m);

/* ledger_status.c */
void status_explain(struct ledger *l);
void status_note_change(struct ledger *l, struct step *s);

#endif
