/* SPDX-License-Identifier: Apache-2.0
 * domus template: the verbs that give orders. */
#include "instance_seed.h"
#include "template.h"

#include "cli/guest/change.h"
#include "cli/job/job.h"
#include "cli/show.h"
#include "cli/task/task.h"

#include "media/identity.h"
#include "policy/backup.h"
#include "policy/text.h"

/* Refuses what the ledger would refuse after the copies, which take long. */
static int next_version(struct cli *cli, const char *name, int64_t *ret_number)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const char *note = cli->options[OPT_NOTE] ?: "";
	const json_t *whole;
	int ret;

	if (!spec_name_ok(name) || strlen(name) > TEMPLATE_NAME_MAX)
		return cli_error(
			cli, EXIT_USAGE,
			"template create: a name is up to %d letters, digits, '.', '-' and "
			"'_'; Domus numbers the versions",
			TEMPLATE_NAME_MAX);
	if (strlen(note) >= MODEL_TEXT_MAX || strpbrk(note, "\t\r\n"))
		return cli_error(cli, EXIT_USAGE,
				 "template create: a note is one line of up to %d bytes",
				 MODEL_TEXT_MAX - 1);
	ret = cli_call(cli, METHOD_TEMPLATE_LIST, json_pack("{s:s}", "name", name), &r);
	whole = json_array_get(r.result, 0);
	if (json_array_size(json_object_get(whole, "versions")) >= MODEL_VERSIONS_MAX)
		return cli_error(cli, EXIT_REFUSED,
				 "template %s has %d versions already: delete one", name,
				 MODEL_VERSIONS_MAX);
	*ret_number = cli_int(whole, "last") + 1;
	return ret;
}

static int warn_of_state(struct change *c)
{
	const json_t *g = c->before.result;
	bool freezes = cli_bool(g, "ready") && !strcmp(cli_str(g, "state"), "running") &&
		       !json_is_false(json_object_get(c->spec, "backup_freeze"));

	if ((*cli_str(g, "node") || json_object_get(g, "saved")) && !freezes &&
	    !cli_flag(c->cli, OPT_SNAPSHOT))
		cli_error(c->cli, 0, "%s is %s, so instances will boot as after a power cut",
			  c->name, *cli_str(g, "node") ? "running" : "saved");
	return 0;
}

static int add(struct change *c, const char *name, int64_t number)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct cli *cli = c->cli;
	int ret = cli_call(cli, METHOD_TEMPLATE_ADD,
			   json_pack("{s:s, s:I, s:O, s:s, s:s*}", "name", name, "version",
				     (json_int_t)number, "spec", c->spec, "guest", c->name, "note",
				     cli->options[OPT_NOTE]),
			   &r);

	if (ret)
		return ret;
	json_object_set_new(r.result, "name", json_string(name));
	json_object_set_new(r.result, "version", json_integer(number));
	if (!cli_json(cli, &r))
		fprintf(cli->io->out,
			"%s@%d is a copy of %s; create a guest from it with `domus template "
			"instance %s NEW`\n",
			name, (int)number, c->name, name);
	return 0;
}

static int run_create(struct cli *cli)
{
	const char *name = cli->args[0];
	int64_t number = 0;
	struct change c;
	int ret = task_claim(cli, OBJECT_TEMPLATE, name) ?: next_version(cli, name, &number);

	if (ret)
		return ret;
	ret = change_begin(cli, cli->args[1], &c) ?: warn_of_state(&c);
	if (ret == 0)
		ret = clone_identity(&c, SAY(name, ".v", NUM(number))) ?: clone_volumes(&c);
	return change_end(&c, ret ?: add(&c, name, number));
}

static int run_define(struct cli *cli)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int64_t version = 0, next = 0;
	char name[64];
	json_t *params;
	int ret = template_read_title(cli, cli->args[0], name, &version)
			  ?: next_version(cli, name, &next);

	if (ret || (ret = cli_read_file(cli, cli->args[1], SPEC_JSON_MAX, &text)))
		return ret;
	if (version && version < next)
		return cli_error(cli, EXIT_REFUSED,
				 "template define: the next version of %s is %d or higher", name,
				 (int)next);
	params = json_pack("{s:s, s:I, s:s%, s:s*}", "name", name, "version",
			   (json_int_t)(version ?: next), "spec", buf_cstr(&text), text.len, "note",
			   cli->options[OPT_NOTE]);
	if (!params)
		return cli_error(cli, EXIT_USAGE,
				 "template define: %s is not UTF-8; save it as UTF-8",
				 cli->args[1]);
	return cli_order(cli, METHOD_TEMPLATE_ADD, params,
			 SAY("defined ", name, "@", NUM(version ?: next),
			     "; its volumes cannot change any more"));
}

