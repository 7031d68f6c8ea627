/* SPDX-License-Identifier: Apache-2.0
 * A model of an outline: as if its cluster had just come to rest. Each record goes into the model
 * before it is filled, so a model that is given up takes everything with it. */
#include "outline.h"

#include "base/saved.h"

#include "keys.h"
#include "outline_offers.h"
#include "outline_timed.h"
#include "policy/apply.h"
#include "policy/job.h"
#include "policy/lang/lang.h"
#include "policy/live.h"
#include "policy/lookup.h"
#include "policy/pci.h"
#include "policy/records.h"
#include "policy/text.h"

#include <stdlib.h>
#include <string.h>

#define MIB_MAX   (INT64_C(1) << 40)
#define DISKS_MAX 64
#define LEVEL_MAX 255
#define TIME_MAX  (INT64_MAX / 4)

/* A row's type, least and most. */
#define NAME  KEY_TEXT, 0, MODEL_NAME_MAX - 1
#define COUNT KEY_NUMBER, 0, INT32_MAX
#define TIME  KEY_NUMBER, 0, TIME_MAX
#define SITE  KEY_NUMBER, 0, UINT32_MAX
#define FLAG  KEY_BOOL, 0, 0
#define WORDS KEY_ARRAY, 0, MODEL_OFFERS_MAX

struct reading {
	struct model *m;
	struct map *names; /* of nodes -> struct node */
	struct err *err;   /* never NULL */
};

typedef int read_fn(struct reading *r, json_t *item, void *owner);

#define FAULT(r, ...) err_set((r)->err, -EINVAL, __VA_ARGS__)

/* Checks and reads each object of the array @key. An error gets its place put in front. */
static int read_each(struct reading *r, json_t *object, const char *key, const struct key *keys,
		     read_fn *read, void *owner)
{
	json_t *list = json_object_get(object, key), *item;
	size_t i;

	json_array_foreach(list, i, item) {
		const char *name = json_string_value(json_object_get(item, "name"));

		if (keys_check(item, keys, r->err) < 0 || read(r, item, owner) < 0) {
			struct err inner = *r->err;

			return FAULT(r, "\"%s\"[%zu]%s: %s", key, i,
				     name && name_is_fine(name) ? SAY(" (", name, ")") : "",
				     inner.text);
		}
	}
	return 0;
}

/* The id of the node that @key names, 0 if it names none. */
static int read_node_name(struct reading *r, json_t *object, const char *key, uint32_t *ret)
{
	const char *name = key_text(object, key, "");
	const struct node *n = map_get(r->names, name);

	if (*name && !n)
		return FAULT(r, "there is no such \"%s\": %s", key, name);
	*ret = n ? n->id : 0;
	return 0;
}

/* Every life is another one; none is "none". */
static struct id life_of(uint32_t node)
{
	struct id id = { { 0 } };

	id.b[0] = 1;
	for (size_t i = 0; i < sizeof(node); i++)
		id.b[15 - i] = (uint8_t)(node >> (8 * i));
	return id;
}

static struct owner owner_of(const struct node *n)
{
	return (struct owner){ n->id, n->incarnation, 1 };
}

/* ---- facts and needs ---- */

static int read_fact(struct reading *r, const char *name, json_t *value, facts *list)
{
	struct fact f = { .type = json_is_integer(value) ? FACT_INTEGER : FACT_BOOL };
	const char *text = json_string_value(value);
	struct err err = { 0 };

	if (!text && !json_is_integer(value) && !json_is_boolean(value))
		return FAULT(r,
			     "\"facts\": \"%.64s\" must be true, false, a whole number or a text",
			     name);
	if (!fact_name_is_fine(name) || STRCPY(f.name, name) < 0)
		return FAULT(r, "\"facts\": \"%.64s\" is no name for a fact", name);
	f.number = json_is_integer(value) ? json_integer_value(value) : json_is_true(value);
	if ((text && fact_parse(name, text, &f, &err) < 0) || fact_set(list, &f, &err) < 0)
		return FAULT(r, "\"facts\": \"%s\": %s", name, err.text);
	return 0;
}

