/* SPDX-License-Identifier: Apache-2.0
 * What `domus check` finds: nothing where all is well, and each single thing that is not. */
#include "kit/kit.h"

#include "base/mem.h"
#include "base/program.h"
#include "ctl/check.h"
#include "policy/lookup.h"

#include <stdio.h>
#include <string.h>

/* A cluster of three nodes in which all is well, seen from n1. */
struct fixture {
	struct check_facts facts;
	struct model *model;
	struct engine_status status;
	struct ledger_voters voters;
	struct check_pool pool;
	findings found;
	struct finding outage;	/* the note that also a healthy cluster gets; it is not among @found */
};

static int fence_agent(void *ctx, const char *agent, struct err *ret_err)
{
	(void)ctx;
	return strcmp(agent, "fence_nosuch") == 0 ? err_set(ret_err, -ENOENT, "no such fence agent") : 0;
}

static void add_node(struct fixture *f, uint32_t id, const char *name)
{
	struct node *n = mem_new(struct node);

	n->id = id;
	STRCPY(n->name, name);
	STRCPY(n->fence_agent, "fence_ipmilan");
	map_put_u64(f->model->nodes, id, n);
	f->voters.v[f->voters.n++] = (struct ledger_voter){ .node = id, .votes = 1 };
}

static int setup(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	f->model = model_new();
	add_node(f, 1, "n1");
	add_node(f, 2, "n2");
	add_node(f, 3, "n3");
	f->status = (struct engine_status){ .node = 1, .node_name = "n1", .current = true };
	STRCPY(f->pool.name, "default");
	f->facts = (struct check_facts){
		.model = f->model, .status = &f->status, .voters = &f->voters, .pools = &f->pool, .n_pools = 1, .fence_agent = fence_agent,
		.corosync = { .known = true, .self = 1, .nodes = 3, .links = 2, .link_active = true, .votequorum = true,
			      .named = { { 1, "n1" }, { 2, "n2" }, { 3, "n3" }, { 4, "n4" }, { 5, "n5" } }, .cipher = "aes256", .hash = "sha256",
			      .token_ms = 700, .consensus_ms = 840, .coefficient_ms = 100 },
		.host = { .known = true, .state_dir = "/var/lib/domus", .clock = HOST_CLOCK_SYNCHRONISED, .kvm = true },
	};
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	model_free(f->model);
	vec_free(&f->found);
	mem_freep(&f);
	return 0;
}

static void check(struct fixture *f)
{
	const struct finding *x;

	vec_clear(&f->found);
	check_all(&f->facts, &f->found);
	vec_each(x, &f->found) {
		assert_true(x->about[0] && x->what[0]);
		assert_true(strlen(x->why) > 20 && strlen(x->remedy) > 10);
	}
	f->outage = (struct finding){ 0 };
	for (size_t i = f->found.n; i-- > 0;)
		if (strstr(f->found.v[i].what, "survives a network outage")) {
			assert_int_equal(f->found.v[i].severity, SEVERITY_NOTE);
			f->outage = f->found.v[i];
			vec_remove(&f->found, i);
		}
}

/* One finding, of that weight, which says so. */
static void finds(struct fixture *f, enum severity severity, const char *about, const char *what)
{
	check(f);
	if (f->found.n != 1)
		fail_msg("%s: %zu findings, the first: %s", what, f->found.n, f->found.n ? f->found.v[0].what : "");
	assert_int_equal(f->found.v[0].severity, severity);
	assert_string_equal(f->found.v[0].about, about);
	if (!strstr(f->found.v[0].what, what))
		fail_msg("%s: %s", what, f->found.v[0].what);
}

static void test_all_is_well(void **state)
{
	struct fixture *f = *state;

	check(f);
	assert_int_equal(f->found.n, 0);
}

static void test_severities(void **state)
{
	(void)state;
	for (int i = 0; i < SEVERITY_MAX; i++)
		assert_int_equal(severity_parse(severity_text((enum severity)i)), i);
}

static void test_ring(void **state)
{
	struct fixture *f = *state;
	struct corosync_settings *c = &f->facts.corosync, good = *c;

	STRCPY(c->cipher, "none");
	finds(f, SEVERITY_WARNING, "corosync", "not encrypted");
	STRCPY(c->hash, "none");
	finds(f, SEVERITY_WARNING, "corosync", "neither encrypted nor authenticated");
	c->secauth_ignored = true;	/* somebody wanted it closed */
	finds(f, SEVERITY_ERROR, "corosync", "neither on nor off");
	*c = good;
	c->links = 1;
	finds(f, SEVERITY_NOTE, "corosync", "one link");
	c->links = 2;
	c->link_active = false;
	finds(f, SEVERITY_NOTE, "corosync", "has 2 links and uses one at a time");
}

