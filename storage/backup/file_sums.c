/* SPDX-License-Identifier: Apache-2.0
 * Reads a file once for all its checksums. A thread can follow the file's writer. */
#include "file_sums.h"
#include "hex.h"

#include "base/mem.h"

#include <fcntl.h>
#include <openssl/evp.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#define HASH_CHUNK   ((size_t)128 << 10) /* it stays in the CPU's cache */
#define WAKE_BYTES   (UINT64_C(1) << 20)
#define DROP_BYTES   (4 * WAKE_BYTES)
#define CACHED_BYTES (80 * WAKE_BYTES) /* more than the writer leaves dirty */

/* The thread owns all above @lock until it is joined. */
struct file_hasher {
	int fd;
	unsigned flags;
	int error;
	uint64_t hashed; /* bytes from the file's start */
	EVP_MD_CTX *sha256;
	EVP_CIPHER_CTX *gmac;
	uint8_t chunk[HASH_CHUNK];

	pthread_mutex_t lock;
	pthread_cond_t changed;
	uint64_t in_order; /* bytes from the start that are written */
	bool rewritten;    /* some of those were written again */
	bool ending;

	pthread_t thread;
	bool follows;
};

static void restart(struct file_hasher *h)
{
	static const uint8_t zeroes[16];
	bool good = h->sha256 && h->gmac && EVP_DigestInit(h->sha256, EVP_sha256()) == 1 &&
		    EVP_EncryptInit(h->gmac, EVP_aes_128_gcm(), zeroes, zeroes) == 1;

	h->hashed = 0;
	h->error = good ? 0 : -ENOMEM;
}

static bool update(struct file_hasher *h, size_t len)
{
	if (h->flags & FILE_SUMS_SHA256 && EVP_DigestUpdate(h->sha256, h->chunk, len) != 1)
		return false;
	return !(h->flags & FILE_SUMS_GMAC) ||
	       EVP_EncryptUpdate(h->gmac, NULL, &(int){ 0 }, h->chunk, (int)len) == 1;
}

/* False: at @end, at the file's end, or after an error. */
static bool hash_chunk(struct file_hasher *h, uint64_t end)
{
	ssize_t n;

	if (h->error)
		return false;
	n = pread(h->fd, h->chunk, MIN(HASH_CHUNK, end - h->hashed), (off_t)h->hashed);
	if (n < 0)
		h->error = -errno;
	else if (!update(h, (size_t)n))
		h->error = -EIO;
	else
		h->hashed += (uint64_t)n;
	return n > 0 && !h->error;
}

/* Up to where the thread may read; 0: it is to end. */
static uint64_t await_writer(struct file_hasher *h)
{
	uint64_t end;

	pthread_mutex_lock(&h->lock);
	while (!h->ending && h->in_order <= h->hashed)
		pthread_cond_wait(&h->changed, &h->lock);
	end = h->ending ? 0 : h->in_order;
	pthread_mutex_unlock(&h->lock);
	return end;
}

/* A large file would displace all else from the host's cache. Pages that are still dirty stay. */
static void *follow(void *hasher)
{
	struct file_hasher *h = hasher;
	uint64_t end, dropped = 0;

	while ((end = await_writer(h)) && hash_chunk(h, end))
		if (h->hashed >= dropped + DROP_BYTES + CACHED_BYTES) {
			posix_fadvise(h->fd, (off_t)dropped, DROP_BYTES, POSIX_FADV_DONTNEED);
			dropped += DROP_BYTES;
		}
	return NULL;
}

static struct file_hasher *hasher_new(int fd, unsigned flags)
{
	struct file_hasher *h = mem_new(struct file_hasher);

	h->fd = fd;
	h->flags = flags;
	h->sha256 = EVP_MD_CTX_new();
	h->gmac = EVP_CIPHER_CTX_new();
	pthread_mutex_init(&h->lock, NULL);
	pthread_cond_init(&h->changed, NULL);
	restart(h);
	return h;
}

/* Without its thread all is hashed at the end. */
struct file_hasher *file_hasher_start(int fd, unsigned flags)
{
	struct file_hasher *h = hasher_new(fd, flags);

	h->follows = pthread_create(&h->thread, NULL, follow, h) == 0;
	return h;
}

void file_hasher_wrote(struct file_hasher *h, uint64_t at, size_t len)
{
	pthread_mutex_lock(&h->lock);
	h->rewritten |= at < h->in_order;
	if (at == h->in_order) {
		h->in_order += len;
		if (at / WAKE_BYTES != h->in_order / WAKE_BYTES)
			pthread_cond_signal(&h->changed);
	}
	pthread_mutex_unlock(&h->lock);
}

static void stop_following(struct file_hasher *h)
{
	if (!h->follows)
		return;
	pthread_mutex_lock(&h->lock);
	h->ending = true;
	pthread_cond_signal(&h->changed);
	pthread_mutex_unlock(&h->lock);
	pthread_join(h->thread, NULL);
	h->follows = false;
}

void file_hasher_freep(struct file_hasher **hasher)
{
	struct file_hasher *h = TAKE_PTR(*hasher);

	if (!h)
		return;
	stop_following(h);
	pthread_cond_destroy(&h->changed);
	pthread_mutex_destroy(&h->lock);
	EVP_MD_CTX_free(h->sha256);
	EVP_CIPHER_CTX_free(h->gmac);
	free(h);
}

static int conclude(struct file_hasher *h, struct file_sums *ret)
{
	uint8_t sha256[sizeof(ret->sha256) / 2], gmac[sizeof(ret->gmac) / 2];

	if (EVP_DigestFinal(h->sha256, sha256, NULL) != 1 ||
	    EVP_EncryptFinal_ex(h->gmac, gmac, &(int){ 0 }) != 1 ||
	    EVP_CIPHER_CTX_ctrl(h->gmac, EVP_CTRL_AEAD_GET_TAG, sizeof(gmac), gmac) != 1)
		return -EIO;
	*ret = (struct file_sums){ .bytes = (int64_t)h->hashed };
	if (h->flags & FILE_SUMS_SHA256)
		hex_encode(sha256, sizeof(sha256), ret->sha256);
	if (h->flags & FILE_SUMS_GMAC)
		hex_encode(gmac, sizeof(gmac), ret->gmac);
	return 0;
}

int file_hasher_finish(struct file_hasher *h, struct file_sums *ret)
{
	stop_following(h);
	if (h->rewritten)
		restart(h);
	posix_fadvise(h->fd, 0, 0, POSIX_FADV_SEQUENTIAL);
	while (hash_chunk(h, UINT64_MAX))
		continue;
	if (!h->error && h->flags & FILE_SUMS_SYNC && fsync(h->fd) < 0)
		return -errno;
	return h->error ?: conclude(h, ret);
}

int file_sums_read(int dir, const char *file, unsigned flags, struct file_sums *ret,
		   struct err *ret_err)
{
	_cleanup_(file_hasher_freep) struct file_hasher *h = NULL;
	int fd = openat(dir, file, O_RDONLY | O_CLOEXEC | O_NOFOLLOW), r;

	if (fd < 0)
		return err_set(ret_err, -EIO, "%s: %s", file, strerror(errno));
	if (flags & FILE_SUMS_UNCACHED)
		posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	h = hasher_new(fd, flags);
	r = file_hasher_finish(h, ret);
	close(fd);
	return r < 0 ? err_set(ret_err, -EIO, "%s: %s", file, strerror(-r)) : 0;
}