static int read_facts(struct reading *r, json_t *item, facts *list)
{
	json_t *object = json_object_get(item, "facts"), *value;
	const char *name;

	json_object_foreach(object, name, value)
		if (read_fact(r, name, value, list) < 0)
			return -EINVAL;
	return 0;
}

static int compare_needs(const void *a, const void *b)
{
	return strcmp(((const struct need *)a)->name, ((const struct need *)b)->name);
}

static int read_needs(struct reading *r, json_t *item, struct guest *g)
{
	json_t *object = json_object_get(item, "needs"), *value;
	const char *name;

	json_object_foreach(object, name, value) {
		struct need *need = vec_add(&g->needs);
		json_int_t amount = json_integer_value(value);

		if (!fact_name_is_fine(pci_resource_name(name) ?: name) ||
		    STRCPY(need->name, name) < 0 || amount < 1 || amount > INT32_MAX)
			return FAULT(
				r,
				"\"needs\": \"%.64s\": a need is a name and a whole number above 0",
				name);
		need->amount = (uint32_t)amount;
	}
	if (g->needs.n)
		qsort(g->needs.v, g->needs.n, sizeof(g->needs.v[0]), compare_needs);
	return 0;
}

/* ---- nodes ---- */

static const struct key node_keys[] = {
	{ "name", NAME, true },
	{ "memory_mib", KEY_NUMBER, 0, MIB_MAX, true },
	{ "id", KEY_NUMBER, 1, UINT32_MAX, false }, /* corosync gives out all of them */
	{ "cpus", COUNT, false },
	{ "state", NAME, false },
	{ "ruled", FLAG, false },
	{ "since_us", TIME, false },
	{ "fenced_by", NAME, false },
	{ "guard_bite_ms", COUNT, false },
	{ "guard_disk_ms", COUNT, false },
	{ "guard_lease_ms", COUNT, false },
	{ "guard_least_ms", COUNT, false },
	{ "guard_ring_ms", COUNT, false },
	{ "guard_tested", FLAG, false },
	{ "guard_watchdog_s", COUNT, false },
	{ "facts", KEY_OBJECT, 0, FACTS_MAX, false },
	{ "offers", WORDS, false },
	{ "pci_devices", KEY_ARRAY, 0, MODEL_PCI_MAX, false },
	{ 0 },
};

static void put_node(struct reading *r, struct node *n)
{
	n->incarnation = life_of(n->id);
	n->drain = n->state == NODE_MAINTENANCE && !n->ruled;
	n->arbiter = n->state == NODE_ARBITER;
	n->revision = 1;
	n->last_term = 1;
	if (n->state == NODE_FENCED)
		n->proof = (struct proof){
			.kind = PROOF_FENCED, .incarnation = n->incarnation, .term = 1, .index = 1
		};
	if (node_online(n))
		vec_push(&r->m->members, (struct model_member){ n->id, n->incarnation });
	if (node_online(n) || n->state == NODE_AWAY)
		vec_push(&r->m->ring, n->id);
	map_put_u64(r->m->nodes, n->id, n);
	map_put(r->names, n->name, n);
}

/* Corosync takes nearly any word for a node's name, and such a node is in the outline too. */
static bool node_name_is_readable(const char *name)
{
	for (const char *p = name; *p; p++)
		if ((unsigned char)*p < ' ' || *p == 0x7f)
			return false;
	return *name;
}

