/* SPDX-License-Identifier: Apache-2.0
 * Opens an image and its bases apart from the loop. */
#include "chain_open.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <endian.h>
#include <fcntl.h>
#include <jansson.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <unistd.h>

#define HEADER_MAX  4096
#define STACK_BYTES ((size_t)256 * 1024) /* the agent locks its memory */

/* @chain is the thread's until it has signalled @ended. The last of the two owners frees all. */
struct chain_opening {
	struct chain chain;
	atomic_int owners;
	int ended;
	struct loop_fd *watch;
	chain_opened_fn *done;
	void *ctx;
};

/* The node for the base that a qcow2 file's header names, or NULL. Domus writes the base's format into each header. */
static json_t *base_of(const char *path, json_t *cache)
{
	static const char is_qcow2[] = "\xe2\x79\x2a\xca\0\0\0\5qcow2";
	union {
		char bytes[HEADER_MAX];
		struct {
			uint64_t magic, at;
			uint32_t len;
		} base;
	} head = { "" };
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool good = read(fd, &head, sizeof(head)) > 0;
	size_t at = be64toh(head.base.at), len = be32toh(head.base.len);
	json_t *name;
	struct stat st;

	if (fd >= 0)
		close(fd);
	if (!good || !at || at >= HEADER_MAX || len > HEADER_MAX - at || path[0] != '/')
		return NULL;
	name = json_sprintf("%.*s%.*s",
			    head.bytes[at] == '/' ? 0 : (int)(strrchr(path, '/') + 1 - path), path,
			    (int)len, head.bytes + at);
	good = name && stat(json_string_value(name), &st) == 0;
	return json_pack("{s:s, s:b, s:O*, s:{s:s, s:o}}", "driver",
			 memmem(head.bytes, at, is_qcow2, sizeof(is_qcow2) - 1) ? "qcow2" : "raw",
			 "read-only", 1, "cache", cache, "file", "driver",
			 good && S_ISBLK(st.st_mode) ? "host_device" : "file", "filename", name);
}

/* A node without a word on its cache does as the node above it. */
static bool is_direct(const json_t *node, bool above)
{
	const json_t *direct = json_object_get(json_object_get(node, "cache"), "direct");

	return direct ? json_is_true(direct) : above;
}

static void open_file(struct chain *c, json_t *node, int flags)
{
	int fd = open(jsonr_str(node, "filename"), flags | O_CLOEXEC);
	struct stat st;

	if (fd >= 0)
		c->files[c->n++] = (struct chain_file){
			.node = node,
			.fd = fd,
			.writable = (flags & O_ACCMODE) == O_RDWR,
			.is_device = fstat(fd, &st) == 0 && S_ISBLK(st.st_mode),
		};
}

/* QEMU 7 sets O_DIRECT by itself. QEMU 10 takes a descriptor only if that flag is right already. */
static void open_chain(struct chain *c)
{
	json_t *node = c->arguments;
	bool direct = false;

	for (int depth = 0; json_is_object(node) && depth < CHAIN_MAX; depth++) {
		json_t *file = json_object_get(node, "file") ?: node;
		int mode = json_is_true(json_object_get(node, "read-only")) ? O_RDONLY : O_RDWR;

		if (!strcmp(jsonr_str(node, "driver"), "qcow2") &&
		    !json_object_get(node, "backing"))
			json_object_set_new(node, "backing",
					    base_of(jsonr_str(file, "filename"),
						    json_object_get(node, "cache")));
		direct = is_direct(node, direct);
		open_file(c, file, mode | (is_direct(file, direct) ? O_DIRECT : 0));
		node = json_object_get(node, "backing");
	}
}

/* The thread takes no signal, and nobody waits for it. */
static bool start_thread(void *(*run)(void *arg), void *arg)
{
	pthread_attr_t attributes;
	pthread_t thread;
	sigset_t all;
	int r;

	sigfillset(&all);
	pthread_attr_init(&attributes);
	pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
	pthread_attr_setstacksize(&attributes, STACK_BYTES);
	pthread_attr_setsigmask_np(&attributes, &all);
	r = pthread_create(&thread, &attributes, run, arg);
	pthread_attr_destroy(&attributes);
	return r == 0;
}

static void *close_apart(void *arg)
{
	_cleanup_(mem_freep) int *fd = arg;

	close(*fd);
	return NULL;
}

void chain_close_file(int fd)
{
	int *copy = mem_new(int);

	*copy = fd;
	if (!start_thread(close_apart, copy))
		close_apart(copy);
}

static void release(struct chain_opening *o)
{
	if (atomic_fetch_sub(&o->owners, 1) > 1)
		return;
	for (size_t i = 0; i < o->chain.n; i++)
		if (o->chain.files[i].fd >= 0)
			chain_close_file(o->chain.files[i].fd);
	json_decref(o->chain.arguments);
	close(o->ended);
	mem_freep(&o);
}

static void *open_apart(void *arg)
{
	struct chain_opening *o = arg;

	open_chain(&o->chain);
	eventfd_write(o->ended, 1);
	release(o);
	return NULL;
}

void chain_open_cancel(struct chain_opening *o)
{
	loop_fd_remove(o->watch);
	release(o);
}

static void opened(void *ctx, int /* fd */, uint32_t /* revents */)
{
	struct chain_opening *o = ctx;

	o->done(o->ctx, &o->chain);
	chain_open_cancel(o);
}

struct chain_opening *chain_open(struct loop *loop, json_t *arguments, chain_opened_fn *done,
				 void *ctx)
{
	struct chain_opening *o = mem_new(struct chain_opening);

	*o = (struct chain_opening){ .chain.arguments = arguments,
				     .owners = 2,
				     .ended = eventfd(0, EFD_CLOEXEC),
				     .done = done,
				     .ctx = ctx };
	if (o->ended < 0 || !start_thread(open_apart, o)) {
		o->owners = 1;
		release(o);
		return NULL;
	}
	o->watch = loop_fd_add(loop, o->ended, POLLIN, opened, o);
	return o;
}