/* The same table by which the agent refuses: an error where it does, a warning where it does not but might. */
static void test_options(void **state)
{
	static const struct {
		enum quorum_option option;
		size_t nodes;
		enum severity severity;	/* SEVERITY_MAX: nothing */
	} rows[] = {
		{ QUORUM_TWO_NODE, 2, SEVERITY_WARNING },
		{ QUORUM_WAIT_FOR_ALL, 2, SEVERITY_MAX },
		{ QUORUM_WAIT_FOR_ALL, 3, SEVERITY_ERROR },
		{ QUORUM_LAST_MAN_STANDING, 2, SEVERITY_ERROR },
		{ QUORUM_AUTO_TIE_BREAKER, 3, SEVERITY_ERROR },
		{ QUORUM_ALLOW_DOWNSCALE, 5, SEVERITY_ERROR },
	};
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		memset(f->facts.corosync.option, 0, sizeof(f->facts.corosync.option));
		f->facts.corosync.option[rows[i].option] = true;
		f->facts.corosync.nodes = rows[i].nodes;
		f->voters.n = rows[i].nodes > 3 ? rows[i].nodes : 3;
		if (rows[i].severity != SEVERITY_MAX) {
			finds(f, rows[i].severity, "corosync", quorum_rules[rows[i].option].key);
		} else {
			check(f);
			assert_int_equal(f->found.n, 0);
		}
	}
}

/* ---- what no cluster begins with ---- */

/* Refused with the line to write, and named in a cluster that runs. */
static void refuses(struct fixture *f, bool joins, const char *what, const char *line)
{
	struct err err = { 0 };

	assert_int_equal(check_beginning(&f->facts.corosync, joins, "n1", &err), -EINVAL);
	if (!strstr(err.text, what) || !strstr(err.text, line))
		fail_msg("%s", err.text);
	check(f);
	assert_int_equal(f->found.n, 1);
	assert_non_null(strstr(f->found.v[0].what, what));
}

static void test_names(void **state)
{
	static const struct {
		const char *name, *fault;
	} rows[] = {
		{ "fd00::3", "node 3 is called fd00::3, which is no name" },
		{ "n 3", "is no name" },
		{ "", "is no name" },
		{ "a123456789a123456789a123456789a123456789a123456789a123456789a123", "has more than 63 letters" },
	};
	struct fixture *f = *state;
	struct corosync_settings *c = &f->facts.corosync;
	struct err err = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		STRCPY(c->named[2].name, rows[i].name);
		refuses(f, false, rows[i].fault, "\"name: n1\"");
		c->self = 1;	/* joins beside one that has such a name already */
		assert_int_equal(check_beginning(c, true, "n1", &err), 0);
		c->self = 3;
		refuses(f, true, rows[i].fault, "\"name: n1\"");
	}
	STRCPY(c->named[2].name, "n2");
	check(f);
	assert_int_equal(f->found.n, 2);
	assert_non_null(strstr(f->found.v[0].what, "another node has too"));
	/* The list is mended, but the agent has read the old one. */
	STRCPY(c->named[2].name, "n3");
	assert_int_equal(check_beginning(c, true, "fd00::3", &err), -EINVAL);
	assert_non_null(strstr(err.text, "restart domus-agentd"));
}

static void test_beginning(void **state)
{
	struct fixture *f = *state;
	struct corosync_settings *c = &f->facts.corosync, good = *c;
	struct err err = { 0 };

	assert_int_equal(check_beginning(c, false, "n1", &err), 0);
	c->votequorum = false;
	refuses(f, false, "no provider of quorum", "provider: corosync_votequorum");
	*c = good;
	c->secauth_ignored = true;
	refuses(f, true, "encrypts nothing", "\"secauth: on\"");
	*c = good;
	c->option[QUORUM_LAST_MAN_STANDING] = true;
	refuses(f, false, "last_man_standing is set", "remove it from corosync.conf");
	*c = (struct corosync_settings){ 0 };	/* what cannot be read is the engine's to refuse */
	assert_int_equal(check_beginning(c, false, "", &err), 0);
}

static size_t fence_loops(struct fixture *f)
{
	const struct finding *one;
	findings all = { 0 };
	size_t n = 0;

	check_all(&f->facts, &all);
	vec_each(one, &all)
		n += one->severity == SEVERITY_NOTE && strstr(one->what, "wait_for_all is off");
	vec_free(&all);
	return n;
}

