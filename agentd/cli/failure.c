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

void failure_print(const struct failure *f)
{
	json_auto_t *object = NULL;

	if (f->has_result || f->code == REPLY_OK)
		return;
	object = json_pack("{s:{s:s, s:o?}}", "error", "code", reply_code_text(f->code), "message",
			   json_string(f->message.data));
	json_dumpf(object, f->out, JSON_SORT_KEYS | JSON_ENSURE_ASCII);
	fputc('\n', f->out);
}
