/* SPDX-License-Identifier: Apache-2.0
 * The key of one migration. */
#include "stream_key.h"

#include <fcntl.h>
#include <inttypes.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#define SIZE 32

static EVP_PKEY *private_key(const struct stream_key *k)
{
	return EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, NULL, k->secret, SIZE);
}

int stream_key_load(const char *path, struct stream_key *ret, struct err *ret_err)
{
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	bool good =
		read(fd, ret->secret, SIZE) == SIZE || (getrandom(ret->secret, SIZE, 0) == SIZE &&
							pwrite(fd, ret->secret, SIZE, 0) == SIZE);
	EVP_PKEY *key = good ? private_key(ret) : NULL;
	uint8_t half[SIZE], text[STREAM_KEY_SIZE + 1];
	size_t len = SIZE;

	good = key && EVP_PKEY_get_raw_public_key(key, half, &len) == 1;
	EVP_PKEY_free(key);
	if (fd >= 0)
		close(fd);
	if (!good)
		return err_set(ret_err, -EIO, "%s: cannot make the key for migrations", path);
	EVP_EncodeBlock(text, half, SIZE);
	text[STREAM_KEY_SIZE - 1] = '\0'; /* the padding */
	return STRCPY(ret->shown, (char *)text);
}

static bool agree(const struct stream_key *own, const char *shown, uint8_t ret[static SIZE])
{
	EVP_PKEY *ours = private_key(own), *theirs = NULL;
	EVP_PKEY_CTX *ctx = EVP_PKEY_CTX_new(ours, NULL);
	char text[STREAM_KEY_SIZE + 1];
	uint8_t half[SIZE + 1];
	size_t len = SIZE;
	bool good;

	if (EVP_DecodeBlock(half, (uint8_t *)text, snprintf(text, sizeof(text), "%.43s=", shown)) ==
	    SIZE + 1)
		theirs = EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, NULL, half, SIZE);
	good = ctx && theirs && EVP_PKEY_derive_init(ctx) == 1 &&
	       EVP_PKEY_derive_set_peer(ctx, theirs) == 1 && EVP_PKEY_derive(ctx, ret, &len) == 1;
	EVP_PKEY_CTX_free(ctx);
	EVP_PKEY_free(ours);
	EVP_PKEY_free(theirs);
	return good;
}

int stream_key_derive(const struct stream_key *own, const struct id *guest,
		      const struct stream_way *way, struct buf *out, struct err *ret_err)
{
	uint8_t shared[SIZE], key[SIZE];
	char uuid[ID_TEXT_SIZE], label[96];
	int len = snprintf(label, sizeof(label), "domus migration %s %" PRIu64,
			   id_text(guest, uuid), way->epoch);
	bool good = agree(own, way->peer_key, shared) &&
		    HMAC(EVP_sha256(), label, len, shared, SIZE, key, NULL);

	explicit_bzero(shared, SIZE);
	for (size_t i = 0; good && i < SIZE; i++)
		buf_printf(out, "%02x", key[i]);
	return good ? 0 : err_set(ret_err, -EINVAL, "the other node has offered no good key");
}

void stream_key_group(struct buf *out)
{
	EVP_PKEY_CTX *ctx = EVP_PKEY_CTX_new_from_name(NULL, "DH", NULL);
	BIO *pem = BIO_new(BIO_s_mem());
	EVP_PKEY *group = NULL;
	char *text;

	if (ctx && pem && EVP_PKEY_paramgen_init(ctx) == 1 &&
	    EVP_PKEY_CTX_set_group_name(ctx, "ffdhe2048") == 1 &&
	    EVP_PKEY_paramgen(ctx, &group) == 1 && PEM_write_bio_Parameters(pem, group) == 1) {
		long len = BIO_get_mem_data(pem, &text);

		buf_add(out, text, (size_t)len);
	}
	EVP_PKEY_free(group);
	BIO_free(pem);
	EVP_PKEY_CTX_free(ctx);
}
