/* SPDX-License-Identifier: Apache-2.0
 * The certificates that the agent hands over, as OpenSSL's contexts. No call blocks. */
#ifndef DOMUS_WEBD_TLS_H
#define DOMUS_WEBD_TLS_H

#include <jansson.h>
#include <openssl/ssl.h>

/* Zero has none. It must not move. */
struct tls {
	SSL_CTX *public; /* the site's own certificate, or else the node's */
	SSL_CTX *node;   /* for clients that ask for @peer_name */
	SSL_CTX *client; /* trusts the cluster's authority alone */
	char peer_name[256];
};

/* From the result of web.config. Open connections keep what they have. False: @t is as it was. */
bool tls_load(struct tls *t, const json_t *config, const char *peer_name);
void tls_clear(struct tls *t);

/* Each is the caller's, or NULL. */
SSL *tls_accept(const struct tls *t);
SSL *tls_connect(const struct tls *t, const char *peer_name);

#endif
