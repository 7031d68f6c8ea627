/* SPDX-License-Identifier: Apache-2.0
 * Uploads a stream. Each piece stays in memory until the node has it. */
#include "https.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <time.h>

#define PIECE_BYTES ((size_t)8 << 20)
#define PATIENCE_S  120 /* without progress; the node needs 30 s to give a dead connection up */
#define PAUSE_MS    1000

struct piece {
	const char *name, *data;
	uint64_t at, end, size;
	uint32_t id; /* the node refuses a piece for another sender's upload of this name */
};

static json_t *put(struct https *h, const struct piece *p, uint64_t from)
{
	_cleanup_(buf_free) struct buf target = { 0 };
	char range[96];

	buf_printf(&target, "%s?id=%" PRIu32, p->name, p->id);
	snprintf(range, sizeof(range), "Content-Range: bytes %" PRIu64 "-%" PRIu64 "/%" PRIu64,
		 from, p->end - 1, p->size);
	return https_send(h, &(struct https_request){ "PUT", "/uploads/", target.data, range,
						      p->data + (from - p->at), p->end - from });
}

/* A complete upload has no ID. It may be ours only if our last piece was under way. */
static bool is_last_of(const struct piece *p, const json_t *upload)
{
	return p->end == p->size && jsonr_u64(upload, "size") == p->size &&
	       jsonr_u64(upload, "received") == p->size;
}

static json_t *resume(struct https *h, const struct piece *p)
{
	json_auto_t *state = p->at ? https_send(h, &(struct https_request){ "GET", "/uploads/",
									    .name = p->name })
				   : NULL;
	const json_t *there = json_object_get(state, "result");
	uint64_t has = jsonr_u64(there, "received");

	/* The node then words the refusal. */
	if (there && jsonr_u64(there, "id") != p->id && !is_last_of(p, there))
		return put(h, p, p->at);
	return has < p->at || has >= p->end ? TAKE_PTR(state) : put(h, p, has);
}

static bool may_pass(const json_t *reply)
{
	enum reply_code code = reply_code_parse(jsonr_str(reply, "code"));

	return code == REPLY_NO_AGENT || code == REPLY_BUSY || code == REPLY_UNKNOWN ||
	       code == REPLY_NOT_QUORATE || jsonr_u64(reply, "status") == 408;
}

/* The pause also ends when domus has gone. */
static json_t *send_piece(struct https *h, const struct piece *p, int from)
{
	json_t *reply = put(h, p, p->at);

	for (time_t end = time(NULL) + PATIENCE_S;
	     may_pass(reply) && time(NULL) < end &&
	     poll(&(struct pollfd){ .fd = from }, 1, PAUSE_MS) == 0;) {
		json_decref(reply);
		reply = resume(h, p);
	}
	return reply;
}

json_t *https_upload(struct https *h, const char *name, uint64_t size, int from)
{
	_cleanup_(mem_freep) char *data = mem_alloc0(PIECE_BYTES);
	struct piece p = { name, data, .size = size };
	json_t *reply = NULL;
	ssize_t n;

	if (getrandom(&p.id, sizeof(p.id), 0) < 0)
		return translate_refusal(REPLY_FAILED, strerror(errno));
	p.id |= 1;
	while (p.end < size && jsonr_u64(json_object_get(reply, "result"), "received") == p.end &&
	       (n = recv(from, data, MIN(PIECE_BYTES, size - p.end), MSG_WAITALL)) > 0) {
		p.at = p.end;
		p.end += (uint64_t)n;
		json_decref(reply);
		reply = send_piece(h, &p, from);
	}
	return reply ?: translate_refusal(REPLY_FAILED, "the upload was interrupted");
}
