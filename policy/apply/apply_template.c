/* SPDX-License-Identifier: Apache-2.0
 * Templates, their versions and their instances. The volumes are copied before, by other commands. */
#include "apply_priv.h"

#include "policy/records.h"

#include <stdlib.h>
#include <string.h>

static struct guest_template *named(const struct model *m, const char *name)
{
	struct guest_template *t;

	vec_each(t, &m->templates)
		if (!strcmp(t->name, name))
			return t;
	return NULL;
}

static struct guest_template *find(const struct model *m, const char *name, struct err *ret_err)
{
	struct guest_template *t = named(m, name);

	if (!t)
		err_set(ret_err, -ENOENT, "template %s: there is none of this name", name);
	return t;
}

static struct template_version *find_version(const struct guest_template *t, uint64_t number,
					     struct err *ret_err)
{
	for (size_t i = 0; t && i < t->versions.n; i++)
		if (t->versions.v[i].number == number)
			return &t->versions.v[i];
	if (t)
		err_set(ret_err, -ENOENT, "template %s has no version %s", t->name, NUM(number));
	return NULL;
}

static void tell(struct model *m, const struct command *c, struct notice what)
{
	event_add(m, c->name, apply_wanted(m, c, what));
}

/* Instances copy a volume that is not shared, so nothing may write it from now on. */
static int check_volume(const struct model *m, const struct guest_volume *used, struct err *ret_err)
{
	const struct volume *v = apply_find_volume(m, used->pool, used->name, ret_err);
	const struct guest *user = model_volume_user(m, used->pool, used->name);

	if (!v)
		return -ENOENT;
	if (!v->shared && (user || v->templates))
		return err_set(ret_err, -EBUSY,
			       "volume %s/%s belongs to %s: a template needs a copy", v->pool,
			       v->name, user ? user->name : "another version");
	return volume_check_idle(v, ret_err);
}

static int check_add(const struct model *m, const struct command *c, struct err *ret_err)
{
	const struct guest_template *t = named(m, c->name);
	int rc = 0;

	if (!name_is_fine(c->name) || !c->guest || !c->guest->spec)
		return err_set(ret_err, -EINVAL, "a template needs a name and a definition");
	if (strlen(c->text) >= MODEL_TEXT_MAX)
		return err_set(ret_err, -EINVAL, "a note has up to %d bytes", MODEL_TEXT_MAX - 1);
	if (!t && m->templates.n == MODEL_TEMPLATES_MAX)
		return err_set(ret_err, -ENOSPC, "there are %d templates already: delete one",
			       MODEL_TEMPLATES_MAX);
	if (t && t->versions.n == MODEL_VERSIONS_MAX)
		return err_set(ret_err, -ENOSPC, "template %s has %d versions already: delete one",
			       t->name, MODEL_VERSIONS_MAX);
	if (m->level >= 9 ? c->size <= (t ? t->last : 0) || c->size > UINT32_MAX
			  : c->size != (t ? t->last : 0) + UINT64_C(1))
		return err_set(ret_err, -EBUSY, "template %s has changed meanwhile: try again",
			       c->name);
	for (size_t i = 0; rc == 0 && i < c->guest->volumes.n; i++)
		rc = check_volume(m, &c->guest->volumes.v[i], ret_err);
	return rc;
}

static void hold_volumes(struct model *m, const struct template_version *version, bool holds)
{
	const struct guest_volume *used;

	vec_each(used, &version->definition->volumes) {
		struct volume *v = model_volume(m, used->pool, used->name);

		v->templates = holds ? v->templates + 1 : v->templates - 1;
		v->revision = m->index;
	}
}

