/* SPDX-License-Identifier: Apache-2.0
 * What a keeper is told about a backup. Its key "manifest" begins the backup's JSON file. */
#include "exec_priv.h"

#include "policy/backup.h"
#include "policy/lang/lang.h"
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
	else
		jsonw_kv_str(w, "name", SAY("disk", NUM(slot)));
	jsonw_kv_u64(w, "slot", slot);
	jsonw_kv_str(w, "pool", v->pool);
	jsonw_kv_str(w, "volume", v->name);
	jsonw_kv_str(w, "format", v->format[0] ? v->format : "raw");
	jsonw_kv_u64(w, "size", v->size);
	jsonw_kv_bool(w, "readonly", drive->readonly);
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

		if (backup_holds(v) &&
		    (drive->at.slot < SPEC_SLOT_CDROM || drive->at.slot >= SPEC_SLOT_VARS))
			put_disk(drive, v, paths ? paths[i] : "", w);
	}
	jsonw_array_end(w);
}

static void put_counts(const struct guest *g, struct jsonw *w)
{
	char uuid[ID_TEXT_SIZE];

	jsonw_key(w, "keep");
	jsonw_object(w);
	jsonw_kv_str(w, "uuid", id_text(&g->uuid, uuid));
	jsonw_kv_u64(w, "daily", g->backups->daily);
	jsonw_kv_u64(w, "weekly", g->backups->weekly);
	jsonw_kv_u64(w, "monthly", g->backups->monthly);
	jsonw_object_end(w);
}

void backup_order(const struct model *m, const struct guest *g, const struct guest_spec *spec,
		  char *const *paths, struct buf *out)
{
	_cleanup_(buf_free) struct buf definition = { 0 };
	struct jsonw w = jsonw_begin(out);

	spec_print(spec, &definition);
	jsonw_object(&w);
	jsonw_kv_str(&w, "place", g->backups->to);
	jsonw_kv_str(&w, "definition", buf_cstr(&definition));
	jsonw_kv_bool(&w, "full", g->backups->full);
	jsonw_kv_bool(&w, "freeze", g->guest_agent && g->ready && g->state == GUEST_RUNNING);
	put_counts(g, &w);
	jsonw_key(&w, "manifest");
	jsonw_object(&w);
	jsonw_kv_str(&w, "guest", g->name);
	jsonw_kv_str(&w, "cluster", m->cluster);
	jsonw_kv_str(&w, "state", guest_state_text(g->state));
	jsonw_kv_bool(&w, "scheduled", g->backups->scheduled);
	model_json_facts(&w, &g->facts);
	put_rules(m, g, &w);
	put_disks(m, spec, paths, &w);
	jsonw_object_end(&w);
	jsonw_object_end(&w);
}
