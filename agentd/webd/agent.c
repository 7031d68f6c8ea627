/* SPDX-License-Identifier: Apache-2.0
 * A queue of calls, and a pool of connections to the agent's stream socket. */
#include "agent.h"

#include "base/jsonr.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/vec.h"
#include "rest/translate.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define ACTIVE_MAX    (PROTO_WEB_CONNECTIONS - 16) /* the rest is ours, or not yet seen closed */
#define IDLE_MAX      8
#define OF_A_USER     32
#define OF_AN_ADDRESS 2
#define WAITING_MAX   256 /* of one of those */
#define ANSWER_MS     (PROTO_ORDER_MS + 5000)

struct lane {
	char name[80];
	size_t calls, active, share;
};

struct link {
	struct agent *agent;
	struct watch watch;
	struct agent_call *call; /* NULL: it is idle */
	struct buf in;
};

struct agent_call {
	struct agent *agent;
	struct lane *lane;
	struct link *link; /* NULL: it waits, or has failed */
	enum method method;
	struct buf request;
	int64_t wait_ms;
	int fd;
	struct env_timer *timer;
	json_t *refusal;
	reply_fn *done; /* NULL: it is answered */
	void *ctx;
};

struct agent {
	struct poller *poller;
	struct env env;
	struct sockaddr_un address;
	socklen_t address_len;
	struct stamp stamp;
	struct map *lanes;
	VEC(struct agent_call *) waiting;
	VEC(struct link *) idle;
	size_t active;
	struct env_timer *turn;
};

static void start_waiting(void *ctx);

static void close_link(struct link *l)
{
	vec_drop(&l->agent->idle, l);
	watch_close(l->agent->poller, &l->watch);
	buf_free(&l->in);
	free(l);
}

static void release_link(struct agent_call *c, bool is_reusable)
{
	struct link *l = TAKE_PTR(c->link);
	struct agent *a = c->agent;

	vec_drop(&a->waiting, c);
	if (c->fd >= 0)
		shutdown(c->fd, SHUT_RDWR);
	if (!l)
		return;
	l->call = NULL;
	c->lane->active--;
	a->active--;
	if (is_reusable && a->idle.n < IDLE_MAX)
		vec_push(&a->idle, l);
	else
		close_link(l);
	if (a->waiting.n)
		env_defer(&a->env, &a->turn, start_waiting, a);
}

static void answer(struct agent_call *c, json_t *reply)
{
	env_cancel(&c->agent->env, &c->timer);
	TAKE_PTR(c->done)(c->ctx, reply);
	json_decref(reply);
}

static void deliver_refusal(void *ctx)
{
	struct agent_call *c = ctx;

	answer(c, TAKE_PTR(c->refusal));
}

static void refuse(struct agent_call *c, enum reply_code code, const char *text)
{
	release_link(c, false);
	c->refusal = translate_refusal(code, text);
	if (code == REPLY_BUSY)
		json_object_set_new(c->refusal, "status", json_integer(429));
	if (code == REPLY_BAD_REQUEST)
		json_object_set_new(c->refusal, "status", json_integer(413));
	if (c->done)
		env_defer(&c->agent->env, &c->timer, deliver_refusal, c);
}

static void lose(struct agent_call *c)
{
	c->agent->stamp.current = false;
	if (!c->request.len && method_role(c->method) != ROLE_READ)
		refuse(c, REPLY_UNKNOWN,
		       "this node's agent has not answered; the outcome is not known, see the "
		       "events");
	else
		refuse(c, REPLY_NO_AGENT, "this node's agent does not answer; try another node");
}

static void late(void *ctx)
{
	struct agent_call *c = ctx;

	if (c->link)
		lose(c);
	else
		refuse(c, REPLY_BUSY, "too many of your requests are under way; try again later");
}

/* False: the connection has ended. */
static bool receive(struct link *l)
{
	for (;;) {
		char chunk[65536];
		union {
			struct cmsghdr head;
			char space[CMSG_SPACE(sizeof(int))];
		} control;
		struct iovec all = { chunk, sizeof(chunk) };
		struct msghdr message = { .msg_iov = &all,
					  .msg_iovlen = 1,
					  .msg_control = &control,
					  .msg_controllen = l->call ? sizeof(control) : 0 };
		ssize_t n = recvmsg(l->watch.fd, &message, MSG_CMSG_CLOEXEC);

		if (n <= 0)
			return n < 0 && errno == EAGAIN;
		buf_add(&l->in, chunk, (size_t)n);
		if (l->call && CMSG_FIRSTHDR(&message))
			memcpy(&l->call->fd, CMSG_DATA(&control.head), sizeof(int));
	}
}

/* Replies on different connections overtake each other, but an index may fall in a new cluster. */
static void take_reply(struct agent_call *c)
{
	json_t *reply = json_loadb(c->link->in.data, c->link->in.len, 0, NULL);
	const struct stamp stamp = { jsonr_u64(reply, "index"),
				     json_is_true(json_object_get(reply, "current")) };

	json_object_set_new(reply, "bytes", json_integer((json_int_t)c->link->in.len));
	buf_free(&c->link->in);
	if (stamp.index >= c->agent->stamp.index || !stamp.current || !c->agent->stamp.current)
		c->agent->stamp = stamp;
	if (c->fd < 0)
		release_link(c, true);
	answer(c, reply ?: translate_refusal(REPLY_FAILED, "the agent's answer is invalid"));
}