static void read_guard(json_t *item, struct node *n)
{
	n->terms.lease_ms = (uint32_t)key_number(item, "guard_lease_ms", 0);
	n->terms.disk_ms = (uint32_t)key_number(item, "guard_disk_ms", 0);
	n->terms.ring_ms = (uint32_t)key_number(item, "guard_ring_ms", 0);
	n->terms.watchdog_s = (uint32_t)key_number(item, "guard_watchdog_s", 0);
	n->terms.least_ms = (uint32_t)key_number(item, "guard_least_ms", 0);
	n->watchdog.last.index = key_bool(item, "guard_tested", false);
	if (n->terms.lease_ms)
		n->guard = (struct node_guard){ .index = 1,
						.kept = true,
						.bound_ms = n->terms.lease_ms,
						.bite_ms = (uint32_t)key_number(item,
										"guard_bite_ms", 0),
						.absent = !node_online(n) };
}

static int read_node(struct reading *r, json_t *item, void *owner)
{
	struct node n = {
		.id = (uint32_t)key_number(item, "id", (json_int_t)map_count(r->m->nodes) + 1),
		.memory_mib = (uint64_t)key_number(item, "memory_mib", 0),
		.cpus = (uint32_t)key_number(item, "cpus", 0),
		.state = node_state_parse(key_text(item, "state", "online")),
		.ruled = key_bool(item, "ruled", false),
		.since_us = key_number(item, "since_us", r->m->time_us),
	};

	(void)owner;
	STRCPY(n.name, key_text(item, "name", ""));
	STRCPY(n.fence_agent, key_text(item, "fenced_by", ""));
	if (!node_name_is_readable(n.name))
		return FAULT(r, "\"name\" is empty or has control characters");
	if (n.state == NODE_STATE_INVALID)
		return FAULT(
			r, "\"state\" must be online, maintenance, away, lost, fenced or arbiter");
	if (map_get(r->names, n.name) || model_node(r->m, n.id))
		return FAULT(r, "another node has this \"name\" or \"id\"");
	read_guard(item, &n);
	put_node(r, mem_dup(&n, sizeof(n)));
	return read_facts(r, item, &model_node(r->m, n.id)->facts)
		       ?: outline_node_offers_in(item, model_node(r->m, n.id), r->err);
}

/* ---- pools and disks ---- */

static const struct key pool_keys[] = {
	{ "name", NAME, true },
	{ "holders", KEY_ARRAY, 0, 2, false },
	{ "seen", KEY_ARRAY, 0, MODEL_MEMBERS_MAX, true },
	{ 0 },
};
static const struct key sight_keys[] = { { "node", NAME, true }, { "site", SITE, true }, { 0 } };
static const struct key disk_keys[] = {
	{ "pool", NAME, true }, { "site", SITE, false }, { "stale", NAME, false }, { 0 }
};
static const struct key holder_keys[] = { { "node", NAME, false }, { 0 } };

/* A holder that has left the cluster has no name. */
static int read_holder(struct reading *r, json_t *item, void *pool)
{
	struct pool *p = pool;
	uint32_t *node = p->holders.first ? &p->holders.second : &p->holders.first;

	p->holders.second = *node = UINT32_MAX;
	return json_object_size(item) ? read_node_name(r, item, "node", node) : 0;
}

static int read_sight(struct reading *r, json_t *item, void *pool)
{
	struct pool_sight *s = vec_add(&((struct pool *)pool)->sights);

	s->site = (uint32_t)key_number(item, "site", 0);
	return read_node_name(r, item, "node", &s->node);
}

static int read_pool(struct reading *r, json_t *item, void *owner)
{
	const char *name = key_text(item, "name", "");
	struct pool *p;

	(void)owner;
	if (!name_is_fine(name) || model_pool(r->m, name))
		return FAULT(r, "\"name\" is no name for a pool, or another pool has it");
	p = mem_new(struct pool);
	STRCPY(p->name, name);
	map_put(r->m->pools, p->name, p);
	return read_each(r, item, "seen", sight_keys, read_sight, p)
		       ?: read_each(r, item, "holders", holder_keys, read_holder, p);
}

/* Its name is made up: only a disk's format and its site matter to a plan. */
static struct volume *add_disk(struct reading *r, struct guest *g, const char *pool)
{
	struct guest_volume *used = vec_add(&g->volumes);
	struct volume *v = mem_new(struct volume);
	char key[VOLUME_KEY_SIZE] = "";

