/* SPDX-License-Identifier: Apache-2.0
 * The life of a test guest, and the orders to it. */
#include "selftest.h"

#include "cli/event_kind.h"
#include "cli/show.h"
#include "cli/task/worker.h"
#include "cli/volume/volume.h"

#include "base/mem.h"
#include "base/mono.h"
#include "policy/selftest.h"

/* Only for what neither ends nor fails, such as a write to a share that hangs. */
#define PATIENCE_S 300

#define QEMU_MIB 32
#define XEN_MIB  64 /* an HVM guest's firmware and video memory take a part */

struct line probe_new_name(struct selftest *t)
{
	return LINE(selftest_prefix((uint64_t)t->cli->io->worker->id).text, NUM(++t->guests));
}

/* No guest starts from a replica that is not synchronized yet. */
static enum verdict ready_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *copies = json_object_get(volume_find(r->result, f->ctx), "copies");
	const json_t *stale = cli_member(copies, "state", "stale");
	enum verdict verdict = volume_create_look(f, r, text);

	if (verdict != FOLLOW_DONE || !stale)
		return verdict;
	buf_printf(text, "its copy on %s is stale", cli_str(stale, "node"));
	return FOLLOW_ON;
}

static int await_disk(struct probe *p, const char *name)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct volume_name v;
	json_auto_t *filter = json_pack("{s:s}", "name", name);
	struct follow f = { .cli = &p->test->quiet,
			    .method = METHOD_VOLUME_LIST,
			    .name = name,
			    .filter = filter,
			    .timeout_s = PATIENCE_S,
			    .wait_ms = 250,
			    .look = ready_look,
			    .failed_code = 1,
			    .ctx = &v };

	STRCPY(v.pool, cli_str(p->pool, "name"));
	STRCPY(v.name, name);
	return follow(&f, &r);
}

static int show(struct probe *p, struct reply *ret)
{
	return cli_call(&p->test->quiet, METHOD_GUEST_SHOW,
			json_pack("{s:s}", "name", p->name.text), ret);
}

/* After a restore in a replicated pool the disk has another name. */
static int await_replicas(struct probe *p)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (!pool_is_replicated(p->pool))
		return 0;
	return show(p, &r)
		       ?: await_disk(p, cli_str(json_array_get(json_object_get(r.result, "volumes"),
							       0),
						"name"));
}

static json_t *definition_of(const struct probe *p, bool is_xen)
{
	json_t *spec = json_pack("{s:s, s:s, s:i, s:b, s:s, s:s, s:[{s:s, s:s}]}", "name",
				 p->name.text, "description", "a test guest of domus selftest",
				 "memory_mib", is_xen ? XEN_MIB : QEMU_MIB, "vnc", 0, "hypervisor",
				 is_xen ? "xen" : "qemu", "on_crash", "stop", "disks", "pool",
				 cli_str(p->pool, "name"), "volume", p->name.text);

	if (p->network)
		json_object_set_new(
			spec, "nics",
			json_pack("[{s:s, s:s}]", "bridge", p->network, "model", "rtl8139"));
	return spec;
}

static int call(struct probe *p, enum method method, json_t *params)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	return cli_call(&p->test->quiet, method, params, &r);
}

static int create(struct probe *p, const json_t *node)
{
	int ret;

	p->name = probe_new_name(p->test);
	p->data = 0;
	ret = call(p, METHOD_SELFTEST_DISK,
		   json_pack("{s:s, s:s, s:s, s:s}", "pool", cli_str(p->pool, "name"), "name",
			     p->name.text, "node", cli_str(node, "name"), "format", p->format));
	ret = ret ?: await_disk(p, p->name.text);
	return ret
		       ?: call(p, METHOD_GUEST_DEFINE,
			       json_pack("{s:o, s:b}", "spec", definition_of(p, node_is_xen(node)),
					 "only_new", 1));
}

/* The cluster tries another node after a failed start, so `guest start` hides that failure. */
static int fail_elsewhere(struct probe *p, const char *actual)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const char *error = NULL;
	const json_t *event;
	size_t i;

	cli_try(&p->test->quiet, METHOD_WHY, json_pack("{s:s}", "guest", p->name.text), &r);
	json_array_foreach(json_object_get(r.result, "reasons"), i, event) {
		const json_t *fields = json_object_get(event, "fields");

		if (cli_event_kind(event, "kind") == EVENT_GUEST_START_FAILED &&
		    !strcmp(cli_str(fields, "node"), cli_str(p->node, "name")))
			error = cli_str(fields, "error");
	}
	if (error)
		return cli_error(&p->test->quiet, 1, "%s", error);
	return cli_error(&p->test->quiet, 1, "the guest runs on %s instead", actual);
}

