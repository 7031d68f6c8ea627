/* SPDX-License-Identifier: Apache-2.0
 * The whole state out to a file, and in from one: the birth of a cluster after a disaster. */
#include "engine/engine_priv.h"

#include "policy/apply.h"
#include "policy/notice.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <string.h>

static void digest_of(const struct buf *json, char ret[static 65])
{
	unsigned char sum[EVP_MAX_MD_SIZE];
	unsigned int n = 0;
	struct buf hex = { 0 };

	if (EVP_Digest(buf_cstr(json), json->len, sum, &n, EVP_sha256(), NULL) != 1)
		n = 0;
	buf_hex(&hex, sum, n);
	mem_strcpy(ret, 65, buf_cstr(&hex));
	buf_free(&hex);
}

int engine_export(struct engine *e, struct engine_export *ret, struct err *ret_err)
{
	const struct model *m = state_model(e->state);
	struct ledger_status s = { 0 };

	if (e->ledger)
		ledger_status(e->ledger, env_now(&e->parts.env), &s);
	if (e->unfit.code || id_is_none(&s.cluster) || m->index == 0)
		return err_set(ret_err, -ENODEV, "%s", e->unfit.code ? e->unfit.text : "this node knows of no cluster");
	*ret = (struct engine_export){ .index = m->index, .term = m->term, .cluster = s.cluster };
	state_json(e->state, &ret->json);
	state_out(e->state, &ret->state);
	digest_of(&ret->json, ret->digest);
	return 0;
}

void engine_export_free(struct engine_export *x)
{
	buf_free(&x->json);
	buf_free(&x->state);
}

void engine_note(struct engine *e, struct notice what, const char *who)
{
	struct command c = { .kind = CMD_NOTE };
	struct err err = { 0 };

	if (!e->ledger || !state_model(e->state)->cluster[0])
		return;
	STRCPY(c.name, state_model(e->state)->cluster);
	STRCPY(c.text, notice_store(state_model(e->state)->level, what).text);
	command_sign(&c, state_model(e->state)->level, who, e->node, e->node_name);
	if (!engine_propose(e, &c, &err).node)
		engine_log(e, 4, "%s: no event of it: %s", notice_sentence(what).text, err.text);
}

/* What another machine's node was is none of this one's: the proof of its end would be a lie. */
static int check_self(const struct engine *e, const struct model *m, struct err *ret_err)
{
	const struct node *by_id = model_node(m, e->node), *by_name = model_node_named(m, e->node_name);

	if (by_id && strcmp(by_id->name, e->node_name) != 0)
		return err_set(ret_err, -EINVAL, "node %u is %s in it, but is %s here: import it on a node that has kept its id and its name",
			       e->node, by_id->name, e->node_name);
	if (by_name && by_name->id != e->node)
		return err_set(ret_err, -EINVAL, "%s is node %u in it, but is node %u here: import it on a node that has kept its id and its name",
			       e->node_name, by_name->id, e->node);
	return 0;
}

static void summarize(const struct engine *e, struct state *s, struct engine_import *ret)
{
	const struct model *m = state_model(s);
	struct buf json = { 0 };
	struct map_iter it = { 0 };
	const struct guest *g;

	*ret = (struct engine_import){ .index = m->index, .term = m->term,
				       .nodes = map_count(m->nodes), .guests = map_count(m->guests),
				       .volumes = map_count(m->volumes), .pools = map_count(m->pools) };
	STRCPY(ret->cluster, m->cluster);
	while ((g = map_next(m->guests, &it))) {
		ret->guests_here += g->owner.node == e->node;
		ret->guests_away += g->owner.node && g->owner.node != e->node;
	}
	state_json(s, &json);
	digest_of(&json, ret->digest);
	buf_free(&json);
}

static int birth(struct engine *e, const struct engine_import *i, const void *data, size_t len, struct err *ret_err)
{
	struct ledger_origin origin = { .index = i->index, .term = i->term, .state = data, .len = len };
	ledger_effects out = { 0 };
	int rc = ledger_import(e->ledger, id_random(&e->parts.env), &origin, env_wall(&e->parts.env), &out, ret_err);

	engine_run(e, &out);
	return rc;
}

int engine_import(struct engine *e, const void *data, size_t len, bool dry_run, const char *who, struct engine_import *ret,
		  struct err *ret_err)
{
	_cleanup_(buf_free) struct buf state = { 0 };
	struct state *s;
	int rc;

	if (e->unfit.code || !e->ledger)
		return err_set(ret_err, -EAGAIN, "%s", e->unfit.code ? e->unfit.text : "corosync does not answer on this node: start it first");
	rc = ledger_may_init(e->ledger, ret_err);
	if (rc < 0 || (rc = state_in(data, len, &s, ret_err)) < 0)
		return rc;
	summarize(e, s, ret);
	rc = check_self(e, state_model(s), ret_err);
	model_imported(state_model(s));
	state_out(s, &state);
	state_free(s);
	if (rc < 0 || dry_run || (rc = birth(e, ret, state.data, state.len, ret_err)) < 0)
		return rc;
	engine_note(e, NOTICE(CLUSTER_IMPORTED, NUM(ret->index), NUM(ret->term)), who);
	return 0;
}
