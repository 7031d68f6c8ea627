/* SPDX-License-Identifier: Apache-2.0
 * Computing, logging and looking up the checksums of blocks. */
#include "block_sums.h"

#include "qcow2_writer.h"

#include "base/mem.h"

#include <endian.h>
#include <errno.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <string.h>
#include <sys/param.h>

#define PAGE_SUMS 8192

struct log_record {
	uint64_t block; /* big-endian */
	struct block_sum sum;
};

struct block_sums {
	uint64_t blocks;
	struct block_sum **pages; /* NULL: its blocks are zeroes */
	uint8_t key[16];
	EVP_CIPHER_CTX *gmac;
};

static bool set_key(struct block_sums *s)
{
	return EVP_EncryptInit_ex(s->gmac, EVP_aes_128_gcm(), NULL, s->key, NULL) == 1;
}

struct block_sums *block_sums_new(uint64_t blocks)
{
	struct block_sums *s = mem_new(struct block_sums);

	s->blocks = blocks;
	s->pages = mem_alloc0(howmany(blocks, PAGE_SUMS) * sizeof(void *));
	s->gmac = EVP_CIPHER_CTX_new();
	if (s->gmac && RAND_bytes(s->key, sizeof(s->key)) == 1 && set_key(s))
		return s;
	block_sums_free(s);
	return NULL;
}

void block_sums_free(struct block_sums *s)
{
	if (!s)
		return;
	for (size_t i = 0; i < howmany(s->blocks, PAGE_SUMS); i++)
		free(s->pages[i]);
	free(s->pages);
	EVP_CIPHER_CTX_free(s->gmac);
	free(s);
}

int block_sums_read_key(struct block_sums *s, FILE *log)
{
	return fread(s->key, sizeof(s->key), 1, log) == 1 && set_key(s) ? 0 : -EIO;
}

int block_sums_replay(struct block_sums *s, FILE *log)
{
	struct log_record record;
	size_t n;

	if (block_sums_read_key(s, log) < 0)
		return -EIO;
	while ((n = fread(&record, 1, sizeof(record), log)) == sizeof(record)) {
		uint64_t block = be64toh(record.block);

		if (block >= s->blocks)
			return -EBADMSG;
		if (!s->pages[block / PAGE_SUMS])
			s->pages[block / PAGE_SUMS] = mem_alloc0(PAGE_SUMS * sizeof(record.sum));
		s->pages[block / PAGE_SUMS][block % PAGE_SUMS] = record.sum;
	}
	return n || ferror(log) ? -EIO : 0;
}

/* The nonce is fixed, since equal blocks need equal checksums. Nothing is encrypted. */
int block_sums_compute(struct block_sums *s, const void *data, struct block_sum *ret)
{
	static const uint8_t nonce[12];
	struct block_sum sum = { 0 };
	int len;

	if (data &&
	    (EVP_EncryptInit_ex(s->gmac, NULL, NULL, NULL, nonce) != 1 ||
	     EVP_EncryptUpdate(s->gmac, NULL, &len, data, QCOW2_BLOCK) != 1 ||
	     EVP_EncryptFinal_ex(s->gmac, sum.bytes, &len) != 1 ||
	     EVP_CIPHER_CTX_ctrl(s->gmac, EVP_CTRL_AEAD_GET_TAG, sizeof(sum), sum.bytes) != 1))
		return -EIO;
	*ret = sum;
	return 0;
}

bool block_sums_match(const struct block_sums *s, uint64_t block, const struct block_sum *sum)
{
	static const struct block_sum zeroes;
	const struct block_sum *page = s->pages[block / PAGE_SUMS];

	return !memcmp(page ? &page[block % PAGE_SUMS] : &zeroes, sum, sizeof(*sum));
}

int block_sums_log_key(const struct block_sums *s, FILE *log)
{
	return fwrite(s->key, sizeof(s->key), 1, log) == 1 ? 0 : -errno;
}

int block_sums_log(uint64_t block, const struct block_sum *sum, FILE *log)
{
	const struct log_record record = { htobe64(block), *sum };

	return fwrite(&record, sizeof(record), 1, log) == 1 ? 0 : -errno;
}
