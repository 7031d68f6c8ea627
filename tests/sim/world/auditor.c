/* SPDX-License-Identifier: Apache-2.0
 * An auditor of the agreement. */
#include "auditor.h"

#include "cluster/ledger_priv.h"
#include "engine/engine_priv.h"
#include "witness.h"
#include "world_priv.h"

#include <inttypes.h>
#include <stdlib.h>

/* What others have heard of a node's store since that has had a vote. */
struct heard_of {
	struct id store;
	uint64_t promised;
	uint64_t ack_term, ack_index;
	bool voted;			/* it had one when it last said something */
	bool lost;			/* it has shown less since then */
};

/* What stands behind a view's name. */
struct named {
	struct order_ring ring;
	struct group group;
};

struct auditor {
	struct heard_of nodes[WORLD_NODES_MAX + 1];
	struct map *views;		/* name -> struct named */
	struct ledger_voters voters;	/* the last record that any node has applied */
	uint64_t applied;		/* the highest index that any node has */
};

struct auditor *auditor_new(void)
{
	struct auditor *a = mem_new(struct auditor);

	a->views = map_new(free);
	return a;
}

void auditor_free(struct auditor *a)
{
	if (a)
		map_free(a->views);
	mem_freep(&a);
}

/* ---- what is on the disk ---- */

struct holds {
	uint64_t promised, last;
};

/* What an fsync that has failed has left in the page cache does not count. */
static struct holds holds(const struct world_disk *d)
{
	const struct disk_undo *unsure = d->failure.code && d->history.n > d->solid ? &d->history.v[d->solid] : NULL;
	const struct ledger_image *on = &d->image;

	return (struct holds){ .promised = unsure ? unsure->promised : on->promised,
			       .last = on->snapshot.index + (unsure ? unsure->kept : on->entries.n) };
}

static uint64_t term_at(const struct ledger_image *on, uint64_t index)
{
	if (index <= on->snapshot.index)
		return on->snapshot.term;
	return index <= on->snapshot.index + on->entries.n ? on->entries.v[index - on->snapshot.index - 1].term : 0;
}

/* The last voters' record; false: none is above the snapshot. */
static bool last_record(const struct ledger_image *on, struct ledger_voters *ret)
{
	for (size_t i = on->entries.n; i > 0; i--)
		if (ledger_entry_voters(&on->entries.v[i - 1], ret))
			return true;
	return false;
}

static bool same_voters(const struct ledger_voters *a, const struct ledger_voters *b)
{
	for (size_t i = 0; i < a->n && i < b->n; i++)
		if (a->v[i].node != b->v[i].node || a->v[i].votes != b->v[i].votes || !id_equal(&a->v[i].store, &b->v[i].store))
			return false;
	return a->n == b->n && a->pair == b->pair;
}

static void check_state(struct world_node *n, const struct msg_state *m)
{
	const struct ledger_image *on = &n->disk.image;
	struct holds is = holds(&n->disk);
	struct ledger_voters voters;

	if (m->last_index != is.last || m->last_term != term_at(on, is.last))
		world_break(n->w, "%s says that its log ends at %" PRIu64 ", and on its disk it ends at %" PRIu64, n->name, m->last_index,
			    is.last);
	else if (m->promised != is.promised || m->promised < m->last_term)
		world_break(n->w, "%s says that it has promised term %" PRIu64 ", and on its disk that is %" PRIu64, n->name, m->promised,
			    is.promised);
	else if (last_record(on, &voters) && !same_voters(&voters, &m->voters))
		world_break(n->w, "%s goes by other voters than those on its disk", n->name);
}

static void check_promise(struct world_node *n, uint64_t term)
{
	if (term > holds(&n->disk).promised)
		world_break(n->w, "%s promises term %" PRIu64 ", which is not on its disk", n->name, term);
	else if (!world_told_once(n))
		world_break(n->w, "%s promises term %" PRIu64 ", and its ring has never been quorate", n->name, term);
}

static void check_ack(struct world_node *n, uint64_t term, uint64_t index)
{
	struct holds is = holds(&n->disk);

	if (index > is.last || term_at(&n->disk.image, index) != term)
		world_break(n->w, "%s acknowledges entry %" PRIu64 " of term %" PRIu64 ", which is not on its disk", n->name, index, term);
	else if (term > is.promised)
		world_break(n->w, "%s acknowledges in term %" PRIu64 ", and has not promised it", n->name, term);
}

/* ---- views ---- */

static bool same_group(const struct group *a, const struct group *b)
{
	for (size_t i = 0; i < a->n && i < b->n; i++)
		if (a->v[i].node != b->v[i].node || a->v[i].pid != b->v[i].pid)
			return false;
	return a->n == b->n;
}

