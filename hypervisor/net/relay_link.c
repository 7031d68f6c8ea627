/* SPDX-License-Identifier: Apache-2.0
 * A relay's connection. TLS authenticates both ends by the migration's key, without certificates. */
#include "relay_link.h"

#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/socket.h>

#define BATCH_BYTES  ((size_t)256 * 1024)
#define BUFFER_BYTES ((long)BATCH_BYTES + 1024) /* with the headers and tags of its records */

static unsigned server_key(SSL *tls, const char *identity, unsigned char *key, unsigned room)
{
	const struct link *link = SSL_get_app_data(tls);
	size_t len = 0;

	(void)identity;
	return OPENSSL_hexstr2buf_ex(key, room, &len, link->key, '\0') == 1 ? (unsigned)len : 0;
}

static unsigned client_key(SSL *tls, const char *hint, char *identity, unsigned identity_room,
			   unsigned char *key, unsigned room)
{
	(void)hint;
	snprintf(identity, identity_room, "domus");
	return server_key(tls, identity, key, room);
}

/* No authority is trusted, so a server that shows a certificate instead of the key is refused. */
static SSL *tls_new(bool is_source)
{
	SSL_CTX *ctx = SSL_CTX_new(is_source ? TLS_client_method() : TLS_server_method());
	SSL *tls = NULL;

	if (ctx && SSL_CTX_set_min_proto_version(ctx, TLS1_3_VERSION) == 1 &&
	    SSL_CTX_set_ciphersuites(ctx, "TLS_AES_128_GCM_SHA256") == 1 &&
	    SSL_CTX_set_num_tickets(ctx, 0) == 1) {
		SSL_CTX_set_verify(ctx, is_source ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, NULL);
		SSL_CTX_set_psk_client_callback(ctx, client_key);
		SSL_CTX_set_psk_server_callback(ctx, server_key);
		SSL_CTX_set_options(ctx, SSL_OP_IGNORE_UNEXPECTED_EOF);
		tls = SSL_new(ctx);
	}
	SSL_CTX_free(ctx);
	return tls;
}

/*
 * Alone, OpenSSL sends each record of 16 KiB as a segment of its own. Its read-ahead is no cure for
 * the reads: it moves the rest of its buffer after each record.
 */
static bool attach_buffered(SSL *tls, int fd)
{
	BIO *buffer = BIO_new(BIO_f_buffer()), *socket = BIO_new_socket(fd, BIO_NOCLOSE);

	if (!buffer || !socket || BIO_set_buffer_size(buffer, BUFFER_BYTES) != 1) {
		BIO_free(buffer);
		BIO_free(socket);
		return false;
	}
	SSL_set_bio(tls, BIO_push(buffer, socket), buffer);
	return true;
}

int link_open(struct link *link, const struct relay_conf *conf, struct err *ret_err)
{
	*link = (struct link){ .fd = conf->network, .key = conf->key };
	fcntl(link->fd, F_SETFL, fcntl(link->fd, F_GETFL) | O_NONBLOCK);
	if (!*conf->key)
		return 0;
	link->tls = tls_new(conf->is_source);
	if (!link->tls || !attach_buffered(link->tls, link->fd) ||
	    SSL_set_app_data(link->tls, link) != 1)
		return err_set(ret_err, -EPROTO, "OpenSSL cannot set up TLS 1.3");
	(conf->is_source ? SSL_set_connect_state : SSL_set_accept_state)(link->tls);
	return 0;
}

void link_close(struct link *link)
{
	SSL_free(link->tls);
	link->tls = NULL;
}

bool link_is_ready(const struct link *link)
{
	return !link->tls || SSL_is_init_finished(link->tls);
}

static ssize_t wait_for(struct link *link, short events)
{
	link->waits_for = (short)(link->waits_for | events);
	return -EAGAIN;
}

static ssize_t plain_result(struct link *link, ssize_t n, short events)
{
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return wait_for(link, events);
	return n > 0 ? n : -ECONNRESET;
}

static ssize_t tls_result(struct link *link, int n)
{
	int error;

	if (n > 0)
		return n;
	error = SSL_get_error(link->tls, n);
	ERR_clear_error();
	if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE)
		return wait_for(link, error == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT);
	return error == SSL_ERROR_SSL ? -EPROTO : -ECONNRESET;
}

ssize_t link_read(struct link *link, void *data, size_t len)
{
	if (link->tls)
		return tls_result(link, SSL_read(link->tls, data, (int)len));
	return plain_result(link, recv(link->fd, data, len, 0), POLLIN);
}

/* The buffer is empty before each batch, and takes all of it. */
static ssize_t write_batch(struct link *link, const void *data, size_t len)
{
	BIO *buffer = SSL_get_wbio(link->tls);
	ssize_t n =
		link->batch
			?: tls_result(link, SSL_write(link->tls, data, (int)MIN(len, BATCH_BYTES)));

	if (n < 0)
		return n;
	link->batch = BIO_flush(buffer) == 1 ? 0 : n;
	if (!link->batch)
		return n;
	return BIO_should_retry(BIO_next(buffer)) ? wait_for(link, POLLOUT) : -ECONNRESET;
}

ssize_t link_write(struct link *link, const void *data, size_t len)
{
	if (link->tls)
		return write_batch(link, data, len);
	return plain_result(link, send(link->fd, data, len, MSG_NOSIGNAL), POLLOUT);
}
