/* SPDX-License-Identifier: Apache-2.0
 * The file of an exported ledger. Its lines are written one by one, since it can be long. */
#include "export_file.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "base/saved.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FORMAT "domus-ledger-export"
/* What stands around the sum, and how long it all is. */
#define TAIL_BEFORE ",\n  \"sha256\": \""
#define TAIL_AFTER  "\"\n}\n"
#define TAIL_SIZE   (sizeof(TAIL_BEFORE) - 1 + EXPORT_DIGEST_MAX - 1 + sizeof(TAIL_AFTER) - 1)
#define STATE_LINE  ",\n  \"state\": "

struct export_file {
	char path[PATH_MAX], temp[PATH_MAX + 8];
	FILE *f;
	EVP_MD_CTX *sum;
	bool in_state;
};

static void put(struct export_file *x, const void *data, size_t len)
{
	fwrite(data, 1, len, x->f);
	EVP_DigestUpdate(x->sum, data, len);
}

static void put_text(struct export_file *x, const char *text)
{
	put(x, text, strlen(text));
}

/* As JSON writes it. */
static void put_member(struct export_file *x, const char *key, json_t *value)
{
	char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_ENSURE_ASCII);
	struct buf line = { 0 };

	buf_printf(&line, "%s  \"%s\": ", strcmp(key, "format") == 0 ? "{\n" : ",\n", key);
	buf_str(&line, text ? text : "null");
	put(x, buf_cstr(&line), line.len);
	buf_free(&line);
	free(text);
	json_decref(value);
}

static void put_head(struct export_file *x, const struct export_head *h)
{
	put_member(x, "format", json_string(FORMAT));
	put_member(x, "version", json_integer(EXPORT_VERSION));
	put_member(x, "cluster", json_string(h->cluster));
	put_member(x, "cluster_id", json_string(h->cluster_id));
	put_member(x, "node", json_string(h->node));
	put_member(x, "current", json_boolean(h->current));
	put_member(x, "time_us", json_integer(h->time_us));
	put_member(x, "index", json_integer((json_int_t)h->index));
	put_member(x, "term", json_integer((json_int_t)h->term));
	put_member(x, "digest", json_string(h->digest));
	put_text(x, ",\n  \"snapshot\": \"");
}

static int check_place(const char *path, struct err *ret_err)
{
	struct stat st;

	if (lstat(path, &st) == 0 && !S_ISREG(st.st_mode))
		return err_set(ret_err, -EEXIST, "%s exists, and is not a regular file", path);
	return 0;
}

int export_create(const char *path, const struct export_head *head, struct export_file **ret, struct err *ret_err)
{
	struct export_file *x = mem_new(struct export_file);
	int fd = -1, r = check_place(path, ret_err);

	if (r == 0 && STRCPY(x->path, path) < 0)
		r = err_set(ret_err, -ENAMETOOLONG, "its path is too long");
	snprintf(x->temp, sizeof(x->temp), "%s.XXXXXX", x->path);
	if (r == 0 && (fd = mkostemp(x->temp, O_CLOEXEC)) < 0)	/* mode 0600 */
		r = err_set(ret_err, -errno, "%s: %s", path, strerror(errno));
	if (r < 0) {
		free(x);
		return r;
	}
	x->f = fdopen(fd, "w");
	x->sum = EVP_MD_CTX_new();
	if (!x->f || !x->sum)
		abort();
	EVP_DigestInit_ex(x->sum, EVP_sha256(), NULL);
	put_head(x, head);
	*ret = x;
	return 0;
}

void export_hex(struct export_file *x, const char *digits)
{
	put_text(x, digits);
}

static void begin_state(struct export_file *x)
{
	if (!x->in_state)
		put_text(x, "\"" STATE_LINE);
	x->in_state = true;
}

void export_state(struct export_file *x, const void *json, size_t len)
{
	begin_state(x);
	put(x, json, len);
}

static void sum_text(EVP_MD_CTX *sum, char ret[static EXPORT_DIGEST_MAX])
{
	unsigned char bytes[EVP_MAX_MD_SIZE];
	unsigned int n = 0;
	struct buf hex = { 0 };

	EVP_DigestFinal_ex(sum, bytes, &n);
	buf_hex(&hex, bytes, n);
	mem_strcpy(ret, EXPORT_DIGEST_MAX, buf_cstr(&hex));
	buf_free(&hex);
}

static void export_free(struct export_file *x)
{
	if (x->f)
		fclose(x->f);
	EVP_MD_CTX_free(x->sum);
	free(x);
}

void export_abandon(struct export_file *x)
{
	if (!x)
		return;
	unlink(x->temp);
	export_free(x);
}

static int sync_folder(const char *path)
{
	char *copy = mem_strdup(path);
	int fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC), r = fd < 0 || fsync(fd) < 0 ? -errno : 0;

	if (fd >= 0)
		close(fd);
	free(copy);
	return r;
}

/* Durable first, then under its name: there is never half a file of that name. */
static int settle(struct export_file *x)
{
	if (fflush(x->f) != 0 || ferror(x->f) || fsync(fileno(x->f)) < 0)
		return errno ? -errno : -EIO;
	if (rename(x->temp, x->path) < 0)
		return -errno;
	return sync_folder(x->path);
}

int export_finish(struct export_file *x, struct err *ret_err)
{
	char sum[EXPORT_DIGEST_MAX];
	int r;

	begin_state(x);
	sum_text(x->sum, sum);
	fprintf(x->f, TAIL_BEFORE "%s" TAIL_AFTER, sum);
	r = settle(x);
	if (r < 0) {
		err_set(ret_err, r, "%s: %s", x->path, strerror(-r));
		export_abandon(x);
		return r;
	}
	export_free(x);
	return 0;
}