	STRCPY(used->pool, pool);
	STRCPY(used->name, NUM(map_count(r->m->volumes)));
	STRCPY(v->pool, used->pool);
	STRCPY(v->name, used->name);
	v->state = VOLUME_READY;
	volume_key(v->pool, v->name, key);
	map_put(r->m->volumes, key, v);
	return v;
}

static int read_disk(struct reading *r, json_t *item, void *guest)
{
	const char *pool = key_text(item, "pool", "");
	struct volume *v;

	if (!model_pool(r->m, pool))
		return FAULT(r, "there is no such \"pool\": %s", pool);
	v = add_disk(r, guest, pool);
	v->site = (uint32_t)key_number(item, "site", 0);
	return read_node_name(r, item, "stale", &v->copies.stale);
}

static int read_disks(struct reading *r, json_t *item, struct guest *g)
{
	for (json_int_t k = key_number(item, "qcow2_disks", 0); k > 0; k--) {
		struct volume *v = add_disk(r, g, "(outline)");

		STRCPY(v->format, "qcow2");
	}
	return read_each(r, item, "disks", disk_keys, read_disk, g);
}

/* ---- guests ---- */

static const struct key guest_keys[] = {
	{ "name", NAME, true },
	{ "memory_mib", KEY_NUMBER, 1, INT32_MAX, true },
	{ "vcpus", COUNT, false },
	{ "desired", NAME, false },
	{ "state", NAME, false },
	{ "node", NAME, false },
	{ "last_node", NAME, false },
	{ "home", NAME, false },
	{ "manager", NAME, false },
	{ "unrestored", FLAG, false },
	{ "expired", FLAG, false },
	{ "moved_us", TIME, false },
	{ "starts_on", NAME, false },
	{ "migrates_to", NAME, false },
	{ "migrates_mib_per_s", COUNT, false },
	{ "since_us", TIME, false },
	{ "restart_max", COUNT, false },
	{ "restart_window_s", COUNT, false },
	{ "ran", FLAG, false },
	{ "guest_agent", FLAG, false },
	{ "ready", FLAG, false },
	{ "qcow2_disks", KEY_NUMBER, 0, DISKS_MAX, false },
	{ "disks", KEY_ARRAY, 0, DISKS_MAX, false },
	{ "failures", KEY_ARRAY, 0, INT32_MAX, false },
	{ "failed_moves", KEY_ARRAY, 0, MODEL_MISSES_MAX, false },
	{ "last_move", KEY_OBJECT, 0, INT32_MAX, false },
	{ "timed", KEY_OBJECT, 0, INT32_MAX, false },
	{ "facts", KEY_OBJECT, 0, FACTS_MAX, false },
	{ "needs", KEY_OBJECT, 0, MODEL_NEEDS_MAX, false },
	{ "cpu", KEY_TEXT, 0, LIVE_CPU_MAX - 1, false },
	{ "wants", WORDS, false },
	{ "dropped", WORDS, false },
	{ "hypervisor", NAME, false },
	{ "saved", KEY_OBJECT, 0, INT32_MAX, false },
	{ 0 },
};
static const struct key failure_keys[] = {
	{ "node", NAME, true },
	{ "time_us", TIME, true },
	{ "start", FLAG, true },
	{ 0 },
};
static const struct key miss_keys[] = { { "node", NAME, true }, { "until_us", TIME, true }, { 0 } };
static const struct key move_keys[] = {
	{ "total_ms", COUNT, true },
	{ "downtime_ms", COUNT, true },
	{ 0 },
};

/* A failure on a node that has left the cluster counts for nothing. */
static int read_failure(struct reading *r, json_t *item, void *guest)
{
	const struct node *n = map_get(r->names, key_text(item, "node", ""));
	struct guest *g = guest;

	if (n)
		vec_push(&g->failures, (struct failure){ n->id, key_number(item, "time_us", 0),
							 key_bool(item, "start", false) });
	return 0;
}

