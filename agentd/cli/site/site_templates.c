/* SPDX-License-Identifier: Apache-2.0
 * A site's templates. A version never changes, so a statement only adds one that is missing. */
#include "site_plan.h"

#include "cli/guest/change.h"
#include "cli/template/template.h"

#include "spec/spec_live.h"
#include "spec/spec_place.h"
#include "policy/text.h"

struct wanted {
	char name[MODEL_NAME_MAX];
	int64_t version; /* 0: any */
	struct reply reply;
	const json_t *existing; /* the template as template.list gives it, or NULL */
};

static void wanted_clear(struct wanted *w)
{
	reply_clear(&w->reply);
}

static int fetch(struct site_plan *p, struct statement *s, struct wanted *w)
{
	int ret = template_read_title(&s->cli, s->cli.args[0], w->name, &w->version);

	ret = ret
		      ?: cli_call(p->cli, METHOD_TEMPLATE_LIST, json_pack("{s:s}", "name", w->name),
				  &w->reply);
	w->existing = json_array_get(w->reply.result, 0);
	return ret;
}

static void compare(struct site_plan *p, struct statement *s, const json_t *version,
		    struct guest_spec *wanted)
{
	_cleanup_(spec_freep) struct guest_spec *stored = NULL;
	_cleanup_(buf_free) struct buf lines = { 0 };

	if (definition_parse(json_object_get(version, "spec"), &stored, NULL) < 0)
		return;
	wanted->uuid = stored->uuid;
	spec_inherit(wanted, NULL, stored);
	spec_diff(stored, wanted, &lines);
	if (lines.len)
		buf_str(&site_add(p, SITE_DIFFERS, "template", s->cli.args[0],
				  "a version never changes; give the file a new version number")
				 ->details,
			lines.data);
}

/* A new array of the version's volumes, which are the template's in p->volumes from here on. */
static json_t *claim_volumes(struct site_plan *p, struct statement *s,
			     const struct guest_spec *spec)
{
	json_t *claimed = json_array();
	const struct spec_disk *d;

	for (size_t i = 0; (d = spec_volume(spec, i)); i++) {
		json_t *volume = site_volume(p, d);

		if (!volume)
			site_add(p, SITE_OBSTACLE, "template", s->cli.args[0],
				 "there is no volume %s/%s; add a line `volume` for it", d->pool,
				 d->volume);
		else if (!cli_bool(volume, "shared") &&
			 (*cli_str(volume, "guest") || cli_int(volume, "templates")))
			site_add(p, SITE_OBSTACLE, "template", s->cli.args[0],
				 "the volume %s/%s is in use; a template needs its own copy",
				 d->pool, d->volume);
		json_object_set_new(volume, "templates", json_integer(1));
		json_array_append(claimed, volume);
	}
	return claimed;
}

static void add(struct site_plan *p, struct statement *s, const struct wanted *w,
		const struct guest_spec *spec, const struct buf *text)
{
	const json_t *before = json_object_get(p->templates, w->name);
	int64_t number = w->version ?: 1;
	struct line title;
	struct site_change *c;
	json_t *version;

	STRCPY(title.text, SAY(w->name, "@", NUM(number)));
	if (number <= cli_int(w->existing, "last")) {
		site_add(p, SITE_DIFFERS, "template", title.text,
			 "it is missing, and versions up to %d cannot be added any more",
			 (int)cli_int(w->existing, "last"));
		return;
	}
	if (number <= cli_int(before, "version")) {
		site_add(p, SITE_OBSTACLE, "template", title.text,
			 "write its versions in rising order; correct %s", s->place);
		return;
	}
	version = json_pack("{s:s, s:I, s:o, s:o}", "title", title.text, "version",
			    (json_int_t)number, "spec", json_loads(text->data, 0, NULL), "volumes",
			    claim_volumes(p, s, spec));
	json_object_set(p->templates, w->name, version);
	json_object_set_new(p->templates, title.text, version);
	c = site_add(p, SITE_ADD, "template", title.text, NULL);
	site_say(c, "template", "define", title.text, "-", NULL);
	site_pass(c, s, s->cli.n_args, OPT(NOTE));
	c->input = mem_strdup(text->data);
}

int site_plan_template(struct site_plan *p, struct statement *s)
{
	_cleanup_(mem_freep) char *path = site_path(p->site, s->cli.args[1]);
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	_cleanup_(wanted_clear) struct wanted w = { 0 };
	_cleanup_(buf_free) struct buf text = { 0 };
	int ret = fetch(p, s, &w) ?: cli_read_file(&s->cli, path, SPEC_JSON_MAX, &text);
	const json_t *version = template_version(w.existing, NUM(w.version));
	struct err err;

	if (ret)
		return ret;
	if (spec_parse(buf_cstr(&text), text.len, &spec, &err) < 0)
		return cli_error(&s->cli, EXIT_USAGE, "%s: %s", path, err.text);
	if (version)
		compare(p, s, version, spec);
	else if (w.version || !w.existing)
		add(p, s, &w, spec, &text);
	return 0;
}

int site_plan_current_version(struct site_plan *p, struct statement *s)
{
	_cleanup_(wanted_clear) struct wanted w = { 0 };
	json_t *planned, *version;
	int64_t current;
	int ret;

	if (!cli_flag(&s->cli, OPT_CURRENT))
		return 0;
	ret = fetch(p, s, &w);
	planned = json_object_get(p->templates, s->cli.args[0]);
	version = planned ?: template_version(w.existing, NUM(w.version));
	current = cli_int(json_object_get(p->templates, w.name), "version")
			  ?: cli_int(w.existing, "current");
	if (ret || !w.version || !version || current == w.version)
		return ret;
	json_object_set_new(version, "title", json_string(s->cli.args[0]));
	json_object_set(p->templates, w.name, version);
	site_say(site_add(p, SITE_CHANGE, "template", w.name, "current version %d -> %d",
			  (int)current, (int)w.version),
		 "template", "rollback", s->cli.args[0], NULL);
	return 0;
}
