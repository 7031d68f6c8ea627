/* SPDX-License-Identifier: Apache-2.0
 * Turns the answers of domus-backup-files into JSON, and passes a file's bytes on. */
#include "browse.h"

#include "base/jsonw.h"
#include "base/mem.h"
#include "base/mono.h"
#include "proto/methods.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

#define ANSWER_MAX (2 << 20)
#define DRAIN_MAX  (16 << 20) /* of a cancelled download; starting anew is quicker than more */
#define TIME_MAX_S (INT64_C(1) << 33) /* so that microseconds are exact in a double */

static bool send_all(int client, const char *data, size_t len)
{
	for (ssize_t n; len; data += n, len -= (size_t)n)
		if ((n = send(client, data, len, MSG_NOSIGNAL)) <= 0)
			return false;
	return true;
}

static void send_line(int client, struct jsonw *j)
{
	jsonw_object_end(j);
	buf_char(j->out, '\n');
	send_all(client, j->out->data, j->out->len);
}

void browse_refuse(int client, const struct err *why)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	struct jsonw j = jsonw_begin(&out);

	jsonw_object(&j);
	jsonw_kv_str(&j, "code", reply_code_text(reply_code_of_errno(why->code)));
	jsonw_kv_str(&j, "error", why->text);
	send_line(client, &j);
}

/* -EPIPE: it is no answer. */
static int read_answer(struct browser *b, struct buf *ret_text, struct err *ret_err)
{
	int status = getc(b->answers), c;

	while ((c = getc(b->answers)) > 0 && ret_text->len < ANSWER_MAX)
		buf_char(ret_text, (char)c);
	if (c)
		return err_set(ret_err, -EPIPE,
			       "libguestfs has ended unexpectedly; see this node's log");
	if (status == '0')
		return 0;
	return err_set(ret_err,
		       status == '3'   ? -ENOENT
		       : status == '4' ? -EINVAL
				       : -EIO,
		       "%s", buf_cstr(ret_text));
}

int browse_await(struct browser *b, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	return read_answer(b, &text, ret_err);
}

static int64_t number_within(const char *text, int64_t min, int64_t max)
{
	int64_t n = strtoll(text, NULL, 10);

	return MAX(min, MIN(n, max));
}

static void entry_json(char *entry, struct jsonw *j)
{
	const char *type = strsep(&entry, " "), *size = strsep(&entry, " "),
		   *time = strsep(&entry, " ");

	if (!entry)
		return;
	jsonw_object(j);
	jsonw_kv_str(j, "name", entry);
	jsonw_kv_i64(j, "size", number_within(size, 0, INT64_MAX));
	jsonw_kv_i64(j, "time_us", number_within(time, -TIME_MAX_S, TIME_MAX_S) * US_PER_S);
	jsonw_kv_str(j, "type",
		     *type == 'f'   ? "file"
		     : *type == 'd' ? "directory"
		     : *type == 'l' ? "link"
				    : "other");
	jsonw_object_end(j);
}

static void send_list(int client, char *entries)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	struct jsonw j = jsonw_begin(&out);

	jsonw_object(&j);
	jsonw_key(&j, "result");
	jsonw_array(&j);
	while (entries)
		entry_json(strsep(&entries, "/"), &j);
	jsonw_array_end(&j);
	send_line(client, &j);
}

/* -EPIPE: not all of it was taken from @b. */
static int send_file(struct browser *b, int client, int64_t size)
{
	char chunk[65536];
	int len = snprintf(chunk, sizeof(chunk), "{\"size\":%lld}\n", (long long)size);
	bool is_wanted = send_all(client, chunk, (size_t)len);

	while (size && (is_wanted || size <= DRAIN_MAX)) {
		size_t n = fread(chunk, 1, MIN((size_t)size, sizeof(chunk)), b->answers);

		if (!n)
			break;
		alarm(BROWSE_SILENCE_S);
		is_wanted = is_wanted && send_all(client, chunk, n);
		size -= (int64_t)n;
	}
	return size ? -EPIPE : 0;
}

int browse_answer(struct browser *b, const char *request, int client, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct err err;
	int r;

	alarm(BROWSE_SILENCE_S);
	send_all(b->requests, request, strlen(request) + 1);
	r = read_answer(b, &text, &err);
	if (r < 0)
		browse_refuse(client, &err);
	else if (!strncmp(request, "list ", strlen("list ")))
		send_list(client, text.data);
	else
		r = send_file(b, client, number_within(buf_cstr(&text), 0, INT64_MAX));
	return r == -EPIPE ? err_set(ret_err, -EBUSY,
				     "an interrupted request has closed this backup; try again")
			   : 0;
}
