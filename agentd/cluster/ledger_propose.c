/* SPDX-License-Identifier: Apache-2.0
 * Proposals: sent in every term until they are committed, and what all members accept of them
 * (rules L1, L5, L11). */
#include "ledger_priv.h"

static struct msg_command command_of(const struct ledger *l, const struct proposal *p)
{
	return (struct msg_command){ .kind = ENTRY_COMMAND,
				     .id = p->id,
				     .stamp_us = leader_clamp(l, p->stamp_us),
				     .data = p->data,
				     .len = p->len };
}

/*
 * Sends one message with the proposals from @at on that are unsent in this term, as many as fit: the
 * opening form holds only one. Returns the place of the first proposal that did not fit.
 */
static struct proposal **say_commands(struct ledger *l, struct step *s, struct proposal **at)
{
	_cleanup_(buf_free) struct buf bytes = { 0 };
	struct ledger_msg m = { .type = MSG_COMMAND };
	size_t first = 0;

	for (; *at; at = &(*at)->next) {
		struct msg_command c = command_of(l, *at);
		size_t before = bytes.len;

		if ((*at)->sent_term == l->view.number)
			continue;
		ledger_command_out(&c, &bytes);
		if (first > 0 && (l->version.spoken == LEDGER_VERSION_OPENING || bytes.len > LEDGER_COMMANDS_ROOM)) {
			bytes.len = before;
			break;
		}
		if (first == 0) {
			first = bytes.len;
			m.command = c;
		}
		(*at)->sent_term = l->view.number;
	}
	if (first == 0)
		return at;
	m.command.more = wire_reader(bytes.data + first, bytes.len - first);
	ledger_say(l, s, LEDGER_CLASS_COMMAND, &m);
	l->propose.under_way++;
	return at;
}

/*
 * What has not been sent in this term goes out. New proposals do so together when the message
 * before has come back: one that comes alone waits for nothing, and the busier we are the more
 * share the way of one through the ring, its append and its apply.
 */
void propose_flush(struct ledger *l, struct step *s)
{
	struct proposal **at = &l->propose.pending;

	if (l->catchup.follow != FOLLOW_CAUGHT_UP)
		return;
	if (l->propose.unsent) {
		while (*at)
			at = say_commands(l, s, at);
		l->propose.fresh = at;
		l->propose.unsent = false;
		return;
	}
	while (*l->propose.fresh && (l->propose.under_way == 0 || l->version.spoken == LEDGER_VERSION_OPENING))
		l->propose.fresh = say_commands(l, s, l->propose.fresh);
}

/* What was under way in the term before will not come back in this one. */
void propose_new_term(struct ledger *l)
{
	l->propose.unsent = l->propose.n_pending > 0;
	l->propose.under_way = 0;
}

void propose_tick(struct ledger *l)
{
	for (const struct proposal *p = l->propose.pending; p != *l->propose.fresh && !l->propose.unsent; p = p->next)
		l->propose.unsent = p->sent_term == 0;
}

/* Refused by all alike: it is sent again with the next tick. */
void propose_again(struct ledger *l, const struct command_id *id)
{
	for (struct proposal *p = l->propose.pending; p; p = p->next) {
		if (command_id_equal(&p->id, id))
			p->sent_term = 0;
	}
}

static void forget(struct ledger *l, struct proposal **at)
{
	struct proposal *p = *at;

	if (l->propose.pending_end == &p->next)
		l->propose.pending_end = at;
	if (l->propose.fresh == &p->next)
		l->propose.fresh = at;
	*at = p->next;
	l->propose.n_pending--;
	mem_freep(&p->data);
	mem_freep(&p);
}

/* They commit in the order of the nonces, so it is the first one nearly always. */
void propose_forget(struct ledger *l, const struct command_id *id)
{
	if (id->node != l->conf.node)
		return;
	for (struct proposal **at = &l->propose.pending; *at; at = &(*at)->next) {
		if (command_id_equal(&(*at)->id, id)) {
			forget(l, at);
			return;
		}
	}
}

void ledger_forget(struct ledger *l, const struct command_id *id)
{
	propose_forget(l, id);
}

static int refuse(const struct ledger *l, size_t len, struct err *ret_err)
{
	if (len > ENTRY_DATA_MAX)
		return err_set(ret_err, -EMSGSIZE, "command of %zu bytes: %d are the most", len,
			       ENTRY_DATA_MAX);
	if (id_is_none(&l->log.cluster))
		return err_set(ret_err, -ENODEV,
			       "this node has no ledger yet: run domus cluster init or join");
	if (l->log.failed)
		return err_set(ret_err, -EIO,
			       "the ledger's disk has failed on this node: ask another one");
	if (l->propose.n_pending >= LEDGER_PENDING_MAX)
		return err_set(ret_err, -ENOBUFS,
			       "%zu commands wait to be agreed on: try again later", l->propose.n_pending);
	return 0;
}

int propose_new(struct ledger *l, const void *data, size_t len, struct wall now,
		struct command_id *ret_id, struct err *ret_err)
{
	int rc = refuse(l, len, ret_err);
	struct proposal *p;

	if (rc < 0)
		return rc;
	p = mem_new(struct proposal);
	p->id = self_take_id(l);
	p->stamp_us = now.us > 0 ? now.us : 0;
	p->data = mem_dup(data, len);
	p->len = len;
	*l->propose.pending_end = p;
	l->propose.pending_end = &p->next;
	l->propose.n_pending++;
	*ret_id = p->id;
	return 0;
}

void propose_init(struct ledger *l)
{
	l->propose.pending_end = l->propose.fresh = &l->propose.pending;
}

void propose_free(struct ledger *l)
{
	while (l->propose.pending)
		forget(l, &l->propose.pending);
}

/*
 * Voters change by the leader's word only, one record at a time, and not before the term has
 * committed something (rule L8).
 */
static bool voters_fit(const struct ledger *l, const struct member *from,
		       const struct msg_command *c)
{
	struct ledger_voters after;

	return ledger_voters_in(c->data, c->len, &after) == 0 && from->node == l->term.leader &&
	       l->term.commit > 0 && l->term.record_index <= l->term.commit &&
	       voters_change_fits(&l->term.record, &after);
}

/* Judged from the messages before it only, so by all members alike, caught up or not (rule L5). */
static bool acceptable(const struct ledger *l, const struct member *from,
		       const struct msg_command *c)
{
	if (c->id.node != from->node || !id_equal(&c->id.incarnation, &from->state.incarnation))
		return false;
	if (!leader_stamp_fits(l, c->stamp_us))
		return false;
	return c->kind == ENTRY_COMMAND || voters_fit(l, from, c);
}

static void judge(struct ledger *l, const struct member *from, uint64_t term,
		  const struct msg_command *c)
{
	struct ledger_entry e = { .term = term,
				  .kind = c->kind,
				  .id = c->id,
				  .stamp_us = c->stamp_us,
				  .data = (void *)c->data,
				  .len = c->len };

	if (acceptable(l, from, c))
		catchup_accept(l, entry_new(&e));
	else if (from->node == l->conf.node)
		propose_again(l, &c->id);
}

void propose_on_command(struct ledger *l, struct step *s, struct member *from,
			const struct ledger_msg *m)
{
	struct msg_command c = m->command;
	struct wire more = c.more;

	(void)s;
	if (from->node == l->conf.node && c.kind == ENTRY_COMMAND && l->propose.under_way > 0)
		l->propose.under_way--;
	judge(l, from, m->term, &c);
	while (wire_left(&more) > 0 && ledger_command_in(&more, &c) == 0)
		judge(l, from, m->term, &c);
}
