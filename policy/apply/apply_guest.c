/* SPDX-License-Identifier: Apache-2.0
 * People define and undefine guests. */
#include "apply_priv.h"

#include "policy/accounts.h"
#include "policy/nic.h"
#include "policy/selftest.h"

#include <stdlib.h>
#include <string.h>

static int check_uuid(const struct model *m, const struct guest *def, struct err *ret_err)
{
	const struct guest *g = lookup_uuid(m, &def->uuid, def->name);

	if (id_is_none(&def->uuid))
		return err_set(ret_err, -EINVAL, "define %s: it has no uuid", def->name);
	if (g)
		return err_set(ret_err, -EEXIST, "define %s: guest %s has this uuid already",
			       def->name, g->name);
	return 0;
}

/*
 * The first of the guests that names this volume, @but aside. Reading it together is not possible
 * either, unless it was made to be shared: a node holds other volumes for one guest.
 */
static const struct guest *other_user(const struct model *m, const struct guest *but,
				      const struct guest_volume *wanted)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = lookup_next_user(m, wanted->pool, wanted->name, &it)))
		if (strcmp(g->name, but->name))
			return g;
	return NULL;
}

/* A guest with thin clones keeps its disks, and does not start. */
static bool writes(const struct guest *g, const struct guest_volume *v)
{
	for (size_t i = 0; g && i < g->volumes.n; i++)
		if (!strcmp(g->volumes.v[i].pool, v->pool) && !strcmp(g->volumes.v[i].name, v->name))
			return !g->volumes.v[i].readonly;
	return false;
}

static int check_volume(const struct model *m, const struct guest *def, size_t i,
			struct err *ret_err)
{
	const struct guest_volume *v = &def->volumes.v[i];
	const struct volume *volume = model_volume(m, v->pool, v->name);
	const struct guest *user = other_user(m, def, v);

	for (size_t k = 0; k < i; k++)
		if (!strcmp(def->volumes.v[k].pool, v->pool) &&
		    !strcmp(def->volumes.v[k].name, v->name))
			return err_set(ret_err, -EINVAL, "define %s: volume %s/%s is named twice",
				       def->name, v->pool, v->name);
	if (!volume)
		return err_set(ret_err, -ENOENT,
			       "define %s: volume %s/%s does not exist: create it first", def->name,
			       v->pool, v->name);
	if (volume->memory)
		return err_set(ret_err, -EINVAL, "define %s: volume %s/%s holds saved memory", def->name, v->pool, v->name);
	if (volume->templates && !volume->shared)
		return err_set(ret_err, -EBUSY, "define %s: volume %s/%s belongs to a template: make an instance of that", def->name, v->pool, v->name);
	if (volume->state != VOLUME_READY)
		return err_set(ret_err, -ENOENT, "define %s: volume %s/%s is %s, not ready",
			       def->name, v->pool, v->name, volume_state_text(volume->state));
	if (volume->task && volume->task->kind == OP_VOLUME_RENAME)
		return err_set(ret_err, -EBUSY, "define %s: volume %s/%s is just being renamed", def->name, v->pool, v->name);
	if (!v->readonly && model_thin_copy(m, volume) && !writes(model_guest(m, def->name), v))
		return err_set(ret_err, -EBUSY, "define %s: volume %s/%s has thin copies, and must not be written: make it readonly",
			       def->name, v->pool, v->name);
	if (!v->readonly && volume->medium)
		return err_set(ret_err, -EINVAL, "define %s: volume %s/%s is an ISO, and must not be written: put it into \"cdroms\", or make it readonly",
			       def->name, v->pool, v->name);
	if (user && !volume->shared)
		return err_set(ret_err, -EBUSY, "define %s: volume %s/%s belongs to guest %s",
			       def->name, v->pool, v->name, user->name);
	return 0;
}

static int check_replaced(const struct guest *old, const struct guest *def, struct err *ret_err)
{
	if (!old)
		return 0;
	if (!id_equal(&old->uuid, &def->uuid))
		return err_set(ret_err, -EEXIST,
			       "define %s: a guest of this name exists: undefine it, or choose "
			       "another name",
			       def->name);
	if (old->state != GUEST_HELD &&
	    (old->state != GUEST_STOPPED || old->desired != DESIRED_STOPPED))
		return err_set(ret_err, -EBUSY, "define %s: it is %s: stop it first", def->name,
			       guest_state_text(old->state));
	return 0;
}

int definition_check_parts(const struct model *m, const struct guest *def, struct err *ret_err)
{
	int rc = 0;

	for (size_t i = 0; rc == 0 && i < def->volumes.n; i++)
		rc = check_volume(m, def, i, ret_err);
	return rc == 0 && m->level >= 5 ? nic_check(m, def, ret_err) : rc;
}

