/* SPDX-License-Identifier: Apache-2.0
 * Keeps the cluster's configuration in each repository. The first node that sees one does that.
 *
 * The disks of templates go there by exports, one at a time, and the configuration is written again after each. */
#include "service_priv.h"

#include "policy/configuration.h"
#include "policy/copies.h"
#include "policy/sites.h"

#include <openssl/evp.h>
#include <stdio.h>

#define PAUSE_US        (2 * US_PER_S)
#define PAUSE_US_A_BYTE 10 /* a large cluster's text takes long to make */
#define RETRY_US        (60 * US_PER_S)
#define TRIES_MAX       3 /* an export also ends when it gives way to a clone */
#define FORGIVE_US      (600 * US_PER_S)

static void add_configuration(const struct model *m, struct jsonw *j)
{
	jsonw_key(j, "configuration");
	configuration_json(m, j);
	jsonw_key(j, "secrets");
	configuration_secrets_json(m, j);
}

static void update_digest(struct service *s)
{
	const struct model *m = service_model(s);
	_cleanup_(buf_free) struct buf text = { 0 };
	struct jsonw j = jsonw_begin(&text);
	unsigned char sum[EVP_MAX_MD_SIZE];

	if (s->configured_index == m->index || !service_is_time(s, s->configure_at))
		return;
	jsonw_object(&j);
	add_configuration(m, &j);
	jsonw_object_end(&j);
	EVP_Digest(text.data, text.len, sum, NULL, EVP_sha256(), NULL);
	for (size_t i = 0; i < sizeof(s->configured) / 2; i++)
		snprintf(s->configured + 2 * i, 3, "%02x", sum[i]);
	s->configured_index = m->index;
	s->configure_at = service_in(s, PAUSE_US + (int64_t)text.len * PAUSE_US_A_BYTE);
}

static void report(struct watch *w, bool written, const char *problem)
{
	struct command c = { .kind = CMD_REPOSITORY_STORED, .epoch = w->revision, .ok = written };

	STRCPY(c.name, w->name);
	STRCPY(c.detail, written && !json_array_size(w->missing) ? w->digest : "");
	STRCPY(c.text, problem);
	if (!service_propose(w->s, &c))
		w->digest[0] = '\0';
}

static const char *first_problem(const struct watch *w)
{
	const json_t *volume;
	size_t i;

	json_array_foreach(w->missing, i, volume)
		if (*jsonr_str(w->given_up, jsonr_str(volume, "image")))
			return jsonr_str(w->given_up, jsonr_str(volume, "image"));
	return "";
}

static void stored(void *ctx, const struct err *err, const char *text)
{
	json_auto_t *result = json_loads(text, 0, NULL);
	struct watch *w = ctx;

	w->stores = false;
	w->store_at = service_in(w->s, result ? PAUSE_US : RETRY_US);
	json_decref(w->missing);
	w->missing = json_incref(json_object_get(result, "missing"));
	report(w, result, result ? first_problem(w) : err->text);
	if (!result)
		w->digest[0] = '\0';
}

static void store(struct watch *w, const struct repository *r)
{
	_cleanup_(buf_free) struct buf request = { 0 };
	struct jsonw j = jsonw_begin(&request);
	struct service *s = w->s;
	char id[ID_TEXT_SIZE];
	struct err err;

	helper_begin(r, "store", &j);
	jsonw_kv_str(&j, "cluster_id", id_text(&s->status.ledger.cluster, id));
	jsonw_kv_i64(&j, "time_us", s->status.clock_us);
	jsonw_kv_str(&j, "key", r->key);
	jsonw_kv_str(&j, "salt", r->salt);
	add_configuration(service_model(s), &j);
	STRCPY(w->digest, s->configured);
	w->stores = true;
	if (helper_run(s, &j, stored, w, &err) < 0)
		stored(w, &err, "");
}

static const struct node *exporter(const struct model *m, const struct repository *r,
				   const struct volume *v)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = repository_next_node(m, r, &it)) && !sites_reach(m, v, n->id))
		continue;
	return n;
}