static int define_instance(struct change *c, const struct chosen_template *t)
{
	_cleanup_(mem_freep) char *text = json_dumps(c->spec, JSON_COMPACT);
	_cleanup_(reply_clear) struct reply r = { 0 };
	const char *name = cli_str(c->spec, "name");
	int ret = definition_order(c->cli, METHOD_TEMPLATE_INSTANCE,
				   json_pack("{s:s, s:s, s:O}", "spec", text, "template",
					     cli_str(t->whole, "name"), "version",
					     json_object_get(t->version, "version")),
				   &r);

	if (ret == 0 && !cli_json(c->cli, &r))
		fprintf(c->cli->io->out,
			"%s is an instance of %s; start it with `domus guest start %s`\n", name,
			t->title, name);
	return ret;
}

/* With cloud_init QEMU shows the guest its name, which domus-identity reads too. */
static int run_instance(struct cli *cli)
{
	_cleanup_(template_clear) struct chosen_template t = { 0 };
	const char *name = cli->args[1];
	struct change c = { .cli = cli };
	struct instance_seed seed = { 0 };
	int ret = task_claim(cli, OBJECT_GUEST, name) ?: template_choose(cli, cli->args[0], &t) ?: clone_check_new(cli, name);

	if (ret)
		return ret;
	c.before.result = t.version;
	c.name = cli_str(json_object_get(t.version, "spec"), "name");
	c.spec = json_deep_copy(json_object_get(t.version, "spec"));
	json_object_set_new(c.spec, "cloud_init", json_true());
	ret = clone_identity(&c, name) ?: instance_seed_create(&c, &seed) ?: clone_volumes(&c);
	instance_seed_insert(&seed);
	if (ret == 0)
		clone_warn_of_filters(cli, c.spec, name);
	ret = change_end(&c, ret ?: define_instance(&c, &t));
	install_clear(&seed.files);
	return ret;
}

static int run_rollback(struct cli *cli)
{
	_cleanup_(template_clear) struct chosen_template t = { 0 };
	int ret = template_choose(cli, cli->args[0], &t);

	if (ret == 0 && cli->n_args > 1)
		ret = template_turn(cli, &t, cli->args[1]);
	else if (ret == 0 && !t.named)
		ret = template_turn_back(cli, &t);
	if (ret)
		return ret;
	return cli_order(cli, METHOD_TEMPLATE_USE,
			 json_pack("{s:s, s:O}", "name", cli_str(t.whole, "name"), "version",
				   json_object_get(t.version, "version")),
			 SAY("new instances get ", t.title, "; guests stay as they are"));
}

static int ask(struct cli *cli, const struct chosen_template *t)
{
	const char *what = t->named ? t->title : cli_str(t->whole, "name");

	if (cli_agrees(cli, SAY("Delete ", t->named ? "" : "each version of ", what,
				" with its disks?")))
		return 0;
	return cli_error(cli, EXIT_REFUSED, "template delete: cancelled; %s stays", cli->args[0]);
}

static bool is_deleted(const struct chosen_template *t, const json_t *version)
{
	return !t->named || version == t->version;
}

static int64_t count_uses(const struct chosen_template *t, const struct volume_name *v)
{
	const json_t *version;
	int64_t uses = 0;
	size_t i;

	json_array_foreach(json_object_get(t->whole, "versions"), i, version)
		uses += is_deleted(t, version) &&
			volume_find(json_object_get(version, "volumes"), v);
	return uses;
}

