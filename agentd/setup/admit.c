/* SPDX-License-Identifier: Apache-2.0
 * The member's side of a join. The newcomer asks, and each answer may be {"error"} instead:
 *
 *   look                 {cluster, voters, wishes, conf}; files travel in base64
 *   ping                 {}
 *   may {change}         {} if the change would be accepted now
 *   enter {change, conf} {key}, once every host has the change; uses the token up
 *   give-up              {}, once the change is taken back; only after enter
 *   spend                {}; uses the token up, for a host that is in the ring already */
#include "ring.h"
#include "setup.h"

#include <syslog.h>
#include <unistd.h>

#define QUESTIONS_MAX 64
#define QUESTION_S    30
#define DEPARTURE_S   10

struct visit {
	pid_t door;
	const json_t *question;
	json_t *answer;
	struct conf conf; /* before the change */
	struct conf_change change;
	bool entered;
};

static const char *file_base64(const char *path)
{
	g_autofree char *data = NULL, *text = NULL;
	gsize len = 0;

	g_file_get_contents(path, &data, &len, NULL);
	text = g_base64_encode((guchar *)data, len);
	return g_intern_string(text);
}

static int answer_ping(struct visit *v, struct err *ret_err)
{
	(void)v, (void)ret_err;
	return 0;
}

static int answer_look(struct visit *v, struct err *ret_err)
{
	json_auto_t *status = look_ask_agent("status", NULL);
	struct wishes wishes = wishes_offer();

	if (!look_is_current(status))
		return err_set(ret_err, -EAGAIN,
			       "%s cannot reach its cluster's majority; see `domus status` there",
			       g_get_host_name());
	v->answer = json_pack("{s:s, s:i, s:o, s:s}", "cluster", text_at(status, "cluster"),
			      "voters", (int)json_array_size(json_object_get(status, "voters")),
			      "wishes", wishes_out(&wishes), "conf", file_base64(CONF_PATH));
	return 0;
}

static int answer_may(struct visit *v, struct err *ret_err)
{
	const struct conf_node *node = &v->change.node;
	const char *text;

	if (conf_change_in(json_object_get(v->question, "change"), &v->change, ret_err) < 0)
		return ret_err->code;
	v->change.add = true;
	v->change.reloader = 0;
	if (ring_read(&v->conf, ret_err) < 0 || ring_check_ours(&v->conf, ret_err) < 0 ||
	    conf_apply(&v->conf, &v->change, &text, ret_err) < 0)
		return ret_err->code;
	if (ring_has(node->id))
		return err_set(ret_err, -EEXIST, "%s is in the ring already", node->name);
	return ring_check_complete(&v->conf, node->id, ret_err);
}

/* The token counts while the door's process lives. The ring's lock lets only one visit end it. */
static int claim_token(const struct visit *v, struct err *ret_err)
{
	if (ring_lock(ret_err) < 0)
		return ret_err->code;
	return getppid() == v->door ? 0
				    : err_set(ret_err, -EPERM, "the token is used or has ended");
}

static void close_door(const struct visit *v)
{
	while (getppid() == v->door) {
		kill(v->door, SIGKILL);
		g_usleep(1000);
	}
}

static int answer_spend(struct visit *v, struct err *ret_err)
{
	if (claim_token(v, ret_err) < 0)
		return ret_err->code;
	close_door(v);
	return 0;
}

static int take_back(const struct visit *v, struct err *ret_err)
{
	struct conf_change back = conf_removal(&v->conf, &v->change.node);
	gint64 deadline = system_deadline(DEPARTURE_S);
	int r;

	if (conf_find(&v->conf, back.node.name))
		return 0; /* a host that was installed anew: its entry is older than this visit */
	if (v->change.token_ms)
		back.token_ms = MAX(conf_token_ms(&v->conf), CONF_TOKEN_MIN_MS);
	while (ring_has(back.node.id) && system_pause(deadline))
		continue;
	r = ring_change(&v->conf, &back, ret_err);
	syslog(LOG_WARNING, "%s has not joined; taking its entry back: %s", back.node.name,
	       r < 0 ? ret_err->text : "done");
	return r;
}

static int answer_enter(struct visit *v, struct err *ret_err)
{
	struct err later;

	if (claim_token(v, ret_err) < 0)
		return ret_err->code;
	if (!g_str_equal(text_at(v->question, "conf"), file_base64(CONF_PATH)))
		return err_set(ret_err, -EAGAIN,
			       "the ring has changed meanwhile; run the command again");
	if (answer_may(v, ret_err) < 0)
		return ret_err->code;
	if (ring_change(&v->conf, &v->change, ret_err) < 0) {
		take_back(v, &later);
		return ret_err->code;
	}
	close_door(v);
	syslog(LOG_NOTICE, "%s has used the token, and gets the ring's key", v->change.node.name);
	v->answer = json_pack("{s:s}", "key", file_base64(CONF_KEY_PATH));
	v->entered = true;
	return 0;
}

static const struct {
	const char *name;
	int (*answer)(struct visit *v, struct err *ret_err);
} questions[] = {
	{ "look", answer_look },   { "ping", answer_ping },   { "may", answer_may },
	{ "enter", answer_enter }, { "spend", answer_spend },
};

static bool reply(SSL *channel, int r, json_t *answer, const struct err *err)
{
	return channel_send(channel, r < 0 ? json_pack("{s:s}", "error", err->text) : answer ?: json_object()) && r == 0;
}

static bool answer_next(struct visit *v, SSL *channel)
{
	json_auto_t *question = channel_receive(channel, QUESTION_S);
	struct err err;
	int r = err_set(&err, -EBADMSG, "the inviting host does not know that question: update it");

	if (!question)
		return false;
	v->question = question;
	for (size_t i = 0; i < G_N_ELEMENTS(questions); i++)
		if (g_str_equal(text_at(question, "ask"), questions[i].name))
			r = questions[i].answer(v, &err);
	return reply(channel, r, g_steal_pointer(&v->answer), &err);
}

/* A newcomer that has arrived closes the connection, but so does one that was killed: the ring decides. */
static void await_arrival(const struct visit *v, SSL *channel)
{
	gint64 deadline = system_deadline(RING_ARRIVAL_S);
	json_auto_t *given_up = channel_receive(channel, RING_ARRIVAL_S);
	struct err err;

	do {
		if (!given_up && ring_has(v->change.node.id))
			return;
	} while (!given_up && system_pause(deadline));
	reply(channel, take_back(v, &err), NULL, &err);
}

void admit_serve(SSL *channel, pid_t door)
{
	struct visit v = { .door = door };

	for (int i = 0; i < QUESTIONS_MAX && !v.entered; i++)
		if (!answer_next(&v, channel))
			break;
	if (v.entered)
		await_arrival(&v, channel);
}
