/* SPDX-License-Identifier: Apache-2.0
 * domus repository. */
#include "backup.h"
#include "cli/follow.h"
#include "passphrase.h"
#include "cli/show.h"
#include "cli/text.h"

#include "policy/text.h"
#include "backup/request.h"
#include "backup/retention.h"
#include "backup/seal.h"

#include <sys/stat.h>

#define LOOK_S 10 /* for all nodes to look at a new repository */

static json_t *name_params(const struct cli *cli)
{
	return json_pack("{s:s}", "name", cli->args[0]);
}

/* Fetches the repository that the first argument names; @ret_repository is part of @ret. */
static int fetch(struct cli *cli, struct reply *ret, const json_t **ret_repository)
{
	int rc = cli_call(cli, METHOD_REPOSITORY_LIST, NULL, ret);

	*ret_repository = cli_member(ret->result, "name", cli->args[0]);
	if (rc == 0 && !*ret_repository)
		return cli_error(cli, reply_exit_code(REPLY_NOT_FOUND),
				 "there is no repository %s; see `domus repository list`",
				 cli->args[0]);
	return rc;
}

static struct line nodes_of(const json_t *repository, const char *key)
{
	struct line line = { "" };
	const json_t *node;
	size_t i;

	json_array_foreach(json_object_get(repository, key), i, node)
		STRCPY(line.text, SAY(line.text, i ? "," : "", json_string_value(node) ?: "?"));
	return line;
}

static void configuration_out(const json_t *repository, int64_t now_us, struct buf *out)
{
	const json_t *stored = json_object_get(repository, "configuration");

	if (cli_bool(repository, "read_only"))
		buf_str(out, "not stored, since it is read-only");
	else if (*cli_str(stored, "problem"))
		buf_str(out, cli_str(stored, "problem"));
	else if (!cli_bool(stored, "complete"))
		buf_str(out, "being stored");
	else
		text_ago(out, now_us, cli_int(stored, "time_us"));
	if (!cli_bool(repository, "read_only") && !cli_bool(repository, "passphrase"))
		buf_str(out, ", without secrets");
}

static int run_list(struct cli *cli)
{
	struct text_table t = text_table((const char *const[]){
		"REPOSITORY", "PATH", "SEEN BY", "MISSING ON", "CONFIGURATION", NULL });
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_REPOSITORY_LIST, NULL, &r);
	const json_t *repository;
	size_t i;

	json_array_foreach(r.result, i, repository) {
		_cleanup_(buf_free) struct buf stored = { 0 };

		configuration_out(repository, r.now_us, &stored);
		text_cell(&t, cli_str(repository, "name"));
		text_cell(&t, cli_str(repository, "path"));
		text_cell(&t, nodes_of(repository, "seen_by").text);
		text_cell(&t, nodes_of(repository, "missing_on").text);
		text_cell(&t, buf_cstr(&stored));
	}
	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r) && i)
		text_table_print(&t, cli->io->out);
	else if (ret == 0 && !i)
		cli_say(cli,
			"no repositories; create one with `domus repository create NAME PATH`");
	text_table_free(&t);
	return ret;
}

static void print_one(struct cli *cli, const json_t *repository, int64_t now_us)
{
	_cleanup_(buf_free) struct buf stored = { 0 };

	configuration_out(repository, now_us, &stored);
	show_linef(cli, "repository", "%s%s", cli_str(repository, "name"),
		   cli_bool(repository, "read_only") ? " (read-only)" : "");
	show_line(cli, "path", cli_str(repository, "path"));
	show_line(cli, "id", cli_str(repository, "id"));
	show_line(cli, "seen by", nodes_of(repository, "seen_by").text);
	show_line(cli, "missing on", nodes_of(repository, "missing_on").text);
	show_line(cli, "passphrase", cli_bool(repository, "passphrase") ? "set" : "none");
	show_line(cli, "config", buf_cstr(&stored));
}

static int run_show(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const json_t *repository;
	int ret = fetch(cli, &r, &repository);

	if (ret)
		return ret;
	cli_warn_old(cli, &r);
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, repository);
	else
		print_one(cli, repository, r.now_us);
	return 0;
}

