/* SPDX-License-Identifier: Apache-2.0
 * Reads, checks and writes a key with its certificates. */
#include "chain.h"

#include "base/buf.h"
#include "base/mem.h"
#include "base/mono.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <string.h>

#define SECURITY_LEVEL 2 /* Debian's default: RSA from 2048 bits, no SHA-1 */

static void bio_freep(BIO **bio)
{
	BIO_free(*bio);
}

void chain_clear(struct chain *c)
{
	EVP_PKEY_free(c->key);
	X509_free(c->leaf);
	sk_X509_pop_free(c->issuers, X509_free);
	*c = (struct chain){ 0 };
}

/* Files that were joined by cat may have no line end before a block. */
static BIO *open_pem(const char *text)
{
	BIO *bio = BIO_new(BIO_s_mem());

	for (const char *at = text; *at; at++) {
		if (!strncmp(at, "-----BEGIN ", strlen("-----BEGIN ")))
			BIO_write(bio, "\n", 1);
		BIO_write(bio, at, 1);
	}
	BIO_set_mem_eof_return(bio, 0);
	return bio;
}

static int read_key(const char *text, struct chain *c, struct err *ret_err)
{
	_cleanup_(bio_freep) BIO *bio = open_pem(text);

	c->key = PEM_read_bio_PrivateKey(bio, NULL, NULL, "");
	if (c->key)
		return 0;
	if (strstr(text, "ENCRYPTED"))
		return err_set(ret_err, -EINVAL,
			       "the key has a passphrase; remove it with `openssl pkey`");
	return err_set(ret_err, -EINVAL, "the key's file has no private key in PEM format");
}

int chain_read(const char *certificates, const char *key, struct chain *ret, struct err *ret_err)
{
	_cleanup_(bio_freep) BIO *bio = open_pem(certificates);
	X509 *x;

	*ret = (struct chain){ .issuers = sk_X509_new_null() };
	if (read_key(key, ret, ret_err) < 0)
		return -EINVAL;
	while ((x = PEM_read_bio_X509(bio, NULL, NULL, ""))) {
		if (!ret->leaf && X509_check_private_key(x, ret->key) == 1)
			ret->leaf = x;
		else
			sk_X509_push(ret->issuers, x);
	}
	if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
		return err_set(ret_err, -EINVAL, "a certificate is damaged or cut off");
	if (ret->leaf)
		return 0;
	if (sk_X509_num(ret->issuers) > 0)
		return err_set(ret_err, -EINVAL, "the key does not belong to the certificate");
	return err_set(ret_err, -EINVAL, "the certificate's file has no certificate in PEM format");
}

static int check_strength(const struct chain *c, struct err *ret_err)
{
	SSL_CTX *tls = SSL_CTX_new(TLS_server_method());
	int rc = 0;

	if (tls)
		SSL_CTX_set_security_level(tls, SECURITY_LEVEL);
	if (!tls || SSL_CTX_use_cert_and_key(tls, c->leaf, c->key, c->issuers, 1) != 1)
		rc = err_set(ret_err, -EINVAL, "TLS cannot use the certificate: %s",
			     ERR_reason_error_string(ERR_peek_last_error()) ?: "unknown error");
	SSL_CTX_free(tls);
	return rc;
}

int chain_check(const struct chain *c, time_t now, struct err *ret_err)
{
	if (chain_expiry(c) <= now)
		return err_set(ret_err, -EINVAL, "the certificate has expired");
	if (ASN1_TIME_cmp_time_t(X509_get0_notBefore(c->leaf), now) > 0)
		return err_set(ret_err, -EINVAL, "the certificate is not valid yet");
	if (X509_check_purpose(c->leaf, X509_PURPOSE_SSL_SERVER, 0) != 1)
		return err_set(ret_err, -EINVAL, "the certificate is not for a TLS server");
	return check_strength(c, ret_err);
}

time_t chain_expiry(const struct chain *c)
{
	struct tm tm;

	return ASN1_TIME_to_tm(X509_get0_notAfter(c->leaf), &tm) == 1 ? timegm(&tm) : 0;
}

static json_t *fingerprint_json(const X509 *x)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	unsigned char sum[EVP_MAX_MD_SIZE];
	unsigned len = 0;

	X509_digest(x, EVP_sha256(), sum, &len);
	buf_fingerprint(&text, sum, len);
	return json_string(buf_cstr(&text));
}

static json_t *bio_json(BIO *bio)
{
	char *text = NULL;
	long len = BIO_get_mem_data(bio, &text);

	return json_stringn(text, (size_t)len);
}

json_t *chain_json(const struct chain *c)
{
	_cleanup_(bio_freep) BIO *all = BIO_new(BIO_s_mem()), *key = BIO_new(BIO_s_mem());

	PEM_write_bio_X509(all, c->leaf);
	for (int i = 0; i < sk_X509_num(c->issuers); i++)
		PEM_write_bio_X509(all, sk_X509_value(c->issuers, i));
	PEM_write_bio_PrivateKey(key, c->key, NULL, NULL, 0, NULL, NULL);
	return json_pack("{s:o, s:o, s:o, s:I}", "certificate", bio_json(all), "key", bio_json(key),
			 "fingerprint", fingerprint_json(c->leaf), "expires_us",
			 (json_int_t)chain_expiry(c) * US_PER_S);
}