static void pump(void *ctx)
{
	struct link *l = ctx;
	struct agent_call *c = l->call;
	bool is_open = (!c || watch_flush(&l->watch, &c->request)) && receive(l);

	if (!is_open && c)
		lose(c);
	else if (!is_open)
		close_link(l);
	else if (c && c->done && l->in.len && l->in.data[l->in.len - 1] == '\n')
		take_reply(c);
}

/* The name is free while no agent runs, and a token is a secret. */
static struct link *open_link(struct agent *a)
{
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	struct ucred who;
	struct link *l;

	if (connect(fd, (struct sockaddr *)&a->address, a->address_len) < 0 ||
	    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &who, &(socklen_t){ sizeof(who) }) < 0 ||
	    who.uid != 0) {
		close(fd);
		return NULL;
	}
	l = mem_new(struct link);
	l->agent = a;
	watch_start(a->poller, &l->watch, fd, pump, l);
	return l;
}

/* A subcommand has its own time limits. */
static void start(struct agent *a, struct agent_call *c)
{
	vec_drop(&a->waiting, c);
	c->link = a->idle.n ? a->idle.v[--a->idle.n] : open_link(a);
	if (!c->link) {
		lose(c);
		return;
	}
	c->link->call = c;
	c->lane->active++;
	a->active++;
	watch_again(a->poller, &c->link->watch);
	if (c->method == METHOD_COMMAND_RUN || c->method == METHOD_COMMAND_READ)
		env_cancel(&a->env, &c->timer);
	else
		env_timer(&a->env, &c->timer, (ANSWER_MS + c->wait_ms) * US_PER_MS, late, c);
}

static void start_waiting(void *ctx)
{
	struct agent *a = ctx;

	for (size_t i = 0; i < a->waiting.n;) {
		const struct lane *lane = a->waiting.v[i]->lane;

		if (!lane->share || (lane->active < lane->share && a->active < ACTIVE_MAX))
			start(a, a->waiting.v[i]);
		else
			i++;
	}
}

static bool is_quick(enum method method)
{
	return method_role(method) == ROLE_READ && method != METHOD_COMMAND_READ &&
	       method != METHOD_TASK_WAIT && method != METHOD_EVENTS_WAIT;
}

/* What can take long shares no lane with plain reads, or with the check of a credential. */
static struct lane *lane_of(struct agent *a, const struct caller *caller, enum method method)
{
	struct lane fresh = { .share = !caller->address[0] ? 0
				       : caller->user[0] || method == METHOD_CONSOLE_REDEEM
					       ? OF_A_USER
					       : OF_AN_ADDRESS };

	if (caller->user[0])
		snprintf(fresh.name, sizeof(fresh.name), "%s %s",
			 is_quick(method) ? "reads" : "waits", caller->user);
	else
		snprintf(fresh.name, sizeof(fresh.name), "%d %s", method, caller->address);
	if (!map_get(a->lanes, fresh.name))
		map_put(a->lanes, fresh.name, mem_dup(&fresh, sizeof(fresh)));
	return map_get(a->lanes, fresh.name);
}

struct agent_call *agent_call(struct agent *a, const struct caller *caller, enum method method,
			      json_t *params, reply_fn *done, void *ctx)
{
	json_auto_t *request = json_pack(
		"{s:s, s:o*, s:s*, s:s}", "method", method_text(method), "params", params, "token",
		caller->token[0] ? caller->token : NULL, "from", caller->address);
	_cleanup_(mem_freep) char *text = json_dumps(request, JSON_COMPACT);
	struct agent_call *c = mem_new(struct agent_call);

	*c = (struct agent_call){ a,
				  lane_of(a, caller, method),
				  .method = method,
				  .wait_ms = json_object_get(params, "timeout_ms")
						     ? PROTO_WAIT_MAX_MS
						     : 0,
				  .fd = -1,
				  .done = done,
				  .ctx = ctx };
	buf_str(&c->request, text ?: "");
	buf_char(&c->request, '\n');
	vec_push(&a->waiting, c);
	env_timer(&a->env, &c->timer, ANSWER_MS * US_PER_MS, late, c);
	if (++c->lane->calls > WAITING_MAX)
		late(c);
	else if (c->request.len > PROTO_REQUEST_MAX)
		refuse(c, REPLY_BAD_REQUEST, "the request is longer than 128 KiB");
	env_defer(&a->env, &a->turn, start_waiting, a);
	return c;
}

void agent_call_end(struct agent_call *c)
{
	if (!c)
		return;
	release_link(c, false);
	if (c->fd >= 0)
		close(c->fd);
	if (!--c->lane->calls) {
		map_remove(c->agent->lanes, c->lane->name);
		free(c->lane);
	}
	env_cancel(&c->agent->env, &c->timer);
	json_decref(c->refusal);
	buf_free(&c->request);
	free(c);
}

int agent_call_take_fd(struct agent_call *c)
{
	return fcntl(c->fd, F_DUPFD_CLOEXEC, 0);
}

struct stamp agent_stamp(const struct agent *a)
{
	return a->stamp;
}

struct agent *agent_new(struct poller *poller, const struct env *env, const char *service)
{
	struct agent *a = mem_new(struct agent);

	*a = (struct agent){ .poller = poller, .env = *env, .lanes = map_new(NULL) };
	a->address_len = proto_stream_address(service, &a->address);
	return a;
}

void agent_free(struct agent *a)
{
	while (a->idle.n)
		close_link(a->idle.v[0]);
	vec_free(&a->idle);
	vec_free(&a->waiting);
	env_cancel(&a->env, &a->turn);
	map_free(a->lanes);
	free(a);
}