static int read_miss(struct reading *r, json_t *item, void *guest)
{
	struct move_miss *miss = vec_add(&((struct guest *)guest)->misses);

	miss->count = 1;
	miss->until_us = key_number(item, "until_us", 0);
	return read_node_name(r, item, "node", &miss->node);
}

static int read_past(struct reading *r, json_t *item, struct guest *g)
{
	json_t *move = json_object_get(item, "last_move");
	struct err err;

	if (move && keys_check(move, move_keys, &err) < 0)
		return FAULT(r, "\"last_move\": %s", err.text);
	g->last_move.index = move != NULL;
	g->last_move.total_ms = (uint32_t)key_number(move, "total_ms", 0);
	g->last_move.downtime_ms = (uint32_t)key_number(move, "downtime_ms", 0);
	g->last_move.time_us = key_number(item, "since_us", 0); /* that move, or a later start */
	g->last_move.time_us = key_number(item, "moved_us", g->last_move.time_us);
	g->expiry_stage = key_bool(item, "expired", false) ? EXPIRY_STAGES : 0;
	if (read_node_name(r, item, "last_node", &g->last_node) < 0 ||
	    read_node_name(r, item, "home", &g->home) < 0 ||
	    outline_guest_timed_in(item, g, r->err) < 0 ||
	    read_each(r, item, "failures", failure_keys, read_failure, g) < 0)
		return -EINVAL;
	return read_each(r, item, "failed_moves", miss_keys, read_miss, g);
}

static bool needs_node(enum guest_state s)
{
	return s == GUEST_RUNNING || s == GUEST_PAUSED || s == GUEST_IO_ERROR;
}

/* The guest is what it would be in that cluster, with the reason that tells what it waits for. */
static void seat(struct reading *r, struct guest *g, const struct node *n, int64_t since_us)
{
	struct reason lost = { .time_us = n->since_us, .body.state = "lost" };

	if (n->state == NODE_FENCED) {
		g->state = GUEST_RECOVERING;
		return;
	}
	g->owner = owner_of(n);
	if (since_us)
		vec_push(&g->reasons,
			 (struct reason){ .index = g->owner.epoch, .time_us = since_us });
	if (n->state != NODE_LOST)
		return;
	g->before_loss = g->state;
	g->state = GUEST_LOST;
	STRCPY(lost.body.notice,
	       notice_store(r->m->level,
			    notice_because(NOTICE(GUEST_LOST), apply_lost_cause(r->m, n)))
		       .text);
	vec_push(&g->reasons, lost);
}

static int read_state(struct reading *r, json_t *item, struct guest *g)
{
	uint32_t node = 0;

	if (read_node_name(r, item, "node", &node) < 0)
		return -EINVAL;
	g->desired = desired_parse(key_text(item, "desired", "running"));
	g->state = guest_state_parse(key_text(item, "state", node ? "running" : "stopped"));
	g->ready = key_bool(item, "ready", g->guest_agent) && needs_node(g->state);
	if (!needs_node(g->state) && g->state != GUEST_STOPPED && g->state != GUEST_RECOVERING &&
	    g->state != GUEST_HELD)
		return FAULT(
			r,
			"\"state\" must be running, paused, io-error, stopped, recovering or held");
	if (json_is_true(json_object_get(item, "unrestored")))
		g->recovery = RECOVERY_PENDING;
	g->manager = manager_parse(key_text(item, "manager", "domus"));
	if (g->manager == MANAGER_INVALID)
		return FAULT(r, "\"manager\" must be domus, pacemaker or nobody");
	if (g->desired == DESIRED_INVALID)
		return FAULT(r, "\"desired\" must be running, stopped or paused");
	if (needs_node(g->state) != (node != 0))
		return FAULT(r, "its \"state\" is %s, and it has %s \"node\"",
			     guest_state_text(g->state), node ? "a" : "no");
	if (!node)
		return read_node_name(r, item, "starts_on", &g->wanted_node);
	seat(r, g, model_node(r->m, node), key_number(item, "since_us", 0));
	return 0;
}

