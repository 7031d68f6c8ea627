/* SPDX-License-Identifier: Apache-2.0
 * Encryption by a passphrase. A sealed text is the nonce, the tag and the encrypted secret. */
#include "seal.h"
#include "hex.h"

#include "base/mem.h"

#include <limits.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <string.h>

#define KEY_BYTES     32
#define SALT_BYTES    16
#define NONCE_BYTES   12
#define TAG_BYTES     16
#define HEAD_BYTES    (NONCE_BYTES + TAG_BYTES)
/* OWASP's least cost for scrypt. Stored files depend on it. */
#define SCRYPT_N      (1 << 17)
#define SCRYPT_R      8
#define SCRYPT_MEMORY (256 << 20)

static bool from_hex(const char *text, unsigned char *ret, size_t n)
{
	return strlen(text) == 2 * n && OPENSSL_hexstr2buf_ex(ret, n, NULL, text, '\0') == 1;
}

bool seal_new_salt(char ret[static SEAL_SALT_SIZE])
{
	unsigned char salt[SALT_BYTES];

	if (RAND_bytes(salt, sizeof(salt)) != 1)
		return false;
	hex_encode(salt, sizeof(salt), ret);
	return true;
}

bool seal_derive(const char *passphrase, const char *salt, char ret[static SEAL_KEY_SIZE])
{
	unsigned char bytes[SALT_BYTES], key[KEY_BYTES];

	if (!from_hex(salt, bytes, sizeof(bytes)) ||
	    EVP_PBE_scrypt(passphrase, strlen(passphrase), bytes, sizeof(bytes), SCRYPT_N, SCRYPT_R,
			   1, SCRYPT_MEMORY, key, sizeof(key)) != 1)
		return false;
	hex_encode(key, sizeof(key), ret);
	return true;
}

/* Encrypts or decrypts the @n bytes behind the head of @box in place. */
static bool run_cipher(const char *key, const char *plain, unsigned char *box, size_t n,
		       bool encrypts)
{
	EVP_CIPHER_CTX *c = EVP_CIPHER_CTX_new();
	unsigned char bytes[KEY_BYTES], *tag = box + NONCE_BYTES, *data = box + HEAD_BYTES;
	int len;
	bool good =
		c && n <= INT_MAX && strlen(plain) <= INT_MAX &&
		from_hex(key, bytes, sizeof(bytes)) &&
		EVP_CipherInit(c, EVP_aes_256_gcm(), bytes, box, encrypts) &&
		(encrypts || EVP_CIPHER_CTX_ctrl(c, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, tag)) &&
		EVP_CipherUpdate(c, NULL, &len, (const unsigned char *)plain, (int)strlen(plain)) &&
		EVP_CipherUpdate(c, data, &len, data, (int)n) &&
		EVP_CipherFinal_ex(c, data + n, &len) &&
		(!encrypts || EVP_CIPHER_CTX_ctrl(c, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, tag));

	EVP_CIPHER_CTX_free(c);
	return good;
}

char *seal_close(const char *key, const char *plain, const char *secret)
{
	size_t n = strlen(secret);
	_cleanup_(mem_freep) unsigned char *box = mem_alloc0(HEAD_BYTES + n + 1);
	char *sealed;

	memcpy(box + HEAD_BYTES, secret, n + 1);
	if (RAND_bytes(box, NONCE_BYTES) != 1 || !run_cipher(key, plain, box, n, true))
		return NULL;
	sealed = mem_alloc0(2 * (HEAD_BYTES + n) + 1);
	hex_encode(box, HEAD_BYTES + n, sealed);
	return sealed;
}

char *seal_open(const char *key, const char *plain, const char *sealed)
{
	size_t n = strlen(sealed) / 2;
	_cleanup_(mem_freep) unsigned char *box = mem_alloc0(n + 1);

	if (n < HEAD_BYTES || !from_hex(sealed, box, n) ||
	    !run_cipher(key, plain, box, n - HEAD_BYTES, false))
		return NULL;
	return mem_strndup((const char *)box + HEAD_BYTES, n - HEAD_BYTES);
}
