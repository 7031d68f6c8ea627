/* SPDX-License-Identifier: Apache-2.0
 * Methods about the ledger itself: what it is like, and its whole state out and in, in parts. */
#include "api_priv.h"

#include "base/mem.h"
#include "policy/notice.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

static void voter_json(struct api *api, const struct engine_status *s, const struct ledger_details *d, size_t i, struct jsonw *j)
{
	const struct ledger_voter *v = &engine_voters(api->engine)->v[i];

	jsonw_object(j);
	jsonw_kv_u64(j, "acked", d->voters[i].acked);
	jsonw_kv_bool(j, "here", d->voters[i].here);
	jsonw_kv_bool(j, "leader", s->ledger.leader == v->node);
	jsonw_kv_str(j, "name", v->name);
	jsonw_kv_u64(j, "node", v->node);
	jsonw_kv_bool(j, "regressed", d->voters[i].regressed);
	jsonw_kv_bool(j, "silent", d->voters[i].silent);
	api_id_json(j, "store", &v->store);
	jsonw_kv_u64(j, "votes", v->votes);
	jsonw_object_end(j);
}

static void writes_json(const struct engine_disk *d, struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_u64(j, "count", d->n);
	jsonw_kv_i64(j, "max_us", d->max_us);
	jsonw_kv_i64(j, "p50_us", d->p50_us);
	jsonw_kv_i64(j, "p99_us", d->p99_us);
	jsonw_object_end(j);
}

static void log_json(const struct engine_status *s, const struct ledger_details *d, struct jsonw *j)
{
	jsonw_key(j, "log");
	jsonw_object(j);
	jsonw_kv_u64(j, "bytes", d->bytes);
	jsonw_kv_u64(j, "durable", d->durable);
	jsonw_kv_u64(j, "entries", d->entries);
	jsonw_kv_u64(j, "first", d->first);
	jsonw_kv_u64(j, "last", s->ledger.last);
	jsonw_object_end(j);
	jsonw_kv_str(j, "node", s->node_name);
	jsonw_kv_bool(j, "open", s->ledger.open);
	jsonw_kv_u64(j, "promised", d->promised);
	jsonw_kv_str(j, "role", ledger_role_text(s->ledger.role));
	jsonw_key(j, "snapshot");
	jsonw_object(j);
	jsonw_kv_u64(j, "bytes", d->snapshot_bytes);
	jsonw_kv_u64(j, "index", s->ledger.snapshot);
	jsonw_kv_u64(j, "term", d->snapshot_term);
	jsonw_object_end(j);
}

void api_ledger_status(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct ledger_details details = { 0 };
	struct engine_disk disk;
	struct engine_status s;
	char digest[65];
	struct jsonw *j = call_result(call);

	engine_status(api->engine, &s);
	engine_disk(api->engine, &disk);
	engine_ledger_details(api->engine, &details);
	jsonw_object(j);
	jsonw_key(j, "alarms");
	api_alarms_json(api, j);
	jsonw_kv_u64(j, "applied", s.ledger.applied);
	api_id_json(j, "cluster_id", &s.ledger.cluster);
	jsonw_kv_u64(j, "committed", s.ledger.committed);
	jsonw_kv_u64(j, "database_bytes", disk.bytes);
	jsonw_kv_str(j, "digest", engine_digest(api->engine, digest));
	log_json(&s, &details, j);
	jsonw_kv_bool(j, "pair", engine_voters(api->engine)->pair);
	api_id_json(j, "store", &s.ledger.store);
	jsonw_kv_u64(j, "term", s.ledger.term);
	jsonw_key(j, "voters");
	jsonw_array(j);
	for (size_t i = 0; i < engine_voters(api->engine)->n; i++)
		voter_json(api, &s, &details, i, j);
	jsonw_array_end(j);
	jsonw_kv_str(j, "why_not", s.why_not);
	jsonw_key(j, "writes");
	writes_json(&disk, j);
	jsonw_object_end(j);
	call_answer(call);
}

/* ---- out ---- */

/* One at a time, since it is large: it ends with its client, or when that begins anew. */
static bool claim(struct transfer *t, struct call *call)
{
	if (t->client && t->client != call->client) {
		call_fail(call, REPLY_BUSY, "another one is under way: try again in a while");
		return false;
	}
	t->client = call->client;
	return true;
}

static void transfer_clear(struct transfer *t)
{
	engine_export_free(&t->export);
	buf_free(&t->import);
	*t = (struct transfer){ 0 };
}

void api_ledger_gone(struct api *api, const struct ipc_client *client)
{
	if (!client || api->out.client == client)
		transfer_clear(&api->out);
	if (!client || api->in.client == client)
		transfer_clear(&api->in);
}

static void export_json(struct api *api, const struct engine_export *x, struct jsonw *j)
{
	struct engine_status s;

	engine_status(api->engine, &s);
	jsonw_object(j);
	jsonw_kv_str(j, "cluster", engine_model(api->engine)->cluster);
	api_id_json(j, "cluster_id", &x->cluster);
	jsonw_kv_bool(j, "current", s.current);
	jsonw_kv_str(j, "digest", x->digest);
	jsonw_kv_u64(j, "index", x->index);
	jsonw_kv_str(j, "node", s.node_name);
	jsonw_kv_u64(j, "part_bytes", PROTO_EXPORT_PART);
	jsonw_kv_u64(j, "snapshot_bytes", x->state.len);
	jsonw_kv_u64(j, "state_bytes", x->json.len);
	jsonw_kv_u64(j, "term", x->term);
	jsonw_object_end(j);
}

