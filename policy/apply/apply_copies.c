/* SPDX-License-Identifier: Apache-2.0
 * The life of replicated volumes in the model (policy/copies.h). */
#include "apply_priv.h"

#include "policy/copies.h"

#include <string.h>

int copies_check_pool(const struct model *m, const struct command *c, struct err *ret_err)
{
	const struct node *first = model_node(m, c->node), *second = model_node(m, c->executor);

	if (m->level < 6 || strcmp(c->detail, COPIES_BACKEND))
		return 0;
	if (first && second && first != second && !first->arbiter && !second->arbiter &&
	    c->params.n == 1)
		return 0;
	return err_set(
		ret_err, -EINVAL,
		"pool %s: its copies need two different nodes of this cluster, and no arbiter",
		c->name);
}

void copies_define_pool(struct pool *p, const struct command *c)
{
	if (strcmp(p->backend, COPIES_BACKEND) || !c->params.n)
		return;
	p->holders.first = c->node;
	p->holders.second = c->executor;
	STRCPY(p->holders.secret, c->params.v[0].value);
}

int copies_refuse(const struct model *m, const char *pool, const char *what, struct err *ret_err)
{
	const struct pool *p = model_pool(m, pool);

	if (!p || !p->holders.first)
		return 0;
	return err_set(ret_err, -EINVAL, "pool %s: a replicated volume cannot be %s", pool, what);
}

int copies_check_forget(const struct model *m, const struct volume *v, struct err *ret_err)
{
	const struct pool *p = copies_pool(m, v);

	if (!p || (!model_node(m, p->holders.first) && !model_node(m, p->holders.second)))
		return 0;
	return copies_refuse(m, v->pool, "forgotten while a node holds a copy: delete it", ret_err);
}

/* 0: all are taken. */
static uint32_t free_port(const struct model *m)
{
	bool taken[COPIES_MAX] = { false };
	struct map_iter it = { 0 };
	const struct volume *v;

	while ((v = map_next(m->volumes, &it)))
		if (v->copies.port - COPIES_FIRST_PORT < COPIES_MAX)
			taken[v->copies.port - COPIES_FIRST_PORT] = true;
	for (uint32_t i = 0; i < COPIES_MAX; i++)
		if (!taken[i])
			return COPIES_FIRST_PORT + i;
	return 0;
}

static const char *unfit(const struct pool *p, const struct volume *v, uint32_t node)
{
	if (v->format[0] || (v->sparse && !v->task))
		return "sparse, thin or qcow2: its format is raw";
	if (v->shared && !v->medium)
		return "shared by guests";
	if (v->task && v->task->from[0] && !v->task->from_pool[0])
		return "cloned within its pool: clone it by way of another pool";
	return copies_peer(p, node) ? NULL : "imported here: ask one of the pool's two nodes";
}

int copies_begin(struct model *m, struct volume *v, uint32_t node, struct err *ret_err)
{
	const struct pool *p = copies_pool(m, v);

	if (!p)
		return 0;
	if (unfit(p, v, node))
		return copies_refuse(m, v->pool, unfit(p, v, node), ret_err);
	if (!v->copies.port) {
		v->copies.port = free_port(m);
		if (!v->copies.port)
			return copies_refuse(
				m, v->pool,
				SAY("made: the cluster has ", NUM(COPIES_MAX), " already"),
				ret_err);
		v->copies.made = m->index;
	}
	v->sparse = false;
	v->shared = 0; /* rule R2 needs one owner, also of an ISO */
	v->copies.stale = copies_peer(p, node);
	v->copies.turn = m->index;
	return 0;
}

/* A label becomes part of a logical volume's name. */
static bool is_label(const struct volume *v, const char *text)
{
	return strlen(text) < sizeof(v->copies.label) && !text[strspn(text, "0123456789abcdef.")];
}

int copies_adopt(struct model *m, struct volume *v, const struct command *c, struct err *ret_err)
{
	if (!copies_pool(m, v))
		return 0;
	if (!is_label(v, c->detail))
		return copies_refuse(m, v->pool, "adopted from a logical volume of that name",
				     ret_err);
	v->copies.adopted_on = c->node;
	STRCPY(v->copies.label, c->detail);
	return copies_begin(m, v, c->node, ret_err);
}

bool copies_delete_one(const struct model *m, struct volume *v, uint32_t node)
{
	const struct pool *p = copies_pool(m, v);

	if (!p || v->unmade || v->copies.deleted || !model_node(m, copies_peer(p, node)))
		return false;
	v->copies.deleted = node;
	return true;
}

static void set_stale(struct model *m, struct volume *v, uint32_t node)
{
	if (v->copies.stale != node)
		event_add(m, v->name,
			  NOTICE_OF(node ? EVENT_VOLUME_COPY_STALE : EVENT_VOLUME_COPY_GOOD,
				    v->pool, v->name, model_node_name(m, node ?: v->copies.stale)));
	if (node && v->copies.stale != node)
		alert_raise(m, ALERT_COPY_STALE, v->name,
			    SAY("the copy of ", v->pool, "/", v->name, " on ",
				model_node_name(m, node), " is stale"));
	v->copies.stale = node;
	v->copies.turn = v->revision = m->index;
}

int apply_copy_stale(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct guest *g = model_volume_user(m, c->pool, c->name);
	struct command cancel = { .kind = CMD_MOVE_CANCEL };
	int rc = copies_check_report(m, c, ret_err);

	if (rc == 0 && g && guest_coming_to(g) == c->node && g->move.phase != MOVE_CANCELLING) {
		STRCPY(cancel.name, g->name);
		STRCPY(cancel.reason, notice_store(m->level, NOTICE(CAUSE_TARGET_COPY_STALE)).text);
		rc = apply_move_cancel(m, &cancel, ret_err);
	}
	if (rc == 0)
		set_stale(m, model_volume(m, c->pool, c->name), c->node);
	return rc;
}

int apply_copy_good(struct model *m, const struct command *c, struct err *ret_err)
{
	int rc = copies_check_report(m, c, ret_err);

	if (rc == 0)
		set_stale(m, model_volume(m, c->pool, c->name), 0);
	return rc;
}
