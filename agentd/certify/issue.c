/* SPDX-License-Identifier: Apache-2.0
 * The certificates' contents. Strict verifiers, such as Python's from 3.13 on, need the key
 * identifiers, the key usage, and critical basic constraints. */
#include "issue.h"

#include "base/buf.h"
#include "base/hosts.h"
#include "base/mem.h"

#include <openssl/err.h>

#define SERIAL_BITS 127

static bool set_serial(X509 *x)
{
	BIGNUM *n = BN_new();
	bool ok = n && BN_rand(n, SERIAL_BITS, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) &&
		  BN_to_ASN1_INTEGER(n, X509_get_serialNumber(x));

	BN_free(n);
	return ok;
}

static bool add_to_subject(X509 *x, const char *field, const char *text)
{
	return X509_NAME_add_entry_by_txt(X509_get_subject_name(x), field, MBSTRING_UTF8,
					  (const unsigned char *)text, -1, -1, 0);
}

/* It is valid from yesterday, for clients whose clocks are slow. */
static bool begin(struct chain *c, const char *organization, const char *name, time_t now, int days)
{
	*c = (struct chain){ EVP_EC_gen("P-256"), X509_new(), sk_X509_new_null() };
	return c->key && c->leaf && X509_set_version(c->leaf, X509_VERSION_3) &&
	       set_serial(c->leaf) && add_to_subject(c->leaf, "O", organization) &&
	       add_to_subject(c->leaf, "CN", name) &&
	       ASN1_TIME_adj(X509_getm_notBefore(c->leaf), now, -1, 0) &&
	       ASN1_TIME_adj(X509_getm_notAfter(c->leaf), now, days, 0) &&
	       X509_set_pubkey(c->leaf, c->key);
}

static bool extend(struct chain *c, const struct chain *issuer, int nid, const char *value)
{
	X509V3_CTX context = { 0 };
	X509_EXTENSION *extension;
	bool ok;

	X509V3_set_ctx(&context, issuer->leaf, c->leaf, NULL, NULL, 0);
	extension = X509V3_EXT_conf_nid(NULL, &context, nid, value);
	ok = extension && X509_add_ext(c->leaf, extension, -1);
	X509_EXTENSION_free(extension);
	return ok;
}

static bool sign(struct chain *c, const struct chain *issuer)
{
	return X509_set_issuer_name(c->leaf, X509_get_subject_name(issuer->leaf)) &&
	       extend(c, issuer, NID_subject_key_identifier, "hash") &&
	       extend(c, issuer, NID_authority_key_identifier, "keyid:always") &&
	       X509_sign(c->leaf, issuer->key, EVP_sha256()) > 0;
}

static int fail(struct err *ret_err)
{
	return err_set(ret_err, -EIO, "cannot issue a certificate: %s",
		       ERR_reason_error_string(ERR_peek_last_error()) ?: "unknown error");
}

int issue_authority(const char *cluster, time_t now, struct chain *ret, struct err *ret_err)
{
	bool ok = begin(ret, "Domus cluster", *cluster ? cluster : "domus", now, AUTHORITY_DAYS) &&
		  extend(ret, ret, NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
		  extend(ret, ret, NID_key_usage, "critical,keyCertSign,cRLSign") && sign(ret, ret);

	return ok ? 0 : fail(ret_err);
}

/* A node or a cluster may have a name that no host can have. */
static void list_names(const json_t *names, struct buf *out)
{
	const json_t *member;
	size_t i;

	json_array_foreach(names, i, member) {
		const char *name = json_string_value(member) ?: "";

		if (hosts_is_address(name) || hosts_is_name(name))
			buf_printf(out, "%s%s:%s", out->len ? "," : "",
				   hosts_is_address(name) ? "IP" : "DNS", name);
	}
}

int issue_node(const struct chain *authority, const json_t *names, time_t now, struct chain *ret,
	       struct err *ret_err)
{
	_cleanup_(buf_free) struct buf list = { 0 };
	bool ok;

	list_names(names, &list);
	ok = begin(ret, "Domus node", json_string_value(json_array_get(names, 0)) ?: "", now,
		   NODE_DAYS) &&
	     extend(ret, authority, NID_basic_constraints, "critical,CA:FALSE") &&
	     extend(ret, authority, NID_key_usage, "critical,digitalSignature") &&
	     extend(ret, authority, NID_ext_key_usage, "serverAuth,clientAuth") &&
	     extend(ret, authority, NID_subject_alt_name, buf_cstr(&list)) &&
	     sign(ret, authority) &&
	     X509_add_cert(ret->issuers, authority->leaf, X509_ADD_FLAG_UP_REF);
	return ok ? 0 : fail(ret_err);
}
