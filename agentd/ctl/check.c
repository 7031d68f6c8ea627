/* SPDX-License-Identifier: Apache-2.0
 * What `domus check` finds. Each check looks at one thing and says what is wrong, why that
 * matters, and what to do. */
#include "check_priv.h"

#include "policy/copies.h"
#include "base/mem.h"
#include "policy/lookup.h"
#include "policy/majority.h"
#include "policy/nic.h"
#include "policy/node_capacity.h"
#include "policy/guard.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static const char *const severity_names[SEVERITY_MAX] = {
	[SEVERITY_NOTE] = "note",
	[SEVERITY_WARNING] = "warning",
	[SEVERITY_ERROR] = "error",
};
TABLE_DEFINE(severity, enum severity, SEVERITY_MAX)

void finding_add(findings *ret, const struct advice *a, const char *about, const char *fmt, ...)
{
	struct finding *f = vec_add(ret);
	va_list ap;

	*f = (struct finding){ .severity = a->severity, .why = a->why, .remedy = a->remedy };
	STRCPY(f->about, about);
	va_start(ap, fmt);
	vsnprintf(f->what, sizeof(f->what), fmt, ap);
	va_end(ap);
}

static void check_current(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_ERROR,
		"this node accepts no requests, and its view of the cluster may be outdated",
		"see `domus status` here and on the other nodes; then check again"
	};

	if (f->status->why_not[0])
		finding_add(ret, &advice, "this node", "%s", f->status->why_not);
}

static void check_corosync(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_ERROR,
		"without a ring this node has no part in the cluster, and nothing of it could be checked",
		"check that corosync runs: systemctl status corosync"
	};

	if (!f->corosync.known)
		finding_add(ret, &advice, "corosync", "its settings cannot be read");
}

static bool is_none(const char *word)
{
	return !word[0] || strcmp(word, "none") == 0;
}

static void check_crypto(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_WARNING,
		"any host that can send packets into its network can control all agents, and read "
		"what is in the ledger, passwords of fence devices among it",
		"corosync-keygen on one node, the key to all; crypto_cipher: aes256 and "
		"crypto_hash: sha256 in the section totem of corosync.conf on all; restart corosync"
	};
	const struct corosync_settings *c = &f->corosync;

	if (c->known && !c->secauth_ignored && (is_none(c->cipher) || is_none(c->hash)))
		finding_add(ret, &advice, "corosync", "the ring is %s",
		    is_none(c->hash) ? "neither encrypted nor authenticated" : "not encrypted");
}

static void check_links(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_NOTE,
		"when that one network or its switch fails, healthy nodes lose each other, "
		"and their guests are recovered elsewhere after they were fenced",
		"give each node a second address (ring1_addr) in another network, and write \"link_mode: active\" in the section totem"
	};

	static const struct advice mode = {
		SEVERITY_NOTE,
		"when the network in use fails, nodes leave the ring for a moment though the other one works, "
		"and a healthy node may be fenced",
		"write \"link_mode: active\" in the section totem of corosync.conf on all nodes, and restart corosync"
	};

	if (!f->corosync.known || f->corosync.nodes < 2)
		return;
	if (f->corosync.links < 2)
		finding_add(ret, &advice, "corosync", "the ring has one link only");
	else if (!f->corosync.link_active)
		finding_add(ret, &mode, "corosync", "the ring has %zu links and uses one at a time", f->corosync.links);
}

static void check_retransmit(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_NOTE,
		"after a network has lost packets the ring can stand still for minutes, and a guard freezes all guests meanwhile",
		"write \"cancel_token_hold_on_retransmit: yes\" in the section totem of corosync.conf on all nodes, and run `corosync-cfgtool -R`"
	};

	if (f->corosync.known && f->corosync.nodes > 1 && f->corosync.rests_on_retransmit)
		finding_add(ret, &advice, "corosync", "the token slows down while a message is missing");
}

