/* SPDX-License-Identifier: Apache-2.0
 * A private key with its certificate and that one's issuers, from and to PEM. */
#ifndef DOMUS_CERTIFY_CHAIN_H
#define DOMUS_CERTIFY_CHAIN_H

#include "base/err.h"

#include <jansson.h>
#include <openssl/x509v3.h>

#define DAY_S ((time_t)86400)

/* Zero-initialised is empty. It owns all three. */
struct chain {
	EVP_PKEY *key;
	X509 *leaf;
	STACK_OF(X509) * issuers; /* may be NULL */
};
void chain_clear(struct chain *c);

/*
 * The leaf is the certificate that fits the key, wherever it stands. Other text is ignored, so both
 * may be one file. 0 or -EINVAL; chain_clear @ret in any case.
 */
int chain_read(const char *certificates, const char *key, struct chain *ret, struct err *ret_err);
/* Whether a TLS server can use it at @now; 0 or -EINVAL. */
int chain_check(const struct chain *c, time_t now, struct err *ret_err);
/* Of the leaf. */
time_t chain_expiry(const struct chain *c);
/* A new {certificate, key, fingerprint, expires_us}. */
json_t *chain_json(const struct chain *c);

#endif
