/* SPDX-License-Identifier: Apache-2.0
 * The local API: its methods, limits, reply codes and their exit codes. Shared by the agent and by its
 * clients. domus-api(7) describes requests, replies and records. */
#ifndef DOMUS_PROTO_METHODS_H
#define DOMUS_PROTO_METHODS_H

#include "base/table.h"

#include <stddef.h>

#define DOMUS_VERSION "0.2.0"	/* of all programs; agents tell it to each other */

/* Limits on what a client may send. */
#define PROTO_REQUEST_MAX    ((size_t)128 * 1024)	/* bytes of a request's JSON text */
#define PROTO_PARAMS_MAX     20			/* of one method */
#define PROTO_DEPTH_MAX	     16			/* nested objects and arrays */
#define PROTO_CONNECTIONS    64			/* of root, and as many of all others together; tasks are not counted */
#define PROTO_UNDER_WAY	     16			/* unanswered requests of one connection */
#define PROTO_RATE_PER_S     500		/* requests of one connection */
#define PROTO_CHUNK_MAX	     (60 * 1024)	/* bytes of one message of a reply */
#define PROTO_REPLY_MAX	     ((size_t)16 * 1024 * 1024)
#define PROTO_SERVICE	     "domus"
#define PROTO_SUFFIX_MAX     32
#define PROTO_GROUP	     "domus"		/* its members have ROLE_HOSTS */
#define PROTO_TOKEN_PREFIX   "domus_"
#define PROTO_PER_ACCOUNT    16			/* connections to the stream socket */
#define PROTO_WEB_CONNECTIONS 192		/* of domus-webd, beside those of all others */
#define PROTO_ORDER_MS	     30000		/* then an order's outcome is "unknown" */
#define PROTO_CURRENT_MS     5000		/* then a read with `current` is refused */
#define PROTO_WAIT_MAX_MS    60000		/* of events.wait */
#define PROTO_PAGE_GUESTS    50			/* in one reply of guest.page */
#define PROTO_POINTS_MAX     1600		/* of one series of the history */
#define PROTO_EVENTS_MAX     200		/* in one reply */
#define PROTO_EXPORT_PART    (1024 * 1024)	/* bytes in one reply, as twice as many digits */
#define PROTO_IMPORT_PART    (48 * 1024)	/* bytes in one request, that a client should send */
#define PROTO_LOG_PART	     ((size_t)24 * 1024)	/* bytes in one reply of task.log */

/* Between an agent and the process of its task. */
#define PROTO_TASK_OPTION    "--task"
#define PROTO_WATCH_OPTION   "--watch"		/* daemon/observer runs domus so */
#define PROTO_PART_LOGS	     "/jobs"		/* below the logs of other tasks */
#define PROTO_PART_UNKNOWN   "?"		/* begins the result of a job's part whose fate is not known */
#define PROTO_UPLOADS	     "/uploads"		/* where a caller of domus-webd finds its uploads */
#define PROTO_LOG_SUFFIX     ".log"		/* after the task's id */

/* METHOD_STATUS and so on: method_list.h says what each does. */
#define METHOD(kind, ...) METHOD_##kind,
enum method {
#include "proto/method_list.h"
	METHOD_MAX,
	METHOD_INVALID = -1
};
#undef METHOD
TABLE_DECLARE(method, enum method);

/* What a caller may do; a higher one includes the lower. */
enum role {
	ROLE_NONE,	/* of a method: it is for domus-webd alone */
	ROLE_OWN,	/* of methods only: any user may change this for itself */
	ROLE_READ,	/* a viewer; a method with this role changes nothing */
	ROLE_USE,
	ROLE_OPERATE,
	ROLE_HOSTS,	/* the group domus: an operator who may also take hosts out and switch protection off */
	ROLE_ADMIN,
	ROLE_ROOT,
	ROLE_MAX,
	ROLE_INVALID = -1
};
TABLE_DECLARE(role, enum role);

/* What a method asks of its caller; ROLE_ROOT for what is no method. */
enum role method_role(enum method m);

/* What it does and gives, and the names of its parameters; those that may be left out end with "?". NULL ends them. */
const char *method_help(enum method m);
const char *const *method_params(enum method m);

/* Why there is no result. Codes and exit codes are stable: scripts rely on them. */
enum reply_code {
	REPLY_OK,
	REPLY_FAILED,		/* anything that has no code of its own */
	REPLY_BAD_REQUEST,	/* malformed: usage */
	REPLY_NOT_FOUND,
	REPLY_EXISTS,
	REPLY_REFUSED,		/* makes no sense in this state */
	REPLY_BUSY,
	REPLY_NOT_QUORATE,	/* this node cannot reach the majority, or has not caught up */
	REPLY_UNKNOWN,		/* timed out: it may still happen */
	REPLY_NO_AGENT,		/* made by the client: nobody answers here */
	REPLY_DENIED,
	REPLY_CHANGED,		/* the guest does not have the revision if_revision */
	REPLY_KEY_REUSED,	/* the idempotency key is a different request's */
	REPLY_CODE_MAX,
	REPLY_CODE_INVALID = -1
};
TABLE_DECLARE(reply_code, enum reply_code);

int reply_exit_code(enum reply_code code);		/* of the program `domus` */
enum reply_code reply_code_of_exit(int exit_code);
enum reply_code reply_code_of_errno(int err);		/* a negative errno, or 0 */

/*
 * The libqb service's name for a suffix (NULL or "": none), in @ret. Returns 0, or -EINVAL when
 * the suffix has other characters than [A-Za-z0-9._-] or is too long.
 */
#define PROTO_SERVICE_SIZE (sizeof(PROTO_SERVICE) + 1 + PROTO_SUFFIX_MAX)
int proto_service_name(const char *suffix, char ret[static PROTO_SERVICE_SIZE]);
/* The abstract address of that service's stream socket. Returns its length. */
struct sockaddr_un;
unsigned int proto_stream_address(const char *service, struct sockaddr_un *ret);

/*
 * Whether a JSON text nests at most PROTO_DEPTH_MAX deep. Looks at brackets outside of strings
 * only: the parser judges the rest, after this has bounded its recursion.
 */
bool proto_depth_ok(const char *text, size_t len);

#endif