static int set_passphrase(struct cli *cli, const char *passphrase, struct reply *ret)
{
	char salt[SEAL_SALT_SIZE], key[SEAL_KEY_SIZE];

	if (!seal_new_salt(salt) || !seal_derive(passphrase, salt, key))
		return cli_error(cli, 1, "cannot derive a key from the passphrase");
	return cli_call(
		cli, METHOD_REPOSITORY_SET_KEY,
		json_pack("{s:s, s:s, s:s}", "name", cli->args[0], "key", key, "salt", salt), ret);
}

static int run_passphrase(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	char passphrase[PASSPHRASE_MAX];
	int ret = passphrase_read(cli, true, passphrase);

	if (ret == 0 && !*passphrase)
		return cli_error(cli, EXIT_USAGE,
				 "repository passphrase: type one, or give --passphrase-file");
	ret = ret ?: set_passphrase(cli, passphrase, &r);
	if (ret == 0 && !cli_json(cli, &r))
		cli_say(cli,
			"set the passphrase of %s; keep it outside the cluster, since a restore "
			"needs it",
			cli->args[0]);
	return ret;
}

static size_t count_workers(const json_t *nodes)
{
	const json_t *node;
	size_t i, n = 0;

	json_array_foreach(nodes, i, node)
		n += !strcmp(cli_str(node, "state"), "online") ||
		     !strcmp(cli_str(node, "state"), "maintenance");
	return n;
}

static enum verdict seen_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *repository = cli_member(r->result, "name", f->name);
	size_t looked = json_array_size(json_object_get(repository, "seen_by")) +
			json_array_size(json_object_get(repository, "missing_on"));

	buf_str(text, "the nodes are looking for it");
	return looked >= count_workers(f->ctx) || f->now_us - f->began_us > LOOK_S * US_PER_S
		       ? FOLLOW_DONE
		       : FOLLOW_ON;
}

static void warn_of_pool(struct cli *cli, const char *path)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const json_t *pool;
	size_t i;

	cli_try(cli, METHOD_POOL_LIST, NULL, &r);
	json_array_foreach(r.result, i, pool) {
		const char *top = cli_str(pool, "path");
		size_t len = strlen(top);

		if (*top == '/' && !strncmp(path, top, len) && (!path[len] || path[len] == '/'))
			cli_error(cli, 0,
				  "repository %s lies in pool %s, so one failure loses disks and "
				  "backups",
				  cli->args[0], cli_str(pool, "name"));
	}
}

/* Domus has created the mark for root alone. SMB shows the modes of its mount instead. */
static void warn_of_modes(struct cli *cli, const char *path)
{
	struct stat directory, mark;

	if (stat(path, &directory) == 0 && stat(SAY(path, "/" REQUEST_MARK), &mark) == 0 &&
	    directory.st_mode & S_IXOTH && mark.st_mode & S_IROTH)
		cli_error(cli, 0,
			  "every account of this host can read repository %s; mount an SMB share "
			  "with file_mode=0600,dir_mode=0700",
			  cli->args[0]);
}

static int report_new(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply nodes = { 0 }, r = { 0 };
	int ret = cli_call(cli, METHOD_NODE_LIST, NULL, &nodes);
	struct follow f = { .cli = cli,
			    .method = METHOD_REPOSITORY_LIST,
			    .name = cli->args[0],
			    .timeout_s = 2 * LOOK_S,
			    .wait_ms = 500,
			    .look = seen_look,
			    .ctx = nodes.result };
	const json_t *repository;

	ret = ret ?: follow(&f, &r);
	if (ret)
		return ret;
	repository = cli_member(r.result, "name", f.name);
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, repository ?: json_null());
	cli_say(cli, "created repository %s in %s, seen by %s", f.name, cli->args[1],
		nodes_of(repository, "seen_by").text);
	if (nodes_of(repository, "missing_on").text[0])
		cli_error(cli, 0, "repository %s is missing on %s; mount the same share there",
			  f.name, nodes_of(repository, "missing_on").text);
	warn_of_pool(cli, cli->args[1]);
	warn_of_modes(cli, cli->args[1]);
	if (!cli_bool(repository, "passphrase") && !cli_bool(repository, "read_only"))
		cli_error(cli, 0,
			  "repository %s has no passphrase, so it gets no scripts of jobs and no "
			  "parameters of fence devices and alerts; set one with `domus repository "
			  "passphrase %s`",
			  f.name, f.name);
	return 0;
}

