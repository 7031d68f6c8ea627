/* SPDX-License-Identifier: Apache-2.0
 * Definitions on their way to the agent. */
#include "definition.h"

#include "change.h"

#include "cli/template/template.h"

#include "base/saved.h"
#include "spec/spec_keys.h"
#include "spec/spec_place.h"

#include <string.h>

int definition_parse(const json_t *json, struct guest_spec **ret_spec, struct err *ret_err)
{
	_cleanup_(mem_freep) char *text = json_dumps(json, JSON_COMPACT);

	return spec_parse(text ?: "", text ? strlen(text) : 0, ret_spec, ret_err);
}

json_t *definition_next(const json_t *guest)
{
	json_t *next = json_object_get(guest, "next_spec");

	return json_is_object(next) ? next : json_object_get(guest, "spec");
}

static void add_drive(json_t *volumes, const json_t *drive)
{
	if (*cli_str(drive, "volume"))
		json_array_append_new(
			volumes,
			json_pack("{s:s, s:s}", "pool",
				  *cli_str(drive, "pool") ? cli_str(drive, "pool") : "default",
				  "name", cli_str(drive, "volume")));
}

json_t *definition_volumes(const json_t *spec)
{
	json_t *volumes = json_array();
	const json_t *drive;
	size_t i;

	json_array_foreach(json_object_get(spec, "disks"), i, drive)
		add_drive(volumes, drive);
	json_array_foreach(json_object_get(spec, "cdroms"), i, drive)
		add_drive(volumes, drive);
	add_drive(volumes, json_object_get(spec, "uefi_vars"));
	add_drive(volumes, json_object_get(spec, "tpm_state"));
	return volumes;
}

static int make_volume(struct cli *cli, const struct guest_spec *spec,
		       const struct spec_disk *state, bool named, made_volumes *made)
{
	json_auto_t *there = NULL, *definition = spec_object_write(spec_keys, spec);
	struct volume_name v;
	int ret;

	if (!state->volume[0])
		return 0;
	STRCPY(v.pool, state->pool);
	STRCPY(v.name, state->volume);
	ret = volume_fetch(cli, &v, &there);
	if (there && !named && !*cli_str(there, "guest"))
		cli_error(cli, 0,
			  "volume %s/%s already exists, and is reused; rename it first to start "
			  "with fresh state",
			  v.pool, v.name);
	if (ret || there)
		return ret;
	return made_add(cli, made, METHOD_VOLUME_CREATE,
			made_beside(json_pack("{s:s, s:s, s:i}", "pool", v.pool, "name", v.name,
					      "size", DEFINITION_STATE_BYTES),
				    definition));
}

/* The agent finds the same names, by the same call. */
int definition_make_state(struct cli *cli, const struct guest_spec *spec, made_volumes *made)
{
	_cleanup_(spec_freep) struct guest_spec *whole = spec_copy(spec), *runs = NULL,
						*next = NULL;
	struct reply r;
	int ret;

	if (spec->firmware != SPEC_UEFI && !spec->tpm)
		return 0;
	ret = cli_connect(cli);
	if (ret)
		return ret;
	if (client_call(&cli->client, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", spec->name),
			&r) == REPLY_OK) {
		definition_parse(json_object_get(r.result, "spec"), &runs, NULL);
		definition_parse(definition_next(r.result), &next, NULL);
	}
	reply_clear(&r);
	spec_inherit(whole, runs, next);
	return make_volume(cli, whole, &whole->uefi_vars, spec->uefi_vars.volume[0], made)
		       ?: make_volume(cli, whole, &whole->tpm_state, spec->tpm_state.volume[0],
				      made);
}

int definition_order(struct cli *cli, enum method method, json_t *given, struct reply *ret)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	json_auto_t *params = given;
	const json_t *text = json_object_get(params, "spec");
	made_volumes made = { 0 };
	int code = 0;

	*ret = (struct reply){ 0 };
	/* The agent says what is wrong with a text that cannot be read. */
	if (spec_parse(json_string_value(text), json_string_length(text), &spec, NULL) == 0)
		code = definition_make_state(cli, spec, &made);
	if (code == 0)
		code = cli_flag(cli, OPT_ONLY_NEW)
			       ? cli_call(cli, method, json_incref(params), ret)
			       : cli_call_compatible(cli, method, json_incref(params), "only_new",
						     ret);
	if (code == 0)
		machine_warn(cli, ret->result);
	return made_end(cli, &made, code);
}

static int send_instance(struct cli *cli, json_t *given, struct reply *ret)
{
	_cleanup_(template_clear) struct chosen_template t = { 0 };
	json_auto_t *params = given;
	int code = template_choose(cli, cli->options[OPT_ORIGIN], &t);

	json_object_set(params, "template", json_object_get(t.whole, "name"));
	json_object_set(params, "version", json_object_get(t.version, "version"));
	return code ?: definition_order(cli, METHOD_TEMPLATE_INSTANCE, json_incref(params), ret);
}

int definition_send(struct cli *cli, const char *text, size_t len, struct reply *ret)
{
	json_t *params = json_pack("{s:s%}", "spec", text, len);

	*ret = (struct reply){ 0 };
	if (!params)
		return cli_error(cli, EXIT_USAGE,
				 "guest %s: %s: line %zu is not UTF-8: save the file as UTF-8",
				 cli->verb->name, cli->args[0], saved_bad_line(text));
	if (cli_flag(cli, OPT_ORIGIN))
		return send_instance(cli, params, ret);
	if (!strcmp(cli->verb->name, "define")) /* the --force of other verbs is about the start */
		cli_forced(cli, params);
	if (cli_flag(cli, OPT_ONLY_NEW) || !strcmp(cli->verb->name, "clone"))
		json_object_set_new(params, "only_new", json_true());
	return definition_order(cli, METHOD_GUEST_DEFINE, params, ret);
}

bool definition_is_xen(const json_t *spec)
{
	return !strcmp(cli_str(spec, "hypervisor"), "xen");
}

bool definition_defaults_to_xen(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply nodes = { 0 };
	size_t i, xen = 0, others = 0;
	const json_t *node;

	cli_try(cli, METHOD_NODE_LIST, NULL, &nodes);
	json_array_foreach(nodes.result, i, node) {
		xen += !strcmp(cli_str(node, "hypervisor"), "xen");
		others += !*cli_str(node, "hypervisor") && !cli_bool(node, "arbiter");
	}
	return xen && !others;
}
