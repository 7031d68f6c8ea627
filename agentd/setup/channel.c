/* SPDX-License-Identifier: Apache-2.0
 * TLS 1.3 with a pre-shared key and without certificates. */
#include "channel.h"

#include "base/buf.h"
#include "base/mem.h"

#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <unistd.h>

#define IDENTITY    "domus-setup-1"
#define CIPHER      "TLS_CHACHA20_POLY1305_SHA256"
#define CIPHER_ID   "\x13\x03"
#define MESSAGE_MAX (256 << 10)
#define HANDSHAKE_S 10

/* A mail may have put quotes and invisible signs around it, and a line break into its secret. */
int token_parse(const char *text, struct token *ret, struct err *ret_err)
{
	g_auto(GStrv) parts = g_strsplit_set(capture("_([0-9a-f \t\r\n]*)", text), " \t\r\n", -1);
	g_autofree char *digits = g_strjoinv("", parts);

	ret->address = capture("([0-9a-f.:]+)_", text);
	if (!g_hostname_is_ip_address(ret->address) || strlen(digits) != 2 * sizeof(ret->secret) ||
	    !OPENSSL_hexstr2buf_ex(ret->secret, sizeof(ret->secret), NULL, digits, '\0'))
		return err_set(ret_err, -EINVAL,
			       "that is not a whole token: copy it again from what \"domus setup\" "
			       "prints on a member");
	return 0;
}

const char *token_text(const struct token *t)
{
	_cleanup_(buf_free) struct buf hex = { 0 };

	buf_hex(&hex, t->secret, sizeof(t->secret));
	return fmt("%s_%s", t->address, buf_cstr(&hex));
}

static SSL_SESSION *session_of(SSL *ssl)
{
	const struct token *t = SSL_get_app_data(ssl);
	SSL_SESSION *session = SSL_SESSION_new();

	if (session && SSL_SESSION_set1_master_key(session, t->secret, sizeof(t->secret)) &&
	    SSL_SESSION_set_cipher(session,
				   SSL_CIPHER_find(ssl, (const unsigned char *)CIPHER_ID)) &&
	    SSL_SESSION_set_protocol_version(session, TLS1_3_VERSION))
		return session;
	SSL_SESSION_free(session);
	return NULL;
}

static int offer_key(SSL *ssl, const EVP_MD *digest, const unsigned char **ret_id, size_t *ret_len,
		     SSL_SESSION **ret)
{
	(void)digest;
	*ret_id = (const unsigned char *)IDENTITY;
	*ret_len = strlen(IDENTITY);
	*ret = session_of(ssl);
	return *ret != NULL;
}

static int find_key(SSL *ssl, const unsigned char *id, size_t len, SSL_SESSION **ret)
{
	*ret = len == strlen(IDENTITY) && !memcmp(id, IDENTITY, len) ? session_of(ssl) : NULL;
	return *ret != NULL;
}

static bool await(int fd, short events, gint64 deadline)
{
	while (g_get_monotonic_time() < deadline)
		if (poll(&(struct pollfd){ .fd = fd, .events = events }, 1, 250) > 0)
			return true;
	return false;
}

/* Whether the call of libssl that gave @result is worth repeating. */
static bool await_tls(SSL *ssl, int result, gint64 deadline)
{
	int need = SSL_get_error(ssl, result);

	return (need == SSL_ERROR_WANT_READ || need == SSL_ERROR_WANT_WRITE) &&
	       await(SSL_get_fd(ssl), need == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT, deadline);
}

static SSL *new_tls(const struct token *t)
{
	SSL_CTX *context = SSL_CTX_new(TLS_method());
	g_autoptr(SSL) ssl = SSL_new(context);

	SSL_CTX_free(context);
	if (!ssl || !SSL_set_min_proto_version(ssl, TLS1_3_VERSION) ||
	    !SSL_set_ciphersuites(ssl, CIPHER) || !SSL_set_app_data(ssl, t))
		return NULL;
	SSL_set_num_tickets(ssl, 0);
	SSL_set_psk_use_session_callback(ssl, offer_key);
	SSL_set_psk_find_session_callback(ssl, find_key);
	return g_steal_pointer(&ssl);
}

