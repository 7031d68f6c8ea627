/* SPDX-License-Identifier: Apache-2.0
 * Fetches a server's certificates. The handshake proves that it has the first one's key, so who has
 * compared that fingerprint can trust the rest of its chain. */
#include "https.h"

#include <openssl/pem.h>
#include <string.h>

static const char *pem_of(const struct curl_slist *lines)
{
	for (; lines; lines = lines->next)
		if (!strncmp(lines->data, "Cert:", strlen("Cert:")))
			return lines->data + strlen("Cert:");
	return "";
}

static void add_fingerprint(const char *pem, struct buf *out)
{
	BIO *text = BIO_new_mem_buf(pem, -1);
	X509 *certificate = PEM_read_bio_X509(text, NULL, NULL, "");
	unsigned char sum[EVP_MAX_MD_SIZE];
	unsigned len = 0;

	if (certificate)
		X509_digest(certificate, EVP_sha256(), sum, &len);
	buf_fingerprint(out, sum, len);
	X509_free(certificate);
	BIO_free(text);
}

json_t *https_look(struct https *h)
{
	_cleanup_(buf_free) struct buf fingerprint = { 0 };
	struct curl_certinfo *chain = NULL;
	CURL *curl = curl_easy_init();
	json_t *reply = NULL;
	CURLcode code;

	https_prepare(h, curl, "", "");
	curl_easy_setopt(curl, CURLOPT_CONNECT_ONLY, 1L);
	curl_easy_setopt(curl, CURLOPT_CERTINFO, 1L);
	curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L);
	code = curl_easy_perform(curl) ?: curl_easy_getinfo(curl, CURLINFO_CERTINFO, &chain);
	if (!code && chain->num_of_certs > 0) {
		add_fingerprint(pem_of(chain->certinfo[0]), &fingerprint);
		reply = json_pack("{s:b, s:{s:s, s:s}}", "ok", 1, "result", "fingerprint",
				  fingerprint.data, "authority",
				  pem_of(chain->certinfo[chain->num_of_certs - 1]));
	}
	curl_easy_cleanup(curl);
	return reply ?: https_failure(h, code);
}