static bool same_ring(const struct order_ring *a, const struct order_ring *b)
{
	return a->node == b->node && a->seq == b->seq;
}

/* Two views have two names: by that messages of one are told from the other's. */
static void check_name(struct world_node *n, uint64_t name)
{
	struct named *known = map_get_u64(n->w->auditor->views, name);

	if (!known) {
		known = mem_new(struct named);
		*known = (struct named){ n->told_ring, n->told };
		map_put_u64(n->w->auditor->views, name, known);
	} else if (!same_ring(&known->ring, &n->told_ring) || !same_group(&known->group, &n->told)) {
		world_break(n->w, "%s takes a view for another one", n->name);
	}
}

static void check_view(struct world_node *n, const struct ledger *l)
{
	if (n->ring_awaited)
		world_break(n->w, "%s speaks between two rings", n->name);
	else if (!same_ring(&l->view.current.ring, &n->told_ring) || l->view.current.n_members != n->told.n)
		world_break(n->w, "%s speaks in a view that is not there", n->name);
	else if (l->input.quorate && !world_told_once(n))
		world_break(n->w, "%s believes that its ring is quorate", n->name);
}

/* ---- votes ---- */

/* Whether those whom @has is true of have a majority by @v. A store that has lost something has no vote until it is let in anew. */
static bool is_majority(const struct world *w, const struct ledger_voters *v, bool (*has)(const struct world *w, uint32_t node, void *ctx),
			void *ctx)
{
	uint32_t votes = 0, all = 0;

	for (size_t i = 0; i < v->n; i++) {
		uint32_t node = v->v[i].node;
		const struct heard_of *of = &w->auditor->nodes[node];

		all += v->v[i].votes;
		if (has(w, node, ctx) && !(of->lost && id_equal(&of->store, &v->v[i].store)))
			votes += v->v[i].votes;
	}
	return 2 * votes > all;
}

static bool has_promised(const struct world *w, uint32_t node, void *ctx)
{
	return w->auditor->nodes[node].promised >= ((const struct ledger_msg *)ctx)->term;
}

/* Who is proven off needs not to promise (rule L9). By now others may have promised more: the source may have stood still. */
static void check_open(struct world_node *n, const struct ledger *l, struct ledger_msg *m)
{
	struct ledger_open o = { 0 };

	ledger_open_in(m->open.data, m->open.len, &o);
	if (!o.n_proven && !is_majority(n->w, &l->log.voters, has_promised, m))
		world_break(n->w, "%s opens term %" PRIu64 " without the promises of a majority", n->name, m->term);
}

struct ack_of {
	const struct ledger *ledger;
	uint64_t index;
};

static bool has_acknowledged(const struct world *w, uint32_t node, void *ctx)
{
	const struct ack_of *of = ctx;
	const struct member *m = ledger_member(of->ledger, node);

	(void)w;
	return m && m->acked >= of->index;
}

static bool has_vote(const struct ledger_voters *v, uint32_t node, const struct id *store)
{
	const struct ledger_voter *voter = voters_find(v, node);

	return voter && id_equal(&voter->store, store);
}

/* Who is taken out may come in anew: nothing is held against it then. */
static void take_record(struct auditor *a, const struct ledger_entry *e)
{
	if (!ledger_entry_voters(e, &a->voters))
		return;
	for (uint32_t i = 1; i <= WORLD_NODES_MAX; i++)
		if (!has_vote(&a->voters, i, &a->nodes[i].store))
			a->nodes[i] = (struct heard_of){ .store = a->nodes[i].store };
}

/* The first that applies it has counted the votes; what is loaded was counted before. */
void auditor_applied(struct world_node *n, const struct ledger_entry *e)
{
	const struct ledger *l = n->engine->ledger;
	struct ack_of of = { l, e->index };

	if (e->index <= n->w->auditor->applied)
		return;
	n->w->auditor->applied = e->index;
	if (l && l->term.open && e->index >= l->term.open_index && !is_majority(n->w, &l->term.record, has_acknowledged, &of))
		world_break(n->w, "%s applies entry %" PRIu64 ", which no majority has acknowledged", n->name, e->index);
	take_record(n->w->auditor, e);
}

/* ---- what others remember ---- */

/* Only what was said while it has had a vote. */
static struct heard_of *remembered(struct world *w, uint32_t node, const struct id *store)
{
	struct heard_of *of = &w->auditor->nodes[node];

	if (!has_vote(&w->auditor->voters, node, store) || !id_equal(&of->store, store))
		*of = (struct heard_of){ .store = *store };
	return of;
}

