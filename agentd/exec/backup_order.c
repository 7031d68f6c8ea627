/* SPDX-License-Identifier: Apache-2.0
 * What a keeper is told about a backup. Its key "manifest" begins the backup's JSON file. */
#include "exec_priv.h"

#include "policy/backup.h"
#include "policy/backup_job.h"
#include "policy/configuration.h"
#include "policy/guard.h"
#include "policy/lang/lang.h"
#include "policy/repository.h"
#include "policy/text.h"

static bool is_about(const struct rule *r, const struct guest *g)
{
	return (r->guests && set_holds(r->guests, g)) || (r->after && set_holds(r->after, g));
}

/* All groups go along, since these rules may name them. */
static void put_rules(const struct model *m, const struct guest *g, struct jsonw *w)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct rules borrowed = { 0 };
	bool any = false;

	for (size_t i = 0; m->rules && i < m->rules->v.n; i++) {
		const struct rule *r = &m->rules->v.v[i];

		any |= is_about(r, g);
		if (r->kind == RULE_GROUP || is_about(r, g))
			vec_push(&borrowed.v, *r);
	}
	if (any)
		rules_print(&borrowed, &text);
	vec_free(&borrowed.v);
	jsonw_kv_str(w, "rules", buf_cstr(&text));
}

static void put_disk(const struct spec_disk *drive, const struct volume *v, const char *path,
		     struct jsonw *w)
{
	uint32_t slot = drive->at.slot;

	jsonw_object(w);
	if (slot >= SPEC_SLOT_VARS)
		jsonw_kv_str(w, "name", slot == SPEC_SLOT_VARS ? "uefi_vars" : "tpm_state");
	else if (slot >= SPEC_SLOT_CDROM)
		jsonw_kv_str(w, "name", SAY("cdrom", NUM(slot - SPEC_SLOT_CDROM)));
	else
		jsonw_kv_str(w, "name", SAY("disk", NUM(slot)));
	jsonw_kv_u64(w, "slot", slot);
	jsonw_kv_str(w, "pool", v->pool);
	jsonw_kv_str(w, "volume", v->name);
	jsonw_kv_str(w, "format", v->format[0] ? v->format : "raw");
	jsonw_kv_u64(w, "size", v->size);
	jsonw_kv_bool(w, "readonly", drive->readonly);
	if (v->medium)
		jsonw_kv_bool(w, "medium", true);
	jsonw_kv_str(w, "path", path);
	jsonw_object_end(w);
}

static void put_disks(const struct model *m, const struct guest_spec *spec, char *const *paths,
		      struct jsonw *w)
{
	const struct spec_disk *drive;

	jsonw_key(w, "disks");
	jsonw_array(w);
	for (size_t i = 0; (drive = spec_volume(spec, i)); i++) {
		const struct volume *v = model_volume(m, drive->pool, drive->volume);
		bool in_cd_drive =
			drive->at.slot >= SPEC_SLOT_CDROM && drive->at.slot < SPEC_SLOT_VARS;

		if (backup_is_seed(v) || (!in_cd_drive && backup_holds(v)))
			put_disk(drive, v, paths ? paths[i] : "", w);
	}
	jsonw_array_end(w);
}

static void put_repository(const struct exec *x, const struct guest *g, const struct id *cluster,
			   struct jsonw *w)
{
	const struct model *m = x->conf.model;
	const struct backup_job *job = backup_job_named(m, g->backups->job);
	const struct repository *r = repository_at(m, g->backups->to);
	char mark[ID_TEXT_SIZE];

	jsonw_kv_str(w, "place", g->backups->to);
	jsonw_kv_str(w, "mark", r ? id_text(&r->id, mark) : "");
	jsonw_kv_u64(w, "mib_per_s", job ? job->mib_per_s : 0);
	jsonw_key(w, "claims");
	backup_claims_json(m, cluster, g->backups->to, g, x->conf.events->ledger_us(x->conf.ctx),
			   w);
}

bool guest_wants_freeze(const struct guest *g)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;

	return g && g->guest_agent && g->ready && g->state == GUEST_RUNNING &&
	       spec_parse(g->spec, strlen(g->spec), &spec, NULL) == 0 && !spec->no_backup_freeze;
}

void backup_order(const struct exec *x, const struct guest *g, const struct guest_spec *spec,
		  char *const *paths, struct buf *out)
{
	_cleanup_(buf_free) struct buf definition = { 0 };
	const struct model *m = x->conf.model;
	const struct backup_job *job = backup_job_named(m, g->backups->job);
	struct jsonw w = jsonw_begin(out);
	struct id cluster = { 0 };
	char id[ID_TEXT_SIZE];

	if (x->conf.events->cluster)
		x->conf.events->cluster(x->conf.ctx, &cluster);
	spec_print(spec, &definition);
	jsonw_object(&w);
	put_repository(x, g, &cluster, &w);
	jsonw_kv_str(&w, "definition", buf_cstr(&definition));
	jsonw_kv_bool(&w, "full", g->backups->full);
	/* An earlier agent would delete the base of such a backup. */
	jsonw_kv_bool(&w, "may_compare", m->level >= 9);
	jsonw_kv_bool(&w, "freeze", guest_wants_freeze(g));
	jsonw_kv_bool(&w, "stale_locks", guard_left_locks(m, g));
	jsonw_key(&w, "manifest");
	jsonw_object(&w);
	jsonw_kv_str(&w, "guest", g->name);
	backup_former_json(g->backups, &w);
	jsonw_kv_str(&w, "cluster", m->cluster);
	jsonw_kv_str(&w, "cluster_id", id_text(&cluster, id));
	jsonw_kv_str(&w, "default_cpu", g->cpu);
	jsonw_kv_str(&w, "job", g->backups->job);
	configuration_schedule_json(g, &w);
	configuration_origin_json(m, g, &w);
	jsonw_kv_str(&w, "state", guest_state_text(g->state));
	jsonw_kv_bool(&w, "scheduled", g->backups->scheduled);
	jsonw_kv_bool(&w, "compressed", job ? job->compress : g->backups->compress);
	model_json_facts(&w, &g->facts);
	put_rules(m, g, &w);
	put_disks(m, spec, paths, &w);
	jsonw_object_end(&w);
	jsonw_object_end(&w);
}