/* A guest whose disk has failed is paused, and one that has crashed is stopped. */
static int check_runs(struct probe *p)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = show(p, &r);
	const char *state = cli_str(r.result, "state");

	if (ret)
		return ret;
	if (strcmp(state, "running") != 0)
		return cli_error(&p->test->quiet, 1, "the guest is in the state %s: %s", state,
				 show_reason(r.result));
	if (strcmp(cli_str(r.result, "node"), cli_str(p->node, "name")) != 0)
		return fail_elsewhere(p, cli_str(r.result, "node"));
	return 0;
}

/* --force lets it use the memory that rules reserve, for a moment. */
static int start(struct probe *p, const json_t *node)
{
	p->node = node;
	return await_replicas(p)
		       ?: DOMUS(p->test, "guest", "start", p->name.text, "--on",
				cli_str(node, "name"), "--force")
		       ?: check_runs(p);
}

int probe_stop(struct probe *p)
{
	int ret = p->node ? DOMUS(p->test, "guest", "stop", p->name.text, "--now") : 0;

	if (ret == 0)
		p->node = NULL;
	return ret;
}

int probe_run_on(struct probe *p, const json_t *node)
{
	if (p->node == node)
		return 0;
	return (*p->name.text ? probe_stop(p) : create(p, node)) ?: start(p, node) ?: probe_check(p);
}

void probe_abandon(struct probe *p)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (p->node)
		cli_try(&p->test->quiet, METHOD_GUEST_STOP,
			json_pack("{s:s, s:b}", "name", p->name.text, "now", 1), &r);
	p->name = LINE("");
	p->node = NULL;
}

int probe_delete(struct probe *p)
{
	int ret = probe_stop(p) ?: DOMUS(p->test, "guest", "delete", p->name.text, "--disks");

	probe_abandon(p);
	return ret;
}

int probe_ask(struct probe *p, enum probe_order order, uint32_t value, uint64_t *ret_answer)
{
	struct selftest *t = p->test;
	uint64_t message = probe_message(order, t->orders++ % PROBE_TAG_MAX + 1, value);
	int64_t until_us = selftest_now_us() + PATIENCE_S * US_PER_S;

	while (selftest_now_us() < until_us) {
		_cleanup_(reply_clear) struct reply r = { 0 };
		int ret = cli_call(
			&t->quiet, METHOD_SELFTEST_ASK,
			json_pack("{s:s, s:I}", "name", p->name.text, "order", (json_int_t)message),
			&r);

		if (json_object_get(r.result, "answer")) {
			*ret_answer = (uint64_t)cli_int(r.result, "answer");
			return 0;
		}
		ret = ret ?: check_runs(p);
		if (ret)
			return ret;
		cli_breathe();
	}
	return cli_error(&t->quiet, 1, "the guest runs, but has not answered for %d s", PATIENCE_S);
}

int probe_order(struct probe *p, enum probe_order order, uint32_t value, uint32_t *ret_value)
{
	static const char *const problems[PROBE_STATUS_MAX] = {
		[PROBE_UNSUPPORTED] = "the guest's disk lacks this command",
		[PROBE_NO_DEVICE] = "the guest does not find its device",
		[PROBE_IO_ERROR] = "the guest has got an I/O error",
		[PROBE_WRONG_DATA] = "the guest reads other data than it has written",
	};
	uint64_t answer = 0;
	int ret = probe_ask(p, order, value, &answer);
	uint32_t status = probe_code(answer);

	if (ret == 0 && status != PROBE_OK)
		return cli_error(&p->test->quiet, 1, "%s",
				 (status < PROBE_STATUS_MAX ? problems[status] : NULL)
					 ?: "the guest's answer cannot be read");
	if (ret == 0 && ret_value)
		*ret_value = (uint32_t)answer;
	return ret;
}

/* The values of writes rise, so they tell which way the disk is off. */
int probe_check(struct probe *p)
{
	uint32_t found = 0;
	int ret = probe_order(p, PROBE_CHECK, 0, &found);

	if (ret || found == p->data)
		return ret;
	if (!strcmp(cli_str(p->pool, "backend"), "dir"))
		p->test->hint = LINE("how the nodes cache ", cli_str(p->pool, "path"),
				     ": on NFS, the mount options lookupcache, actimeo and nocto");
	return cli_error(&p->test->quiet, 1, "%s",
			 found > p->data ? "the guest runs on the disk that was replaced"
					 : "the guest's disk lacks its last writes");
}

int probe_write(struct probe *p)
{
	p->data = p->test->orders + 1;
	return probe_order(p, PROBE_WRITE, p->data, NULL) ?: probe_check(p);
}
