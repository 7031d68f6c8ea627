/* SPDX-License-Identifier: Apache-2.0
 * The table of routes, and what follows from a row. */
#include "routes.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

#define PARAM(name, type, use, required, separator, ...) \
	{ name, type, use, required, separator, 0, INT64_MAX, "" __VA_ARGS__ }

/* How route_list.h writes a row. The last argument of a parameter, its help, is optional. */
#define TAKES(...)               .own = ((const struct route_param[]){ __VA_ARGS__, { 0 } })
#define ARG(type, name, ...)     PARAM(#name, VALUE_##type, USE_ARGUMENT, true, 0, __VA_ARGS__)
#define MAY_ARG(type, name, ...) PARAM(#name, VALUE_##type, USE_ARGUMENT, false, 0, __VA_ARGS__)
#define OPTION(type, name, ...)  PARAM(#name, VALUE_##type, USE_OPTION, false, 0, __VA_ARGS__)
#define OWN(type, name, required, ...) \
	PARAM(#name, VALUE_##type, USE_SERVER, required, 0, __VA_ARGS__)
#define FLAG(name) OPTION(BOOL, name)
#define WORD(text) PARAM(text, VALUE_NAME, USE_WORD, false, 0)
#define FILTER(name) \
	PARAM(#name, VALUE_PATTERN, USE_FILTER, false, 0, "only those whose " #name " matches")
#define NAMED(id_, summary_)  .id = (id_), .summary = (summary_)
#define PLAN(command, result) .plan = (command), .plan_result = (result)
#define WAITS                 .waits = true

/* Those that several routes have. */
#define A_GUEST    ARG(NAME, name, "of the guest")
#define A_NODE     ARG(NODE, node)
#define A_TEMPLATE ARG(NAME, template)
#define A_VOLUME ARG(NAME, pool), PARAM("name", VALUE_NAME, USE_SUFFIX, true, '/', "of the volume")
#define VERSION  PARAM("version", VALUE_NUMBER, USE_SUFFIX, false, '@')
#define SNAPSHOT ARG(NAME, snapshot)
#define NEW_NAME ARG(NAME, to, "the new name")
#define NEW_POOL OPTION(NAME, pool, "for new volumes")
#define FORMAT   OPTION(NAME, format, "raw or qcow2")
#define REPOSITORY(name) OPTION(NAME, name, "a repository")
#define CHANGES          FLAG(later), FLAG(force)
#define DEFINITION       ARG(OBJECT, definition, "see domus-guest(5)")
#define SETTINGS         ARG(SETTINGS, settings, "keys of domus-guest(5)")
#define MAY_SETTINGS     MAY_ARG(SETTINGS, settings, "keys of domus-guest(5)")
#define FACTS            ARG(SETTINGS, facts, "null removes one")
#define RULES            ARG(FILE, rules, "see domus-rules(5)")
#define SITE             ARG(FILES, files, "see domus-site(5); an image is /uploads/NAME")

#define ROUTE(kind, verb, path, command, method, type, ...) \
	{ ROUTE_##kind, METHOD_##method, #verb, path, command, .result = (type), __VA_ARGS__ },
const struct route routes[] = {
#include "route_list.h"
};
const size_t n_routes = ARRAY_SIZE(routes);

static const struct route_param
	plan = OWN(BOOL, plan, false, "answer with its plan, and change nothing"),
	limit = { "limit",  VALUE_NUMBER,     USE_SERVER,
		  .min = 1, .max = INT32_MAX, .help = "at most so many" },
	offset = OWN(NUMBER, offset, false, "leave out the first so many"),
	current = PARAM("current", VALUE_BOOL, USE_METHOD, false, 0,
			"fail unless a majority confirms that the answer is up to date");

#define REQUIRED(type, name, field, min, max) \
	{ name, VALUE_##type, USE_METHOD, true, 0, min, max, "" }
#define OPTIONAL(type, name, field, min, max) \
	{ name, VALUE_##type, USE_METHOD, false, 0, min, max, "" }
#include "proto/method_params.h"
#define METHOD(kind, handler, name, role, help, ...) \
	[METHOD_##kind] = (const struct route_param[]){ __VA_ARGS__ __VA_OPT__(, ){ 0 } },
static const struct route_param *const of_methods[METHOD_MAX] = {
#include "proto/method_list.h"
};

bool route_matches(const char *pattern, const char *path, json_t *params)
{
	while (*pattern && *path) {
		size_t name_len, len;

		if (*pattern != '{') {
			if (*pattern++ != *path++)
				return false;
			continue;
		}
		name_len = strcspn(++pattern, "}");
		len = strcspn(path, "/");
		if (!len)
			return false;
		if (params)
			json_object_setn_new(params, pattern, name_len,
					     json_stringn(path, len) ?: json_string(""));
		pattern += name_len + 1;
		path += len;
	}
	return !*pattern && !*path;
}

const struct route *route_find(const char *verb, const char *path, json_t *params,
			       struct buf *allowed)
{
	if (!strncmp(path, ROUTE_PREFIX, strlen(ROUTE_PREFIX)))
		path += strlen(ROUTE_PREFIX);
	else if (strcmp(path, "/metrics") != 0)
		return NULL;
	for (const struct route *r = routes; r < routes + n_routes; r++) {
		if (!route_matches(r->path, path, NULL))
			continue;
		if (!strcmp(r->verb, verb) && route_matches(r->path, path, params))
			return r;
		buf_printf(allowed, "%s%s", allowed->len ? ", " : "", r->verb);
	}
	return NULL;
}

static void add(struct route_params *all, const struct route_param *p)
{
	if (all->n == ROUTE_PARAMS_MAX)
		abort();
	all->v[all->n++] = p;
}

static bool is_header(const struct route_param *p)
{
	return !strcmp(p->name, "idempotency_key") || !strcmp(p->name, "if_revision");
}

static bool is_paging(const struct route_param *p)
{
	return !strcmp(p->name, limit.name) || !strcmp(p->name, offset.name);
}

bool route_method_pages(const struct route *r)
{
	for (const struct route_param *p = of_methods[r->method]; p->name; p++)
		if (is_paging(p))
			return true;
	return false;
}

struct route_params route_params(const struct route *r)
{
	bool calls = r->kind == ROUTE_METHOD || r->kind == ROUTE_VISIT || r->kind == ROUTE_BROWSE ||
		     r->kind == ROUTE_LOGIN;
	struct route_params all = { 0 };

	for (const struct route_param *p = of_methods[r->method]; calls && p->name; p++)
		if (!is_header(p) && !is_paging(p))
			add(&all, p);
	for (const struct route_param *p = r->own; p && p->name; p++)
		if (p->use != USE_WORD)
			add(&all, p);
	if (calls && route_only_reads(r))
		add(&all, &current);
	if (route_is_list(r)) {
		add(&all, &limit);
		add(&all, &offset);
	}
	if (r->plan)
		add(&all, &plan);
	return all;
}

enum param_place route_place(const struct route *r, const struct route_param *p)
{
	size_t len = strlen(p->name);

	for (const char *at = r->path; (at = strchr(at, '{')); at++)
		if (!strncmp(at + 1, p->name, len) && at[len + 1] == '}')
			return PLACE_PATH;
	if (r->kind == ROUTE_UPLOAD)
		return PLACE_QUERY;
	if (r->body)
		return strcmp(r->body, p->name) != 0 ? PLACE_QUERY : PLACE_BODY;
	return p == &plan || !strcmp(r->verb, "GET") || !strcmp(r->verb, "DELETE") ? PLACE_QUERY
										   : PLACE_MEMBER;
}

bool route_only_reads(const struct route *r)
{
	return method_role(r->method) == ROLE_READ && r->kind != ROUTE_CALL;
}

bool route_is_list(const struct route *r)
{
	return r->result && *r->result == '[' && !strcmp(r->verb, "GET");
}

bool route_needs_credential(const struct route *r)
{
	return method_role(r->method) != ROLE_NONE;
}

static bool method_takes(enum method method, const char *name)
{
	for (const struct route_param *p = of_methods[method]; p->name; p++)
		if (!strcmp(p->name, name))
			return true;
	return false;
}

bool route_takes_key(const struct route *r)
{
	return r->task || method_takes(r->method, "idempotency_key");
}

/* Of the tasks, only a deletion is about a guest that exists and has that option. */
bool route_takes_revision(const struct route *r)
{
	return strstr(r->path, "/guests/{name}") && method_takes(r->method, "if_revision") &&
	       (!r->task || r->task_if);
}
