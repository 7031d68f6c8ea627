/* SPDX-License-Identifier: Apache-2.0
 * Reads a file once for all its checksums, while a thread syncs it. */
#include "file_sums.h"

#include "base/mem.h"

#include <fcntl.h>
#include <openssl/evp.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define HASH_CHUNK (128 << 10) /* it stays in the CPU's cache */
#define CHUNK      ((off_t)1 << 20)
#define UNSYNCED   (64 * CHUNK) /* so that the last fsync is short, and a slow share shows progress */

struct hashes {
	unsigned flags;
	EVP_MD_CTX *sha256;
	EVP_CIPHER_CTX *gmac;
};

static bool write_out(int fd, off_t at)
{
	return sync_file_range(fd, at, CHUNK, SYNC_FILE_RANGE_WRITE) == 0 &&
	       (at < UNSYNCED ||
		sync_file_range(fd, at - UNSYNCED, CHUNK, SYNC_FILE_RANGE_WAIT_BEFORE) == 0);
}

struct syncing {
	int fd, error;
};

/* The empty reads count as progress in /proc/PID/io. */
static void *sync_file(void *ctx)
{
	struct syncing *s = ctx;
	struct stat st;
	bool good = fstat(s->fd, &st) == 0;

	for (off_t at = 0; good && at < st.st_size; at += CHUNK)
		good = write_out(s->fd, at) && pread(s->fd, &(char){ 0 }, 0, 0) == 0;
	s->error = good && fsync(s->fd) == 0 ? 0 : errno;
	return NULL;
}

static void free_hashes(struct hashes *h)
{
	EVP_MD_CTX_free(h->sha256);
	EVP_CIPHER_CTX_free(h->gmac);
}

static bool start_hashes(struct hashes *h)
{
	static const uint8_t zeroes[16];

	h->sha256 = EVP_MD_CTX_new();
	h->gmac = EVP_CIPHER_CTX_new();
	return h->sha256 && h->gmac && EVP_DigestInit(h->sha256, EVP_sha256()) == 1 &&
	       EVP_EncryptInit(h->gmac, EVP_aes_128_gcm(), zeroes, zeroes) == 1;
}

static bool update_hashes(struct hashes *h, const uint8_t *data, size_t len)
{
	if (h->flags & FILE_SUMS_SHA256 && EVP_DigestUpdate(h->sha256, data, len) != 1)
		return false;
	return !(h->flags & FILE_SUMS_GMAC) ||
	       EVP_EncryptUpdate(h->gmac, NULL, &(int){ 0 }, data, (int)len) == 1;
}

static bool finish_hashes(struct hashes *h, struct file_sums *ret)
{
	uint8_t sha256[sizeof(ret->sha256) / 2], gmac[sizeof(ret->gmac) / 2];

	if (EVP_DigestFinal(h->sha256, sha256, NULL) != 1 ||
	    EVP_EncryptFinal_ex(h->gmac, gmac, &(int){ 0 }) != 1 ||
	    EVP_CIPHER_CTX_ctrl(h->gmac, EVP_CTRL_AEAD_GET_TAG, sizeof(gmac), gmac) != 1)
		return false;
	for (size_t i = 0; h->flags & FILE_SUMS_SHA256 && i < sizeof(sha256); i++)
		snprintf(ret->sha256 + 2 * i, 3, "%02x", sha256[i]);
	for (size_t i = 0; h->flags & FILE_SUMS_GMAC && i < sizeof(gmac); i++)
		snprintf(ret->gmac + 2 * i, 3, "%02x", gmac[i]);
	return true;
}

static int hash_file(int fd, unsigned flags, struct file_sums *ret)
{
	_cleanup_(mem_freep) uint8_t *data = mem_alloc0(HASH_CHUNK);
	_cleanup_(free_hashes) struct hashes h = { .flags = flags };
	ssize_t n;

	if (!start_hashes(&h))
		return -ENOMEM;
	posix_fadvise(fd, 0, 0, POSIX_FADV_SEQUENTIAL);
	for (; (n = read(fd, data, HASH_CHUNK)) > 0; ret->bytes += n)
		if (!update_hashes(&h, data, (size_t)n))
			return -EIO;
	if (n < 0)
		return -errno;
	return finish_hashes(&h, ret) ? 0 : -EIO;
}

static int hash_and_sync(int fd, unsigned flags, struct file_sums *ret)
{
	struct syncing s = { .fd = fd };
	pthread_t thread;
	int r = -pthread_create(&thread, NULL, sync_file, &s);

	if (r < 0)
		return r;
	r = hash_file(fd, flags, ret);
	pthread_join(thread, NULL);
	return s.error ? -s.error : r;
}

int file_sums_read(int dir, const char *file, unsigned flags, struct file_sums *ret,
		   struct err *ret_err)
{
	struct file_sums sums = { 0 };
	int fd = openat(dir, file, O_RDONLY | O_CLOEXEC | O_NOFOLLOW), r;

	if (fd < 0)
		return err_set(ret_err, -EIO, "%s: %s", file, strerror(errno));
	r = flags & FILE_SUMS_SYNC ? hash_and_sync(fd, flags, &sums) : hash_file(fd, flags, &sums);
	close(fd);
	if (r < 0)
		return err_set(ret_err, -EIO, "%s: %s", file, strerror(-r));
	*ret = sums;
	return 0;
}
