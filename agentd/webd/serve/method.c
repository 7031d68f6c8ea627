/* SPDX-License-Identifier: Apache-2.0
 * Routes that are one call of a method. */
#include "serve.h"

#include "webd/peer.h"

#include <inttypes.h>
#include <openssl/crypto.h>

#define VIEWS_MAX 8 /* that are kept of one reply */

/* {bytes, total}. It is kept in the reply, which the cache may give to the next such request. */
static json_t *view_of(const struct exchange *x, json_t *reply)
{
	json_t *result = json_object_get(reply, "result"), *views = json_object_get(reply, "views");
	json_t *view = json_incref(json_object_get(views, x->target));
	json_auto_t *page = NULL;
	size_t total = jsonr_u64(reply, "total");

	if (view)
		return view;
	if (route_is_list(x->route) && !json_object_get(reply, "total")) {
		page = translate_list(x->route, x->values, result, &total);
		result = page;
	}
	view = json_pack("{s:o, s:I}", "bytes",
			 respond_render(x->route->member ? json_object_get(result, x->route->member)
							 : result),
			 "total", (json_int_t)total);
	if (!views)
		json_object_set_new(reply, "views", views = json_object());
	if (json_object_size(views) < VIEWS_MAX)
		json_object_set(views, x->target, view);
	return view;
}

void serve_escape(struct buf *out, const char *text)
{
	for (; *text; text++)
		buf_printf(out,
			   strchr("abcdefghijklmnopqrstuvwxyz0123456789._-", *text) ? "%c"
										    : "%%%02X",
			   (unsigned char)*text);
}

static void link_next_page(struct exchange *x, uint64_t offset)
{
	_cleanup_(buf_free) struct buf rest = { 0 };
	json_auto_t *query = exchange_query(x);
	const char *name;
	json_t *value;

	json_object_del(query, "offset");
	json_object_foreach(query, name, value) {
		buf_printf(&rest, "&%s=", name);
		serve_escape(&rest, json_string_value(value));
	}
	respond_header(x, "Link", "<%s?offset=%" PRIu64 "%s>; rel=\"next\"", x->path, offset,
		       buf_cstr(&rest));
}

void serve_result(struct exchange *x, json_t *reply)
{
	uint64_t revision = jsonr_u64(json_object_get(reply, "result"), "revision");
	uint64_t limit = jsonr_u64(x->values, "limit"),
		 next = jsonr_u64(x->values, "offset") + limit;
	json_auto_t *view = view_of(x, reply);

	respond_bytes(x, MHD_HTTP_OK, TYPE_JSON, json_object_get(view, "bytes"));
	if (revision)
		respond_header(x, "ETag", "\"%" PRIu64 "\"", revision);
	if (route_is_list(x->route))
		respond_header(x, "X-Total-Count", "%" PRIu64, jsonr_u64(view, "total"));
	if (limit && next < jsonr_u64(view, "total"))
		link_next_page(x, next);
}

/* A task's log grows without the ledger. */
void serve_method(struct exchange *x)
{
	json_t *params = serve_conditions(x, translate_params(x->route, x->values));

	if (route_only_reads(x->route) && !serve_flag(x, "current") &&
	    x->route->method != METHOD_TASK_LOG && x->route->method != METHOD_TASK_WAIT)
		exchange_read(x, x->route->method, params, serve_result);
	else
		exchange_ask(x, x->route->method, params, serve_result);
}

static void respond_with_reply(struct exchange *x, json_t *reply)
{
	json_object_del(reply, "bytes");
	json_object_del(reply, "id");
	respond_json(x, MHD_HTTP_OK, reply);
}

static void respond_with_png(struct exchange *x, json_t *reply)
{
	long len = 0;
	unsigned char *png =
		OPENSSL_hexstr2buf(jsonr_str(json_object_get(reply, "result"), "png"), &len);

	respond(x, MHD_HTTP_OK, x->route->result,
		MHD_create_response_from_buffer((size_t)len, png, MHD_RESPMEM_MUST_COPY));
	OPENSSL_free(png);
}

/* These two serve ROUTE_CALL and ROUTE_VISIT alike. */

static enum method method_of(const struct exchange *x)
{
	return x->route->kind == ROUTE_CALL ? method_parse(jsonr_str(x->values, "method"))
					    : x->route->method;
}

static json_t *params_of(const struct exchange *x)
{
	return x->route->kind == ROUTE_CALL ? json_object_get(x->values, "params") : x->values;
}

static void visit_there(struct exchange *x, json_t *reply)
{
	const char *node = jsonr_str(json_object_get(reply, "result"), "node");
	step_fn *next = x->route->kind == ROUTE_CALL              ? respond_with_reply
			: method_of(x) == METHOD_GUEST_SCREENSHOT ? respond_with_png
								  : serve_result;

	if (!*node || !strcmp(node, jsonr_str(x->server->config, "node")) || peer_has_sent(x))
		exchange_ask(x, method_of(x), json_incref(params_of(x)), next);
	else
		peer_ask(x, node, method_of(x), params_of(x), next);
}

/* Connecting to a host that is off would take seconds for each of its addresses. */
static void visit_node(struct exchange *x, json_t *reply)
{
	const json_t *node = json_object_get(reply, "result");
	const char *name = jsonr_str(node, "name"), *state = jsonr_str(node, "state");
	json_auto_t *params = translate_params(x->route, x->values);

	if (!strcmp(name, jsonr_str(x->server->config, "node")))
		exchange_ask(x, x->route->method, json_incref(params), serve_result);
	else if (!strcmp(state, "lost") || !strcmp(state, "fenced"))
		respond_problem(x, MHD_HTTP_BAD_GATEWAY, "%s is %s, and cannot be asked", name,
				state);
	else
		peer_ask(x, name, x->route->method, params, serve_result);
}

void serve_visit(struct exchange *x)
{
	json_t *node = json_object_get(x->values, "node");

	if (node)
		exchange_read(x, METHOD_NODE_SHOW, json_pack("{s:O}", "node", node), visit_node);
	else
		exchange_read(x, METHOD_GUEST_SHOW,
			      json_pack("{s:s}", "name", jsonr_str(params_of(x), "name")),
			      visit_there);
}

/* Only routes choose the words of a command. */
void serve_call(struct exchange *x)
{
	enum method method = method_of(x);

	if (method == METHOD_INVALID || method == METHOD_COMMAND_RUN ||
	    method == METHOD_COMMAND_READ || method == METHOD_UPLOAD_WRITE ||
	    method == METHOD_BACKUP_FILES || method == METHOD_BACKUP_DOWNLOAD)
		respond_problem(x, MHD_HTTP_BAD_REQUEST, "no method \"%s\" can be called here",
				jsonr_str(x->values, "method"));
	else if (method == METHOD_GUEST_SCREENSHOT || method == METHOD_GUEST_SEND_KEY)
		serve_visit(x);
	else
		exchange_ask(x, method, json_incref(params_of(x)), respond_with_reply);
}
