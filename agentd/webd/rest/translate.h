/* SPDX-License-Identifier: Apache-2.0
 * Between a route and the agent. @values are those of decode_request; each JSON result is a new
 * reference. */
#ifndef DOMUS_REST_TRANSLATE_H
#define DOMUS_REST_TRANSLATE_H

#include "routes.h"

/* The parameters of the route's method. If they ask for a page, the reply has the key total. */
json_t *translate_params(const struct route *r, const json_t *values);
/* {words, files}: the words of @head, which blanks separate, and then what @values say. */
json_t *translate_command(const struct route *r, const char *head, const json_t *values);
/* The result of command.run for a subcommand with --json, as a reply of the agent. Its warnings are the key messages. */
json_t *translate_output(const json_t *ended, bool only_reads);
/* A refusal in the form of the agent's. */
json_t *translate_refusal(enum reply_code code, const char *text);
/* The body that the route /call has answered, as the agent's reply. NULL: it is neither that nor a problem. */
json_t *translate_answer(const char *body, size_t len);

bool translate_matches(const struct route *r, const json_t *values, const json_t *member);
/* The wanted page of the members that match, and how many match in all. */
json_t *translate_list(const struct route *r, const json_t *values, const json_t *list,
		       size_t *ret_total);

#endif
