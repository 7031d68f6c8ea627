/* SPDX-License-Identifier: Apache-2.0
 * A change of a guest, from the definition that it has to the answer. */
#include "change.h"

#include "spec/spec_keys.h"

#include <string.h>

#define TIMEOUT_S 180

int change_misuse(struct cli *cli, const char *text)
{
	return cli_error(cli, EXIT_USAGE, "%s %s: %s", cli->noun, cli->verb->name, text);
}

int change_begin(struct cli *cli, const char *guest, struct change *c)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct err err;
	int ret;

	*c = (struct change){ .cli = cli, .name = guest };
	if (strpbrk(guest, "*?"))
		return change_misuse(cli, "it takes one guest, and no pattern");
	ret = cli_call(cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", guest), &c->before);
	if (ret)
		return ret;
	if (definition_parse(definition_next(c->before.result), &spec, &err) < 0)
		return cli_error(cli, EXIT_REFUSED, "%s: %s", guest, err.text);
	c->spec = spec_object_write(spec_keys, spec);
	return 0;
}

static enum verdict look(struct follow *f, const struct reply *r, struct buf *text)
{
	if (cli_bool(r->result, "changing")) {
		buf_printf(text, "%s is being changed", f->name);
		return FOLLOW_ON;
	}
	buf_printf(text, "nothing was changed: %s", cli_str(r->result, "change_failed"));
	return *cli_str(r->result, "change_failed") ? FOLLOW_FAILED : FOLLOW_DONE;
}

json_t *machine_lines_json(const struct buf *lines)
{
	json_t *list = json_array();

	for (const char *line = buf_cstr(lines), *end; (end = strchr(line, '\n')); line = end + 1)
		json_array_append_new(list, json_stringn(line, (size_t)(end - line)));
	return list;
}

/* Why a change waits, where a person would expect it at once. */
static void explain(struct cli *cli, const struct buf *later)
{
	static const char *const rows[][2] = {
		{ "memory_mib ",
		  "memory hotplug is limited to the memory_max that the guest was started with" },
		{ "vcpus ", "vCPUs can only be added live, up to the vcpus_max that the guest was "
			    "started with" },
		{ ") removed",
		  "only a device on a hot-plug port can be unplugged; see domus-guest(5)" },
		{ ") added", "hot-plug needs a free port, and does not work on sata or ide" },
	};

	for (size_t i = 0; !cli_flag(cli, OPT_LATER) && i < ARRAY_SIZE(rows); i++)
		if (strstr(buf_cstr(later), rows[i][0]))
			fprintf(cli->io->out, "%s\n", rows[i][1]);
}

static void tell(struct change *c, const struct reply *after)
{
	_cleanup_(buf_free) struct buf now = { 0 }, later = { 0 };
	const json_t *g = after->result, *old = c->before.result;
	struct cli *cli = c->cli;

	machine_diff(json_object_get(old, "spec"), json_object_get(g, "spec"), &now);
	if (strcmp(cli_str(old, "default_cpu"), cli_str(g, "default_cpu")))
		buf_printf(&now, "cpu %s -> %s\n", cli_str(old, "default_cpu"),
			   cli_str(g, "default_cpu"));
	machine_pending(g, &later);
	if (json_object_get(old, "saved"))
		cli_error(cli, 0, "%s",
			  json_object_get(g, "saved")
				  ? "the guest is saved, so the change waits for its next boot"
				  : "the saved memory is deleted");
	machine_warn(cli, g);
	json_object_set_new(after->result, "changed", machine_lines_json(&now));
	json_object_set_new(after->result, "pending", machine_lines_json(&later));
	if (cli_json(cli, after))
		return;
	machine_lines(cli, cli_int(g, "layout") ? "at once" : "changed", &now);
	machine_lines(cli, "next start", &later);
	if (json_object_get(json_object_get(g, "spec"), "pci_devices") &&
	    strstr(buf_cstr(&later), "memory_mib"))
		fputs("a guest with a PCI device has no balloon\n", cli->io->out);
	else if (!now.len && cli_int(g, "layout") >= 2)
		explain(cli, &later);
	if (later.len)
		fprintf(cli->io->out, "%sto apply it now, run `domus guest reboot %s`\n",
			cli_int(g, "layout") < 2
				? "this guest was started by an older version, without hot-plug; "
				: "",
			c->name);
	else if (!now.len && json_is_object(json_object_get(old, "next_spec")))
		fprintf(cli->io->out, "the pending changes of %s are cancelled\n", c->name);
	else if (!now.len)
		fprintf(cli->io->out, "%s is unchanged\n", c->name);
}

static int order(struct change *c)
{
	struct follow f = { .cli = c->cli,
			    .method = METHOD_GUEST_SHOW,
			    .key = "name",
			    .name = c->name,
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 1000,
			    .look = look,
			    .failed_code = EXIT_REFUSED };
	json_t *params = json_pack("{s:O, s:I, s:b}", "spec", c->spec, "revision",
				   (json_int_t)cli_int(c->before.result, "revision"), "later",
				   (int)cli_flag(c->cli, OPT_LATER));
	struct reply r;
	int ret = cli_call(c->cli, METHOD_GUEST_CHANGE, cli_forced(c->cli, params), &r);

	reply_clear(&r);
	if (ret)
		return ret;
	ret = follow(&f, &r);
	if (ret == 0)
		tell(c, &r);
	reply_clear(&r);
	return ret;
}

int change_send(struct change *c)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct err err;

	if (definition_parse(c->spec, &spec, &err) < 0)
		return change_misuse(c->cli, err.text);
	if (strcmp(spec->name, c->name))
		return change_misuse(c->cli, "to change the name, use `domus guest rename`");
	return definition_make_state(c->cli, spec, &c->made) ?: order(c);
}

int change_end(struct change *c, int exit_code)
{
	json_decref(c->spec);
	reply_clear(&c->before);
	return made_end(c->cli, &c->made, exit_code);
}
