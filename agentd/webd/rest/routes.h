/* SPDX-License-Identifier: Apache-2.0
 * The routes of the HTTPS API with their parameters; route_list.h has the rows. All data is static. */
#ifndef DOMUS_REST_ROUTES_H
#define DOMUS_REST_ROUTES_H

#include "base/buf.h"
#include "proto/methods.h"

#include <jansson.h>

#define ROUTE_PREFIX     "/api/v1"
#define SESSION_COOKIE   "__Host-domus"
#define ROUTE_PARAMS_MAX 32

enum route_kind {
	ROUTE_METHOD,  /* calls `method`, with that method's parameters */
	ROUTE_COMMAND, /* runs `command`, whose main request is `method` */
	ROUTE_VISIT,   /* as ROUTE_METHOD, on the path's node or on the guest's */
	ROUTE_BROWSE,  /* as ROUTE_METHOD; the result comes by a socket */
	ROUTE_CALL,
	ROUTE_EVENTS,
	ROUTE_CONSOLE,
	ROUTE_UPLOAD,
	ROUTE_LOGIN,
	ROUTE_LOGOUT,
	ROUTE_METRICS,
	ROUTE_DESCRIPTION,
	ROUTE_KIND_MAX
};

/* Up to VALUE_OBJECT_OR_TEXT as in ctl/params.h. */
enum value_type {
	VALUE_NAME,
	VALUE_NODE,
	VALUE_TEXT,
	VALUE_NUMBER,
	VALUE_BOOL,
	VALUE_OBJECT,
	VALUE_OBJECT_OR_TEXT,
	VALUE_SIZE,     /* a text as 10G */
	VALUE_PATTERN,  /* of the shell */
	VALUE_NAMES,    /* a list */
	VALUE_SETTINGS, /* an object that becomes KEY=VALUE... */
	VALUE_FILE,     /* a file's content; the command gets its name */
	VALUE_FILES,    /* {path: content}; the command gets their directory */
	VALUE_TYPE_MAX
};

/* What becomes of a parameter. */
enum param_use {
	USE_METHOD,   /* it goes to the method */
	USE_ARGUMENT, /* these four go to the command */
	USE_SUFFIX,   /* after the argument before it, and `separator` */
	USE_OPTION,
	USE_WORD,   /* no parameter: its name is an argument */
	USE_FILTER, /* of a list, by the member of this name */
	USE_SERVER,
};

struct route_param {
	const char *name; /* NULL ends a table */
	enum value_type type;
	enum param_use use;
	bool required;
	char separator;
	uint64_t min, max; /* of a number */
	const char *help;  /* "": the option's, or none */
};

struct route {
	enum route_kind kind;
	enum method method;
	const char *verb, *path;
	const char *command;      /* the subcommand of domus that does the same; NULL: none does */
	const char *result;       /* a type of openapi/schemas.json, or a media type */
	const char *id, *summary; /* NULL: those of @command */
	const struct route_param *own; /* may be NULL */
	const char *body;              /* the parameter that is the whole body, or NULL */
	const char *member;            /* the only member of the result that is sent, or NULL */
	const char *
		list; /* the key for the list that a writing @command prints; NULL: it is dropped */
	const char *plan, *plan_result; /* the subcommand for ?plan=true, or NULL */
	const char *task,
		*task_if; /* its kind, if @command is a task; perhaps only with that flag */
	bool waits;       /* @command takes --no-wait */
};

extern const struct route routes[];
extern const size_t n_routes;

/*
 * The route for a request, with the path's parameters added to @params as texts. NULL: there is
 * none, and @allowed gets the verbs that this path has, separated by commas.
 */
const struct route *route_find(const char *verb, const char *path, json_t *params,
			       struct buf *allowed);
/* @params may be NULL, and may get some also if @path does not match. */
bool route_matches(const char *pattern, const char *path, json_t *params);

struct route_params {
	const struct route_param *v[ROUTE_PARAMS_MAX];
	size_t n;
};
struct route_params route_params(const struct route *r);

enum param_place { PLACE_PATH, PLACE_QUERY, PLACE_MEMBER, PLACE_BODY };
enum param_place route_place(const struct route *r, const struct route_param *p);

bool route_only_reads(const struct route *r);
bool route_is_list(const struct route *r);
bool route_method_pages(const struct route *r); /* it takes limit and offset */
bool route_needs_credential(const struct route *r);
bool route_takes_key(const struct route *r);      /* Idempotency-Key */
bool route_takes_revision(const struct route *r); /* If-Match */

#endif
