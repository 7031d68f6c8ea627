/* SPDX-License-Identifier: Apache-2.0
 * What `domus check` says of timings and watchdogs: how long an outage the cluster rides out, and
 * what makes that shorter, or recovery later, than it has to be. */
#include "check_priv.h"

#include "base/mono.h"
#include "policy/guard.h"
#include "policy/timing.h"
#include "policy/watchdog.h"

#include <inttypes.h>

#define TOKEN_SHORT_MS 300   /* a busy host is late by more than that now and then */
#define TOKEN_LONG_MS  15000 /* beyond SUSE's default for 16 nodes */

static void check_token(const struct check_facts *f, findings *ret)
{
	static const struct advice is_short = {
		SEVERITY_WARNING,
		"a busy host is late by as much now and then, so healthy nodes are lost and fenced",
		"domus cluster timing steady"
	};
	static const struct advice is_long = {
		SEVERITY_NOTE,
		"the loss of a node is noticed only after 2.2 times as long, and no request "
		"completes meanwhile",
		"token: 3000 and token_coefficient: 100 in the section totem of corosync.conf"
	};
	static const struct advice consensus = {
		SEVERITY_NOTE, "a new ring forms only after it, so recovery takes as much longer",
		"leave consensus out of corosync.conf; it is 1.2 times the token then"
	};
	const struct corosync_settings *c = &f->corosync;

	if (c->token_ms < TOKEN_SHORT_MS || c->token_ms > TOKEN_LONG_MS)
		finding_add(ret, c->token_ms < TOKEN_SHORT_MS ? &is_short : &is_long, "corosync",
			    "the token timeout is %" PRIu32 " ms", c->token_ms);
	if (c->consensus_ms > 2 * c->token_ms)
		finding_add(ret, &consensus, "corosync",
			    "consensus is %" PRIu32 " ms, more than twice the token timeout",
			    c->consensus_ms);
}

/* Two guarded nodes whose rings have different times; false if there are none. */
static bool find_unequal(const struct model *m, const struct node *ret[static 2])
{
	struct map_iter it = { 0 };

	ret[0] = NULL;
	while ((ret[1] = map_next(m->nodes, &it))) {
		if (!node_online(ret[1]) || !ret[1]->terms.ring_ms)
			continue;
		if (ret[0] && ret[0]->terms.ring_ms != ret[1]->terms.ring_ms)
			return true;
		ret[0] = ret[1];
	}
	return false;
}

static void check_tokens_agree(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_WARNING,
		"the host with the shortest token loses the others first, and may fence them in "
		"an outage that the profile should survive",
		"run `domus cluster timing PROFILE` again, or give all hosts the same "
		"corosync.conf and run `corosync-cfgtool -R`"
	};
	const struct node *pair[2];

	if (f->host.conf_known && f->host.conf_token_ms != f->corosync.loaded_token_ms)
		finding_add(ret, &advice, "corosync",
			    "corosync.conf has another token than the running ring; this host "
			    "would use it after a restart");
	if (find_unequal(f->model, pair))
		finding_add(ret, &advice, "corosync", "%s and %s run with different token timeouts",
			    pair[0]->name, pair[1]->name);
}

static const struct advice *advice_on_profile(const struct check_facts *f)
{
	static const struct advice fast = {
		SEVERITY_NOTE,
		"a switch that restarts or a bond that fails over takes longer, and then healthy "
		"hosts are powered off or reset; this profile is for rings with two dedicated "
		"links",
		"domus cluster timing steady"
	};
	static const struct advice short_token = {
		SEVERITY_NOTE, "corosync's token timeout is shorter than the profile's 3000 ms",
		"domus cluster timing steady"
	};
	static const struct advice steady = {
		SEVERITY_NOTE,
		"after a longer outage, hosts that are healthy may lose their guests",
		"run `domus disarm` before planned work on the network, and `domus arm` after it"
	};

	if (f->model->timing.profile == PROFILE_FAST)
		return &fast;
	return f->corosync.token_ms < timing_of(PROFILE_STEADY)->token_ms ? &short_token : &steady;
}

static void check_outage(const struct check_facts *f, findings *ret)
{
	struct outage o = timing_outage(f->model, f->corosync.token_ms, f->corosync.consensus_ms);
	_cleanup_(buf_free) struct buf what = { 0 };

	if (o.unfenced_ms >= 0)
		buf_printf(&what, "%s without fencing", timing_seconds(o.unfenced_ms).text);
	if (o.unfrozen_ms >= 0)
		buf_printf(&what, "%s%s without a freeze", what.len ? ", and " : "",
			   timing_seconds(o.unfrozen_ms).text);
	if (what.len)
		finding_add(ret, advice_on_profile(f), "timing",
			    "with the profile %s, the cluster survives a network outage of %s",
			    profile_text(f->model->timing.profile), buf_cstr(&what));
}

static void check_shared_network(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_NOTE,
		"an outage that outlasts the lease also leaves the guests' writes hanging, so a "
		"guarded host is reset instead of frozen; heavy storage traffic can delay the ring",
		"give the ring a second link (ring1_addr) through another switch"
	};

	for (size_t i = 0; f->corosync.links < 2 && i < f->n_pools; i++)
		if (f->pools[i].on_ring_network)
			finding_add(ret, &advice, "timing",
				    "the ring and pool %s share their only network",
				    f->pools[i].name);
}

static void check_watchdog(const struct model *m, const struct node *n, findings *ret)
{
	static const struct advice older = { SEVERITY_NOTE,
					     "it keeps the watchdog at 4 s, and cannot test it",
					     "run `systemctl reload domus-guardd` on that node" };
	static const struct advice untested = {
		SEVERITY_NOTE,
		"some watchdogs reset late or never; until a test, recovery waits for twice the "
		"timeout",
		"drain the node, then run `domus guard test NODE`, which resets it"
	};

	if (m->level < 9 || !guard_proves(n))
		return;
	if (n->terms.guardd == GUARDD_FIXED)
		finding_add(ret, &older, SAY("node ", n->name), "it runs an older domus-guardd");
	else if (!watchdog_has_passed(n, n->terms.text))
		finding_add(ret, &untested, SAY("node ", n->name), "its watchdog %s is not tested",
			    n->terms.text);
}

void check_timing(const struct check_facts *f, findings *ret)
{
	struct map_iter it = { 0 };
	const struct node *n;

	if (f->corosync.known && f->corosync.token_ms)
		check_token(f, ret);
	if (f->corosync.known && f->corosync.token_ms && f->corosync.nodes > 1) {
		check_tokens_agree(f, ret);
		check_outage(f, ret);
		check_shared_network(f, ret);
	}
	while ((n = map_next(f->model->nodes, &it)))
		check_watchdog(f->model, n, ret);
}
