/* SPDX-License-Identifier: Apache-2.0
 * Links of the ring, asked of corosync's libcfg. */
#include "cluster/corosync_links.h"

#include "base/mem.h"
#include "sigchld.h"

#include <corosync/cfg.h>

static void add(const struct corosync_cfg_node_status_v1 *status, bool own, bool works,
		struct hosts *ret)
{
	for (size_t i = 0; i < CFG_MAX_LINKS && ret->n < HOSTS_MAX; i++) {
		const struct corosync_knet_link_status_v1 *link = &status->link_status[i];
		const char *address = own ? link->src_ipaddr : link->dst_ipaddr;

		if (link->enabled && (link->connected != 0) == works && address[0] &&
		    STRCPY(ret->v[ret->n], address) == 0)
			ret->n++;
	}
}

void corosync_links_read(bool own, uint32_t peer, struct hosts *ret)
{
	SIGCHLD_BLOCKED_IN_SCOPE;
	struct corosync_cfg_node_status_v1 status = { 0 };
	corosync_cfg_callbacks_t none = { 0 };
	corosync_cfg_handle_t h;

	if (corosync_cfg_initialize(&h, &none) != CS_OK)
		return;
	if (corosync_cfg_node_status_get(h, peer, CFG_NODE_STATUS_V1, &status) == CS_OK) {
		add(&status, own, true, ret);
		add(&status, own, false, ret);
	}
	corosync_cfg_finalize(h);
}
