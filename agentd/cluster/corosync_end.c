/* SPDX-License-Identifier: Apache-2.0
 * Corosync's end on this node, by libcfg. */
#include "cluster/corosync_end.h"

#include "base/log.h"
#include "base/mem.h"

#include <corosync/cfg.h>
#include <poll.h>

#define RECONNECT_US (250 * US_PER_MS)

struct corosync_end {
	struct loop *loop;
	struct env env;
	corosync_ending_fn *ending;
	void *ctx;
	corosync_cfg_handle_t cfg; /* valid while @open */
	bool open, asked;
	struct loop_fd *fd;
	struct env_timer *retry;
};

/* The library gives its callbacks no context, so what they say is kept with the handle's number until the dispatch returns. */
static thread_local corosync_cfg_handle_t asking;

static void on_shutdown(corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags)
{
	(void)flags;
	asking = handle;
}

static void try_connect(void *ctx);

static void drop(struct corosync_end *c)
{
	loop_fd_remove(TAKE_PTR(c->fd));
	if (c->open)
		corosync_cfg_finalize(c->cfg);
	c->open = c->asked = false;
}

static void connect_soon(struct corosync_end *c)
{
	drop(c);
	env_timer(&c->env, &c->retry, RECONNECT_US, try_connect, c);
}

static void on_ready(void *ctx, int fd, uint32_t revents)
{
	struct corosync_end *c = ctx;
	cs_error_t rc;

	(void)fd, (void)revents;
	asking = 0;
	rc = corosync_cfg_dispatch(c->cfg, CS_DISPATCH_ALL);
	if (rc != CS_OK && rc != CS_ERR_TRY_AGAIN) {
		connect_soon(c);
	} else if (asking == c->cfg && !c->asked) {
		c->asked = true;
		log_info("corosync is about to end on this node");
		c->ending(c->ctx);
	}
}

static cs_error_t open_cfg(struct corosync_end *c)
{
	static const corosync_cfg_callbacks_t callbacks = { .corosync_cfg_shutdown_callback =
								    on_shutdown };
	cs_error_t rc = corosync_cfg_initialize(&c->cfg, &callbacks);
	int fd;

	if (rc != CS_OK)
		return rc;
	c->open = true;
	rc = corosync_cfg_fd_get(c->cfg, &fd);
	if (rc != CS_OK)
		return rc;
	c->fd = loop_fd_add(c->loop, fd, POLLIN, on_ready, c);
	return corosync_cfg_trackstart(c->cfg, 0);
}

static void try_connect(void *ctx)
{
	struct corosync_end *c = ctx;

	if (open_cfg(c) != CS_OK)
		connect_soon(c);
}

void corosync_end_allow(struct corosync_end *c)
{
	if (c->open && c->asked)
		corosync_cfg_replyto_shutdown(c->cfg, COROSYNC_CFG_SHUTDOWN_FLAG_YES);
	c->asked = false;
}

struct corosync_end *corosync_end_new(struct loop *loop, corosync_ending_fn *ending, void *ctx)
{
	struct corosync_end *c = mem_new(struct corosync_end);

	c->loop = loop;
	c->env = loop_env(loop);
	c->ending = ending;
	c->ctx = ctx;
	env_defer(&c->env, &c->retry, try_connect, c);
	return c;
}

void corosync_end_free(struct corosync_end *c)
{
	if (!c)
		return;
	env_cancel(&c->env, &c->retry);
	drop(c);
	mem_freep(&c);
}
