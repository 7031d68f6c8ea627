/* SPDX-License-Identifier: Apache-2.0
 * A WebSocket holds one chunk in each direction: a side that does not read stops the other. */
#include "websocket.h"

#include "respond.h"

#include "base/mem.h"

#include <openssl/evp.h>
#include <sys/param.h>
#include <unistd.h>
#include <wslay/wslay.h>

#define MAGIC       "258EAFA5-E914-47DA-95CA-C5AB0DC85B11" /* RFC 6455, 1.3 */
#define KEY_LEN     24
#define CHUNK_BYTES 65536
#define PONGS_MAX   256             /* with more messages waiting, nothing is read */
#define PING_US     (20 * US_PER_S) /* proxies end a silent connection */

struct websocket {
	struct exchange *exchange;
	struct MHD_UpgradeResponseHandle *upgrade; /* NULL: not yet open */
	wslay_event_context_ptr frames;            /* NULL: it forwards */
	struct watch client, other;
	struct buf early, to_client, to_other;
	struct env_timer *ping;
	env_fn *drained;
	bool is_data; /* the frame that is arriving */
	bool finishes;
};

bool websocket_is_wanted(const struct exchange *x)
{
	return header_has(exchange_header(x, "Upgrade"), "websocket");
}

bool websocket_check(struct exchange *x)
{
	if (websocket_is_wanted(x) &&
	    header_has(exchange_header(x, "Sec-WebSocket-Version"), "13") &&
	    strlen(exchange_header(x, "Sec-WebSocket-Key") ?: "") == KEY_LEN)
		return true;
	respond_problem(x, MHD_HTTP_UPGRADE_REQUIRED,
			"this needs a WebSocket of version 13; a proxy must pass the headers "
			"Upgrade and Connection");
	return false;
}

/* As read. The library may have read past the request. */
static ssize_t read_client(struct websocket *w, void *ret, size_t len)
{
	if (!w->early.len)
		return read(w->client.fd, ret, len);
	len = MIN(len, w->early.len);
	memcpy(ret, w->early.data, len);
	pending_drop(&w->early, len);
	return (ssize_t)len;
}

static ssize_t for_wslay(struct websocket *w, ssize_t n)
{
	if (n <= 0)
		wslay_event_set_error(w->frames, n < 0 && errno == EAGAIN
							 ? WSLAY_ERR_WOULDBLOCK
							 : WSLAY_ERR_CALLBACK_FAILURE);
	return n > 0 ? n : -1;
}

static ssize_t receive(wslay_event_context_ptr frames, uint8_t *ret, size_t len, int flags,
		       void *ctx)
{
	struct websocket *w = ctx;

	(void)flags;
	if (!watch_flush(&w->other, &w->to_other))
		buf_free(&w->to_other);
	errno = EAGAIN;
	return for_wslay(w, w->to_other.len || wslay_event_get_queued_msg_count(frames) > PONGS_MAX
				    ? -1
				    : read_client(w, ret, len));
}

static ssize_t transmit(wslay_event_context_ptr frames, const uint8_t *data, size_t len, int flags,
			void *ctx)
{
	struct websocket *w = ctx;

	(void)frames, (void)flags;
	return for_wslay(w, send(w->client.fd, data, len, MSG_NOSIGNAL));
}

static void begin_frame(wslay_event_context_ptr frames,
			const struct wslay_event_on_frame_recv_start_arg *frame, void *ctx)
{
	(void)frames;
	((struct websocket *)ctx)->is_data = !wslay_is_ctrl_frame(frame->opcode);
}

static void take_chunk(wslay_event_context_ptr frames,
		       const struct wslay_event_on_frame_recv_chunk_arg *chunk, void *ctx)
{
	struct websocket *w = ctx;

	(void)frames;
	if (w->is_data && w->other.fn)
		buf_add(&w->to_other, chunk->data, chunk->data_length);
}

static void queue(struct websocket *w, uint8_t opcode, const void *data, size_t len)
{
	wslay_event_queue_msg(w->frames, &(struct wslay_event_msg){ opcode, data, len });
}

/* False: there is nothing more to send now. */
static bool refill(struct websocket *w)
{
	char chunk[CHUNK_BYTES];
	ssize_t n;

	if (w->finishes)
		return wslay_event_queue_close(w->frames, WSLAY_CODE_NORMAL_CLOSURE, NULL, 0) == 0;
	if (w->drained) {
		w->drained(w->exchange);
		return !websocket_is_drained(w);
	}
	n = read(w->other.fd, chunk, sizeof(chunk));
	if (n > 0)
		queue(w, WSLAY_BINARY_FRAME, chunk, (size_t)n);
	w->finishes = !n || (n < 0 && errno != EAGAIN);
	return n > 0 || w->finishes;
}

/* These two end when the client's socket is full. False: the WebSocket is over. */

static bool move_frames(struct websocket *w)
{
	do {
		if (wslay_event_recv(w->frames) < 0 || wslay_event_send(w->frames) < 0 ||
		    wslay_event_get_close_sent(w->frames))
			return false;
	} while (websocket_is_drained(w) && refill(w));
	return true;
}

