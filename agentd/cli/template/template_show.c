/* SPDX-License-Identifier: Apache-2.0
 * domus template list, show and diff. */
#include "template.h"

#include "cli/guest/change.h"
#include "cli/pairs.h"
#include "cli/show.h"
#include "cli/text.h"

#include "spec/spec_live.h"
#include "policy/text.h"

static void add_template(struct text_table *t, const json_t *whole)
{
	const json_t *versions = json_object_get(whole, "versions");
	const char *note = "";
	size_t i, instances = 0;
	json_t *version;

	json_array_foreach(versions, i, version) {
		instances += json_array_size(json_object_get(version, "instances"));
		if (cli_int(version, "version") == cli_int(whole, "current"))
			note = cli_str(version, "note");
	}
	text_cell(t, cli_str(whole, "name"));
	text_cell(t, NUM(cli_int(whole, "current")));
	text_cell(t, NUM(json_array_size(versions)));
	text_cell(t, NUM(instances));
	text_cell(t, note);
}

static void show_templates(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = { "TEMPLATE",  "CURRENT", "VERSIONS",
					       "INSTANCES", "NOTE",    NULL };
	struct text_table t = text_table(headers);
	json_t *whole;
	size_t i;

	json_array_foreach(list, i, whole)
		add_template(&t, whole);
	if (i)
		text_table_print(&t, cli->io->out);
	else
		fputs("no templates; create one with `domus template create NAME GUEST`\n",
		      cli->io->out);
	text_table_free(&t);
}

int template_list(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_TEMPLATE_LIST, NULL, &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r))
		show_templates(cli, r.result);
	return ret;
}