static void give_up(struct watch *w, const json_t *volume, const char *why)
{
	if (!w->given_up) {
		w->given_up = json_object();
		w->forgive_at = service_in(w->s, FORGIVE_US);
	}
	json_object_set_new(w->given_up, jsonr_str(volume, "image"),
			    json_string(SAY("the template's disk ", jsonr_str(volume, "pool"), "/",
					    jsonr_str(volume, "name"), " is lacking: ", why)));
	report(w, false, first_problem(w));
}

static void begin_export(struct watch *w, const struct repository *r, const json_t *volume,
			 const struct volume *v)
{
	const struct model *m = service_model(w->s);
	const struct node *n = exporter(m, r, v);
	struct command c = { .kind = CMD_IMAGE_EXPORT, .format = "qcow2" };
	char id[ID_TEXT_SIZE];
	int len = snprintf(c.text, sizeof(c.text), "%s/" REPOSITORY_CLUSTERS "/%s/%s", r->path,
			   id_text(&w->s->status.ledger.cluster, id), jsonr_str(volume, "image"));

	if (!n || copies_pool(m, v) || len >= (int)sizeof(c.text)) {
		give_up(w, volume,
			n ? "it cannot be exported" : "no node reaches it and the repository");
		return;
	}
	if (strcmp(w->exported.pool, v->pool) != 0 || strcmp(w->exported.name, v->name) != 0)
		w->tries = 0;
	if (w->tries++ == TRIES_MAX) {
		w->tries = 0;
		give_up(w, volume, v->reason[0] ? v->reason : "its export was refused");
		return;
	}
	w->exports = true;
	c.node = n->id;
	c.incarnation = n->incarnation;
	STRCPY(c.pool, v->pool);
	STRCPY(c.name, v->name);
	STRCPY(c.reason, SAY("for repository ", r->name));
	STRCPY(w->exported.pool, v->pool);
	STRCPY(w->exported.name, v->name);
	service_propose(w->s, &c);
	w->store_at = service_in(w->s, PAUSE_US);
}

/* A seed that running guests read cannot be exported; their backups hold it. */
static void export_next(struct watch *w, const struct repository *r)
{
	const struct model *m = service_model(w->s);
	const json_t *volume;
	size_t i;

	json_array_foreach(w->missing, i, volume) {
		const char *pool = jsonr_str(volume, "pool"), *name = jsonr_str(volume, "name");
		const struct volume *v = model_volume(m, pool, name);

		if (!v || volume_is_busy(v) || model_volume_access(m, pool, name) ||
		    json_object_get(w->given_up, jsonr_str(volume, "image")))
			continue;
		begin_export(w, r, volume, v);
		return;
	}
}

/* False while the export runs. */
static bool end_export(struct watch *w)
{
	const struct volume *v =
		model_volume(service_model(w->s), w->exported.pool, w->exported.name);

	if (v && volume_is_busy(v))
		return false;
	w->exports = false;
	if (v && !v->reason[0])
		w->digest[0] = '\0';
	return true;
}

/* The configuration is written, but the ledger has not heard of it. */
static void repeat_report(struct watch *w)
{
	w->store_at = service_in(w->s, PAUSE_US);
	report(w, true, "");
}

void store_follow(struct watch *w, const struct repository *r)
{
	struct service *s = w->s;
	const struct node *writer = repository_worker(service_model(s), r, 0);

	if (r->read_only || !writer || writer->id != s->status.node) {
		w->digest[0] = '\0';
		return;
	}
	if (w->stores || !service_is_time(s, w->store_at) || (w->exports && !end_export(w)))
		return;
	if (w->given_up && service_is_time(s, w->forgive_at))
		json_decref(TAKE_PTR(w->given_up));
	update_digest(s);
	if (s->configured_index != service_model(s)->index ||
	    !strcmp(r->stored.digest, s->configured))
		return;
	if (strcmp(w->digest, s->configured) != 0)
		store(w, r);
	else if (json_array_size(w->missing))
		export_next(w, r);
	else
		repeat_report(w);
}