static int run_create(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply created = { 0 }, keyed = { 0 };
	bool read_only = cli_flag(cli, OPT_READ_ONLY);
	char passphrase[PASSPHRASE_MAX] = "";
	int ret = read_only && !cli_flag(cli, OPT_PASSPHRASE_FILE)
			  ? 0
			  : passphrase_read(cli, true, passphrase);

	ret = ret
		      ?: cli_call(cli, METHOD_REPOSITORY_CREATE,
				  cli_forced(cli, json_pack("{s:s, s:s, s:b}", "name", cli->args[0],
							    "path", cli->args[1], "read_only",
							    (int)read_only)),
				  &created);
	if (ret == 0 && *passphrase)
		ret = set_passphrase(cli, passphrase, &keyed);
	return ret ?: report_new(cli);
}

static int run_delete(struct cli *cli)
{
	return cli_order(cli, METHOD_REPOSITORY_DELETE, name_params(cli),
			 SAY("deleted repository ", cli->args[0],
			     " from the cluster; its directory and its backups stay"));
}

static int list_backups(struct cli *cli, struct reply *ret)
{
	json_t *backup;
	size_t i;
	int rc = cli_call(cli, METHOD_BACKUP_LIST,
			  json_pack("{s:s, s:i}", "repository", cli->args[0], "timeout_ms",
				    PROTO_WAIT_MAX_MS),
			  ret);

	json_array_foreach(json_object_get(ret->result, "backups"), i, backup)
		json_object_set_new(backup, "repository", json_string(cli->args[0]));
	return rc;
}

/* A new array of the backups for which @key is there and not false, or just the others. */
static json_t *select_by(const json_t *backups, const char *key, bool wanted)
{
	json_t *selected = json_array(), *backup;
	size_t i;

	json_array_foreach(backups, i, backup) {
		const json_t *value = json_object_get(backup, key);

		if (wanted == (value && !json_is_false(value)))
			json_array_append(selected, backup);
	}
	return selected;
}

static void print_check(struct cli *cli, const json_t *listing, const json_t *damaged)
{
	_cleanup_(buf_free) struct buf free = { 0 }, total = { 0 };

	text_bytes(&free, (uint64_t)cli_int(listing, "free"));
	text_bytes(&total, (uint64_t)cli_int(listing, "total"));
	show_linef(cli, "space", "%s of %s free", buf_cstr(&free), buf_cstr(&total));
	show_linef(cli, "backups", "%zu, of which %zu damaged",
		   json_array_size(json_object_get(listing, "backups")), json_array_size(damaged));
	if (json_array_size(damaged))
		backup_print_list(cli, damaged);
}

static int run_check(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 }, listing = { 0 };
	_cleanup_(buf_free) struct buf outcome = { 0 };
	json_auto_t *damaged = NULL;
	const json_t *repository;
	int ret = fetch(cli, &r, &repository), verified = 0;

	if (ret == 0 && cli_flag(cli, OPT_FULL))
		verified = backup_task(cli, METHOD_BACKUP_VERIFY,
				       json_pack("{s:s}", "repository", cli->args[0]), &outcome);
	ret = ret ?: list_backups(cli, &listing);
	if (ret)
		return ret;
	damaged = select_by(json_object_get(listing.result, "backups"), "problem", true);
	if (cli_flag(cli, OPT_JSON)) {
		json_object_set((json_t *)repository, "damaged", damaged);
		cli_print_json(cli, &r, repository);
	} else {
		print_one(cli, repository, r.now_us);
		print_check(cli, listing.result, damaged);
	}
	return verified
		       ?: json_array_size(damaged) || nodes_of(repository, "missing_on").text[0] ||
				  *cli_str(json_object_get(repository, "configuration"), "problem");
}