static SSL *shake_hands(int fd, const struct token *t, int (*step)(SSL *))
{
	gint64 deadline = system_deadline(HANDSHAKE_S);
	BIO *socket = BIO_new_socket(fd, BIO_CLOSE);
	g_autoptr(SSL) ssl = new_tls(t);
	int r;

	if (!ssl || !socket) {
		BIO_free(socket);
		return NULL;
	}
	SSL_set_bio(ssl, socket, socket);
	BIO_socket_nbio(fd, 1);
	BIO_set_tcp_ndelay(fd, 1);
	while ((r = step(ssl)) <= 0)
		if (!await_tls(ssl, r, deadline))
			return NULL;
	/* A server without the key could end the handshake with any certificate instead. */
	return SSL_session_reused(ssl) ? g_steal_pointer(&ssl) : NULL;
}

SSL *channel_accept(int connected_fd, const struct token *t)
{
	return shake_hands(connected_fd, t, SSL_accept);
}

/* A descriptor, or a negative errno. */
static int open_socket(const struct token *t, bool listens)
{
	struct addrinfo hints = { .ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM }, *at;
	struct timeval limit = { .tv_sec = HANDSHAKE_S };
	int fd, r;

	if (getaddrinfo(t->address, CHANNEL_PORT, &hints, &at) != 0)
		return -EINVAL;
	fd = socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
	if (listens)
		r = bind(fd, at->ai_addr, at->ai_addrlen) ?: listen(fd, 16);
	else
		r = connect(fd, at->ai_addr, at->ai_addrlen);
	r = r < 0 ? -errno : fd;
	freeaddrinfo(at);
	if (r < 0)
		close(fd);
	return r;
}

int channel_listen(const struct token *t, struct err *ret_err)
{
	int fd = open_socket(t, true);

	if (fd < 0)
		return err_set(ret_err, -EIO,
			       "no host can be invited: port " CHANNEL_PORT " of %s: %s",
			       t->address, strerror(-fd));
	return fd;
}

SSL *channel_connect(const struct token *t, struct err *ret_err)
{
	int fd = open_socket(t, false);
	SSL *ssl = fd < 0 ? NULL : shake_hands(fd, t, SSL_connect);

	if (fd == -ECONNREFUSED)
		err_set(ret_err, -EPERM,
			"%s invites no host now: the token is used or has ended; \"domus setup\" "
			"on a member prints a new one",
			t->address);
	else if (fd < 0)
		err_set(ret_err, -EIO,
			"%s does not answer on TCP port " CHANNEL_PORT
			": look at the network and the firewall",
			t->address);
	else if (!ssl)
		err_set(ret_err, -EPERM,
			"%s does not share this token's secret: only its newest token counts; "
			"\"domus setup\" on a member prints a new one",
			t->address);
	return ssl;
}

bool channel_send(SSL *channel, json_t *message)
{
	g_autofree char *text = json_dumps(message, JSON_COMPACT);
	g_autofree char *line = g_strconcat(text ?: "", "\n", NULL);
	gint64 deadline = system_deadline(HANDSHAKE_S);
	int r;

	json_decref(message);
	while ((r = SSL_write(channel, line, (int)strlen(line))) <= 0)
		if (!await_tls(channel, r, deadline))
			return false;
	return true;
}

json_t *channel_receive(SSL *channel, int seconds)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	gint64 deadline = system_deadline(seconds);
	char byte = 0;

	while (byte != '\n' && line.len < MESSAGE_MAX) {
		int r = SSL_read(channel, &byte, 1);

		if (r > 0)
			buf_char(&line, byte);
		else if (!await_tls(channel, r, deadline))
			return NULL;
	}
	return json_loadb(line.data, line.len, JSON_REJECT_DUPLICATES, NULL);
}
