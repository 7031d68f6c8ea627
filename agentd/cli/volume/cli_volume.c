/* SPDX-License-Identifier: Apache-2.0
 * domus volume and domus pool: the guests' disks and where they are kept. */
#include "cli/show.h"
#include "volume_move.h"
#include "policy/text.h"

#include "base/mem.h"
#include "cli/text.h"

#include <inttypes.h>
#include <string.h>

#define DEFAULT_POOL     "default"
#define VOLUME_TIMEOUT_S (7 * 86400) /* a large one may take any time to copy or to overwrite */

int volume_name_in(struct cli *cli, const char *arg, struct volume_name *ret)
{
	const char *slash = strchr(arg, '/');
	size_t len = slash ? (size_t)(slash - arg) : strlen(DEFAULT_POOL);
	const char *name = slash ? slash + 1 : arg;

	if (len >= sizeof(ret->pool) || STRCPY(ret->name, name) < 0)
		return cli_error(cli, EXIT_USAGE, "%s: %s: names have up to 63 characters",
				 cli->noun, arg);
	snprintf(ret->pool, sizeof(ret->pool), "%.*s", (int)len, slash ? arg : DEFAULT_POOL);
	return 0;
}

struct volume_name volume_name_of(const json_t *object)
{
	struct volume_name v = { 0 };

	STRCPY(v.pool, cli_str(object, "pool"));
	STRCPY(v.name, cli_str(object, "name"));
	return v;
}

const json_t *volume_find(const json_t *list, const struct volume_name *v)
{
	json_t *volume;
	size_t i;

	json_array_foreach(list, i, volume)
		if (strcmp(cli_str(volume, "name"), v->name) == 0 &&
		    strcmp(cli_str(volume, "pool"), v->pool) == 0)
			return volume;
	return NULL;
}

json_t *volume_params(const struct volume_name *v)
{
	return json_pack("{s:s, s:s}", "pool", v->pool, "name", v->name);
}

void volume_add_format(const struct cli *cli, json_t *params)
{
	if (cli_flag(cli, OPT_FORMAT))
		json_object_set_new(params, "format", json_string(cli->options[OPT_FORMAT]));
}

void volume_state_out(struct buf *out, const json_t *volume)
{
	const char *reason = cli_str(volume, "reason"), *doing = cli_str(volume, "doing");
	json_t *copy;
	size_t i;

	buf_str(out, *cli_str(volume, "draft") && *doing ? "incomplete" : cli_str(volume, "state"));
	json_array_foreach(json_object_get(volume, "copies"), i, copy)
		if (!strcmp(cli_str(volume, "state"), "ready"))
			buf_printf(out, ", %s on %s", cli_str(copy, "state"), cli_str(copy, "node"));
	if (*doing)
		buf_printf(out, ", %s", doing);
	if (cli_int(volume, "per_cent"))
		buf_printf(out, " %" PRIi64 " %%", cli_int(volume, "per_cent"));
	if (*reason)
		buf_printf(out, ": %s", reason);
}

void volume_guests_out(struct buf *out, const json_t *volume)
{
	json_t *guest;
	size_t i;

	json_array_foreach(json_object_get(volume, "guests"), i, guest)
		buf_printf(out, "%s%s", i ? ", " : "", json_is_string(guest) ? json_string_value(guest) : "?");
}

bool volume_is_of(const json_t *volume, const char *guest)
{
	json_t *one;
	size_t i;

	json_array_foreach(json_object_get(volume, "guests"), i, one)
		if (json_is_string(one) && !strcmp(json_string_value(one), guest))
			return true;
	return false;
}

enum verdict volume_create_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *volume = volume_find(r->result, f->ctx);
	const char *state = cli_str(volume, "state");

	if (strcmp(state, "ready") == 0)
		return FOLLOW_DONE;
	if (!volume || strcmp(state, "failed") == 0) {
		buf_printf(text, "%s: %s", f->name,
			   volume ? cli_str(volume, "reason") : "it was removed again");
		return FOLLOW_FAILED;
	}
	buf_printf(text, "%s: ", f->name);
	volume_state_out(text, volume);
	progress_out(&f->progress, volume, f->now_us, text);
	return FOLLOW_ON;
}