static void test_two_hosts_with_pacemaker(void **state)
{
	struct fixture *f = *state;
	struct corosync_settings *c = &f->facts.corosync;

	c->nodes = 2;
	c->option[QUORUM_TWO_NODE] = c->in_force[QUORUM_TWO_NODE] = true;
	assert_int_equal(fence_loops(f), 0);
	STRCPY(model_node(f->model, 2)->fence_agent, "pacemaker");
	assert_int_equal(fence_loops(f), 1);
	c->in_force[QUORUM_WAIT_FOR_ALL] = true;
	assert_int_equal(fence_loops(f), 0);
}

/* Two nodes have become three. What is in force says votequorum: the file names neither flag, or only one. */
static void test_two_node_left_over(void **state)
{
	struct fixture *f = *state;
	struct corosync_settings *c = &f->facts.corosync, good = *c;

	c->option[QUORUM_TWO_NODE] = c->in_force[QUORUM_TWO_NODE] = c->in_force[QUORUM_WAIT_FOR_ALL] = true;
	refuses(f, true, "quorum.two_node is set with 3 nodes: one that is cut off calls itself quorate, and it means wait_for_all",
		"remove two_node");
	*c = good;
	c->in_force[QUORUM_WAIT_FOR_ALL] = true;
	finds(f, SEVERITY_ERROR, "corosync", "quorum.wait_for_all is in force still");
	c->nodes = f->voters.n = 2;
	check(f);	/* two voters, and nothing else */
	assert_int_equal(f->found.n, 1);
}

static void test_timings(void **state)
{
	struct fixture *f = *state;
	struct corosync_settings *c = &f->facts.corosync;

	c->token_ms = 200;
	c->consensus_ms = 240;
	finds(f, SEVERITY_WARNING, "corosync", "the token timeout is 200 ms");
	c->coefficient_ms = 650;
	c->token_ms = 5000 + 14 * 650;	/* SUSE's default, with 16 nodes */
	c->consensus_ms = 6000;
	check(f);
	assert_int_equal(f->found.n, 0);
	c->token_ms = 30000;
	finds(f, SEVERITY_NOTE, "corosync", "the token timeout is 30000 ms");
	c->token_ms = 700;
	finds(f, SEVERITY_NOTE, "corosync", "consensus is 6000 ms");
	c->consensus_ms = 840;
	c->rests_on_retransmit = true;
	finds(f, SEVERITY_NOTE, "corosync", "while a message is missing");
}

static void test_outages(void **state)
{
	struct fixture *f = *state;
	struct corosync_settings *c = &f->facts.corosync;

	check(f);
	assert_non_null(strstr(f->outage.what, "fast, the cluster survives a network outage of 0.8 s without fencing"));
	assert_string_equal(f->outage.remedy, "domus cluster timing steady");
	f->model->timing.profile = PROFILE_STEADY;
	check(f);
	assert_non_null(strstr(f->outage.why, "token timeout is shorter"));
	c->token_ms = 3100;
	c->consensus_ms = 3720;
	f->pool.on_ring_network = true;
	check(f);
	assert_non_null(strstr(f->outage.what, "8.7 s"));
	assert_int_equal(f->found.n, 0);
	c->links = 1;
	check(f);
	assert_int_equal(f->found.n, 2);
	assert_string_equal(f->found.v[1].what, "the ring and pool default share their only network");
}

static void test_tokens_differ(void **state)
{
	struct fixture *f = *state;

	f->facts.host.conf_known = true;
	f->facts.host.conf_token_ms = 600;
	finds(f, SEVERITY_WARNING, "corosync", "another token than the running ring");
	f->facts.corosync.loaded_token_ms = 600;
	model_node(f->model, 1)->terms.ring_ms = 2380;
	model_node(f->model, 2)->terms.ring_ms = 10540;
	finds(f, SEVERITY_WARNING, "corosync", "n1 and n2 run with different token timeouts");
}