static int check_definition(const struct model *m, const struct guest *def, struct err *ret_err)
{
	int rc;

	if (!name_is_fine(def->name))
		return err_set(ret_err, -EINVAL,
			       "define: a guest's name is letters, digits, '.', '-' and '_'");
	if (!def->memory_mib || !def->spec)
		return err_set(ret_err, -EINVAL, "define %s: it needs a specification and memory",
			       def->name);
	rc = check_uuid(m, def, ret_err);
	if (rc == 0)
		rc = check_replaced(model_guest(m, def->name), def, ret_err);
	return rc ?: definition_check_parts(m, def, ret_err);
}

void definition_take(struct guest *g, const struct guest *def)
{
	const struct guest_volume *v;
	const struct need *need;

	free(g->spec);
	g->spec = mem_strdup(def->spec);
	g->uuid = def->uuid;
	g->memory_mib = def->memory_mib;
	g->vcpus = def->vcpus;
	g->on_poweroff = def->on_poweroff;
	g->on_reboot = def->on_reboot;
	g->on_crash = def->on_crash;
	g->stop_timeout_s = def->stop_timeout_s;
	g->restart_max = def->restart_max;
	g->restart_window_s = def->restart_window_s;
	g->guest_agent = def->guest_agent;
	vec_clear(&g->volumes);
	vec_each(v, &def->volumes)
		vec_push(&g->volumes, *v);
	vec_clear(&g->needs);
	vec_each(need, &def->needs)
		vec_push(&g->needs, *need);
	g->spec_level = def->spec_level;
	g->balloon_mib = def->balloon_mib;
	STRCPY(g->cpu, def->cpu);
	vec_clear(&g->wants);
	for (size_t i = 0; i < def->wants.n; i++)
		vec_push(&g->wants, def->wants.v[i]);
}

void definition_adopt(const struct model *m, struct guest *g, const struct guest *def)
{
	if (m->level >= 9 && def->memory_mib > g->memory_mib)
		g->last_node = 0;
	definition_take(g, def);
}

const struct guest_volume *definition_volume_numbered(const struct guest *def, const char *number)
{
	for (size_t i = 0; i < def->volumes.n; i++)
		if (!strcmp(NUM(i), number))
			return &def->volumes.v[i];
	return NULL;
}

void definition_take_sent(struct guest *g, const struct guest *def)
{
	if (!def->sent)
		return;
	g->sent = g->sent ?: mem_new(struct sent_definition);
	free(g->sent->text);
	*g->sent = (struct sent_definition){ mem_strdup(def->sent->text), def->sent->sum };
}

int apply_guest_define(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g;
	int rc;

	if (!c->guest)
		return err_set(ret_err, -EINVAL, "define: no guest is given");
	if (c->only_new && model_guest(m, c->guest->name))
		return err_set(ret_err, -EEXIST, "guest %s already exists", c->guest->name);
	if (apply_check_manager(model_guest(m, c->guest->name), c, ret_err) < 0)
		return -EBUSY;
	rc = check_definition(m, c->guest, ret_err);
	if (rc < 0)
		return rc;
	g = model_guest(m, c->guest->name);
	if (g && g->saved && c->kind == CMD_GUEST_DEFINE && !memory_fits(g->saved->machine, c->guest) &&
	    memory_refuse_loss(m, g, ret_err) < 0)
		return -EBUSY;
	if (g) {
		lookup_remove_guest(m, g);
	} else {
		g = mem_new(struct guest);
		STRCPY(g->name, c->guest->name);
		g->is_probe = selftest_owner(m, g->name);
		map_put(m->guests, g->name, g);
	}
	definition_adopt(m, g, c->guest);
	definition_take_sent(g, c->guest);
	g->defined = m->level >= 6 ? m->index : 0;
	lookup_add_guest(m, g);
	if (g->saved && !memory_fits(g->saved->machine, g))
		memory_drop(m, g, NOTICE(CAUSE_DEFINITION_SHRANK));
	guest_keep_sum(g, c->sum);
	backup_jobs_follow(m, g);
	guest_note(m, g, apply_signed(m, c, NOTICE(GUEST_DEFINED)));
	return 0;
}

int apply_guest_undefine(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (apply_check_manager(g, c, ret_err) < 0)
		return -EBUSY;
	if (g->state != GUEST_HELD && (g->state != GUEST_STOPPED || g->desired != DESIRED_STOPPED))
		return err_set(ret_err, -EBUSY, "undefine %s: it is %s: stop it first", g->name,
			       guest_state_text(g->state));
	memory_forget_guest(m, g);
	install_forget(m, g);
	event_add(m, g->name, apply_signed(m, c, NOTICE(GUEST_DELETED)));
	accounts_forget(m, g);
	lookup_remove_guest(m, g);
	map_remove(m->guests, c->name);
	return 0;
}