void api_ledger_export(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct err err = { 0 };

	if (!claim(&api->out, call))
		return;
	engine_export_free(&api->out.export);
	if (engine_export(api->engine, &api->out.export, &err) < 0) {
		transfer_clear(&api->out);
		call_fail(call, REPLY_REFUSED, "%s", err.text);
		return;
	}
	engine_note(api->engine, NOTICE(CLUSTER_EXPORTED, NUM(api->out.export.index)),
		    call->peer.user);
	export_json(api, &api->out.export, call_result(call));
	call_answer(call);
}

void api_ledger_export_part(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct engine_export *x = &api->out.export;
	const struct buf *from = call->params.state ? &x->json : &x->state;
	_cleanup_(buf_free) struct buf hex = { 0 };
	size_t left;
	struct jsonw *j;

	if (api->out.client != call->client || call->params.at > from->len) {
		call_fail(call, REPLY_REFUSED, "no export of this connection has so much");
		return;
	}
	left = from->len - call->params.at;
	buf_hex(&hex, from->data + call->params.at, left < PROTO_EXPORT_PART ? left : PROTO_EXPORT_PART);
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_str(j, "data", buf_cstr(&hex));
	jsonw_object_end(j);
	call_answer(call);
}

/* ---- in ---- */

static int digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* -EBADMSG when it is no hex text of whole bytes; something may have been added then. */
static int add_hex(struct buf *b, const char *text)
{
	for (; *text; text += 2) {
		int high = digit(text[0]), low = high < 0 ? -1 : digit(text[1]);

		if (low < 0)
			return -EBADMSG;
		buf_char(b, (char)(high << 4 | low));
	}
	return 0;
}

void api_ledger_import_part(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const char *text = json_string_value(call->params.data);
	struct jsonw *j;

	if (!claim(&api->in, call))
		return;
	if (call->params.at == 0)
		buf_free(&api->in.import);
	if (call->params.at != api->in.import.len || !text ||
	    api->in.import.len + strlen(text) / 2 > SNAPSHOT_BYTES_MAX || add_hex(&api->in.import, text) < 0) {
		transfer_clear(&api->in);
		call_fail(call, REPLY_BAD_REQUEST, "parts must be hex digits, come in order, and end before %d MiB",
			  SNAPSHOT_BYTES_MAX / 1024 / 1024);
		return;
	}
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_u64(j, "bytes", api->in.import.len);
	jsonw_object_end(j);
	call_answer(call);
}

static void import_json(const struct engine_import *i, struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_str(j, "cluster", i->cluster);
	jsonw_kv_str(j, "digest", i->digest);
	jsonw_kv_u64(j, "guests", i->guests);
	jsonw_kv_u64(j, "guests_away", i->guests_away);
	jsonw_kv_u64(j, "guests_here", i->guests_here);
	jsonw_kv_u64(j, "index", i->index);
	jsonw_kv_u64(j, "nodes", i->nodes);
	jsonw_kv_u64(j, "pools", i->pools);
	jsonw_kv_u64(j, "term", i->term);
	jsonw_kv_u64(j, "volumes", i->volumes);
	jsonw_object_end(j);
}

/*
 * The digest is that of the state that people can read in the file: what is taken in is what they
 * have seen. It is looked at before anything is done.
 */
static int import(struct api *api, const struct call *call, struct engine_import *ret, struct err *ret_err)
{
	const struct buf *b = &api->in.import;
	int rc = engine_import(api->engine, b->data, b->len, true, call->peer.user, ret, ret_err);

	if (rc == 0 && strcmp(ret->digest, call->params.digest) != 0)
		rc = err_set(ret_err, -EBADMSG, "its two forms of the state differ");
	if (rc == 0 && !call->params.dry_run)
		rc = engine_import(api->engine, b->data, b->len, false, call->peer.user, ret, ret_err);
	return rc;
}

void api_ledger_import(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_import summary = { 0 };
	struct err err = { 0 };
	int rc;

	if (api->in.client != call->client) {
		call_fail(call, REPLY_REFUSED, "nothing was sent on this connection");
		return;
	}
	rc = import(api, call, &summary, &err);
	if (rc < 0 || !call->params.dry_run)
		transfer_clear(&api->in);
	if (rc == -EBADMSG || rc == -EPROTO) {
		call_fail(call, REPLY_REFUSED, "%s", err.text);
		return;
	}
	if (rc < 0 || !call->params.dry_run) {
		api_member_wait(api, call, rc, &err);
		return;
	}
	import_json(&summary, call_result(call));
	call_answer(call);
}

/* Splits @text at its commas, in place. Returns how many, or -E2BIG. */
static int split(char *text, const char **ret, size_t max)
{
	char *rest = NULL;
	size_t n = 0;

	for (char *name = strtok_r(text, ",", &rest); name; name = strtok_r(NULL, ",", &rest)) {
		if (n == max)
			return -E2BIG;
		ret[n++] = name;
	}
	return (int)n;
}

void api_ledger_force(void *ctx, struct call *call)
{
	const char *names[LEDGER_VOTERS_MAX];
	struct api *api = ctx;
	struct err err = { 0 };
	int n = split(call->params.verified_off, names, ARRAY_SIZE(names));

	if (n <= 0) {
		call_fail(call, REPLY_BAD_REQUEST, "verified_off: up to %d names, by commas", LEDGER_VOTERS_MAX);
		return;
	}
	api_member_wait(api, call, engine_ledger_force(api->engine, names, (size_t)n, &err), &err);
}