static void check_host(const struct check_facts *f, findings *ret)
{
	static const struct advice on_tmpfs = {
		SEVERITY_ERROR,
		"a power cut takes this node's ledger, and with it its vote; one that hits the majority takes the cluster's",
		"give --state-dir a directory on a disk"
	};
	static const struct advice clock = {
		SEVERITY_WARNING,
		"times in events are wrong, and requests of a node whose clock is far ahead are refused",
		"run chrony or another NTP client on all nodes"
	};
	static const struct advice kvm = {
		SEVERITY_WARNING, "guests run ten times slower, by emulation",
		"enable virtualization in the host's firmware, and load kvm_intel or kvm_amd"
	};
	static const struct advice chosen = {
		SEVERITY_NOTE, "guests run ten times slower, by emulation",
		"leave --accel tcg out when this is no test"
	};

	if (!f->host.known)
		return;
	if (f->host.state_on_tmpfs)
		finding_add(ret, &on_tmpfs, "this node", "the state directory %s is in memory only", f->host.state_dir);
	if (f->host.clock == HOST_CLOCK_FREE)
		finding_add(ret, &clock, "this node", "its clock is not synchronised");
	if (f->host.tcg_chosen)
		finding_add(ret, &chosen, "this node", "emulation was chosen (--accel tcg)");
	else if (!f->host.kvm && !f->host.dom0 && !f->host.xen)
		finding_add(ret, &kvm, "this node", "/dev/kvm is missing, or cannot be used");
}

static void check_voters(const struct check_facts *f, findings *ret)
{
	static const struct advice one = {
		SEVERITY_NOTE, "when it is lost nothing is taken over, and with its disk the ledger is gone",
		"add nodes, best two: domus setup prints the line for the next one; and keep exports (domus ledger export)"
	};
	static const struct advice two = {
		SEVERITY_WARNING, "both are needed: when one is lost, the other accepts no requests, and recovers no guest",
		"add a third node, or an arbiter"
	};
	static const struct advice fenced = {
		SEVERITY_NOTE, "when one is lost, the other goes on only if it can fence it", "add a third node, or an arbiter"
	};
	bool survives = true;

	for (size_t i = 0; i < f->voters->n; i++)
		survives &= !majority_without(f->model, &f->voters->v[i].node, 1).missing;
	if (f->voters->n == 1)
		finding_add(ret, &one, "cluster", "there is one voter");
	else if (f->voters->n == 2)
		finding_add(ret, survives ? &fenced : &two, "cluster", "there are two voters, and no arbiter");
}

static void check_joined(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_NOTE, "they count for corosync's quorum, but neither vote here nor take guests",
		"start the agent on them and run `domus cluster join` there; or remove them from corosync.conf"
	};

	if (f->corosync.known && f->voters->n > 0 && f->corosync.nodes > f->voters->n)
		finding_add(ret, &advice, "cluster", "corosync.conf names %zu nodes, but %zu are voters",
		    f->corosync.nodes, f->voters->n);
}

/* Any node may have to fence any other, so each says for itself whether it can. */
static void check_fence(const struct check_facts *f, findings *ret)
{
	static const struct advice none = {
		SEVERITY_WARNING, "when it is lost, its guests are not started elsewhere until an operator confirms that it is off",
		"domus fence set NODE AGENT KEY=VALUE..., or domus guard on; without both: domus node confirm-off NODE each time"
	};
	static const struct advice none_of_two = {
		SEVERITY_WARNING, "when it is lost, its guests are not started elsewhere until an operator confirms that it is off",
		"domus fence set NODE AGENT KEY=VALUE...; without it: domus ledger force --verified-off NODE each time"
	};
	static const struct advice unfenced = {
		SEVERITY_ERROR, "its guests stay down until it is proven off", "power it off, verify that, then run `domus node confirm-off NODE`"
	};
	static const struct advice unfit = {
		SEVERITY_ERROR, "when it is lost, its guests are not started elsewhere until an operator confirms that it is off",
		"set a device that switches this node's power and can tell its status: domus fence set NODE AGENT KEY=VALUE..."
	};
	static const struct advice silent = {
		SEVERITY_ERROR, "when it is lost and the device still does not answer, its guests stay down until an operator confirms that it is off",
		"check its address, password and cable, then run `domus fence test NODE`"
	};
	static const struct advice unusable = {
		SEVERITY_ERROR, "if this node leads when that one is lost, it must leave the fencing to another",
		"install the package fence-agents on this node"
	};
	char about[2 * MODEL_NAME_MAX];
	struct map_iter it = { 0 };
	const struct node *n;
	struct err err = { 0 };

	while ((n = map_next(f->model->nodes, &it))) {
		snprintf(about, sizeof(about), "node %s", n->name);
		if (!n->fence_agent[0] && (guard_proves(n) || (n->arbiter && f->model->guard.on)))
			continue;
		if (!n->fence_agent[0])
			finding_add(ret, f->voters->n == 2 ? &none_of_two : &none, about, "it has no fence device");
		else if (n->fence_attempts && !node_online(n) && n->state != NODE_FENCED)
			finding_add(ret, &unfenced, about, "it is lost and could not be fenced: %s", n->device.why);
		else if (n->device.trust == FENCE_UNFIT)
			finding_add(ret, &unfit, about, "its fence device proves nothing: %s", n->device.why);
		else if (n->device.trust == FENCE_SILENT)
			finding_add(ret, &silent, about, "its fence device does not answer: %s", n->device.why);
		else if (n->id != f->status->node && f->fence_agent(f->ctx, n->fence_agent, &err) < 0)
			finding_add(ret, &unusable, about, "its fence device cannot be used from %s: %s", f->status->node_name, err.text);
	}
	check_levels(f, ret);
}