static void show_versions(struct cli *cli, const json_t *whole)
{
	static const char *const headers[] = { "VERSION", "MADE", "OF", "INSTANCES", "NOTE", NULL };
	struct text_table t = text_table(headers);
	json_t *version;
	size_t i;

	json_array_foreach(json_object_get(whole, "versions"), i, version) {
		_cleanup_(buf_free) struct buf when = { 0 }, instances = { 0 };
		int64_t number = cli_int(version, "version");

		text_time(&when, cli_int(version, "time_us"));
		pairs_join(&instances, json_object_get(version, "instances"));
		text_cell(&t, SAY(NUM(number),
				  number == cli_int(whole, "current") ? " (current)" : ""));
		text_cell(&t, buf_cstr(&when));
		text_cell(&t, cli_str(version, "guest"));
		text_cell(&t, buf_cstr(&instances));
		text_cell(&t, cli_str(version, "note"));
	}
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

static void show_version(struct cli *cli, const struct chosen_template *t)
{
	const json_t *spec = json_object_get(t->version, "spec");
	json_t *part;
	size_t i;

	show_line(cli, "template", t->title);
	show_line(cli, "made", cli_str(t->version, "by"));
	show_line(cli, "memory", SAY(NUM(cli_int(spec, "memory_mib")), " MiB"));
	show_line(cli, "vcpus", NUM(cli_int(spec, "vcpus")));
	json_array_foreach(json_object_get(t->version, "volumes"), i, part) {
		_cleanup_(buf_free) struct buf size = { 0 };

		text_bytes(&size, (uint64_t)cli_int(part, "size"));
		show_linef(cli, i ? "" : "volumes", "%s/%s, %s%s", cli_str(part, "pool"),
			   cli_str(part, "name"), size.data,
			   cli_bool(part, "shared") ? ", which instances share" : "");
	}
	json_array_foreach(json_object_get(spec, "nics"), i, part)
		show_linef(cli, i ? "" : "cards", "on %s", cli_str(part, "bridge"));
	fputc('\n', cli->io->out);
}

int template_show(struct cli *cli)
{
	_cleanup_(template_clear) struct chosen_template t = { 0 };
	int ret = template_choose(cli, cli->args[0], &t);

	if (ret)
		return ret;
	cli_warn_old(cli, &t.reply);
	if (cli_flag(cli, OPT_JSON)) {
		cli_print_json(cli, &t.reply, t.named ? t.version : t.whole);
		return 0;
	}
	show_version(cli, &t);
	show_versions(cli, t.whole);
	return 0;
}

static const json_t *volume_of(const json_t *version, const struct spec_disk *d)
{
	struct volume_name v;

	STRCPY(v.pool, d->pool);
	STRCPY(v.name, d->volume);
	return volume_find(json_object_get(version, "volumes"), &v);
}

/* Each version has copies of its own, whose names are no difference; their sizes are. */
static void diff_volumes(const json_t *from, const struct guest_spec *a, const json_t *to,
			 struct guest_spec *b, struct buf *out)
{
	const struct spec_disk *old;

	for (size_t i = 0; (old = spec_volume(a, i)); i++) {
		struct spec_disk *new;

		for (size_t k = 0; (new = (struct spec_disk *)spec_volume(b, k)); k++) {
			const json_t *before = volume_of(from, old), *after = volume_of(to, new);

			if (new->at.slot != old->at.slot || cli_bool(before, "shared") ||
			    cli_bool(after, "shared"))
				continue;
			if (cli_int(before, "size") != cli_int(after, "size")) {
				buf_printf(out, "disk%u size ", old->at.slot);
				text_bytes(out, (uint64_t)cli_int(before, "size"));
				buf_str(out, " -> ");
				text_bytes(out, (uint64_t)cli_int(after, "size"));
				buf_char(out, '\n');
			}
			STRCPY(new->volume, old->volume);
		}
	}
}

static void diff_versions(const json_t *from, const json_t *to, struct buf *out)
{
	_cleanup_(spec_freep) struct guest_spec *a = NULL, *b = NULL;

	if (definition_parse(json_object_get(from, "spec"), &a, NULL) < 0 ||
	    definition_parse(json_object_get(to, "spec"), &b, NULL) < 0) {
		buf_str(out, "a definition cannot be read\n");
		return;
	}
	STRCPY(b->name, a->name);
	diff_volumes(from, a, to, b, out);
	spec_diff(a, b, out);
}

/* The notes of the versions behind the older one, up to the newer one. */
static void list_notes(const json_t *whole, int64_t from, int64_t to, struct buf *out)
{
	json_t *version;
	size_t i;

	json_array_foreach(json_object_get(whole, "versions"), i, version) {
		int64_t number = cli_int(version, "version");

		if ((number > from) != (number > to) && *cli_str(version, "note"))
			buf_printf(out, "%d: %s\n", (int)number, cli_str(version, "note"));
	}
}

static void print_diff(struct cli *cli, const struct chosen_template *t, const json_t *from,
		       const json_t *to)
{
	_cleanup_(buf_free) struct buf lines = { 0 }, notes = { 0 };
	json_int_t a = cli_int(from, "version"), b = cli_int(to, "version");

	diff_versions(from, to, &lines);
	list_notes(t->whole, a, b, &notes);
	if (cli_flag(cli, OPT_JSON)) {
		json_auto_t *result =
			json_pack("{s:I, s:I, s:o, s:o}", "from", a, "to", b, "changed",
				  machine_lines_json(&lines), "notes", machine_lines_json(&notes));

		cli_print_json(cli, &t->reply, result);
		return;
	}
	show_line(cli, "versions", SAY(NUM(a), " -> ", NUM(b)));
	buf_str(&lines, lines.len ? "" : "nothing in the definition\n");
	machine_lines(cli, "changed", &lines);
	machine_lines(cli, "notes", &notes);
	fputs("the disks' contents are not compared\n", cli->io->out);
}

/* TEMPLATE [FROM [TO]], where TEMPLATE@VERSION stands for TO alone, and else for FROM. */
int template_diff(struct cli *cli)
{
	_cleanup_(template_clear) struct chosen_template t = { 0 };
	int ret = template_choose(cli, cli->args[0], &t);
	json_t *first = t.version, *second;

	if (ret)
		return ret;
	if (t.named && cli->n_args > 2)
		return cli_error(cli, EXIT_USAGE, "template diff: name two versions at most");
	ret = cli->n_args > 1 ? template_turn(cli, &t, cli->args[1]) : template_turn_back(cli, &t);
	second = t.version;
	if (ret == 0 && cli->n_args > 2)
		ret = template_turn(cli, &t, cli->args[2]);
	if (ret)
		return ret;
	if (t.named && cli->n_args == 2)
		print_diff(cli, &t, first, second);
	else
		print_diff(cli, &t, second, cli->n_args > 2 ? t.version : first);
	return 0;
}
