/* SPDX-License-Identifier: Apache-2.0
 * The state as bytes: what goes out comes in again, behaves as before, and nothing else comes in. */
#include "kit/kit.h"

#include "crowd/crowd.h"
#include "engine/command.h"
#include "engine/model_wire.h"
#include "engine/state.h"
#include "policy/records.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char *json_of(const struct state *s)
{
	struct buf out = { 0 };

	state_json(s, &out);
	return buf_take(&out);
}

static char *model_text(const struct model *m)
{
	struct buf out = { 0 };

	model_json(m, &out);
	return buf_take(&out);
}

/* ---- a model in which nothing is zero ---- */

/* No number and no flag of a record is zero, those that come some day included; texts and enumerations are set one by one. */
#define FILLED(type) ({ type *r_ = mem_new(type); memset(r_, 1, sizeof(type)); r_; })
#define EMPTY(list)  memset(&(list), 0, sizeof(list))

static void fill_guest_lists(struct guest *g)
{
	struct guest_volume v = { .pool = "p", .name = "disk", .readonly = true };
	struct failure f = { .node = 2, .time_us = 3, .start = true };
	struct reason r = { .index = 4, .time_us = 5, .body.notice = "because" };

	EMPTY(g->volumes);
	EMPTY(g->needs);
	EMPTY(g->facts);
	EMPTY(g->failures);
	EMPTY(g->sums);
	vec_push(&g->sums, 7);
	EMPTY(g->misses);
	EMPTY(g->reasons);
	vec_push(&g->volumes, v);
	vec_push(&g->needs, (struct need){ "gpu", 1 });
	vec_push(&g->facts, (struct fact){ .name = "tier", .type = FACT_INTEGER, .number = 2 });
	vec_push(&g->failures, f);
	vec_push(&g->misses, (struct move_miss){ 2, 1, 9 });
	vec_push(&g->reasons, r);
}

static struct guest *filled_definition(const struct guest *g)
{
	struct guest *def = mem_dup(g, sizeof(*g));

	record_own(&definition_record, def);
	return def;
}

static struct memory filled_memory(const struct guest *g)
{
	struct memory s = { "p", "v", 1, 1, filled_definition(g), 1, true, true, "s", true, 1, 1, { 0 }, { 0 } };

	vec_push(&s.host, (struct offered){ "accel:kvm" });
	vec_push(&s.dropped, (struct offered){ "flag:pcid" });
	return s;
}

static void fill_memories(struct guest *g)
{
	struct memory **places[] = { &g->saving, &g->saved, &g->loading };

	for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
		*places[i] = mem_new(struct memory);
		**places[i] = filled_memory(g);
	}
	EMPTY(g->memories);
	vec_push(&g->memories, filled_memory(g));
	STRCPY(g->save_failed, "no");
}

static void fill_guest(struct model *m)
{
	struct guest *g = FILLED(struct guest);

	STRCPY(g->name, "web1");
	g->spec = mem_strdup("{}");
	g->on_poweroff = g->on_reboot = g->on_crash = AFTER_RESTART;
	g->desired = DESIRED_PAUSED;
	g->manager = MANAGER_NOBODY;
	STRCPY(g->resource.name, "vm-web1");
	STRCPY(g->resource.address, "10.0.1.1");
	g->state = g->before_loss = GUEST_HELD;
	g->move.phase = MOVE_ACTIVATING;
	STRCPY(g->move.address, "10.0.0.1");
	STRCPY(g->move.failed, "no");
	fill_guest_lists(g);
	STRCPY(g->cpu, "Haswell-v4");
	STRCPY(g->origin.name, "web");
	STRCPY(g->change.failed, "no");
	g->install = (struct installation){ INSTALL_RUNNING, 1, "p", "disk", "answers", true, 1 };
	g->generation = 7;
	EMPTY(g->wants);
	vec_push(&g->wants, (struct offered){ "uefi" });
	EMPTY(g->dropped);
	vec_push(&g->dropped, (struct offered){ "flag:pcid" });
	STRCPY(g->hypervisor, "7.2");
	g->backups = mem_dup(&(struct backups){ "/b", 1, 1, 1, 1, 1, 1, 1, "/c", true, true, 1, "/d", "id", "no", 1, 1, "job", true, true, true, { 0 }, { 0 } },
			     sizeof(*g->backups));
	vec_push(&g->backups->turns, (struct backup_turn){ "job", 1, 1 });
	vec_push(&g->backups->former, (struct former_name){ "old" });
	g->downtime.kind = DOWNTIME_DOWN;
	g->recovery = RECOVERY_PENDING;
	STRCPY(g->group, "shop");
	g->sent = mem_dup(&(struct sent_definition){ mem_strdup("{}"), { { 1 } } }, sizeof(*g->sent));
	fill_memories(g);
	g->mirror = mem_dup(&(struct mirror){ MIRROR_BROKEN, true, { 0 }, 1, 1, "no" }, sizeof(*g->mirror));
	vec_push(&g->mirror->disks, (struct mirror_disk){ { "p", "disk" }, { "q", "disk" } });
	EMPTY(g->snapshots);
	vec_push(&g->snapshots, (struct guest_snapshot){ "s1", 4, filled_definition(g), "patch" });
	g->next = filled_definition(g);
	g->fallback = filled_definition(g);
	g->change.now = filled_definition(g);
	g->change.then = filled_definition(g);
	map_put(m->guests, g->name, g);
}

