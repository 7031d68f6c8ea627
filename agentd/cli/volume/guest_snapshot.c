/* SPDX-License-Identifier: Apache-2.0
 * domus snapshot create, delete and revert of a whole guest. */
#include "guest_snapshot.h"

#include "cli/guest/change.h"

#define TIMEOUT_S (7 * 86400)

struct request {
	struct cli *cli;
	enum method method;
	const char *guest, *name;
	struct reply before;
	const json_t *record;  /* of the snapshot; NULL: it is new, or older than level 9 */
	const json_t *volumes; /* that the request works at */
};

static enum verdict look(struct follow *f, const struct reply *r, struct buf *text)
{
	const struct request *q = f->ctx;
	enum verdict verdict = FOLLOW_DONE;

	for (size_t i = 0; verdict == FOLLOW_DONE && i < json_array_size(q->volumes); i++) {
		struct volume_name v = volume_name_of(json_array_get(q->volumes, i));
		struct follow one = { .name = v.name, .ctx = &v };

		buf_clear(text);
		if (!cli_bool(volume_find(r->result, &v), "shared") ||
		    *cli_str(volume_find(r->result, &v), "doing"))
			verdict = volume_change_look(&one, r, text);
	}
	return verdict;
}

static bool has_snapshot(const json_t *volume, const char *name)
{
	return cli_member(json_object_get(volume, "snapshots"), "name", name);
}

/* Why the request has not touched a volume that the guest writes; NULL: it has. */
static const char *why_left_out(const struct request *q, const json_t *volume, const json_t *after)
{
	struct volume_name v = volume_name_of(volume);

	if (q->method == METHOD_SNAPSHOT_CREATE)
		return has_snapshot(volume, q->name) ? NULL
						     : "is shared, and is not in the snapshot";
	if (q->method == METHOD_SNAPSHOT_DELETE)
		return has_snapshot(volume, q->name) ? "keeps its own snapshot of that name" : NULL;
	if (!volume_find(json_object_get(after, "volumes"), &v))
		return "was added after the snapshot; it is detached, and keeps its data";
	if (cli_bool(volume, "shared"))
		return "is shared, and was not reverted";
	return has_snapshot(volume, q->name) ? NULL
					     : "is not in the snapshot, and was not reverted";
}

static void name_left_out(const struct request *q, const json_t *all, const json_t *after)
{
	const json_t *used;
	size_t i;

	json_array_foreach(json_object_get(q->before.result, "volumes"), i, used) {
		struct volume_name v = volume_name_of(used);
		const json_t *volume = volume_find(all, &v);
		const char *why = volume && !cli_bool(used, "readonly")
					  ? why_left_out(q, volume, after)
					  : NULL;

		if (why)
			cli_error(q->cli, 0, "%s/%s %s", v.pool, v.name, why);
	}
}

static void name_memory(const struct request *q)
{
	const json_t *g = q->before.result;

	if (q->method == METHOD_SNAPSHOT_REVERT && json_object_get(g, "saved"))
		cli_error(q->cli, 0, "deleted the saved memory of %s", q->guest);
	if (q->method == METHOD_SNAPSHOT_DELETE &&
	    cli_member(json_object_get(g, "memories"), "snapshot", q->name))
		cli_error(q->cli, 0, "deleted the memory of snapshot \"%s\"", q->name);
}

static void print_result(const struct request *q, const json_t *after)
{
	_cleanup_(buf_free) struct buf changes = { 0 };
	FILE *out = q->cli->io->out;

	if (cli_flag(q->cli, OPT_NO_WAIT))
		fprintf(out, "%s is requested\n", q->guest);
	else if (q->method == METHOD_SNAPSHOT_REVERT)
		fprintf(out, "reverted %s to \"%s\"\n", q->guest, q->name);
	else
		fprintf(out, "%s snapshot \"%s\" of %s\n",
			q->method == METHOD_SNAPSHOT_CREATE ? "created" : "deleted", q->name,
			q->guest);
	machine_diff(definition_next(q->before.result), definition_next(after), &changes);
	machine_lines(q->cli, "changed", &changes);
}

static int fetch_guest(const struct request *q, struct reply *ret)
{
	return cli_call(q->cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", q->guest), ret);
}

static int await(struct request *q, struct reply *r)
{
	struct follow f = { .cli = q->cli,
			    .method = METHOD_VOLUME_LIST,
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 1000,
			    .look = look,
			    .failed_code = 1,
			    .ctx = q };

	reply_clear(r);
	return follow(&f, r);
}

static int request(struct request *q)
{
	_cleanup_(reply_clear) struct reply r = { 0 }, after = { 0 };
	bool waits = !cli_flag(q->cli, OPT_NO_WAIT);
	int ret = cli_call(q->cli, q->method,
			   json_pack("{s:s, s:s}", "guest", q->guest, "snapshot", q->name), &r);

	if (ret)
		return ret;
	name_memory(q);
	ret = (waits ? await(q, &r) : 0) ?: fetch_guest(q, &after);
	if (ret)
		return ret;
	if (!cli_json(q->cli, &r))
		print_result(q, after.result);
	if (waits)
		name_left_out(q, r.result, after.result);
	return 0;
}

int guest_snapshot(struct cli *cli, enum method method)
{
	struct request q = {
		.cli = cli, .method = method, .guest = cli->args[0], .name = cli->args[1]
	};
	int ret = fetch_guest(&q, &q.before);

	q.record = cli_member(json_object_get(q.before.result, "snapshots"), "name", q.name);
	q.volumes = json_object_get(q.record ?: q.before.result, "volumes");
	ret = ret ?: request(&q);
	reply_clear(&q.before);
	return ret;
}