/* ---- reading ---- */

static int slurp(const char *path, struct buf *ret, struct err *ret_err)
{
	FILE *f = fopen(path, "re");
	char part[65536];
	struct stat st;
	size_t n;
	int r = 0;

	if (!f)
		return err_set(ret_err, -errno, "%s: %s", path, strerror(errno));
	if (fstat(fileno(f), &st) < 0 || !S_ISREG(st.st_mode))
		r = err_set(ret_err, -EBADMSG, "%s is not a regular file", path);
	while (r == 0 && (n = fread(part, 1, sizeof(part), f)) > 0) {
		if (ret->len + n > EXPORT_FILE_MAX)
			r = err_set(ret_err, -EFBIG, "%s: longer than any export", path);
		else
			buf_add(ret, part, n);
	}
	if (r == 0 && ferror(f))
		r = err_set(ret_err, -EIO, "%s: cannot be read", path);
	fclose(f);
	return r;
}

static void sum_of(const void *data, size_t len, char ret[static EXPORT_DIGEST_MAX])
{
	EVP_MD_CTX *sum = EVP_MD_CTX_new();

	if (!sum)
		abort();
	EVP_DigestInit_ex(sum, EVP_sha256(), NULL);
	EVP_DigestUpdate(sum, data, len);
	sum_text(sum, ret);
	EVP_MD_CTX_free(sum);
}

static bool sum_is_right(const struct buf *text)
{
	char tail[TAIL_SIZE + 1], sum[EXPORT_DIGEST_MAX];

	if (text->len < TAIL_SIZE)
		return false;
	sum_of(text->data, text->len - TAIL_SIZE, sum);
	snprintf(tail, sizeof(tail), TAIL_BEFORE "%s" TAIL_AFTER, sum);
	return memcmp(text->data + text->len - TAIL_SIZE, tail, TAIL_SIZE) == 0;
}

/* The bytes of "state" are those that the digest is of. No other line begins so: texts hold no ends of lines. */
static bool digest_is_right(const struct buf *text, const char *digest)
{
	const char *state = memmem(text->data, text->len, STATE_LINE, sizeof(STATE_LINE) - 1);
	char sum[EXPORT_DIGEST_MAX];

	if (!state)
		return false;
	state += sizeof(STATE_LINE) - 1;
	sum_of(state, text->len - TAIL_SIZE - (size_t)(state - text->data), sum);
	return strcmp(sum, digest) == 0;
}

static int take(const char *path, const struct buf *text, struct export_content *ret, struct err *ret_err)
{
	json_int_t version = json_integer_value(json_object_get(ret->root, "version"));
	const json_t *root = ret->root;

	if (!root && strstr(buf_cstr(text), "\"" FORMAT "\""))
		return err_set(ret_err, -EBADMSG, "%s is an export, but it is incomplete or was modified", path);
	if (strcmp(jsonr_str(root, "format"), FORMAT) != 0)
		return err_set(ret_err, -EBADMSG, "%s is not a ledger export", path);
	if (version > EXPORT_VERSION)
		return err_set(ret_err, -EPROTO, "%s was written by a newer version of Domus (format %lld, this one reads up to %d)", path,
			       (long long)version, EXPORT_VERSION);
	ret->head = (struct export_head){
		.cluster = jsonr_str(root, "cluster"),
		.cluster_id = jsonr_str(root, "cluster_id"),
		.node = jsonr_str(root, "node"),
		.current = json_is_true(json_object_get(root, "current")),
		.time_us = json_integer_value(json_object_get(root, "time_us")),
		.index = (uint64_t)json_integer_value(json_object_get(root, "index")),
		.term = (uint64_t)json_integer_value(json_object_get(root, "term")),
		.digest = jsonr_str(root, "digest"),
	};
	ret->snapshot = jsonr_str(root, "snapshot");
	if (!sum_is_right(text) || !digest_is_right(text, ret->head.digest))
		return err_set(ret_err, -EBADMSG, "%s is damaged or was modified: its checksum is wrong", path);
	return 0;
}

/*
 * All members before the state, as an object of their own. The state itself is for others: it is long, and has numbers of 64 bits,
 * which not every parser takes.
 */
static json_t *parse_head(const struct buf *text)
{
	const char *state = memmem(buf_cstr(text), text->len, STATE_LINE, sizeof(STATE_LINE) - 1);
	size_t len = state ? (size_t)(state - text->data) : text->len;
	struct buf head = { 0 };
	json_t *root;

	buf_add(&head, buf_cstr(text), len);
	if (state)
		buf_str(&head, "}");
	root = json_loadb(buf_cstr(&head), head.len, JSON_REJECT_DUPLICATES, NULL);
	buf_free(&head);
	return root;
}

/* Editors and clipboards add or drop white space at the end. We write one newline there. */
static void restore_end(struct buf *text)
{
	while (text->len && memchr(" \t\n", text->data[text->len - 1], 3))
		text->len--;
	buf_char(text, '\n');
}

int export_read(const char *path, struct export_content *ret, struct err *ret_err)
{
	struct buf text = { 0 };
	struct err err;
	int r;

	*ret = (struct export_content){ 0 };
	r = slurp(path, &text, ret_err);
	/* We write no mark and no carriage return, so the sums hold again without them. */
	if (r == 0 && saved_clean(&text, &err) < 0)
		r = err_set(ret_err, -EBADMSG, "%s: %s", path, err.text);
	if (r == 0) {
		restore_end(&text);
		ret->root = parse_head(&text);
		r = take(path, &text, ret, ret_err);
	}
	buf_free(&text);
	return r;
}

void export_content_free(struct export_content *c)
{
	json_decref(c->root);
	*c = (struct export_content){ 0 };
}
