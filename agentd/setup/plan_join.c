/* SPDX-License-Identifier: Apache-2.0
 * The newcomer's side of a join. admit.c describes the messages. */
#include "ring.h"
#include "setup.h"

#include <stdio.h>
#include <unistd.h>

#define ANSWER_S   90
#define PINGS      21
/* The newcomer gives up first, so that it never stays in a ring that has taken it back. */
#define PATIENCE_S (RING_ARRIVAL_S - 5)

/* Takes @question. The answer is the caller's; NULL: it was refused, or none came. */
static json_t *ask(const struct setup *s, SSL *channel, json_t *question, struct err *ret_err)
{
	json_auto_t *answer =
		channel_send(channel, question) ? channel_receive(channel, ANSWER_S) : NULL;

	if (!answer)
		err_set(ret_err, -EIO, "%s has stopped answering", s->token.address);
	else if (*text_at(answer, "error"))
		err_set(ret_err, -EPERM, "%s", text_at(answer, "error"));
	else
		return json_incref(answer);
	return NULL;
}

static int by_size(const void *a, const void *b)
{
	return *(const int *)a - *(const int *)b;
}

static int measure_round_trip(const struct setup *s, SSL *channel, unsigned *ret_us,
			      struct err *ret_err)
{
	int trips[PINGS];

	for (int i = 0; i < PINGS; i++) {
		gint64 began = g_get_monotonic_time();
		json_auto_t *answer = ask(s, channel, json_pack("{s:s}", "ask", "ping"), ret_err);

		if (!answer)
			return ret_err->code;
		trips[i] = (int)(g_get_monotonic_time() - began);
	}
	qsort(trips, PINGS, sizeof(*trips), by_size);
	*ret_us = (unsigned)trips[PINGS / 2];
	return 0;
}

/* A new connection: the person has taken time to read, and the host may be on a bridge now. */
static json_t *ask_anew(struct setup *s, json_t *question, struct err *ret_err)
{
	s->inviter = channel_connect(&s->token, ret_err);
	if (s->inviter)
		return ask(s, s->inviter, question, ret_err);
	json_decref(question);
	return NULL;
}

static int enter(struct setup *s, struct err *ret_err)
{
	json_auto_t *answer =
		ask_anew(s,
			 json_pack("{s:s, s:s, s:o}", "ask", "enter", "conf", s->offered_base64,
				   "change", conf_change_out(&s->change)),
			 ret_err);
	gsize len;
	g_autofree guchar *key = g_base64_decode(text_at(answer, "key"), &len);

	if (!answer) {
		g_clear_pointer(&s->inviter, SSL_free);
		return ret_err->code;
	}
	s->arrival_deadline = system_deadline(PATIENCE_S);
	return len ? system_write(CONF_KEY_PATH, key, len, 0400, ret_err) : 0;
}

static int await_ring(struct setup *s, struct err *ret_err)
{
	const struct conf_node *missing;

	while ((missing = ring_missing(&s->offered, 0)))
		if (!system_pause(s->arrival_deadline))
			return err_set(ret_err, -EIO,
				       "this host has not met %s in the ring: let UDP 5405 and "
				       "5406 through between all hosts, then use a new token",
				       missing->name);
	g_clear_pointer(&s->inviter, SSL_free);
	return 0;
}

/* The inviter would take the entry back by itself, but only after its minute. */
static int give_up(struct setup *s, struct err *ret_err)
{
	json_auto_t *answer =
		s->inviter ? ask(s, s->inviter, json_pack("{s:s}", "ask", "give-up"), ret_err)
			   : json_null();

	if (s->inviter)
		puts("The token is used up: \"domus setup\" on a member prints a new one.");
	return answer ? 0 : ret_err->code;
}

static int spend(struct setup *s, struct err *ret_err)
{
	json_auto_t *answer = ask_anew(s, json_pack("{s:s}", "ask", "spend"), ret_err);

	g_clear_pointer(&s->inviter, SSL_free);
	return answer ? 0 : ret_err->code;
}

static int propose_addresses(struct setup *s, struct conf_node *ret, struct err *ret_err)
{
	const struct conf_node *listed = conf_find(&s->offered, s->node),
			       *member = s->offered.nodes;

	if (s->options[OPTION_ADDRESS])
		return plan_addresses(s, ret, ret_err);
	member += member == listed && s->offered.n_nodes > 1;
	for (int i = 0; i < CONF_LINKS_MAX; i++) {
		if (!member->links[i])
			continue;
		ret->links[i] = net_source(member->links[i]);
		if (!*ret->links[i] || (i && !g_strcmp0(ret->links[i], ret->links[0])))
			return err_set(
				ret_err, -ENODEV,
				"the ring also uses the network of %s, in which this host has no "
				"address: give it one, or see --address in domus-setup(8)",
				member->links[i]);
	}
	return 0;
}