/* Its own copies go, and a cloud-init seed that nothing else reads. */
static int add_if_own(struct cli *cli, const struct chosen_template *t, struct volume_name v,
		      made_volumes *own)
{
	json_auto_t *volume = NULL;
	int ret = volume_fetch(cli, &v, &volume);

	if (ret || !volume || *cli_str(volume, "guest") ||
	    cli_int(volume, "templates") > count_uses(t, &v))
		return ret;
	if (!cli_bool(volume, "shared") ||
	    (cli_bool(volume, "read_only") && backup_names_seed(v.name)))
		vec_push(own, v);
	return 0;
}

static int list_own(struct cli *cli, const struct chosen_template *t, made_volumes *own)
{
	json_t *version, *used;
	size_t i, k;
	int ret = 0;

	json_array_foreach(json_object_get(t->whole, "versions"), i, version)
		json_array_foreach(json_object_get(version, "volumes"), k, used)
			if (ret == 0 && is_deleted(t, version))
				ret = add_if_own(cli, t, volume_name_of(used), own);
	return ret;
}

static int delete_volumes(struct cli *cli, const made_volumes *own)
{
	int ret = 0;

	for (size_t i = 0; i < own->n; i++)
		ret = volume_delete(cli, &own->v[i]) ?: ret;
	if (ret)
		cli_error(cli, 0,
			  "%s is deleted, but not all of its volumes; see `domus volume list`",
			  cli->args[0]);
	return ret;
}

static int run_delete(struct cli *cli)
{
	_cleanup_(mem_freep) char *name = mem_strndup(cli->args[0], strcspn(cli->args[0], "@"));
	_cleanup_(template_clear) struct chosen_template t = { 0 };
	_cleanup_(reply_clear) struct reply r = { 0 };
	made_volumes own = { 0 };
	int ret = task_claim(cli, OBJECT_TEMPLATE, name) ?: template_choose(cli, cli->args[0], &t);

	ret = ret ?: ask(cli, &t) ?: list_own(cli, &t, &own) ?: task_discard(cli, &own);
	if (ret == 0)
		ret = cli_call(cli, METHOD_TEMPLATE_DELETE,
			       json_pack("{s:s, s:O*}", "name", cli_str(t.whole, "name"), "version",
					 t.named ? json_object_get(t.version, "version") : NULL),
			       &r)
			      ?: delete_volumes(cli, &own);
	if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "%s is deleted, with its disks\n",
			t.named ? t.title : cli_str(t.whole, "name"));
	vec_free(&own);
	return ret;
}

static int run_script(struct cli *cli)
{
	json_auto_t *result = json_pack("{s:s}", "script", identity_installer);

	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &(struct reply){ .age_ms = -1 }, result);
	else
		fputs(identity_installer, cli->io->out);
	return 0;
}

const struct cli_verb cli_template_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list all templates", template_list, 0 },
	{ "show", "TEMPLATE[@VERSION]", 1, 1, OPT(CURRENT),
	  "show its versions, notes and instances", template_show, 0 },
	{ "create", "TEMPLATE GUEST", 2, 2, OPT(NOTE) | OPT(SNAPSHOT) | TASK_OPTIONS,
	  "copy a guest into a template, or into its next version", run_create, 0 },
	{ "define", "TEMPLATE[@VERSION] FILE|-", 2, 2, OPT(NOTE),
	  "create a version from a definition and its volumes", run_define, 0 },
	{ "instance", "TEMPLATE[@VERSION] NEW [KEY=VALUE...]", 2, -1,
	  OPT(THIN) | SEED_OPTIONS | TASK_OPTIONS, "create a guest from the template", run_instance,
	  0 },
	{ "refresh", "TEMPLATE JOB [PARAMETER=VALUE...]", 2, -1, OPT(NO_WAIT),
	  "run a job in a copy, check it, and make the next version", template_refresh, 0 },
	{ "diff", "TEMPLATE [FROM [TO]]", 1, 3, OPT(CURRENT), "compare two versions", template_diff,
	  0 },
	{ "rollback", "TEMPLATE [VERSION]", 1, 2, 0,
	  "use the previous version, or that one, for new instances", run_rollback, 0 },
	{ "delete", "TEMPLATE[@VERSION]", 1, 1, OPT(YES) | TASK_OPTIONS,
	  "delete all versions, or one, with the disks", run_delete, 0 },
	{ "script", "", 0, 0, 0, "print a sysprep script that gives each clone its own identity",
	  run_script, 0 },
	{ 0 }
};