static void test_pools_that_are_not_shared(void **state)
{
	struct fixture *f = *state;
	struct pool *p = mem_new(struct pool);

	*p = (struct pool){ .name = "own", .path = "/own" };
	map_put(f->model->pools, p->name, p);
	for (uint32_t node = 1; node <= 3; node++)
		vec_push(&p->sights, (struct pool_sight){ .node = node, .site = node });
	finds(f, SEVERITY_NOTE, "pool own", "each node has its own /own");
	p->sights.v[1].site = 1;
	finds(f, SEVERITY_WARNING, "pool own", "not all nodes share /own");
	p->sights.v[2].site = 0;
	finds(f, SEVERITY_WARNING, "pool own", "/own is missing on n3");
	model_node(f->model, 3)->state = NODE_LOST;
	check(f);
	for (size_t i = 0; i < f->found.n; i++)
		assert_string_not_equal(f->found.v[i].about, "pool own");
}

/* What cannot be read is one error, not many. */
static void test_without_corosync(void **state)
{
	struct fixture *f = *state;

	f->facts.corosync = (struct corosync_settings){ 0 };
	finds(f, SEVERITY_ERROR, "corosync", "cannot be read");
	STRCPY(f->status.why_not, "corosync does not answer on this node: check that it runs");
	check(f);
	assert_int_equal(f->found.n, 2);
	assert_non_null(strstr(f->found.v[0].what, "does not answer"));
}

static void test_voters(void **state)
{
	struct fixture *f = *state;

	f->voters.n = 2;
	f->facts.corosync.nodes = 2;
	map_remove_u64(f->model->nodes, 3);
	finds(f, SEVERITY_NOTE, "cluster", "two voters");
	f->model->disarmed.index = 1;	/* so that neither would fence the other */
	finds(f, SEVERITY_WARNING, "cluster", "two voters");
	f->voters.n = f->facts.corosync.nodes = 1;
	finds(f, SEVERITY_NOTE, "cluster", "one voter");
	f->voters.n = 3;
	f->facts.corosync.nodes = 4;
	finds(f, SEVERITY_NOTE, "cluster", "names 4 nodes, but 3 are voters");
	f->voters.n = 0;	/* none yet: that is no finding of this kind */
	check(f);
	assert_int_equal(f->found.n, 0);
}

/* One of two has no majority, which confirm-off needs. */
static void test_advice_for_two_without_fencing(void **state)
{
	struct fixture *f = *state;
	const struct finding *x;
	size_t forces = 0;

	model_node(f->model, 2)->fence_agent[0] = '\0';
	f->voters.n = 2;
	check(f);
	vec_each(x, &f->found) {
		assert_null(strstr(x->remedy, "confirm-off"));
		forces += strstr(x->remedy, "ledger force --verified-off") != NULL;
	}
	assert_int_equal(forces, 1);
}

static void test_fencing(void **state)
{
	struct fixture *f = *state;
	struct node *n = model_node(f->model, 2);

	n->fence_agent[0] = '\0';
	finds(f, SEVERITY_WARNING, "node n2", "no fence device");
	STRCPY(n->fence_agent, "fence_nosuch");
	finds(f, SEVERITY_ERROR, "node n2", "cannot be used from n1");
	f->status.node = 2;	/* no node fences itself */
	check(f);
	assert_int_equal(f->found.n, 0);
}

static void test_memory(void **state)
{
	struct guest *g = mem_new(struct guest);
	struct fixture *f = *state;

	g->memory_mib = 1000;
	g->owner.node = 2;
	map_put(f->model->guests, "web1", g);
	g->state = GUEST_RUNNING;
	lookup_add_guest(f->model, g);
	model_node(f->model, 2)->memory_mib = 1100;
	finds(f, SEVERITY_WARNING, "node n2", "need 1000 MiB and their QEMU up to 116, of 1100 MiB");
	model_node(f->model, 2)->memory_mib = 1116;
	check(f);
	assert_int_equal(f->found.n, 0);
}

static void test_macs(void **state)
{
	static const char *const names[] = { "db1", "web1" };
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		struct guest *g = mem_new(struct guest);

		check(f);
		assert_int_equal(f->found.n, 0);
		STRCPY(g->name, names[i]);
		g->spec = mem_strdup("{\"nics\":[{\"bridge\":\"br0\",\"mac\":\"52:54:00:00:00:01\"}]}");
		map_put(f->model->guests, g->name, g);
		lookup_add_guest(f->model, g);
	}
	finds(f, SEVERITY_WARNING, "guest web1", "guest db1 has its MAC address 52:54:00:00:00:01 on br0");
}

static void test_versions(void **state)
{
	struct fixture *f = *state;

	STRCPY(model_node(f->model, 1)->version, "0.2.0");
	STRCPY(model_node(f->model, 2)->version, "0.2.0");
	check(f);	/* n3 has not told its own */
	assert_int_equal(f->found.n, 0);
	STRCPY(model_node(f->model, 3)->version, "0.1.0");
	finds(f, SEVERITY_WARNING, "node n3", "its agent is of version 0.1.0, that of n1 of 0.2.0");
}