static int plan_entering(struct setup *s, SSL *channel, struct err *ret_err)
{
	struct conf_node self = { .name = s->node };
	struct phase *p = &s->phases[PHASE_RING];
	json_auto_t *answer = NULL;
	const char *text = NULL;
	unsigned trip_us = 0;

	if (propose_addresses(s, &self, ret_err) < 0 ||
	    measure_round_trip(s, channel, &trip_us, ret_err) < 0)
		return ret_err->code;
	s->change = conf_addition(&s->offered, &self, trip_us);
	answer = ask(s, channel,
		     json_pack("{s:s, s:o}", "ask", "may", "change", conf_change_out(&s->change)),
		     ret_err);
	if (!answer || conf_apply(&s->offered, &s->change, &text, ret_err) < 0)
		return ret_err->code;
	plan_new_ring(
		s, &self, strstr(text, CONF_MARK) ? text : fmt(CONF_MARK "\n%s", text),
		(struct step){
			.call = enter,
			.text = "have this host added to every corosync.conf, and get the key" });
	report_add(s->proposal, "timeout",
		   fmt("%s; a round trip takes %.1f ms",
		       s->change.token_ms ? fmt("raised to %u ms on all hosts", s->change.token_ms)
					  : "stays",
		       trip_us / 1000.0));
	steps_call(&p->forth, await_ring, "wait for the other hosts in the ring");
	steps_call(&p->back, give_up, "have this host taken out of every corosync.conf");
	return 0;
}

static bool is_same_ring(const struct conf *a, const struct conf *b)
{
	for (size_t i = 0; i < a->n_nodes; i++) {
		const struct conf_node *twin = conf_find(b, a->nodes[i].name);

		if (!twin || !conf_same_links(twin, &a->nodes[i]))
			return false;
	}
	return a->n_nodes == b->n_nodes;
}

static int plan_within_ring(struct setup *s, struct err *ret_err)
{
	if (!is_same_ring(&s->conf, &s->offered))
		return err_set(ret_err, -EEXIST,
			       "this host has another ring, which setup does not replace: %s",
			       strstr(s->conf.text, CONF_MARK)
				       ? "run `domus setup --leave` first"
				       : "if nothing uses it, move " CONF_PATH " away");
	if (s->options[OPTION_ADDRESS])
		return err_set(ret_err, -EINVAL,
			       "--address: " CONF_PATH " has this host's addresses already");
	plan_old_ring(s);
	steps_call(&s->phases[PHASE_RING].forth, spend, "use the token up");
	return 0;
}

static int read_offer(struct setup *s, SSL *channel, struct err *ret_err)
{
	json_auto_t *offer = ask(s, channel, json_pack("{s:s}", "ask", "look"), ret_err);
	gsize len;
	g_autofree char *conf = (char *)g_base64_decode(text_at(offer, "conf"), &len);

	if (!offer || conf_parse(fmt("%.*s", (int)len, conf), &s->offered, ret_err) < 0)
		return ret_err->code;
	s->offered_base64 = text_at(offer, "conf");
	s->cluster = capture("\\A(" CONF_NAME ")", text_at(offer, "cluster"));
	s->voters = number_at(offer, "voters") + 1;
	s->wishes = wishes_in(json_object_get(offer, "wishes"));
	s->wishes.role = s->options[OPTION_ARBITER] ? "arbiter" : "member";
	report_add(s->proposal, "cluster",
		   fmt("%s, as %s [--arbiter]", s->cluster,
		       s->options[OPTION_ARBITER] ? "an arbiter" : "a host for guests"));
	return 0;
}

static int read_token(struct setup *s, struct err *ret_err)
{
	char line[256] = "";

	if (!g_str_equal(s->options[OPTION_JOIN], "-"))
		return token_parse(s->options[OPTION_JOIN], &s->token, ret_err);
	if (isatty(STDIN_FILENO))
		fputs("Token: ", stderr);
	if (!fgets(line, sizeof(line), stdin))
		*line = '\0';
	return token_parse(line, &s->token, ret_err);
}

static bool knows_inviter(const struct setup *s)
{
	for (size_t i = 0; i < s->conf.n_nodes; i++)
		if (!g_strcmp0(s->conf.nodes[i].links[0], s->token.address))
			return true;
	return false;
}

int plan_join(struct setup *s, struct err *ret_err)
{
	g_autoptr(SSL) channel = NULL;

	if (read_token(s, ret_err) < 0)
		return ret_err->code;
	if (s->is_member)
		return err_set(ret_err, -EEXIST, "%s is a member of %s cluster already: %s",
			       s->node, knows_inviter(s) ? "that" : "another",
			       knows_inviter(s) ? "paste the line on the next host"
						: "run `domus setup --leave` first");
	channel = channel_connect(&s->token, ret_err);
	/* An earlier run has used the token up, and has come as far as the ring. */
	if (!channel && knows_inviter(s) && matches("member|arbiter", s->wishes.role))
		return plan_host(s, ret_err);
	if (!channel || read_offer(s, channel, ret_err) < 0)
		return ret_err->code;
	if ((s->has_ring ? plan_within_ring(s, ret_err) : plan_entering(s, channel, ret_err)) < 0)
		return ret_err->code;
	return plan_member(s, ret_err);
}