enum verdict volume_delete_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *volume = volume_find(r->result, f->ctx);

	if (!volume)
		return FOLLOW_DONE;
	buf_printf(text, "%s: %s", f->cli->args[0], cli_str(volume, "state"));
	if (strcmp(cli_str(volume, "state"), "failed") != 0)
		return FOLLOW_ON;
	buf_printf(text, ": %s", cli_str(volume, "reason"));
	return FOLLOW_FAILED;
}

/* Asks only for the volume @v. */
static int follow_volume(struct follow *f, const struct volume_name *v, struct reply *ret)
{
	json_t *filter = volume_params(v);
	int rc;

	f->filter = filter;
	rc = follow(f, ret);
	json_decref(filter);
	if (rc || !cli_flag(f->cli, OPT_JSON) || volume_find(ret->result, v))
		return rc;
	/* Where no single volume is left to show, --json prints all volumes. */
	reply_clear(ret);
	return cli_call(f->cli, METHOD_VOLUME_LIST, NULL, ret);
}

static struct line result_of(const char *text, const struct volume_name *v)
{
	int before = (int)strcspn(text, "@");
	struct line result;

	snprintf(result.text, sizeof(result.text), "%.*s%s/%s%s", before, text, v->pool, v->name, text + before + 1);
	return result;
}

int volume_order(struct cli *cli, enum method method, json_t *params, struct volume_name *v, const char *done,
		 volume_look_fn *look)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_VOLUME_LIST,
			    .name = v->name,
			    .timeout_s = VOLUME_TIMEOUT_S,
			    .wait_ms = 1000,
			    .look = look,
			    .failed_code = 1,
			    .ctx = v };
	struct reply r;
	int ret = cli_call(cli, method, params, &r);

	if (ret == 0 && !cli_flag(cli, OPT_NO_WAIT)) {
		reply_clear(&r);
		ret = follow_volume(&f, v, &r);
	}
	if (ret == 0 && cli_flag(cli, OPT_JSON)) {
		const json_t *volume = volume_find(r.result, v);

		cli_print_json(cli, &r, volume ? volume : r.result);
	} else if (ret == 0) {
		const char *node = method == METHOD_VOLUME_CREATE ? cli_str(volume_find(r.result, v), "only_on") : "";

		cli_say(cli, "%s%s%s", result_of(cli_flag(cli, OPT_NO_WAIT) ? "requested; see `domus volume show @`" : done, v).text,
			*node ? " on " : "", node);
	}
	reply_clear(&r);
	return ret;
}

static int run_create(struct cli *cli)
{
	struct volume_name v;
	json_t *params;
	uint64_t size;
	int ret = volume_name_in(cli, cli->args[0], &v);

	if (ret)
		return ret;
	if (text_parse_bytes(cli->args[1], &size) < 0 || size > INT64_MAX)
		return cli_error(
			cli, EXIT_USAGE,
			"volume create: size %s: expected a number with K, M, G or T, as in 10G",
			cli->args[1]);
	params = json_pack("{s:s, s:s, s:I}", "pool", v.pool, "name", v.name, "size", (json_int_t)size);
	volume_add_format(cli, params);
	if (cli_flag(cli, OPT_SPARSE))
		json_object_set_new(params, "sparse", json_true());
	if (cli_flag(cli, OPT_SHARED))
		json_object_set_new(params, "shared", json_true());
	return volume_order(cli, METHOD_VOLUME_CREATE, params, &v, "created volume @", volume_create_look);
}

static int run_delete(struct cli *cli)
{
	struct volume_name v;
	json_t *params;
	int ret = volume_name_in(cli, cli->args[0], &v);

	if (ret)
		return ret;
	params = volume_params(&v);
	if (cli_flag(cli, OPT_ZERO) || cli_flag(cli, OPT_DISCARD))
		json_object_set_new(params, "wipe", json_string(cli_flag(cli, OPT_ZERO) ? "zero" : "discard"));
	return volume_order(cli, METHOD_VOLUME_DELETE, params, &v, "deleted volume @", volume_delete_look);
}