/* It was allowed when it began, so it is forced now. A guest that does not run has no migration. */
static int read_migration(struct reading *r, json_t *item, struct guest *g)
{
	uint32_t to = 0;

	if (read_node_name(r, item, "migrates_to", &to) < 0)
		return -EINVAL;
	if (!to || g->state != GUEST_RUNNING || g->desired != DESIRED_RUNNING)
		return 0;
	if (to == g->owner.node)
		return FAULT(r, "\"migrates_to\" must be another node than \"node\"");
	g->wants_move = g->manner.force = true;
	g->wanted_node = to;
	g->manner.mib_per_s = (uint32_t)key_number(item, "migrates_mib_per_s", 0);
	return 0;
}

/* Saved memory gets a made-up volume, which a plan never deletes, and the guest's own definition. */
static int read_offers(struct reading *r, json_t *item, struct guest *g)
{
	struct volume *v;

	if (outline_guest_offers_in(item, g, r->err) < 0)
		return -EINVAL;
	if (!json_object_get(item, "saved"))
		return 0;
	v = add_disk(r, g, "(outline)");
	v->holders = 1;
	g->volumes.n--;
	g->saved =
		mem_dup(&(struct memory){ .machine = mem_dup(g, sizeof(*g)) }, sizeof(*g->saved));
	record_own(&definition_record, g->saved->machine);
	STRCPY(g->saved->pool, v->pool);
	STRCPY(g->saved->volume, v->name);
	return outline_saved_offers_in(json_object_get(item, "saved"), g->saved, r->err);
}

static int read_guest(struct reading *r, json_t *item, void *owner)
{
	const char *name = key_text(item, "name", "");
	struct guest *g;

	(void)owner;
	if (!name_is_fine(name))
		return FAULT(r, "\"name\" must be letters, digits, '.', '-' and '_'");
	if (model_guest(r->m, name))
		return FAULT(r, "another guest has this \"name\"");
	g = mem_new(struct guest);
	STRCPY(g->name, name);
	map_put(r->m->guests, g->name, g);
	g->spec = mem_strdup("{}");
	g->on_crash = g->on_reboot = AFTER_RESTART;
	g->revision = 1;
	g->memory_mib = (uint32_t)key_number(item, "memory_mib", 0);
	g->vcpus = (uint32_t)key_number(item, "vcpus", 1);
	g->restart_max = (uint32_t)key_number(item, "restart_max", 3);
	g->restart_window_s = (uint32_t)key_number(item, "restart_window_s", 600);
	g->ran = key_bool(item, "ran", true);
	g->guest_agent = key_bool(item, "guest_agent", false);
	if (read_state(r, item, g) < 0 || read_past(r, item, g) < 0 ||
	    read_migration(r, item, g) < 0 || read_facts(r, item, &g->facts) < 0 ||
	    read_needs(r, item, g) < 0)
		return -EINVAL;
	return read_disks(r, item, g) ?: read_offers(r, item, g);
}

/* ---- the whole ---- */

static const struct key root_keys[] = {
	{ "format", NAME, true },
	{ "version", COUNT, true },
	{ "cluster", NAME, false },
	{ "index", KEY_NUMBER, 0, INT64_MAX, false },
	{ "time_us", TIME, false },
	{ "level", KEY_NUMBER, 0, LEVEL_MAX, false },
	{ "disarmed", FLAG, false },
	{ "steady", FLAG, false },
	{ "ring_ms", COUNT, false },
	{ "policy", KEY_TEXT, 0, OUTLINE_BYTES_MAX, false },
	{ "nodes", KEY_ARRAY, 0, OUTLINE_NODES_MAX, true },
	{ "pools", KEY_ARRAY, 0, OUTLINE_NODES_MAX, false },
	{ "timed", KEY_ARRAY, 0, TIMED_MAX, false },
	{ "guests", KEY_ARRAY, 0, OUTLINE_GUESTS_MAX, true },
	{ 0 },
};