static void test_pool_and_host(void **state)
{
	struct fixture *f = *state;
	struct host_facts good = f->facts.host;

	err_set(&f->pool.err, -ENOENT, "/srv: the directory is not there");
	finds(f, SEVERITY_ERROR, "pool default", "/srv: the directory is not there");
	f->facts.n_pools = 0;
	f->facts.host.state_on_tmpfs = true;
	finds(f, SEVERITY_ERROR, "this node", "/var/lib/domus is in memory only");
	f->facts.host = good;
	f->facts.host.clock = HOST_CLOCK_FREE;
	finds(f, SEVERITY_WARNING, "this node", "not synchronised");
	f->facts.host = good;
	f->facts.host.kvm = false;
	finds(f, SEVERITY_WARNING, "this node", "/dev/kvm");
	f->facts.host.tcg_chosen = true;
	finds(f, SEVERITY_NOTE, "this node", "emulation was chosen");
	f->facts.host = (struct host_facts){ 0 };
	check(f);
	assert_int_equal(f->found.n, 0);
}

/* A dom0 has no KVM, and needs none. */
static void test_xen(void **state)
{
	struct fixture *f = *state;
	struct host_facts *host = &f->facts.host;
	struct guest *g = mem_new(struct guest);

	host->kvm = false;
	host->dom0 = true;
	finds(f, SEVERITY_WARNING, "this node", "does not use it");
	host->xen = true;
	finds(f, SEVERITY_WARNING, "this node", "no fixed size");
	host->dom0_fixed = host->xen_saves = true;
	finds(f, SEVERITY_ERROR, "this node", "saves all domains");
	host->xen_saves = false;
	STRCPY(g->name, "web1");
	map_put(f->facts.model->guests, g->name, g);
	STRCPY(host->xen_starts, "/etc/xen/auto/web10.cfg\n/etc/xen/auto/web1.cfg\n");
	finds(f, SEVERITY_ERROR, "this node", "/etc/xen/auto/web1.cfg would start guest web1");
	STRCPY(host->xen_starts, "/etc/xen/auto/web1.cfg.old\n");
	finds(f, SEVERITY_ERROR, "this node", "/etc/xen/auto/web1.cfg.old would start guest web1");
}

/* A missing program is named with its package, unless this node has no use for it. */
static void test_programs(void **state)
{
	struct fixture *f = *state;

	f->facts.host.lacks = 1u << PROGRAM_BWRAP | 1u << PROGRAM_LVM | 1u << PROGRAM_FENCE;
	finds(f, SEVERITY_WARNING, "this node", "bwrap is missing");
	assert_non_null(strstr(f->found.v[0].remedy, "bubblewrap"));
	f->facts.host.lacks = 1u << PROGRAM_QEMU;
	finds(f, SEVERITY_ERROR, "this node", "qemu-system-x86_64 is missing");
	f->facts.host.xen = f->facts.host.dom0 = f->facts.host.dom0_fixed = true;
	check(f);
	assert_int_equal(f->found.n, 0);
	f->facts.host.lacks = 1u << PROGRAM_QEMU_IMG | 1u << PROGRAM_FENCE;
	finds(f, SEVERITY_ERROR, "this node", "qemu-img is missing");
	model_node(f->model, 1)->arbiter = true;
	check(f);
	assert_int_equal(f->found.n, 0);
	for (uint32_t id = 1; id <= 3; id++)
		model_node(f->model, id)->fence_agent[0] = '\0';
	check(f);
	assert_non_null(strstr(f->found.v[f->found.n - 1].remedy, "fence-agents"));
}

int main(void)
{
#define WITH(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
	const struct CMUnitTest tests[] = {
		WITH(test_all_is_well),
		WITH(test_programs), WITH(test_severities), WITH(test_ring),	  WITH(test_options),
		WITH(test_macs), WITH(test_xen),
		WITH(test_timings), WITH(test_outages), WITH(test_tokens_differ), WITH(test_pools_that_are_not_shared),
		WITH(test_without_corosync), WITH(test_voters), WITH(test_fencing),
		WITH(test_advice_for_two_without_fencing),
		WITH(test_versions),	WITH(test_pool_and_host), WITH(test_names), WITH(test_memory), WITH(test_beginning), WITH(test_two_node_left_over),
		WITH(test_two_hosts_with_pacemaker),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