static int order_record(struct cli *cli, enum method method, const char *said)
{
	struct volume_name v;
	json_t *params;
	int ret = volume_name_in(cli, cli->args[0], &v);

	if (ret)
		return ret;
	params = volume_params(&v);
	if (cli_flag(cli, OPT_SHARED))
		json_object_set_new(params, "shared", json_true());
	if (cli_flag(cli, OPT_FORMAT) && !strcmp(cli->options[OPT_FORMAT], "iso"))
		volume_add_format(cli, params);
	return cli_order(cli, method, params, result_of(said, &v).text);
}

static int run_adopt(struct cli *cli)
{
	return order_record(cli, METHOD_VOLUME_ADOPT, "adopted volume @");
}

static int run_forget(struct cli *cli)
{
	return order_record(cli, METHOD_VOLUME_FORGET, "unregistered volume @; its data stays in the pool");
}

static void show_volumes(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = { "VOLUME", "SIZE", "STATE", "ACCESS", "GUEST", NULL };
	struct text_table t = text_table(headers);
	json_t *volume;
	size_t i;

	json_array_foreach(list, i, volume) {
		_cleanup_(buf_free) struct buf size = { 0 }, access = { 0 }, state = { 0 }, guests = { 0 };

		text_bytes(&size, (uint64_t)cli_int(volume, "size"));
		show_access(&access, volume);
		text_cellf(&t, "%s/%s", cli_str(volume, "pool"), cli_str(volume, "name"));
		text_cell(&t, buf_cstr(&size));
		volume_state_out(&state, volume);
		text_cell(&t, buf_cstr(&state));
		text_cell(&t, buf_cstr(&access));
		volume_guests_out(&guests, volume);
		text_cell(&t, guests.len || !cli_int(volume, "templates") ? buf_cstr(&guests) : "(a template)");
	}
	if (i)
		text_table_print(&t, cli->io->out);
	else
		fputs("no volumes\n", cli->io->out);
	text_table_free(&t);
}

/* Empty while it is not known. */
static void cell_bytes(struct text_table *t, int64_t bytes)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	if (bytes)
		text_bytes(&text, (uint64_t)bytes);
	text_cell(t, buf_cstr(&text));
}

/* "n1,n2 | n3": the nodes between two bars share one folder or group. */
static void cell_sites(struct text_table *t, const json_t *sites)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	json_t *site, *node;
	size_t i, k;

	json_array_foreach(sites, i, site)
		json_array_foreach(site, k, node)
			buf_printf(&text, "%s%s", k ? "," : i ? " | " : "", json_string_value(node) ?: "");
	text_cell(t, buf_cstr(&text));
}

static void show_pools(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = { "POOL", "BACKEND", "PATH", "SIZE", "FREE", "PROMISED", "SHARED BY", NULL };
	struct text_table t = text_table(headers);
	json_t *pool;
	size_t i;

	json_array_foreach(list, i, pool) {
		text_cell(&t, cli_str(pool, "name"));
		text_cell(&t, cli_str(pool, "backend"));
		text_cell(&t, cli_str(pool, "path"));
		cell_bytes(&t, cli_int(pool, "total"));
		if (cli_int(pool, "total") && !cli_int(pool, "free"))
			text_cell(&t, "0");
		else
			cell_bytes(&t, cli_int(pool, "total") ? cli_int(pool, "free") : 0);
		cell_bytes(&t, cli_int(pool, "promised"));
		cell_sites(&t, json_object_get(pool, "sites"));
	}
	if (i)
		text_table_print(&t, cli->io->out);
	else
		fputs("no pools; create one with `domus pool create default /PATH`\n", cli->io->out);
	text_table_free(&t);
}

