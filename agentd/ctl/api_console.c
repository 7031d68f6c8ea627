/* SPDX-License-Identifier: Apache-2.0
 * The way to a guest's serial console and screen. A caller who cannot open their sockets gets an
 * open one from the agent, which cuts it when the caller's right or connection ends. */
#include "api_priv.h"
#include "rights.h"

#include "base/mem.h"

#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define LOOK_US (5 * US_PER_S) /* for tokens that expire */

static void cut(struct api *api, size_t i)
{
	shutdown(api->consoles.v[i].fd, SHUT_RDWR);
	close(api->consoles.v[i].fd);
	vec_remove(&api->consoles, i);
}

void api_consoles_gone(struct api *api, const struct ipc_client *client)
{
	for (size_t i = api->consoles.n; i-- > 0;)
		if (!client || api->consoles.v[i].client == client)
			cut(api, i);
	if (!api->consoles.n) {
		env_cancel(&api->env, &api->consoles_look);
		vec_free(&api->consoles);
	}
}

bool api_may_use_console(struct api *api, struct peer *peer, const char *guest)
{
	struct err err;

	return api_authenticate(api, peer, &err) == 0 && peer->role >= ROLE_USE &&
	       rights_see_guest(peer, model_guest(engine_model(api->engine), guest));
}

void api_consoles_check(void *ctx)
{
	struct api *api = ctx;

	for (size_t i = api->consoles.n; i-- > 0;)
		if (!api_may_use_console(api, &api->consoles.v[i].peer, api->consoles.v[i].guest))
			cut(api, i);
	if (api->consoles.n)
		env_timer(&api->env, &api->consoles_look, LOOK_US, api_consoles_check, api);
}

bool api_is_console(const char *kind)
{
	static const char *const kinds[] = { "vnc", "serial0", "serial1", "serial2", "serial3" };

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (!strcmp(kind, kinds[i]))
			return true;
	return false;
}

static bool address_of(const struct domain_info *info, const char *kind, struct sockaddr_un *ret)
{
	*ret = (struct sockaddr_un){ .sun_family = AF_UNIX };
	if (!strcmp(kind, "vnc"))
		return info->vnc[0] && STRCPY(ret->sun_path, info->vnc) == 0;
	return api_is_console(kind) && info->serial[0] &&
	       snprintf(ret->sun_path, sizeof(ret->sun_path), "%s%s", info->serial,
			strcmp(kind, "serial0") != 0 ? kind + strlen("serial") : "") <
		       (int)sizeof(ret->sun_path);
}

static bool is_hung_up(int fd)
{
	return poll(&(struct pollfd){ .fd = fd }, 1, 0) == 1;
}

/* A second caller of a serial port would be connected, and hear nothing. */
static int check_free(const struct api *api, const char *guest, const char *kind,
		      struct err *ret_err)
{
	const struct console *c;

	if (!strcmp(kind, "vnc"))
		return 0;
	vec_each(c, &api->consoles)
		if (!strcmp(c->guest, guest) && !strcmp(c->kind, kind) && !is_hung_up(c->fd))
			return err_set(ret_err, -EBUSY, "%s of %s is in use by %s", kind, guest,
				       c->peer.user);
	return 0;
}

/* A connection has one console at a time. */
int api_console_open(struct api *api, struct call *call, struct err *ret_err)
{
	struct console c = { .client = call->client, .peer = call->peer };
	struct sockaddr_un address;
	struct domain_info info;
	int rc = 0;

	if (engine_domain(api->engine, call->params.name, &info) < 0)
		return err_set(ret_err, -EINVAL, "%s does not run on this node now",
			       call->params.name);
	if (!address_of(&info, call->params.kind, &address))
		return err_set(ret_err, -EINVAL, "%s has no %s", call->params.name,
			       call->params.kind);
	api_consoles_gone(api, call->client);
	if (check_free(api, call->params.name, call->params.kind, ret_err) < 0)
		return -EBUSY;
	c.fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (connect(c.fd, (struct sockaddr *)&address, sizeof(address)) < 0)
		rc = err_set(ret_err, -EINVAL, "%s of %s: %s", call->params.kind, call->params.name,
			     errno == EAGAIN ? "someone else is connected" : strerror(errno));
	else if (!api->services.attach || !api->services.attach(api->reply_ctx, call->client, c.fd))
		rc = err_set(ret_err, -EINVAL,
			     "only the stream socket can pass a console; see domus-api(7)");
	if (rc < 0) {
		close(c.fd);
		return rc;
	}
	STRCPY(c.guest, call->params.name);
	STRCPY(c.kind, call->params.kind);
	vec_push(&api->consoles, c);
	api_consoles_check(api);
	return 0;
}

void api_guest_console(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct guest *g = api_guest(api, call);
	struct domain_info info;
	struct err err = { 0 };
	struct jsonw *j;
	bool here;

	if (!g)
		return;
	here = g->owner.node && engine_domain(api->engine, g->name, &info) == 0;
	if (!g->owner.node)
		err_set(&err, -EINVAL, "%s is %s: it has no console now", g->name,
			guest_state_text(g->state));
	else if (here && !info.serial[0])
		err_set(&err, -EINVAL, "%s has no serial console", g->name);
	else if (here && call->params.kind[0])
		api_console_open(api, call, &err);
	if (err.code) {
		call_fail_err(call, &err);
		return;
	}
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_bool(j, "here", here);
	api_node_json(j, "node", engine_model(api->engine), g->owner.node);
	jsonw_kv_str(j, "path", here ? info.serial : NULL);
	jsonw_kv_str(j, "vnc", here && info.vnc[0] ? info.vnc : NULL);
	jsonw_object_end(j);
	call_answer(call);
}