static void fill_node(struct model *m)
{
	struct fence_conf_param p = { .key = "port", .value = "7" };
	struct node *n = FILLED(struct node);

	STRCPY(n->name, "n1");
	n->state = NODE_FENCED;
	n->proof.kind = PROOF_RESTARTED;
	STRCPY(n->proof.by, "n2");
	STRCPY(n->fence_agent, "fence_x");
	STRCPY(n->version, "1");
	n->going = GOING_REPLACED;
	n->shutdown = SHUTDOWN_STOPS;
	n->device.trust = FENCE_UNFIT;
	STRCPY(n->device.why, "it cuts storage only");
	STRCPY(n->successor, "n4");
	STRCPY(n->terms.text, "iTCO_wdt");
	n->terms.guardd = GUARDD_ADJUSTABLE;
	STRCPY(n->watchdog.aborted, "it was fenced");
	STRCPY(n->watchdog.last.watchdog, "iTCO_wdt");
	STRCPY(n->watchdog.running.watchdog, "wdat_wdt");
	STRCPY(n->fence.why, "it is lost");
	EMPTY(n->fence.more);
	vec_push(&n->fence.more, (struct fence_device){ .agent = "fence_y", .level = 2, .state = n->device });
	vec_push(&n->fence.more.v->params, p);
	EMPTY(n->fence_params);
	EMPTY(n->facts);
	EMPTY(n->discovered);
	vec_push(&n->discovered, (struct fact){ .name = "rack", .number = 1, .text = "r1" });
	STRCPY(n->discovery_problem, "no");
	EMPTY(n->offers);
	vec_push(&n->offers, (struct offered){ "uefi" });
	EMPTY(n->pci_devices);
	vec_push(&n->pci_devices, (struct pci_device){ "gpu", "0000:03:00.0", "10de:1eb8", "web1" });
	vec_push(&n->facts, (struct fact){ .name = "disk", .type = FACT_LIST, .text = "ssd,hdd" });
	vec_push(&n->facts, (struct fact){ .name = "rack", .text = "r1" });
	vec_push(&n->fence_params, p);
	map_put_u64(m->nodes, n->id, n);
}

static void fill_storage(struct model *m)
{
	struct pool *p = FILLED(struct pool);
	struct volume *v = FILLED(struct volume);

	STRCPY(p->name, "p");
	STRCPY(p->backend, "dir");
	STRCPY(p->path, "/srv");
	STRCPY(p->identity, "vg-uuid");
	STRCPY(p->holders.secret, "hush");
	EMPTY(p->sights);
	vec_push(&p->sights, (struct pool_sight){ 1, 7, true, true, POOL_STALE });
	STRCPY(v->pool, "p");
	STRCPY(v->name, "disk");
	v->state = VOLUME_FAILED;
	v->draft = DRAFT_ABANDONED;
	STRCPY(v->reason, "full");
	STRCPY(v->format, "qcow2");
	STRCPY(v->base, "image");
	STRCPY(v->made_from, "volume");
	STRCPY(v->copies.label, "1.0a1b2c3d.7");
	EMPTY(v->snapshots);
	vec_push(&v->snapshots, (struct snapshot){ "s1", 512, 3, 4 });
	v->task = FILLED(struct volume_task);
	v->task->kind = OP_SNAPSHOT_REVERT;
	v->task->wipe = WIPE_ZEROS;
	STRCPY(v->task->name, "s1");
	STRCPY(v->task->from, "other");
	STRCPY(v->task->at, "s2");
	STRCPY(v->task->file, "/image");
	STRCPY(v->task->format, "vdi");
	STRCPY(v->task->sha256, "ff");
	STRCPY(v->task->from_pool, "p");
	STRCPY(v->task->stored_as, "restoring");
	map_put(m->pools, p->name, p);
	map_put(m->volumes, "p/disk", v);
}