static bool move_bytes(struct websocket *w, const struct watch *to, struct buf *pending)
{
	char chunk[CHUNK_BYTES];
	ssize_t n;

	while (watch_flush(to, pending)) {
		if (pending->len)
			return true;
		n = to == &w->other ? read_client(w, chunk, sizeof(chunk))
				    : read(w->other.fd, chunk, sizeof(chunk));
		if (n <= 0)
			return n < 0 && errno == EAGAIN;
		buf_add(pending, chunk, (size_t)n);
	}
	return false;
}

static void pump(void *ctx)
{
	struct websocket *w = ctx;

	if (w->upgrade && !(w->frames ? move_frames(w)
				      : move_bytes(w, &w->client, &w->to_client) &&
						move_bytes(w, &w->other, &w->to_other)))
		exchange_abandon(w->exchange);
}

static void pump_soon(struct websocket *w)
{
	if (w->upgrade)
		watch_again(w->exchange->server->poller, &w->client);
}

static void ping(void *ctx)
{
	struct websocket *w = ctx;

	if (websocket_is_drained(w))
		queue(w, WSLAY_PING, "", 0);
	pump_soon(w);
	env_timer(&w->exchange->server->env, &w->ping, PING_US, ping, w);
}

static void upgraded(void *ctx, struct MHD_Connection *http, void *state, const char *early,
		     size_t len, MHD_socket fd, struct MHD_UpgradeResponseHandle *upgrade)
{
	struct exchange *x = state;
	struct websocket *w = ctx;

	(void)http;
	if (!x->connection) { /* then @w is freed */
		MHD_upgrade_action(upgrade, MHD_UPGRADE_ACTION_CLOSE);
		return;
	}
	w->upgrade = upgrade;
	if (len)
		buf_add(&w->early, early, len);
	watch_start(x->server->poller, &w->client, fd, pump, w);
}

static struct websocket *shake_hands(struct exchange *x)
{
	struct websocket *w = mem_dup(&(struct websocket){ .exchange = x }, sizeof(*w));
	unsigned char sum[EVP_MAX_MD_SIZE], accept[2 * EVP_MAX_MD_SIZE];
	char key[KEY_LEN + sizeof(MAGIC)];
	unsigned len = 0;

	snprintf(key, sizeof(key), "%s" MAGIC, exchange_header(x, "Sec-WebSocket-Key"));
	EVP_Digest(key, strlen(key), sum, &len, EVP_sha1(), NULL);
	EVP_EncodeBlock(accept, sum, (int)len);
	respond_stream(x, MHD_HTTP_SWITCHING_PROTOCOLS, NULL,
		       MHD_create_response_for_upgrade(upgraded, w));
	respond_header(x, "Upgrade", "websocket");
	respond_header(x, "Sec-WebSocket-Accept", "%s", accept);
	if (header_has(exchange_header(x, "Sec-WebSocket-Protocol"), "binary"))
		respond_header(x, "Sec-WebSocket-Protocol", "binary");
	return w;
}

struct websocket *websocket_accept(struct exchange *x, env_fn *drained)
{
	static const struct wslay_event_callbacks callbacks = { .recv_callback = receive,
								.send_callback = transmit,
								.on_frame_recv_start_callback =
									begin_frame,
								.on_frame_recv_chunk_callback =
									take_chunk };
	struct websocket *w = shake_hands(x);

	if (wslay_event_context_server_init(&w->frames, &callbacks, w) < 0)
		abort();
	wslay_event_config_set_no_buffering(w->frames, 1);
	w->drained = drained;
	env_timer(&x->server->env, &w->ping, PING_US, ping, w);
	return w;
}

static struct websocket *attach(struct websocket *w, int fd)
{
	watch_start(w->exchange->server->poller, &w->other, fd, pump, w);
	return w;
}

struct websocket *websocket_relay(struct exchange *x, int fd)
{
	return attach(websocket_accept(x, NULL), fd);
}

struct websocket *websocket_forward(struct exchange *x, int fd)
{
	return attach(shake_hands(x), fd);
}

void websocket_free(struct websocket *w)
{
	if (!w)
		return;
	watch_stop(w->exchange->server->poller, &w->client);
	watch_close(w->exchange->server->poller, &w->other);
	env_cancel(&w->exchange->server->env, &w->ping);
	if (w->upgrade)
		MHD_upgrade_action(w->upgrade, MHD_UPGRADE_ACTION_CLOSE);
	wslay_event_context_free(w->frames);
	buf_free(&w->early);
	buf_free(&w->to_client);
	buf_free(&w->to_other);
	free(w);
}

void websocket_send(struct websocket *w, const char *text)
{
	queue(w, WSLAY_TEXT_FRAME, text, strlen(text));
	pump_soon(w);
}

bool websocket_is_drained(const struct websocket *w)
{
	return !wslay_event_want_write(w->frames);
}

void websocket_finish(struct websocket *w)
{
	w->finishes = true;
	pump_soon(w);
}
