/* SPDX-License-Identifier: Apache-2.0
 * Errors as JSON. */
#include "failure.h"

#include "base/mem.h"

#include <jansson.h>

#define MESSAGE_MAX 16384

void failure_add(struct failure *f, enum reply_code code, const char *line)
{
	if (!f || code == REPLY_OK || f->message.len > MESSAGE_MAX)
		return;
	f->code = f->code ?: code;
	buf_printf(&f->message, "%s%s", f->message.len ? "\n" : "", line);
}

void failure_note_result(struct failure *f, const FILE *out)
{
	if (f && f->out == out)
		f->has_result = true;
}

void failure_out(const struct failure *f, struct buf *out)
{
	_cleanup_(mem_freep) char *text = NULL;
	json_auto_t *object = NULL;

	if (f->has_result || f->code == REPLY_OK)
		return;
	object = json_pack("{s:{s:s, s:o?, s:s*}}", "error", "code", reply_code_text(f->code),
			   "message", json_string(f->message.data), "request",
			   f->request[0] ? f->request : NULL);
	text = json_dumps(object, JSON_SORT_KEYS | JSON_ENSURE_ASCII);
	buf_printf(out, "%s\n", text ?: "");
}

void failure_print(const struct failure *f)
{
	_cleanup_(buf_free) struct buf line = { 0 };

	failure_out(f, &line);
	fputs(buf_cstr(&line), f->out);
}

void failure_print_interrupted(struct failure *f)
{
	if (!f)
		return;
	if (f->code == REPLY_OK)
		failure_add(f, REPLY_UNKNOWN, "interrupted; see `domus task list` for the outcome");
	failure_print(f);
	fflush(f->out);
	f->has_result = true;
}