static void fill_operation(struct model *m)
{
	struct operation *op = FILLED(struct operation);

	op->kind = OP_FENCE;
	STRCPY(op->guest, "web1");
	STRCPY(op->pool, "p");
	STRCPY(op->volume, "disk");
	map_put_u64(m->operations, op->id, op);
}

static void fill_backups(struct model *m)
{
	struct repository r = { "nas", "/b", { { 1 } }, 1, true, 1, "key", "salt", { 0 }, { "digest", 1, "no" } };

	vec_push(&r.sights, (struct repository_sight){ 1, PRESENCE_OTHER });
	vec_push(&m->repositories, r);
	vec_push(&m->repository_tasks,
		 (struct repository_task){ 1, REPOSITORY_PRUNE, "nas", "web1", "id", "disk0", "job", 1, { { 1 } }, "root", true, true, "done" });
	vec_push(&m->backup_jobs, (struct backup_job){ "job", "nas", "*", "db", "02:30", 60, "UTC", "UTC0", 1, 1, 1, 1, 1, 1, 1, true, true, 1, "no" });
}

static void fill_users(struct model *m)
{
	const struct actor actor = { ACTOR_USER, 1, "ann" };
	const struct task_object disk = { OBJECT_VOLUME, "p", "disk" };
	struct task t = { 1, TASK_CLONE, TASK_LOST, actor, 1, { { 1 } }, disk, disk, 1, 1, 1, "bob", 1, "no", { 0 }, "web1", true, true, true, true, true, { 0 } };

	vec_push(&m->past_tasks, t);
	vec_push(&t.volumes, (struct leftover){ "p", "disk", 1, LEFTOVER_PLANNED });
	vec_push(&t.repositories, (struct used_repository){ "nas", 1 });
	vec_push(&m->tasks, t);
	vec_push(&m->networks, (struct network){ "dmz", "br0", 20 });
	vec_push(&m->users, (struct user){ "ann", { USER_USER, "shop" }, true, "$y$", true, "AB", 1, 2 });
	vec_push(&m->tokens, (struct user_token){ "ann", "ci", { { 1 } }, { USER_USER, "shop" }, 1, 2 });
	vec_push(&m->allowed, (struct allowed){ "/bin/true" });
}

static void fill_web(struct model *m)
{
	struct key_pair pair = { "certificate", "key", "AB:CD", 1 };

	m->web = mem_dup(&(struct web_settings){ true, 8443, "vm.example", "10.0.0.9", &pair, &pair, 1 }, sizeof(struct web_settings));
	record_own(&web_record, m->web);
	vec_push(&m->sessions, (struct web_session){ { { 1 } }, "ann", { { 2 } }, 1, true });
	vec_push(&m->tickets, (struct console_ticket){ { { 1 } }, { { 2 } }, "ann", "web1", { { 3 } }, "vnc", 1 });
}

static struct model *filled(void)
{
	struct model_member member = { .node = 1, .incarnation = { { 1 } } };
	struct event e = {
		.seq = 7, .index = 8, .time_us = 9, .subject = "web1", .body.notice = "is up"
	};
	struct model *m = model_new();

	STRCPY(m->cluster, "c");
	m->index = 11;
	m->term = 12;
	m->time_us = 13;
	m->level = 5;
	m->next_event = 8;
	m->timing = (struct model_timing){ PROFILE_STEADY, 4, 3100, 10540 };
	m->forced = (struct model_forced){ .index = 5, .time_us = 6, .at = "n1", .off = "n2 n3" };
	vec_push(&m->members, member);
	vec_push(&m->ring, 1);
	vec_push(&m->fencings, (struct fencing){ "n1", "n2", PROOF_FENCED, 1, 2, 3, "it is lost", "off" });
	vec_push(&m->timed, (struct timed_step){ TIMED_BOOT, "web1", 1, 2, 3, true, 4, 5, 6, 7, 8, 9, 10, true });
	vec_push(&m->events, e);
	fill_guest(m);
	vec_push(&m->templates, (struct guest_template){ .name = "web", .current = 1, .last = 2 });
	vec_push(&m->templates.v->versions,
		 (struct template_version){ 1, 2, 3, "root", "first", "base", filled_definition(model_guest(m, "web1")) });
	fill_node(m);
	fill_storage(m);
	fill_operation(m);
	fill_backups(m);
	fill_users(m);
	fill_web(m);
	return m;
}