/* The first error is enough to begin with. */
static int refuse_policy(struct reading *r, const char *text)
{
	struct problems problems = { 0 };
	const struct problem *first;
	struct rules *rules = NULL;
	int rc;

	rules_parse(text, strlen(text), &problems, &rules);
	first = problems_error(&problems);
	rc = FAULT(r, "\"policy\", line %u: %s%s%s", first ? first->spot.line : 0,
		   first ? first->text : "it has errors", first && first->hint[0] ? ": " : "",
		   first ? first->hint : "");
	problems_free(&problems);
	rules_free(rules);
	return rc;
}

static int read_policy(struct reading *r, const char *text)
{
	struct policy_version *v;

	if (!text)
		return 0;
	v = vec_add(&r->m->policies);
	*v = (struct policy_version){ .index = 1, .text = mem_strdup(text) };
	return model_take_rules(r->m) < 0 ? refuse_policy(r, text) : 0;
}

static int read_root(struct reading *r, json_t *root)
{
	const char *format = json_string_value(json_object_get(root, "format"));

	if (!format || strcmp(format, "domus-outline") != 0 || key_number(root, "version", 0) != 1)
		return FAULT(r, "\"format\" must be \"domus-outline\", and \"version\" 1, as "
				"'domus export' writes them");
	if (keys_check(root, root_keys, r->err) < 0)
		return -EINVAL;
	STRCPY(r->m->cluster, key_text(root, "cluster", ""));
	r->m->index = (uint64_t)key_number(root, "index", 1);
	r->m->time_us =
		key_number(root, "time_us", 0) ?: 1; /* 0 is "never" wherever a time is noted */
	r->m->term = 1;
	r->m->level = (uint32_t)key_number(root, "level", 0);
	r->m->disarmed.index = key_bool(root, "disarmed", false);
	r->m->timing.profile = key_bool(root, "steady", false) ? PROFILE_STEADY : PROFILE_FAST;
	r->m->timing.ring_ms = (uint32_t)key_number(root, "ring_ms", 0);
	if (read_policy(r, key_text(root, "policy", NULL)) < 0 ||
	    outline_timed_in(root, r->m, r->err) < 0 ||
	    read_each(r, root, "nodes", node_keys, read_node, NULL) < 0 ||
	    read_each(r, root, "pools", pool_keys, read_pool, NULL) < 0)
		return -EINVAL;
	return read_each(r, root, "guests", guest_keys, read_guest, NULL);
}

int outline_in(const char *text, size_t len, struct model **ret, struct err *ret_err)
{
	struct err err = { 0 };
	struct reading r = { .err = &err };
	const struct saved_sign *sign;
	json_error_t je;
	json_t *root;
	int rc;

	if (len > OUTLINE_BYTES_MAX)
		return err_set(ret_err, -EINVAL, "outline: longer than %d bytes",
			       OUTLINE_BYTES_MAX);
	root = json_loadb(text, len, JSON_REJECT_DUPLICATES, &je);
	sign = root ? NULL : saved_json_fault(text, len, (size_t)je.position);
	if (sign)
		return err_set(ret_err, -EINVAL, "outline: line %d, column %d: %s: %s", je.line,
			       je.column, sign->name, sign->remedy);
	if (!root && json_error_code(&je) == json_error_invalid_utf8)
		return err_set(ret_err, -EINVAL,
			       "outline: line %d is not UTF-8: save the file as UTF-8", je.line);
	if (!root)
		return err_set(ret_err, -EINVAL, "outline: line %d, column %d: %s", je.line,
			       je.column, je.text);
	r.m = model_new();
	r.names = map_new(NULL);
	rc = read_root(&r, root);
	json_decref(root);
	map_free(r.names);
	if (rc < 0) {
		model_free(r.m);
		return err_set(ret_err, rc, "outline: %s", err.text);
	}
	lookup_rebuild(r.m);
	*ret = r.m;
	return 0;
}