static int list(struct cli *cli, enum method method, void (*show)(struct cli *, const json_t *))
{
	struct reply r;
	int ret = cli_call(cli, method, NULL, &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r)) {
		show(cli, r.result);
		show_index(cli, &r);
	}
	reply_clear(&r);
	return ret;
}

static int run_list(struct cli *cli)
{
	return list(cli, METHOD_VOLUME_LIST, show_volumes);
}

const struct cli_verb cli_volume_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list all volumes and their guests", run_list, 0 },
	{ "show", "[POOL/]NAME", 1, 1, OPT(CURRENT), "show one volume with its snapshots", volume_run_show, 0 },
	{ "create", "[POOL/]NAME SIZE", 2, 2, OPT(NO_WAIT) | OPT(FORMAT) | OPT(SPARSE) | OPT(SHARED),
	  "create an empty volume; SIZE as 10G, 512M", run_create, 0 },
	{ "resize", "[POOL/]NAME [+]SIZE", 2, 2, OPT(NO_WAIT), "grow a volume, also while its guest runs", volume_run_resize, 0 },
	{ "rename", "[POOL/]NAME NEW", 2, 2, OPT(NO_WAIT), "rename a volume", volume_run_rename, 0 },
	{ "clone", "[POOL/]NAME [POOL/]NEW", 2, 2, OPT(NO_WAIT) | OPT(FORMAT) | OPT(THIN) | OPT(SNAPSHOT), "clone a volume, within its pool or to another",
	  volume_run_clone, 0 },
	{ "move", "[POOL/]NAME POOL", 2, 2, MOVE_OPTIONS | OPT(FORMAT), "move a volume to another pool, also while its guest runs", volume_run_move, 0 },
	{ "cancel", "[POOL/]NAME", 1, 1, OPT(NO_WAIT), "cancel a clone, a move, a snapshot, an import or an export", volume_run_cancel, 0 },
	{ "adopt", "[POOL/]NAME", 1, 1, OPT(SHARED) | OPT(FORMAT), "register a disk that is already in the pool; --format iso: as a CD", run_adopt, 0 },
	{ "forget", "[POOL/]NAME", 1, 1, 0, "unregister a volume, and keep its data in the pool", run_forget, 0 },
	{ "delete", "[POOL/]NAME", 1, 1, OPT(NO_WAIT) | OPT(ZERO) | OPT(DISCARD), "delete a volume and its data",
	  run_delete, 0 },
	{ 0 }
};

int pool_place_in(struct cli *cli, const char **ret_backend, const char **ret_path)
{
	static const struct {
		enum cli_option option;
		const char *backend;
	} kinds[] = { { OPT_LVM, "lvm" }, { OPT_DRBD, "drbd" }, { OPT_NBD, "nbd" }, { OPT_ISCSI, "iscsi" } };
	const char *path = cli->n_args == 2 ? cli->args[1] : NULL, *backend = NULL;
	int places = path != NULL;

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (cli_flag(cli, kinds[i].option)) {
			path = cli->options[kinds[i].option];
			backend = kinds[i].backend;
			places++;
		}
	if (places != 1)
		return cli_error(cli, EXIT_USAGE, "pool create: expected either a directory, or one of --lvm, --drbd, --nbd and --iscsi");
	if (cli_flag(cli, OPT_RESERVATIONS) && !cli_flag(cli, OPT_LVM))
		return cli_error(cli, EXIT_USAGE, "pool create: --reservations needs --lvm");
	*ret_backend = cli_flag(cli, OPT_RESERVATIONS) ? "lvm-reserved" : backend;
	*ret_path = path;
	return 0;
}

static int run_pool_create(struct cli *cli)
{
	const char *path = NULL, *backend = NULL;
	int ret = pool_place_in(cli, &backend, &path);
	char done[160];

	if (ret)
		return ret;
	snprintf(done, sizeof(done), "created pool %s", cli->args[0]);
	return cli_order(cli, METHOD_POOL_CREATE,
			 json_pack("{s:s, s:s, s:s*}", "name", cli->args[0], "path", path, "backend", backend),
			 done);
}