/* What the canonical JSON tells of a model comes back; and it tells nothing that is zero, so every field was on its way. */
static void test_every_field(void **state)
{
	static const char *const zeros[] = { ":0,", ":0}", ":false", ":\"\"", ":[]", ":null", "\"00000000-", ":\"none\"", ":\"stopped\"", ":\"not\"" };
	struct model *m = filled(), *back = model_new();
	struct buf bytes = { 0 };
	struct wire w;

	(void)state;
	model_wire_out(m, &bytes);
	w = wire_reader(bytes.data, bytes.len);
	assert_true(model_wire_in(back, model_layout(m), &w) && wire_done(&w));
	_cleanup_(mem_freep) char *before = model_text(m), *after = model_text(back);

	assert_string_equal(before, after);
	for (size_t i = 0; i < ARRAY_SIZE(zeros); i++)
		if (strstr(before, zeros[i]))
			fail_msg("not filled: %.60s", strstr(before, zeros[i]) - 30);
	model_free(m);
	model_free(back);
	buf_free(&bytes);
}

/* A row out of its place in a table is noticed by what is below it, and only where that row itself is zero. */
static void test_without_a_field(void **state)
{
	struct model *m = filled(), *back = model_new();
	struct buf bytes = { 0 };
	struct wire w;

	(void)state;
	model_node(m, 0x01010101)->going = GOING_NOT;
	model_wire_out(m, &bytes);
	w = wire_reader(bytes.data, bytes.len);
	assert_true(model_wire_in(back, model_layout(m), &w) && wire_done(&w));
	_cleanup_(mem_freep) char *before = model_text(m), *after = model_text(back);

	assert_string_equal(before, after);
	model_free(m);
	model_free(back);
	buf_free(&bytes);
}

/* ---- whatever a cluster lacks ---- */

static void check_comes_back(const struct model *m)
{
	_cleanup_(model_freep) struct model *back = model_new();
	_cleanup_(buf_free) struct buf bytes = { 0 };
	struct wire w;

	model_wire_out(m, &bytes);
	w = wire_reader(bytes.data, bytes.len);
	assert_true(model_wire_in(back, model_layout(m), &w) && wire_done(&w));
	_cleanup_(mem_freep) char *before = model_text(m), *after = model_text(back);

	assert_string_equal(before, after);
}

/* Bit by bit of @lacks, a list or a text is empty that test_every_field has filled. */
static void take_away(struct model *m, unsigned lacks)
{
	struct guest *g = model_guest(m, "web1");
	struct node *n = model_node(m, 0x01010101);
	struct volume *v = model_volume(m, "p", "disk");
	struct {
		void *at;
		size_t size;
	} what[] = {
		{ &g->volumes.n, sizeof(size_t) },	{ &g->needs.n, sizeof(size_t) },
		{ &g->facts.n, sizeof(size_t) },	{ &g->failures.n, sizeof(size_t) },
		{ &g->reasons.n, sizeof(size_t) },	{ n->fence_agent, sizeof(n->fence_agent) },
		{ &n->fence_params.n, sizeof(size_t) }, { &n->facts.n, sizeof(size_t) },
		{ &v->snapshots.n, sizeof(size_t) },	{ v->base, sizeof(v->base) },
		{ &m->forced, sizeof(m->forced) },	{ m->cluster, sizeof(m->cluster) },
	};

	for (size_t i = 0; i < ARRAY_SIZE(what); i++)
		if (lacks & 1u << i)
			memset(what[i].at, 0, what[i].size);
}

/* The ledger's export holds these bytes, and its import reads them. */
static void test_any_cluster(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 1000; seed++) {
		_cleanup_(model_freep) struct model *m = crowd_any(seed);

		check_comes_back(m);
	}
	for (unsigned lacks = 0; lacks < 1u << 12; lacks++) {
		_cleanup_(model_freep) struct model *m = filled();

		take_away(m, lacks);
		check_comes_back(m);
	}
}

/* ---- a state with a past ---- */


