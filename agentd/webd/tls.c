/* SPDX-License-Identifier: Apache-2.0
 * TLS 1.2 and later, with forward secrecy. */
#include "tls.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <openssl/err.h>
#include <string.h>

static void bio_freep(BIO **bio)
{
	BIO_free(*bio);
}

static SSL_CTX *new_context(const SSL_METHOD *method)
{
	SSL_CTX *ctx = SSL_CTX_new(method);

	if (!ctx)
		abort();
	SSL_CTX_set_min_proto_version(ctx, TLS1_2_VERSION);
	SSL_CTX_set_cipher_list(ctx, "ECDHE+AESGCM:ECDHE+CHACHA20");
	SSL_CTX_set_options(ctx, SSL_OP_NO_RENEGOTIATION);
	SSL_CTX_set_session_cache_mode(ctx, SSL_SESS_CACHE_OFF);
	return ctx;
}

/* NULL: @pair has no matching certificate and key. */
static SSL_CTX *new_server(const json_t *pair)
{
	_cleanup_(bio_freep) BIO *chain = BIO_new_mem_buf(jsonr_str(pair, "certificate"), -1),
				 *secret = BIO_new_mem_buf(jsonr_str(pair, "key"), -1);
	EVP_PKEY *key = PEM_read_bio_PrivateKey(secret, NULL, NULL, "");
	X509 *certificate = PEM_read_bio_X509(chain, NULL, NULL, "");
	SSL_CTX *ctx = new_context(TLS_server_method());

	if (!key || !certificate || !SSL_CTX_use_cert_and_key(ctx, certificate, key, NULL, 1))
		SSL_CTX_free(TAKE_PTR(ctx));
	EVP_PKEY_free(key);
	X509_free(certificate);
	while (ctx && (certificate = PEM_read_bio_X509(chain, NULL, NULL, ""))) {
		SSL_CTX_add1_chain_cert(ctx, certificate);
		X509_free(certificate);
	}
	return ctx;
}

static SSL_CTX *new_client(const char *authority)
{
	_cleanup_(bio_freep) BIO *text = BIO_new_mem_buf(authority, -1);
	X509 *certificate = PEM_read_bio_X509(text, NULL, NULL, "");
	SSL_CTX *ctx = new_context(TLS_client_method());

	SSL_CTX_set_verify(ctx, SSL_VERIFY_PEER, NULL);
	X509_STORE_add_cert(SSL_CTX_get_cert_store(ctx), certificate);
	X509_free(certificate);
	return ctx;
}

static int choose_certificate(SSL *ssl, int *alert, void *ctx)
{
	const struct tls *t = ctx;

	(void)alert;
	if (!strcmp(SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name) ?: "?", t->peer_name))
		SSL_set_SSL_CTX(ssl, t->node);
	return SSL_TLSEXT_ERR_OK;
}

bool tls_load(struct tls *t, const json_t *config, const char *peer_name)
{
	struct tls fresh = { .public = new_server(jsonr_object(config, "own") ?: config),
			     .node = new_server(config),
			     .client = new_client(jsonr_str(config, "authority")) };

	ERR_clear_error();
	if (!fresh.public || !fresh.node) {
		tls_clear(&fresh);
		return false;
	}
	tls_clear(t);
	*t = fresh;
	STRCPY(t->peer_name, peer_name);
	SSL_CTX_set_tlsext_servername_callback(t->public, choose_certificate);
	SSL_CTX_set_tlsext_servername_arg(t->public, t);
	return true;
}

void tls_clear(struct tls *t)
{
	SSL_CTX_free(t->public);
	SSL_CTX_free(t->node);
	SSL_CTX_free(t->client);
	*t = (struct tls){ 0 };
}

SSL *tls_accept(const struct tls *t)
{
	SSL *ssl = SSL_new(t->public);

	if (ssl)
		SSL_set_accept_state(ssl);
	return ssl;
}

SSL *tls_connect(const struct tls *t, const char *peer_name)
{
	SSL *ssl = SSL_new(t->client);

	if (ssl && *peer_name && SSL_set1_host(ssl, peer_name) &&
	    SSL_set_tlsext_host_name(ssl, peer_name))
		SSL_set_connect_state(ssl);
	else
		SSL_free(TAKE_PTR(ssl));
	return ssl;
}