/* While a cluster is being upgraded that is as it must be; it must not stay so. */
static void check_versions(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_WARNING, "a version works together with the one before it, but only so long that all can be brought up",
		"install the same version on all nodes, one after the other"
	};
	const struct node *self = model_node(f->model, f->status->node), *n;
	char about[2 * MODEL_NAME_MAX];
	struct map_iter it = { 0 };

	while (self && (n = map_next(f->model->nodes, &it))) {
		if (!n->version[0] || strcmp(n->version, self->version) == 0)
			continue;
		snprintf(about, sizeof(about), "node %s", n->name);
		finding_add(ret, &advice, about, "its agent is of version %s, that of %s of %s", n->version, self->name,
		    self->version[0] ? self->version : "another one");
	}
}

/* Nodes that were filled before QEMU's own memory was counted. */
static void check_memory(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_WARNING, "when its guests use all that they have, the kernel ends one of them",
		"migrate guests to other nodes, or give them less memory; the node takes no further ones"
	};
	char about[2 * MODEL_NAME_MAX];
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(f->model->nodes, &it))) {
		uint64_t used = model_memory_used(f->model, n->id), qemu = room_overhead_at(f->model, n->id);

		snprintf(about, sizeof(about), "node %s", n->name);
		if (qemu && used + qemu > n->memory_mib)
			finding_add(ret, &advice, about, "its guests need %" PRIu64 " MiB and their QEMU up to %" PRIu64 ", of %" PRIu64 " MiB",
				    used, qemu, n->memory_mib);
	}
}

/* Names each guest beside the first guest that has its address. */
static void check_macs(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_WARNING, "while both guests run, each loses packets to the other",
		"stop one guest, and define it again with another \"mac\", or without that key"
	};
	char about[2 * MODEL_NAME_MAX];
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(f->model->guests, &it))) {
		struct nic nic = { 0 };

		snprintf(about, sizeof(about), "guest %s", g->name);
		while (nic_next(g, &nic)) {
			const struct guest *first = lookup_nic(f->model, &nic, "");

			if (first != g)
				finding_add(ret, &advice, about, "guest %s has its MAC address %s on %s too", first->name, nic.mac, nic.bridge);
		}
	}
}

static void check_pools(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_ERROR, "guests with disks in it can neither run here nor move here",
		"mount it here under the same path"
	};
	static const struct advice of_disks = {
		SEVERITY_ERROR, "guests with disks in it can neither run here nor move here",
		"check that this node reaches its disks or its server: domus pool check POOL"
	};
	char about[2 * MODEL_NAME_MAX];

	for (size_t i = 0; i < f->n_pools; i++) {
		const struct pool *p = model_pool(f->model, f->pools[i].name);

		if (p && p->holders.first && !copies_peer(p, f->status->node))
			continue;
		snprintf(about, sizeof(about), "pool %s", f->pools[i].name);
		if (f->pools[i].err.code)
			finding_add(ret, p && p->path[0] != '/' ? &of_disks : &advice, about, "this node does not see it: %s", f->pools[i].err.text);
	}
}

static void (*const checks[])(const struct check_facts *, findings *) = {
	check_current, check_corosync, check_crypto, check_links,  check_ring,
	check_retransmit, check_voters, check_joined, check_fence, check_macs,
	check_versions, check_memory, check_pools,	check_shared, check_host,
	check_programs, check_copies, check_guard, check_timing, check_pacemaker, check_xen,
	check_firmware,
};

void check_all(const struct check_facts *f, findings *ret)
{
	for (size_t i = 0; i < ARRAY_SIZE(checks); i++)
		checks[i](f, ret);
}