static struct state_result apply(struct state *s, uint64_t index, enum entry_kind kind, uint64_t nonce, const struct buf *data)
{
	struct ledger_entry e = { .index = index, .term = 1, .kind = kind, .stamp_us = (int64_t)index * 1000, .data = data->data,
				  .len = data->len };

	if (kind == ENTRY_COMMAND)
		e.id = (struct command_id){ .node = 1 + nonce % 2, .incarnation = { { 5 } }, .nonce = 3ULL << 32 | nonce };
	return state_apply(s, &e);
}

static struct state_result command_at(struct state *s, uint64_t index, uint64_t nonce, const struct command *c)
{
	struct buf data = { 0 };
	struct state_result r;

	command_out(c, &data);
	r = apply(s, index, ENTRY_COMMAND, nonce, &data);
	buf_free(&data);
	return r;
}

static void open_at(struct state *s, uint64_t index)
{
	struct ledger_open open = { .n_members = 2, .n_nodes = 2, .nodes = { 1, 2 } };
	struct buf data = { 0 };

	for (uint32_t i = 0; i < 2; i++)
		open.members[i].node = i + 1, open.members[i].incarnation = (struct id){ { 5 } };
	ledger_open_out(&open, &data);
	apply(s, index, ENTRY_OPEN, 0, &data);
	buf_free(&data);
}

static void voters_at(struct state *s, uint64_t index)
{
	struct ledger_voters v = { .n = 2 };
	struct buf data = { 0 };

	for (uint32_t i = 0; i < 2; i++) {
		v.v[i] = (struct ledger_voter){ .node = i + 1, .votes = 1, .store = { { 1 } } };
		STRCPY(v.v[i].name, i ? "n2" : "n1");
	}
	ledger_voters_out(&v, &data);
	apply(s, index, ENTRY_VOTERS, 0, &data);
	buf_free(&data);
}

/* Command @n of a long mixed list, some of which are refused. */
static struct command nth(uint64_t n)
{
	static const enum command_kind kinds[] = { CMD_POOL_DEFINE, CMD_VOLUME_CREATE, CMD_NODE_DRAIN, CMD_REPORT_FACTS, CMD_VOLUME_DELETE };
	struct command c = { .kind = kinds[n % ARRAY_SIZE(kinds)], .node = 1 + (uint32_t)n % 3, .size = 4096, .memory_mib = 100 + n,
			     .cpus = 2, .detail = "dir", .text = "/srv" };

	c.incarnation = (struct id){ { 5 } };
	c.name[0] = (char)('a' + n % 7);
	if (c.kind != CMD_POOL_DEFINE)
		c.pool[0] = (char)('a' + n % 5);
	return c;
}

static struct state *past(uint64_t n)
{
	struct state *s = state_new();

	voters_at(s, 1);
	open_at(s, 2);
	for (uint64_t i = 3; i <= n; i++) {
		struct command c = nth(i);

		command_at(s, i, i, &c);
	}
	return s;
}

static struct state *again(const struct state *s)
{
	struct buf bytes = { 0 }, twice = { 0 };
	struct state *back = NULL;
	struct err err = { 0 };

	state_out(s, &bytes);
	assert_int_equal(state_in(bytes.data, bytes.len, &back, &err), 0);
	state_out(back, &twice);
	assert_int_equal(bytes.len, twice.len);
	assert_memory_equal(bytes.data, twice.data, bytes.len);
	buf_free(&bytes);
	buf_free(&twice);
	return back;
}

static void check_same(const struct state *a, const struct state *b)
{
	_cleanup_(mem_freep) char *ja = json_of(a), *jb = json_of(b);

	assert_string_equal(ja, jb);
}

static void test_empty(void **state)
{
	struct state *s = state_new(), *back = again(s);

	(void)state;
	check_same(s, back);
	state_free(s);
	state_free(back);
}

/* The same entries, repetitions among them, do the same to both, and are answered in the same way. */
static void test_behaves_the_same(void **state)
{
	struct state *s = past(400), *back = again(s);

	(void)state;
	check_same(s, back);
	for (uint64_t i = 401; i < 800; i++) {
		uint64_t nonce = i % 3 ? i : i - 200;	/* every third was there already */
		struct command c = nth(nonce);
		struct state_result a = command_at(s, i, nonce, &c), b = command_at(back, i, nonce, &c);

		assert_int_equal(a.fresh, b.fresh);
		assert_int_equal(a.err.code, b.err.code);
		assert_string_equal(a.err.text, b.err.text);
	}
	open_at(s, 800);
	open_at(back, 800);
	check_same(s, back);
	state_free(s);
	state_free(back);
}

