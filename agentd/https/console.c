/* SPDX-License-Identifier: Apache-2.0
 * A console's WebSocket. Debian 12's libcurl has none, so it gives only the TLS connection. */
#include "https.h"

#include <errno.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <wslay/wslay.h>

#define ANSWER_MS  30000
#define ANSWER_MAX 8192
#define HEAD_END   "\r\n\r\n"

struct relay {
	CURL *curl;
	struct buf pending; /* for domus */
	size_t sent;
	bool is_data; /* the frame that is arriving */
};

static int socket_of(CURL *curl)
{
	curl_socket_t fd = -1;

	curl_easy_getinfo(curl, CURLINFO_ACTIVESOCKET, &fd);
	return fd;
}

/* Byte by byte, since frames may follow. It also stops at an error. */
static void read_until(CURL *curl, const char *end, struct buf *out)
{
	while (out->len < ANSWER_MAX && !strstr(buf_cstr(out), end)) {
		size_t n = 0;
		char byte;
		CURLcode code = curl_easy_recv(curl, &byte, 1, &n);

		if (n)
			buf_char(out, byte);
		else if (code != CURLE_AGAIN ||
			 poll(&(struct pollfd){ socket_of(curl), POLLIN, 0 }, 1, ANSWER_MS) <= 0)
			return;
	}
}

json_t *https_console_open(struct https *h, CURL *curl, const char *ticket)
{
	_cleanup_(buf_free) struct buf request = { 0 }, head = { 0 }, body = { 0 };
	unsigned char random[16], key[32];
	CURLcode code;

	RAND_bytes(random, sizeof(random));
	EVP_EncodeBlock(key, random, sizeof(random));
	buf_printf(&request,
		   "GET " ROUTE_PREFIX
		   "/console?ticket=%s HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\nUpgrade: "
		   "websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s" HEAD_END,
		   ticket, basename(h->url), key);
	https_prepare(h, curl, "", "");
	curl_easy_setopt(curl, CURLOPT_CONNECT_ONLY, 1L);
	code = curl_easy_perform(curl)
		       ?: curl_easy_send(curl, request.data, request.len, &(size_t){ 0 });
	if (code)
		return https_failure(h, code);
	read_until(curl, HEAD_END, &head);
	if (!strncmp(buf_cstr(&head), "HTTP/1.1 101 ", 13))
		return NULL;
	read_until(curl, "\n", &body);
	return translate_answer(buf_cstr(&body), body.len)
		       ?: https_failure(h, CURLE_WEIRD_SERVER_REPLY);
}

static ssize_t for_wslay(wslay_event_context_ptr frames, CURLcode code, size_t n)
{
	wslay_event_set_error(frames, code == CURLE_AGAIN ? WSLAY_ERR_WOULDBLOCK
							  : WSLAY_ERR_CALLBACK_FAILURE);
	return code || !n ? -1 : (ssize_t)n;
}

static ssize_t receive(wslay_event_context_ptr frames, uint8_t *ret, size_t len, int flags,
		       void *ctx)
{
	struct relay *r = ctx;
	size_t n = 0;
	CURLcode code = r->pending.len ? CURLE_AGAIN : curl_easy_recv(r->curl, ret, len, &n);

	(void)flags;
	return for_wslay(frames, code, n);
}

static ssize_t transmit(wslay_event_context_ptr frames, const uint8_t *data, size_t len, int flags,
			void *ctx)
{
	size_t n = 0;
	CURLcode code = curl_easy_send(((struct relay *)ctx)->curl, data, len, &n);

	(void)flags;
	return for_wslay(frames, code, n);
}

static int make_mask(wslay_event_context_ptr frames, uint8_t *ret, size_t len, void *ctx)
{
	(void)frames, (void)ctx;
	return RAND_bytes(ret, (int)len) == 1 ? 0 : -1;
}

static void begin_frame(wslay_event_context_ptr frames,
			const struct wslay_event_on_frame_recv_start_arg *frame, void *ctx)
{
	(void)frames;
	((struct relay *)ctx)->is_data = !wslay_is_ctrl_frame(frame->opcode);
}

static void take_chunk(wslay_event_context_ptr frames,
		       const struct wslay_event_on_frame_recv_chunk_arg *chunk, void *ctx)
{
	struct relay *r = ctx;

	(void)frames;
	if (r->is_data)
		buf_add(&r->pending, chunk->data, chunk->data_length);
}

/* Waits for either side, and serves domus's. False: that has ended. */
static bool serve_domus(struct relay *r, wslay_event_context_ptr frames, int fd)
{
	bool sends = wslay_event_want_write(frames), holds = r->pending.len;
	struct pollfd fds[] = { { fd, (short)((sends ? 0 : POLLIN) | (holds ? POLLOUT : 0)), 0 },
				{ socket_of(r->curl),
				  (short)((holds ? 0 : POLLIN) | (sends ? POLLOUT : 0)), 0 } };
	uint8_t chunk[16384];
	ssize_t n;

	poll(fds, ARRAY_SIZE(fds), -1);
	n = holds ? send(fd, r->pending.data + r->sent, r->pending.len - r->sent, MSG_DONTWAIT) : 0;
	r->sent += n > 0 ? (size_t)n : 0;
	if (r->sent == r->pending.len)
		r->sent = r->pending.len = 0;
	if (!(fds[0].revents & ~POLLOUT))
		return true;
	n = recv(fd, chunk, sizeof(chunk), 0);
	return n > 0 &&
	       wslay_event_queue_msg(frames, &(struct wslay_event_msg){ WSLAY_BINARY_FRAME, chunk,
									(size_t)n }) == 0;
}

bool https_console_relay(CURL *curl, int fd)
{
	static const struct wslay_event_callbacks callbacks = { receive, transmit, make_mask,
								begin_frame,
								.on_frame_recv_chunk_callback =
									take_chunk };
	struct relay r = { .curl = curl };
	wslay_event_context_ptr frames;
	bool is_wanted = true, is_orderly;

	if (wslay_event_context_client_init(&frames, &callbacks, &r) < 0)
		return false;
	wslay_event_config_set_no_buffering(frames, 1);
	while (is_wanted && wslay_event_recv(frames) == 0 && wslay_event_send(frames) == 0 &&
	       (r.pending.len || wslay_event_want_read(frames)))
		is_wanted = serve_domus(&r, frames, fd);
	is_orderly = !is_wanted || wslay_event_get_close_received(frames);
	wslay_event_context_free(frames);
	buf_free(&r.pending);
	return is_orderly;
}
