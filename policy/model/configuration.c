/* SPDX-License-Identifier: Apache-2.0
 * What people have configured in a cluster, as JSON. */
#include "policy/configuration.h"

#include "policy/accounts.h"
#include "policy/backup.h"
#include "policy/copies.h"
#include "policy/device.h"
#include "policy/job.h"
#include "policy/records.h"
#include "policy/rule.h"
#include "policy/selftest.h"
#include "policy/sites.h"
#include "policy/text.h"

static void begin_list(struct jsonw *j, const char *key)
{
	jsonw_key(j, key);
	jsonw_array(j);
}

static void spec_json(const struct guest *definition, struct jsonw *j)
{
	jsonw_key(j, "spec");
	jsonw_raw(j, definition->spec);
}

static void networks_json(const struct model *m, struct jsonw *j)
{
	const struct network *net;

	begin_list(j, "networks");
	vec_each(net, &m->networks) {
		jsonw_object(j);
		jsonw_kv_str(j, "bridge", net->bridge);
		jsonw_kv_str(j, "name", net->name);
		jsonw_kv_u64(j, "vlan", net->vlan);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void pools_json(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	begin_list(j, "pools");
	while ((p = map_next(m->pools, &it))) {
		jsonw_object(j);
		jsonw_kv_str(j, "backend", p->backend);
		jsonw_kv_str(j, "name", p->name);
		jsonw_kv_str(j, "path", p->path);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

/* The index of the first template's version that has @v. A later volume of that name gets another one. */
static uint64_t template_index(const struct model *m, const struct volume *v)
{
	const struct template_version *version;
	const struct guest_template *t;

	vec_each(t, &m->templates)
		vec_each(version, &t->versions)
			if (guest_has_volume(version->definition, v->pool, v->name))
				return version->index;
	return 0;
}

/* The nodes with a good copy of a replicated volume. */
static void copies_json(const struct model *m, const struct volume *v, struct jsonw *j)
{
	const struct pool *p = copies_pool(m, v);
	struct map_iter it = { 0 };
	const struct node *n;

	if (!p)
		return;
	begin_list(j, "good_on");
	while ((n = map_next(m->nodes, &it)))
		if (copies_is_good(p, v, n->id))
			jsonw_str(j, n->name);
	jsonw_array_end(j);
}

static void volume_json(const struct model *m, const struct volume *v, struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_str(j, "base", v->base);
	jsonw_kv_str(j, "format", v->format[0] ? v->format : "raw");
	copies_json(m, v, j);
	if (v->templates && (backup_holds(v) || backup_is_seed(v)))
		jsonw_kv_str(j, "image",
			     SAY(v->pool, "@", v->name, "@", NUM(template_index(m, v)), ".qcow2"));
	jsonw_kv_bool(j, "medium", v->medium);
	if (v->moved)
		jsonw_kv_bool(j, "moved", true);
	jsonw_kv_str(j, "name", v->name);
	jsonw_kv_str(j, "only_on", sites_own_disk_holder(m, v));
	jsonw_kv_str(j, "pool", v->pool);
	jsonw_kv_bool(j, "shared", v->shared != 0);
	jsonw_kv_u64(j, "size", v->size);
	if (v->snapshots.n)
		jsonw_kv_bool(j, "snapshots", true);
	jsonw_kv_bool(j, "sparse", v->sparse);
	jsonw_kv_bool(j, "template", v->templates != 0);
	jsonw_object_end(j);
}

static void volumes_json(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	begin_list(j, "volumes");
	while ((v = map_next(m->volumes, &it)))
		if (v->state == VOLUME_READY && !v->memory && !v->draft &&
		    !selftest_owner(m, v->name))
			volume_json(m, v, j);
	jsonw_array_end(j);
}

void configuration_schedule_json(const struct guest *g, struct jsonw *j)
{
	const struct backups *b = g->backups;

	if (!b || !b->due_us)
		return;
	jsonw_key(j, "schedule");
	jsonw_object(j);
	jsonw_kv_u64(j, "daily", b->daily);
	jsonw_kv_u64(j, "hourly", b->hourly);
	jsonw_kv_u64(j, "keep_last", b->keep_last);
	jsonw_kv_u64(j, "minute", b->minute);
	jsonw_kv_u64(j, "monthly", b->monthly);
	jsonw_kv_str(j, "place", b->place);
	jsonw_kv_u64(j, "weekly", b->weekly);
	jsonw_object_end(j);
}

void configuration_origin_json(const struct model *m, const struct guest *g, struct jsonw *j)
{
	if (!model_has_origin(m, g))
		return;
	jsonw_key(j, "template");
	jsonw_object(j);
	jsonw_kv_str(j, "name", g->origin.name);
	jsonw_kv_u64(j, "version", g->origin.version);
	jsonw_object_end(j);
}

static void guests_json(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	begin_list(j, "guests");
	while ((g = map_next(m->guests, &it))) {
		if (g->is_probe)
			continue;
		jsonw_object(j);
		model_json_facts(j, &g->facts);
		jsonw_kv_str(j, "manager", manager_text(g->manager));
		jsonw_kv_str(j, "name", g->name);
		jsonw_kv_str(j, "desired", desired_text(g->desired));
		if (g->expires_us)
			jsonw_kv_i64(j, "expires_us", g->expires_us);
		if (g->recovery)
			jsonw_kv_str(j, "recovery", recovery_state_text(g->recovery));
		configuration_schedule_json(g, j);
		spec_json(g->next ?: g, j);
		configuration_origin_json(m, g, j);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void template_json(const struct guest_template *t, struct jsonw *j)
{
	const struct template_version *version;

	jsonw_object(j);
	jsonw_kv_u64(j, "current", t->current);
	jsonw_kv_str(j, "name", t->name);
	begin_list(j, "versions");
	vec_each(version, &t->versions) {
		jsonw_object(j);
		jsonw_kv_str(j, "note", version->note);
		spec_json(version->definition, j);
		jsonw_kv_u64(j, "version", version->number);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	jsonw_object_end(j);
}

static void keys_json(const conf_params *params, struct jsonw *j)
{
	const struct fence_conf_param *p;

	begin_list(j, "params");
	vec_each(p, params)
		jsonw_str(j, p->key);
	jsonw_array_end(j);
}

static void own_facts_json(const struct node *n, struct jsonw *j)
{
	const struct fact *f;
	facts own = { 0 };

	vec_each(f, &n->facts)
		if (!fact_find(&n->discovered, f->name))
			vec_push(&own, *f);
	model_json_facts(j, &own);
	vec_free(&own);
}

static void node_json(const struct node *n, struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_u64(j, "delay_s", n->fence.delay_s);
	begin_list(j, "devices");
	for (size_t i = 0; i < device_count(n); i++) {
		struct fence_device d = device_at(n, i);

		jsonw_object(j);
		jsonw_kv_str(j, "agent", d.agent);
		jsonw_kv_u64(j, "level", d.level);
		keys_json(&d.params, j);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	own_facts_json(n, j);
	jsonw_kv_str(j, "name", n->name);
	jsonw_kv_u64(j, "patience_s", n->fence.patience_s);
	jsonw_kv_bool(j, "power_on", n->fence_power_on);
	jsonw_kv_u64(j, "retries", n->fence.retries);
	jsonw_object_end(j);
}

static void hosts_json(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct recipient *r;
	const struct node *n;

	begin_list(j, "nodes");
	while ((n = map_next(m->nodes, &it)))
		node_json(n, j);
	jsonw_array_end(j);
	begin_list(j, "alerts");
	vec_each(r, &m->recipients) {
		jsonw_object(j);
		jsonw_kv_str(j, "name", r->name);
		keys_json(&r->params, j);
		jsonw_kv_str(j, "program", r->program);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	jsonw_key(j, "guard");
	jsonw_object(j);
	jsonw_kv_bool(j, "on", m->guard.on);
	jsonw_kv_bool(j, "softdog", m->guard.softdog);
	jsonw_object_end(j);
	jsonw_kv_str(j, "timing", m->timing.index ? profile_text(m->timing.profile) : NULL);
}

static void backups_json(const struct model *m, struct jsonw *j)
{
	const struct backup_job *job;
	const struct repository *r;

	begin_list(j, "repositories");
	vec_each(r, &m->repositories) {
		char id[ID_TEXT_SIZE];

		jsonw_object(j);
		jsonw_kv_i64(j, "adopted_us", r->adopted_us);
		jsonw_kv_str(j, "id", id_text(&r->id, id));
		jsonw_kv_str(j, "name", r->name);
		jsonw_kv_str(j, "path", r->path);
		jsonw_kv_bool(j, "read_only", r->read_only);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	begin_list(j, "jobs");
	vec_each(job, &m->backup_jobs) {
		struct backup_job settings = *job;

		settings.verify_us = 0;
		settings.damaged[0] = '\0';
		record_json(&backup_job_record, &settings, j);
	}
	jsonw_array_end(j);
}

static void windowed_json(const struct model *m, struct jsonw *j)
{
	const struct stored_job *job;
	job_names names = { 0 };

	vec_each(job, &m->jobs)
		if (job->spec->window[0])
			job_select(m, OBJECT_GUEST, job->spec->guests, &names, NULL);
	begin_list(j, "windowed");
	for (size_t i = 0; i < names.n; i++)
		jsonw_str(j, names.v[i]);
	jsonw_array_end(j);
	vec_free(&names);
}

static void orchestration_json(const struct model *m, struct jsonw *j)
{
	const struct stored_job *job;

	begin_list(j, "stored_jobs");
	vec_each(job, &m->jobs) {
		jsonw_object(j);
		jsonw_kv_bool(j, "has_program", job_has_program(job->spec));
		jsonw_kv_str(j, "name", job->name);
		jsonw_key(j, "settings");
		job_spec_json(job->spec, j);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	windowed_json(m, j);
	jsonw_kv_bool(j, "discovery", m->discovery != 0);
	jsonw_kv_str(j, "prices", accounts_are_on(m) ? m->accounting->prices : NULL);
}

void configuration_json(const struct model *m, struct jsonw *j)
{
	const struct guest_template *t;

	jsonw_object(j);
	jsonw_kv_str(j, "cluster", m->cluster);
	jsonw_kv_str(j, "rules",
		     m->rules && m->rules->v.n ? m->policies.v[m->policies.n - 1].text : "");
	pools_json(m, j);
	networks_json(m, j);
	volumes_json(m, j);
	guests_json(m, j);
	begin_list(j, "templates");
	vec_each(t, &m->templates)
		template_json(t, j);
	jsonw_array_end(j);
	hosts_json(m, j);
	backups_json(m, j);
	orchestration_json(m, j);
	jsonw_object_end(j);
}

static void values_json(const char *key, const conf_params *params, struct jsonw *j)
{
	const struct fence_conf_param *p;

	jsonw_key(j, key);
	jsonw_object(j);
	vec_each(p, params)
		jsonw_kv_str(j, p->key, p->value);
	jsonw_object_end(j);
}

void configuration_secrets_json(const struct model *m, struct jsonw *j)
{
	const struct repository *repository;
	struct map_iter it = { 0 };
	const struct recipient *r;
	const struct node *n;

	jsonw_object(j);
	while ((n = map_next(m->nodes, &it)))
		for (size_t i = 0; i < device_count(n); i++) {
			struct fence_device d = device_at(n, i);

			values_json(SAY("fence-", n->name, "-", NUM(i + 1)), &d.params, j);
		}
	vec_each(r, &m->recipients)
		values_json(SAY("alert-", r->name), &r->params, j);
	for (size_t i = 0; i < m->jobs.n; i++) {
		if (!job_has_program(m->jobs.v[i].spec))
			continue;
		jsonw_key(j, SAY("job-", m->jobs.v[i].name));
		jsonw_object(j);
		jsonw_kv_str(j, "program", m->jobs.v[i].spec->program);
		jsonw_object_end(j);
	}
	vec_each(repository, &m->repositories) {
		jsonw_key(j, SAY("repository-", repository->name));
		jsonw_object(j);
		jsonw_kv_str(j, "key", repository->key);
		jsonw_kv_str(j, "salt", repository->salt);
		jsonw_object_end(j);
	}
	jsonw_object_end(j);
}