/* By rule L7: less than a promise, or, while that is the last one, than an acknowledgement. */
static void compare_state(struct heard_of *of, const struct msg_state *m)
{
	if (of->voted && (m->promised < of->promised ||
			  (m->promised == of->ack_term && (m->last_term < of->ack_term || m->last_index < of->ack_index))))
		of->lost = true;
}

static void remember(struct world *w, uint32_t node, const struct id *store, const struct ledger_msg *m)
{
	struct heard_of *of = remembered(w, node, store);

	of->voted = has_vote(&w->auditor->voters, node, store);
	if (m->term > of->promised)
		of->promised = m->term;
	if (m->type == MSG_ACK && (m->term > of->ack_term || (m->term == of->ack_term && m->ack.index > of->ack_index))) {
		of->ack_term = m->term;
		of->ack_index = m->ack.index;
	}
}

/* ---- messages ---- */

static void check_said(struct world_node *n, const struct ledger *l, struct ledger_msg *m, bool outdated)
{
	check_view(n, l);
	switch (m->type) {
	case MSG_STATE:
		check_name(n, m->view);
		if (!outdated)
			check_state(n, &m->state);
		compare_state(remembered(n->w, n->id, &l->log.store), &m->state);
		break;
	case MSG_PROMISE:
		check_promise(n, m->term);
		break;
	case MSG_ACK:
		check_ack(n, m->term, m->ack.index);
		break;
	case MSG_OPEN:
		check_open(n, l, m);
		break;
	default:
		break;
	}
}

/* The words that all messages begin with, in any version. */
static struct ledger_msg head_of(const void *data, size_t len)
{
	struct wire w = wire_reader(data, len);
	struct ledger_msg m = { .version = wire_u8(&w) };

	m.type = (enum ledger_msg_type)wire_u8(&w);
	m.view = wire_u64(&w);
	m.round = wire_u64(&w);
	return m;
}

/* What was said later, and waits behind it: of another ring, while the one before may have come again; or that more is on the disk now. */
static bool is_outdated(const struct engine *e, const void *data, const struct ledger_msg *m)
{
	bool behind = false;
	const struct buf *b;

	for (int c = 0; c < LEDGER_CLASS_MAX; c++)
		vec_each(b, &e->queue[c]) {
			struct ledger_msg next = b->data ? head_of(b->data, b->len) : *m;

			if (behind && (next.view != m->view || next.type == MSG_PROMISE || next.type == MSG_ACK))
				return true;
			behind |= b->data == data;
		}
	return false;
}

/* What has waited in the agent's queue was true when it was said. */
void auditor_says(struct world_node *n, const void *data, size_t len)
{
	const struct ledger *l = n->engine ? n->engine->ledger : NULL;
	struct ledger_msg m;

	if (l && ledger_msg_in(data, len, &m) == 0 && m.view == l->view.digest && m.round == l->view.round)
		check_said(n, l, &m, m.type == MSG_STATE && is_outdated(n->engine, data, &m));
}

static bool may_count(const struct ledger *l, uint32_t from, const struct ledger_msg *m)
{
	const struct member *member = ledger_member(l, from);

	if (m->view != l->view.digest || !member)
		return false;
	return m->type == MSG_STATE ? m->round >= l->view.round : m->round == l->view.round && member->spoken;
}

/* Of all that members judge by; FNV-1a. */
static uint64_t judged_by(const struct ledger *l)
{
	const uint64_t prime = UINT64_C(1099511628211);
	uint64_t sum = UINT64_C(14695981039346656037);

	sum = (sum ^ l->view.round) * prime;
	sum = (sum ^ l->view.number) * prime;
	sum = (sum ^ l->term.next) * prime;
	sum = (sum ^ l->term.commit) * prime;
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		sum = (sum ^ (uint64_t)(m->spoken | m->promised << 1 | m->gate_shut << 2)) * prime;
		sum = (sum ^ m->acked) * prime;
		sum = (sum ^ (uint64_t)m->stamp_us) * prime;
	}
	return sum;
}

void auditor_gives(struct world_node *n, struct order_member from, const void *data, size_t len)
{
	const struct ledger *l = n->engine ? n->engine->ledger : NULL;
	struct ledger_msg m = head_of(data, len);
	bool idle = l && !may_count(l, from.node, &m);
	uint64_t before = idle ? judged_by(l) : 0;

	if (!idle && l && (m.type == MSG_PROMISE || m.type == MSG_ACK) && ledger_msg_in(data, len, &m) == 0 && m.term == l->view.number)
		remember(n->w, from.node, &ledger_member(l, from.node)->state.store, &m);
	n->events->message(n->events_ctx, from, data, len);
	if (idle && judged_by(l) != before)
		world_break(n->w, "%s counts a message of n%u that is of another view or round, or comes before its STATE", n->name,
			    from.node);
}