/* A new object: the backups that are not ours yet, and those that retention would delete once they are. */
static json_t *foresee_adoption(json_t *backups, json_t *claims)
{
	json_auto_t *readable = select_by(backups, "damaged", false),
		    *others = select_by(readable, "ours", false);
	json_t *adopted = json_deep_copy(others);

	json_object_set(claims, "adopted_us", json_object_get(claims, "now_us"));
	retention_judge(backups, claims, INT64_MAX);
	return json_pack("{s:o, s:o}", "adopted", adopted, "expired",
			 select_by(backups, "expired", true));
}

static void print_adoption(struct cli *cli, const json_t *plan)
{
	const json_t *expired = json_object_get(plan, "expired");

	cli_say(cli, "this cluster would adopt these backups:");
	backup_print_list(cli, json_object_get(plan, "adopted"));
	cli_say(cli, json_array_size(expired) ? "retention would then delete these:"
					      : "retention would delete none of them yet");
	if (json_array_size(expired))
		backup_print_list(cli, expired);
}

static int confirm_adoption(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret;

	if (!cli_flag(cli, OPT_YES) &&
	    (!cli->io->in_tty || !cli_agrees(cli, "Adopt them? The other cluster must be gone.")))
		return cli_error(cli, EXIT_REFUSED,
				 "repository adopt: nothing was changed; add --yes to adopt them");
	ret = cli_call(cli, METHOD_REPOSITORY_ADOPT, name_params(cli), &r);
	if (ret == 0)
		cli_say(cli, "adopted the backups in %s", cli->args[0]);
	return ret;
}

static int run_adopt(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 }, listing = { 0 }, claims = { 0 };
	json_auto_t *plan = NULL;
	const json_t *repository;
	int ret = fetch(cli, &r, &repository);

	if (ret == 0 && cli_bool(repository, "read_only") && !cli_flag(cli, OPT_DRY_RUN))
		return cli_error(cli, EXIT_REFUSED,
				 "repository adopt: %s is read-only; after a drill, run `domus "
				 "cluster restore` with --old-cluster-is-off first",
				 cli->args[0]);
	ret = ret ?: list_backups(cli, &listing);
	ret = ret
		      ?: cli_call(cli, METHOD_BACKUP_CLAIMS,
				  json_pack("{s:s}", "path", cli_str(repository, "path")), &claims);
	if (ret)
		return ret;
	plan = foresee_adoption(json_object_get(listing.result, "backups"), claims.result);
	backup_json(cli, plan);
	if (!json_array_size(json_object_get(plan, "adopted"))) {
		cli_say(cli, "all backups in %s are this cluster's already", cli->args[0]);
		return 0;
	}
	if (!cli_flag(cli, OPT_JSON))
		print_adoption(cli, plan);
	return cli_flag(cli, OPT_DRY_RUN) ? 0 : confirm_adoption(cli);
}

const struct cli_verb cli_repository_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list the repositories, and the nodes that see them",
	  run_list, 0 },
	{ "show", "REPOSITORY", 1, 1, OPT(CURRENT), "show one repository", run_show, 0 },
	{ "create", "NAME PATH", 2, 2, OPT(PASSPHRASE_FILE) | OPT(READ_ONLY) | OPT(FORCE),
	  "create a repository in a directory that all nodes mount", run_create, 0 },
	{ "passphrase", "REPOSITORY", 1, 1, OPT(PASSPHRASE_FILE),
	  "set the passphrase that encrypts the stored secrets", run_passphrase, 0 },
	{ "check", "REPOSITORY", 1, 1, OPT(FULL),
	  "look for damaged backups and missing mounts; exit 1 if there are any", run_check, 0 },
	{ "adopt", "REPOSITORY", 1, 1, OPT(DRY_RUN) | OPT(YES),
	  "take over a former cluster's backups, so that retention applies to them", run_adopt, 0 },
	{ "delete", "REPOSITORY", 1, 1, 0, "remove a repository from the cluster; its backups stay",
	  run_delete, 0 },
	{ 0 }
};