static int run_pool_delete(struct cli *cli)
{
	char done[160];

	snprintf(done, sizeof(done), "removed pool %s; its directory is kept", cli->args[0]);
	return cli_order(cli, METHOD_POOL_DELETE, json_pack("{s:s}", "name", cli->args[0]), done);
}

static int run_pool_list(struct cli *cli)
{
	return list(cli, METHOD_POOL_LIST, show_pools);
}

static int run_pool_show(struct cli *cli)
{
	const json_t *pool;
	json_t *alone;
	struct reply r;
	int ret = cli_call(cli, METHOD_POOL_LIST, NULL, &r);

	pool = ret ? NULL : cli_member(r.result, "name", cli->args[0]);
	if (ret == 0 && !pool)
		ret = cli_error(cli, 3, "pool show: there is no pool %s; see `domus pool list`", cli->args[0]);
	if (ret == 0 && cli_flag(cli, OPT_JSON)) {
		cli_print_json(cli, &r, pool);
	} else if (ret == 0) {
		cli_warn_old(cli, &r);
		alone = json_pack("[O]", pool);
		show_pools(cli, alone);
		json_decref(alone);
		show_index(cli, &r);
	}
	reply_clear(&r);
	return ret;
}

static void tell_names(struct cli *cli, const json_t *result, const char *key, const char *what)
{
	json_t *name;
	size_t i;

	json_array_foreach(json_object_get(result, key), i, name) {
		_cleanup_(buf_free) struct buf safe = { 0 };

		text_safe(&safe, json_string_value(name));
		fprintf(cli->io->out, "%s/%s %s\n", cli->args[0], buf_cstr(&safe), what);
	}
}

static int run_pool_check(struct cli *cli)
{
	static const struct {
		const char *key, *what;
	} finds[] = {
		{ "missing", "is missing" },
		{ "smaller", "is smaller than it should be" },
		{ "larger", "is larger than recorded; resize it to that size" },
		{ "strange", "exists, but is not a volume of this cluster" },
	};
	struct reply r;
	size_t wrong = 0;
	int ret = cli_call(cli, METHOD_POOL_CHECK, json_pack("{s:s}", "name", cli->args[0]), &r);

	for (size_t i = 0; ret == 0 && i < ARRAY_SIZE(finds); i++)
		wrong += json_array_size(json_object_get(r.result, finds[i].key));
	if (ret == 0 && !cli_json(cli, &r)) {
		for (size_t i = 0; i < ARRAY_SIZE(finds); i++)
			tell_names(cli, r.result, finds[i].key, finds[i].what);
		tell_names(cli, r.result, "elsewhere", "is on another node's local storage, and is not checked here");
		fprintf(cli->io->out, "%" PRIi64 " volumes seen from %s%s\n", cli_int(r.result, "volumes"), cli_str(r.result, "node"),
			wrong ? "" : ", all as they should be");
	}
	reply_clear(&r);
	return ret ? ret : wrong != 0;
}

const struct cli_verb cli_pool_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list all pools and their usage", run_pool_list, 0 },
	{ "show", "POOL", 1, 1, OPT(CURRENT), "show one pool", run_pool_show, 0 },
	{ "check", "POOL", 1, 1, 0, "compare the pool's contents with the cluster's records", run_pool_check, 0 },
	{ "create", "NAME [PATH]", 1, 2, OPT(LVM) | OPT(RESERVATIONS) | OPT(DRBD) | OPT(NBD) | OPT(ISCSI), "create a pool: a directory, LVM, DRBD, NBD or iSCSI",
	  run_pool_create, 0 },
	{ "accept", "POOL", 1, 1, OPT(YES), "confirm that its empty directory here is no unmounted share", pool_run_accept, 0 },
	{ "drain", "POOL TARGET", 2, 2, MOVE_OPTIONS | TASK_OPTIONS, "move its volumes to the pool TARGET, and list what stays", pool_run_drain, 0 },
	{ "delete", "POOL", 1, 1, 0, "remove a pool that has no volumes", run_pool_delete, 0 },
	{ 0 }
};
