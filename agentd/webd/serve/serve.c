/* SPDX-License-Identifier: Apache-2.0
 * What is checked of every request: origin, route, credential, parameters, conditions. Rights are
 * the agent's business alone. */
#include "serve.h"

#include "webd/peer.h"

#include "rest/decode.h"

#define KEY_LEN_MAX 255

static void (*const handlers[ROUTE_KIND_MAX])(struct exchange *x) = {
	[ROUTE_METHOD] = serve_method,   [ROUTE_COMMAND] = serve_command,
	[ROUTE_VISIT] = serve_visit,     [ROUTE_BROWSE] = serve_browse,
	[ROUTE_CALL] = serve_call,       [ROUTE_EVENTS] = serve_events,
	[ROUTE_CONSOLE] = serve_console, [ROUTE_UPLOAD] = serve_upload,
	[ROUTE_LOGIN] = serve_login,     [ROUTE_LOGOUT] = serve_logout,
	[ROUTE_METRICS] = serve_metrics, [ROUTE_DESCRIPTION] = serve_description,
};

bool serve_flag(const struct exchange *x, const char *name)
{
	return json_is_true(json_object_get(x->values, name));
}

json_t *serve_conditions(const struct exchange *x, json_t *params)
{
	uint64_t revision;

	if (!serve_flag(x, "plan"))
		json_object_set_new(params, "idempotency_key",
				    json_string(exchange_header(x, "Idempotency-Key")));
	if (header_revision(exchange_header(x, "If-Match"), &revision))
		json_object_set_new(params, "if_revision", json_integer((json_int_t)revision));
	return params;
}

/* A condition that cannot be kept must not be ignored. NULL: all is well. */
static const char *check_conditions(const struct exchange *x)
{
	const char *key = exchange_header(x, "Idempotency-Key"),
		   *match = exchange_header(x, "If-Match");
	json_auto_t *text = json_string(key);

	if (key && !route_takes_key(x->route))
		return "this route takes no Idempotency-Key";
	if (key && (!text || !*key || strlen(key) > KEY_LEN_MAX))
		return "Idempotency-Key must be a text of 1 to 255 bytes";
	if (match && !route_takes_revision(x->route))
		return "this route takes no If-Match; only changes of a guest do";
	if (match && !header_revision(match, &(uint64_t){ 0 }))
		return "If-Match must be one ETag of the guest";
	return NULL;
}

static void decode_and_handle(struct exchange *x)
{
	json_auto_t *path = TAKE_PTR(x->values), *query = exchange_query(x);
	struct err err = { .text = "a parameter of the query is repeated, or is not UTF-8" };
	const char *problem;

	x->values = query ? decode_request(x->route, path, query, &x->body, &err) : NULL;
	problem = x->values ? check_conditions(x) : err.text;
	buf_free(&x->body);
	if (problem)
		respond_problem(x, MHD_HTTP_BAD_REQUEST, "%s", problem);
	else
		handlers[x->route->kind](x);
}

static bool take_credential(struct exchange *x)
{
	const char *header = exchange_header(x, "Authorization");

	if (header &&
	    strncasecmp(header, "Basic ", strlen("Basic ")) != 0) /* that is a proxy's own */
		return header_bearer(header, x->caller.token);
	return header_secret(MHD_lookup_connection_value(x->http, MHD_COOKIE_KIND, SESSION_COOKIE),
			     x->caller.token);
}

/* A proxy may add a header of its own after the client's. */
static enum MHD_Result take_forwarded(void *ctx, enum MHD_ValueKind kind, const char *name,
				      const char *value)
{
	(void)kind;
	if (!strcasecmp(name, "X-Forwarded-For"))
		header_last_address(value, ((struct exchange *)ctx)->caller.address);
	return MHD_YES;
}

/* Any account on a node could evade the limits of a login so. */
static void take_address(struct exchange *x)
{
	const char *address = x->connection->address;
	bool may_be_passed_on =
		x->route && (x->route->kind == ROUTE_CALL || x->route->kind == ROUTE_CONSOLE);

	STRCPY(x->caller.address, address);
	if (server_is_proxy(x->server, address) ||
	    (may_be_passed_on && peer_has_sent(x) && server_is_node(x->server, address)))
		MHD_get_connection_values(x->http, MHD_HEADER_KIND, take_forwarded, x);
}

/* A browser sends Origin with each write and each WebSocket, and another site cannot read the rest. */
static bool is_from_another_site(const struct exchange *x)
{
	const char *origin = exchange_header(x, "Origin");

	if (!origin || header_is_origin(origin, exchange_header(x, "Host")))
		return false;
	return !server_is_proxy(x->server, x->connection->address) ||
	       !header_is_origin(origin, exchange_header(x, "X-Forwarded-Host"));
}

static void refuse_path(struct exchange *x)
{
	_cleanup_(buf_free) struct buf allowed = { 0 };

	route_find(x->verb, x->path, NULL, &allowed);
	if (!allowed.len) {
		respond_problem(x, MHD_HTTP_NOT_FOUND,
				"there is no such route; see " ROUTE_PREFIX "/openapi.json");
		return;
	}
	respond_problem(x, MHD_HTTP_METHOD_NOT_ALLOWED, "this path takes %s", allowed.data);
	respond_header(x, "Allow", "%s", allowed.data);
}

void serve_route(struct exchange *x)
{
	_cleanup_(buf_free) struct buf allowed = { 0 };

	x->values = json_object();
	x->route = route_find(x->verb, x->path, x->values, &allowed);
}

/* The library decodes these, so a name that a program has escaped would reach another route. */
static bool is_ambiguous(const char *target)
{
	const char *slash = strcasestr(target, "%2f");

	return strstr(target, "%00") || (slash && slash < strchrnul(target, '?'));
}

void serve(struct exchange *x)
{
	take_address(x);
	if (is_from_another_site(x))
		respond_problem(x, MHD_HTTP_FORBIDDEN,
				"requests from another origin are refused: Origin must be https:// "
				"and the header Host, which a proxy must pass on");
	else if (is_ambiguous(x->target))
		respond_problem(x, MHD_HTTP_BAD_REQUEST,
				"a path cannot have %%2F, and no URL %%00");
	else if (!strncmp(x->path, "/redfish", strlen("/redfish")))
		serve_redfish(x);
	else if (x->route && !route_needs_credential(x->route))
		decode_and_handle(x);
	else if (x->route && take_credential(x))
		serve_identify(x, decode_and_handle);
	else if (x->route)
		respond_problem(x, MHD_HTTP_UNAUTHORIZED,
				"send a token of `domus token create` as \"Authorization: Bearer "
				"TOKEN\", or log in");
	else if (!serve_page(x))
		refuse_path(x);
}
