/* SPDX-License-Identifier: Apache-2.0
 * The side channel as a group of corosync's. */
#include "cluster/side.h"

#include "base/loop.h"
#include "base/mem.h"

#include <corosync/cpg.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>

#define RECONNECT_US (500 * US_PER_MS)

struct corosync_side {
	struct side side;
	struct loop *loop;
	struct env env;
	struct env_timer *retry;
	struct loop_fd *watch; /* set while @cpg is valid */
	struct cpg_name group;
	cpg_handle_t cpg;
	unsigned int node;
	size_t others;
};

static void try_connect(void *ctx);

static struct corosync_side *of_cpg(cpg_handle_t handle)
{
	void *ctx = NULL;

	return cpg_context_get(handle, &ctx) == CS_OK ? ctx : NULL;
}

static void on_deliver(cpg_handle_t handle, const struct cpg_name *group, uint32_t node,
		       uint32_t pid, void *data, size_t len)
{
	struct corosync_side *c = of_cpg(handle);

	(void)group, (void)pid;
	if (c && node != c->node && c->side.message)
		c->side.message(c->side.ctx, node, data, len);
}

static void on_group(cpg_handle_t handle, const struct cpg_name *group,
		     const struct cpg_address *members, size_t n_members,
		     const struct cpg_address *left, size_t n_left,
		     const struct cpg_address *joined, size_t n_joined)
{
	struct corosync_side *c = of_cpg(handle);

	(void)group, (void)members, (void)left, (void)n_left, (void)joined, (void)n_joined;
	if (c)
		c->others = n_members ? n_members - 1 : 0;
}

static void disconnect(struct corosync_side *c)
{
	loop_fd_remove(TAKE_PTR(c->watch));
	cpg_finalize(c->cpg);
	c->others = 0;
}

static void on_ready(void *ctx, int fd, uint32_t revents)
{
	struct corosync_side *c = ctx;
	cs_error_t rc = cpg_dispatch(c->cpg, CS_DISPATCH_ALL);

	(void)fd, (void)revents;
	if (rc == CS_OK || rc == CS_ERR_TRY_AGAIN)
		return;
	disconnect(c);
	env_timer(&c->env, &c->retry, RECONNECT_US, try_connect, c);
}

static void try_connect(void *ctx)
{
	cpg_model_v1_data_t model = { .model = CPG_MODEL_V1,
				      .cpg_deliver_fn = on_deliver,
				      .cpg_confchg_fn = on_group };
	struct corosync_side *c = ctx;
	int fd;

	if (cpg_model_initialize(&c->cpg, CPG_MODEL_V1, (cpg_model_data_t *)&model, c) == CS_OK) {
		if (cpg_local_get(c->cpg, &c->node) == CS_OK && cpg_fd_get(c->cpg, &fd) == CS_OK &&
		    cpg_join(c->cpg, &c->group) == CS_OK) {
			c->watch = loop_fd_add(c->loop, fd, POLLIN, on_ready, c);
			return;
		}
		disconnect(c);
	}
	env_timer(&c->env, &c->retry, RECONNECT_US, try_connect, c);
}

static size_t send_to_all(struct side *side, const void *data, size_t len)
{
	struct corosync_side *c = container_of(side, struct corosync_side, side);
	struct iovec iov = { .iov_base = (void *)data, .iov_len = len };

	if (!c->others || cpg_mcast_joined(c->cpg, CPG_TYPE_AGREED, &iov, 1) != CS_OK)
		return 0;
	return c->others;
}

struct side *corosync_side_new(struct loop *loop, const char *group)
{
	struct corosync_side *c = mem_new(struct corosync_side);

	c->side.send = send_to_all;
	c->loop = loop;
	c->group.length = (uint32_t)strlen(group);
	STRCPY(c->group.value, group);
	c->env = loop_env(loop);
	/* The ledger's group connects first. */
	env_timer(&c->env, &c->retry, RECONNECT_US, try_connect, c);
	return &c->side;
}

void corosync_side_free(struct side *side)
{
	struct corosync_side *c;

	if (!side)
		return;
	c = container_of(side, struct corosync_side, side);
	env_cancel(&c->env, &c->retry);
	if (c->watch)
		disconnect(c);
	free(c);
}
