/* SPDX-License-Identifier: Apache-2.0
 * domus guest delete. */
#include "change.h"

#include "cli/task/task.h"
#include "policy/backup.h"

#include <fnmatch.h>
#include <string.h>

/* What the guest alone writes, and a cloud-init seed that no clone reads any more. */
static bool is_own(const json_t *guest, const json_t *used, const json_t *volume)
{
	if (!cli_bool(used, "readonly"))
		return !cli_bool(volume, "shared");
	return cli_bool(json_object_get(guest, "spec"), "cloud_init") &&
	       backup_names_seed(cli_str(used, "name")) && !cli_int(volume, "templates") &&
	       json_array_size(json_object_get(volume, "guests")) == 1;
}

static int check_free(struct cli *cli, const json_t *all, const struct volume_name *v)
{
	const json_t *other;
	size_t i;

	if (*cli_str(volume_find(all, v), "doing"))
		return cli_error(cli, EXIT_REFUSED, "guest delete: volume %s/%s is busy; try again",
				 v->pool, v->name);
	json_array_foreach(all, i, other)
		if (!strcmp(cli_str(other, "base"), v->name) &&
		    !strcmp(cli_str(other, "pool"), v->pool))
			return cli_error(cli, EXIT_REFUSED,
					 "guest delete: %s is a linked clone of %s/%s; delete it "
					 "first, or omit --disks",
					 cli_str(other, "name"), v->pool, v->name);
	return 0;
}

/* The state of a firmware or a TPM that was switched off. A later guest of this name would get it. */
static bool is_left_of(const char *guest, const json_t *volume)
{
	char pattern[128];

	snprintf(pattern, sizeof(pattern), "%s-@(uefi|secureboot|tpm)", guest);
	return !*cli_str(volume, "guest") && cli_int(volume, "size") == DEFINITION_STATE_BYTES &&
	       fnmatch(pattern, cli_str(volume, "name"), FNM_EXTMATCH) == 0;
}

static int list_own(struct cli *cli, const json_t *guest, made_volumes *own, struct buf *names)
{
	struct reply all;
	int ret = cli_call(cli, METHOD_VOLUME_LIST, NULL, &all);

	for (size_t i = 0; ret == 0 && i < json_array_size(all.result); i++) {
		const json_t *volume = json_array_get(all.result, i), *used;
		struct volume_name v;

		STRCPY(v.pool, cli_str(volume, "pool"));
		STRCPY(v.name, cli_str(volume, "name"));
		used = volume_find(json_object_get(guest, "volumes"), &v);
		if (used ? !is_own(guest, used, volume)
			 : !is_left_of(cli_str(guest, "name"), volume))
			continue;
		buf_printf(names, "%s%s/%s%s", own->n ? ", " : "", v.pool, v.name,
			   json_array_size(json_object_get(volume, "snapshots"))
				   ? " and its snapshots"
				   : "");
		vec_push(own, v);
		ret = check_free(cli, all.result, &v);
	}
	reply_clear(&all);
	return ret;
}

static int ask(struct cli *cli, const struct buf *names)
{
	_cleanup_(buf_free) struct buf question = { 0 };

	buf_printf(&question, "Delete %s and all data on %s?", cli->args[0], buf_cstr(names));
	if (!names->len || cli_agrees(cli, question.data))
		return 0;
	return cli_error(cli, EXIT_REFUSED, "guest delete: cancelled; %s stays", cli->args[0]);
}

int guest_delete_ask(struct cli *cli)
{
	_cleanup_(buf_free) struct buf names = { 0 };
	_cleanup_(reply_clear) struct reply r = { 0 };
	made_volumes own = { 0 };
	int ret = cli_call(cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", cli->args[0]), &r);

	ret = ret ?: list_own(cli, r.result, &own, &names) ?: ask(cli, &names);
	vec_free(&own);
	return ret;
}

static void name_memory(struct cli *cli, const json_t *guest)
{
	const json_t *kept;
	size_t i;

	if (json_object_get(guest, "saved"))
		cli_error(cli, 0, "deleted the saved memory of %s", cli->args[0]);
	json_array_foreach(json_object_get(guest, "memories"), i, kept)
		cli_error(cli, 0, "deleted the memory of snapshot \"%s\" of %s",
			  cli_str(kept, "snapshot"), cli->args[0]);
}

/* The ledger forgets the guest's former names with it. */
static void name_backup(struct cli *cli, const json_t *guest)
{
	const json_t *backups = json_object_get(guest, "backups");

	if (*cli_str(backups, "last") && json_array_size(json_object_get(backups, "former")))
		cli_error(cli, 0,
			  "%s was once renamed; to restore it, use the name of its newest backup, "
			  "%s, in `domus backup list --in %s`",
			  cli->args[0], cli_str(backups, "last"), cli_str(backups, "last_in"));
}

int guest_undefine(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply before = { 0 };
	json_auto_t *params = json_pack("{s:s}", "name", cli->args[0]);
	char done[128];
	int ret = cli_call(cli, METHOD_GUEST_SHOW, json_copy(params), &before);

	snprintf(done, sizeof(done), "removed %s; its volumes are kept", cli->args[0]);
	ret = ret
		      ?: cli_order(cli, METHOD_GUEST_UNDEFINE, cli_forced(cli, json_incref(params)),
				   done);
	if (ret)
		return ret;
	name_memory(cli, before.result);
	name_backup(cli, before.result);
	return 0;
}

static int delete_all(struct cli *cli, const json_t *guest, const made_volumes *own,
		      const struct buf *names)
{
	struct reply r;
	int refused = cli_call(cli, METHOD_GUEST_UNDEFINE,
			       cli_forced(cli, json_pack("{s:s}", "name", cli->args[0])), &r);
	int ret = refused;

	if (!refused) {
		name_memory(cli, guest);
		name_backup(cli, guest);
	}
	for (size_t i = 0; !refused && i < own->n; i++)
		ret = volume_delete(cli, &own->v[i]) ?: ret;
	if (ret && !refused)
		cli_error(cli, 0,
			  "%s is deleted, but not all of its volumes; see `domus volume list`",
			  cli->args[0]);
	if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "%s is deleted%s%s\n", cli->args[0],
			own->n ? ", with " : "; no volume is deleted", buf_cstr(names));
	reply_clear(&r);
	return ret;
}

int guest_delete(struct cli *cli)
{
	_cleanup_(buf_free) struct buf names = { 0 };
	made_volumes own = { 0 };
	struct reply r = { 0 };
	int ret = task_claim(cli, OBJECT_GUEST, cli->args[0])
			  ?: cli_call(cli, METHOD_GUEST_SHOW,
				      json_pack("{s:s}", "name", cli->args[0]), &r);

	if (ret == 0 && *cli_str(r.result, "node"))
		ret = cli_error(cli, EXIT_REFUSED, "guest delete: %s is %s; stop it first",
				cli->args[0], cli_str(r.result, "state"));
	if (ret == 0 && cli_flag(cli, OPT_DISKS))
		ret = list_own(cli, r.result, &own, &names) ?: ask(cli, &names);
	if (ret == 0)
		ret = task_discard(cli, &own) ?: delete_all(cli, r.result, &own, &names);
	vec_free(&own);
	reply_clear(&r);
	return ret;
}