int apply_template_add(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest_template *t = named(m, c->name);
	struct template_version *version;
	int rc = check_add(m, c, ret_err);

	if (rc < 0)
		return rc;
	if (!t) {
		t = vec_add(&m->templates);
		STRCPY(t->name, c->name);
	}
	version = vec_add(&t->versions);
	version->number = t->current = t->last = (uint32_t)c->size;
	version->index = m->index;
	version->time_us = m->time_us;
	STRCPY(version->by, c->reason);
	STRCPY(version->note, c->text);
	STRCPY(version->guest, c->from);
	version->definition = mem_new(struct guest);
	STRCPY(version->definition->name, c->guest->name);
	definition_take(version->definition, c->guest);
	hold_volumes(m, version, true);
	tell(m, c, NOTICE(TEMPLATE_VERSION_ADDED, c->name, NUM(t->last)));
	return 0;
}

int apply_template_use(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest_template *t = find(m, c->name, ret_err);
	const struct template_version *version = find_version(t, c->size, ret_err);

	if (!version)
		return -ENOENT;
	t->current = version->number;
	tell(m, c, NOTICE(TEMPLATE_VERSION_SELECTED, c->name, NUM(t->current)));
	return 0;
}

static int check_unused(const struct model *m, const struct guest_template *t,
			const struct template_version *version, struct err *ret_err)
{
	const struct guest_volume *used;

	vec_each(used, &version->definition->volumes) {
		const struct volume *v = model_volume(m, used->pool, used->name);
		const struct volume *copy = model_thin_copy(m, v);

		if (v->shared)
			continue;
		if (copy)
			return err_set(ret_err, -EBUSY,
				       "%s@%u: volume %s/%s is a thin copy of it: delete that "
				       "first, with its guest",
				       t->name, version->number, copy->pool, copy->name);
		if (volume_check_idle(v, ret_err) < 0)
			return -EBUSY;
	}
	return 0;
}

static bool is_meant(const struct command *c, const struct template_version *version)
{
	return !c->size || c->size == version->number;
}

static int check_delete(const struct model *m, const struct guest_template *t,
			const struct command *c, struct err *ret_err)
{
	const struct template_version *version;

	if (c->size && !find_version(t, c->size, ret_err))
		return -ENOENT;
	if (c->size == t->current && t->versions.n > 1)
		return err_set(ret_err, -EBUSY,
			       "new instances get %s@%u: first choose another version with: domus "
			       "template rollback %s",
			       t->name, t->current, t->name);
	vec_each(version, &t->versions)
		if (is_meant(c, version) && check_unused(m, t, version, ret_err) < 0)
			return -EBUSY;
	return 0;
}

int apply_template_delete(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest_template *t = find(m, c->name, ret_err);
	int rc = t ? check_delete(m, t, c, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	for (size_t i = t->versions.n; i-- > 0;) {
		if (!is_meant(c, &t->versions.v[i]))
			continue;
		hold_volumes(m, &t->versions.v[i], false);
		record_clear(&template_version_record, &t->versions.v[i]);
		vec_remove(&t->versions, i);
	}
	tell(m, c,
	     t->versions.n ? NOTICE(TEMPLATE_VERSION_DELETED, c->name, NUM(c->size))
			   : NOTICE(TEMPLATE_DELETED, c->name));
	if (!t->versions.n) {
		vec_free(&t->versions);
		vec_remove(&m->templates, (size_t)(t - m->templates.v));
	}
	return 0;
}

void template_note_origin(const struct model *m, struct guest *g, const char *name, uint64_t number)
{
	const struct template_version *version = find_version(named(m, name), number, NULL);

	if (!version)
		return;
	g->origin = (struct template_origin){ .version = version->number, .index = version->index };
	STRCPY(g->origin.name, name);
}

int apply_template_instance(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct template_version *version =
		find_version(find(m, c->from, ret_err), c->size, ret_err);
	int rc;

	if (!version)
		return -ENOENT;
	if (c->guest && model_guest(m, c->guest->name))
		return err_set(ret_err, -EEXIST, "there is a guest %s already", c->guest->name);
	rc = apply_guest_define(m, c, ret_err);
	if (rc == 0)
		template_note_origin(m, model_guest(m, c->guest->name), c->from, c->size);
	return rc;
}