/* So many commands that old results are forgotten: what is too old to tell stays so. */
static void test_forgotten(void **state)
{
	struct command_id id = { .node = 2, .incarnation = { { 5 } }, .nonce = 3ULL << 32 | 5 };
	struct state *s = past(2 * 8192 + 100), *back = again(s);
	struct command c = nth(5);
	struct err err;
	uint64_t index;

	(void)state;
	assert_int_equal(state_outcome(back, &id, &err, &index), -ENOENT);
	assert_false(command_at(back, 17000, 5, &c).fresh);
	state_free(s);
	state_free(back);
}

/* ---- what agents of level 4 have written ---- */

/* The line "@key": "VALUE" of an export, or its "@key": VALUE; on the heap. */
static char *member_of(const char *export, const char *key)
{
	char start[64];
	const char *at, *end;

	snprintf(start, sizeof(start), "\n  \"%s\": ", key);
	at = strstr(export, start);
	assert_non_null(at);
	at += strlen(start);
	end = strchr(at, '\n') - 1;	/* the comma */
	return *at == '"' ? mem_strndup(at + 1, (size_t)(end - at) - 2) : mem_strndup(at, (size_t)(end - at));
}

static void unhex(const char *hex, struct buf *out)
{
	unsigned int byte;

	for (; sscanf(hex, "%2x", &byte) == 1; hex += 2)
		buf_char(out, (char)byte);
}

/* It is read whole, shown as it was then, and written again as an agent of that level writes it. */
static void test_released_export(void **state)
{
	_cleanup_(mem_freep) char *export = kit_read("tests/released/1/export.json");
	_cleanup_(mem_freep) char *hex = member_of(export, "snapshot"), *json = member_of(export, "state");
	_cleanup_(buf_free) struct buf bytes = { 0 };
	struct state *s = NULL;
	struct err err = { 0 };

	(void)state;
	unhex(hex, &bytes);
	assert_int_equal(bytes.len, strlen(hex) / 2);
	assert_int_equal(state_in(bytes.data, bytes.len, &s, &err), 0);
	_cleanup_(mem_freep) char *shown = json_of(s);

	assert_string_equal(shown, json);
	assert_int_equal(state_model(s)->level, 4);
	state_free(again(s));
	state_free(s);
}

/* ---- hostile bytes ---- */

/* Each beginning is refused, and so is one byte too many. */
static void test_cut_anywhere(void **state)
{
	struct state *s = past(30), *back;
	struct buf bytes = { 0 };
	struct err err = { 0 };

	(void)state;
	state_out(s, &bytes);
	for (size_t n = 0; n < bytes.len; n++) {
		char *copy = mem_dup(bytes.data, n);	/* on the heap, so that a read beyond it is seen */

		assert_int_equal(state_in(copy, n, &back, &err), -EBADMSG);
		free(copy);
	}
	buf_char(&bytes, 'x');
	assert_int_equal(state_in(bytes.data, bytes.len, &back, &err), -EBADMSG);
	state_free(s);
	buf_free(&bytes);
}

/* Any one bit changed: refused, or another state that is well-formed (it prints to the same bytes again). */
static void test_damaged_bytes(void **state)
{
	struct state *s = past(30), *back;
	struct buf bytes = { 0 };
	struct err err = { 0 };
	size_t refused = 0;

	(void)state;
	state_out(s, &bytes);
	for (size_t i = 0; i < bytes.len * 8; i++) {
		bytes.data[i / 8] ^= (char)(1 << i % 8);
		if (state_in(bytes.data, bytes.len, &back, &err) < 0) {
			refused++;
		} else {
			struct buf twice = { 0 };

			state_out(back, &twice);
			assert_int_equal(bytes.len, twice.len);
			assert_memory_equal(bytes.data, twice.data, bytes.len);
			buf_free(&twice);
			state_free(back);
		}
		bytes.data[i / 8] ^= (char)(1 << i % 8);
	}
	assert_true(refused > 100);
	state_free(s);
	buf_free(&bytes);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_field), cmocka_unit_test(test_without_a_field),
		cmocka_unit_test(test_any_cluster),
		cmocka_unit_test(test_empty),
		cmocka_unit_test(test_behaves_the_same),
		cmocka_unit_test(test_forgotten),
		cmocka_unit_test(test_released_export),
		cmocka_unit_test(test_cut_anywhere),
		cmocka_unit_test(test_damaged_bytes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
