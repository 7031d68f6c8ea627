/* SPDX-License-Identifier: Apache-2.0
 * Each pool's place gets a mark when this node opens it, so that the same place is known again under another name (place.h).
 * The node tells the ledger which site it has found there (policy/sites.h). */
#include "exec/place.h"
#include "exec_priv.h"

#include "policy/sites.h"

#include <stdlib.h>
#include <string.h>

#define AGAIN_US  (30 * US_PER_S)
#define MISSED_US (5 * US_PER_S) /* guests may be waiting for a place that is not there */

/* Of one pool. */
struct marking {
	struct exec *x;
	char pool[MODEL_NAME_MAX];
	uint64_t revision; /* of the pool whose place is known, or cannot be; 0: not yet */
	char identity[STORAGE_IDENTITY_MAX]; /* that it has then; "": none */
	uint64_t reported; /* the revision of the pool whose identity the ledger was told */
	bool busy;
	bool answered;   /* a look has ended, in this life of the agent */
	bool bare;       /* the last one found what may be a bare mount point */
	bool unreported; /* the ledger has not heard of the last look */
	bool mounted;    /* a folder: another one can be mounted there at any time */
	uint32_t site;
	uint64_t tried;                     /* the revision that was asked about last */
	struct mono next;                   /* the same one not before */
	char ours[STORAGE_IDENTITY_MAX];    /* the mark that the last look may write */
	char instead[STORAGE_IDENTITY_MAX]; /* what is left there, and may be replaced */
	char told[STORAGE_IDENTITY_MAX];    /* what was found there and complained about */
};

static void begin(struct marking *m, const struct pool *p);

/* For who comes after us: a volume group may get another name, and the cluster another id. One node is enough, since all see the same place. */
static void tell_ledger(struct marking *m, const struct pool *p)
{
	struct command c = { .kind = CMD_POOL_KNOWN };

	if (!strcmp(p->identity, m->identity) || !m->identity[0] || m->reported == p->revision ||
	    m->x->conf.model->level < 5 || !space_is_ours(m->x, NULL))
		return;
	m->reported = p->revision;
	STRCPY(c.name, p->name);
	STRCPY(c.text, m->identity);
	m->x->conf.events->report(m->x->conf.ctx, &c);
}

/* Somebody else's mark stays. Once a person has removed it the folder gets ours. */
static void complain(struct marking *m, const struct pool *p, const struct storage_mark *found)
{
	const struct exec *x = m->x;
	const char *node = model_node_name(x->conf.model, x->node);

	/* A new cluster refuses this report until it has its first level. */
	if (!strcmp(m->told, found->identity) || x->conf.model->level < 4)
		return;
	STRCPY(m->told, found->identity);
	exec_note(x, p->name,
		  found->where[0] ? NOTICE(POOL_FOREIGN_DIRECTORY, node, found->where)
				  : NOTICE(POOL_FOREIGN_VOLUME_GROUP, node, p->path));
}

/* A server may get more disks; another volume group of the same name is another one. */
static bool may_change(const struct pool *p)
{
	return !p->identity[0] || !strcmp(p->backend, "iscsi");
}

static void judge(struct marking *m, const struct pool *p, const struct storage_mark *found)
{
	const struct model *model = m->x->conf.model;
	char ours[STORAGE_IDENTITY_MAX];
	struct id cluster;

	if (!m->x->conf.events->cluster(m->x->conf.ctx, &cluster))
		return;
	place_identity(&cluster, p, ours);
	if (!strcmp(found->identity, ours) || (!found->where[0] && may_change(p))) {
		m->revision = p->revision;
		m->told[0] = '\0';
		STRCPY(m->identity, found->identity);
		tell_ledger(m, p);
	} else if (found->where[0] && place_is_left(model, &cluster, p, found->identity)) {
		STRCPY(m->instead, found->identity);
		begin(m, p);
	} else {
		complain(m, p, found);
	}
}

static void tell_site(struct marking *m, const struct pool *p)
{
	struct command c = { .kind = CMD_POOL_SEEN, .node = m->x->node, .size = m->site };
	const struct pool_sight *known = sites_sight(p, c.node);

	if (!m->unreported || m->tried != p->revision || m->x->conf.model->level < 5)
		return;
	m->unreported = false;
	STRCPY(c.name, p->name);
	if (!known || known->site != m->site)
		m->x->conf.events->report(m->x->conf.ctx, &c);
}

/* @found NULL: the place is not there. */
static void take_site(struct marking *m, const struct pool *p, const struct storage_mark *found)
{
	m->unreported = true;
	m->site = found ? found->site : 0;
	m->mounted = !found || found->where[0];
	if (!found)
		m->next = mono_add(env_now(&m->x->conf.env), MISSED_US);
	tell_site(m, p);
}

static struct notice bare(const struct exec *x, const struct pool *p)
{
	return NOTICE(POOL_UNMOUNTED, model_node_name(x->conf.model, x->node), p->path, p->name);
}

static void marked(void *ctx, const struct err *err, const struct storage_mark *marks, size_t n)
{
	struct marking *m = ctx;
	const struct pool *p = model_pool(m->x->conf.model, m->pool);

	m->busy = false;
	m->answered = true;
	m->instead[0] = '\0';
	if (p && err->code == -ENOMEDIUM && !m->bare)
		exec_note(m->x, p->name, bare(m->x, p));
	if (!err->code || err->code == -ENOMEDIUM)
		m->bare = err->code != 0;
	if (p && (err->code == -ENODEV || err->code == -ENOMEDIUM || (n && marks[0].site)))
		take_site(m, p, n ? &marks[0] : NULL);
	if (!err->code && p && n)
		judge(m, p, &marks[0]);
	else if (!err->code && p)
		m->revision = p->revision; /* its disks say nothing of themselves */
}

/* A person who removes a foreign mark, as told, wants ours there. Below level 9 only @bare remembers a lost pool. */
static const char *instead_of(const struct marking *m, const struct pool *p)
{
	const struct model *model = m->x->conf.model;
	const struct node *me = model_node(model, m->x->node);

	if (m->instead[0])
		return m->instead;
	if (m->told[0] || !me)
		return NULL;
	return m->bare || place_expects_mark(model, p, me) ? STORAGE_IF_USED : NULL;
}

static void begin(struct marking *m, const struct pool *p)
{
	const struct exec *x = m->x;
	struct id cluster;
	int r;

	if (!x->conf.events->cluster(x->conf.ctx, &cluster))
		return;
	place_identity(&cluster, p, m->ours);
	if (m->tried != p->revision) {
		m->told[0] = '\0';
		m->bare = false;
	}
	m->tried = p->revision;
	m->unreported = false;
	m->next = mono_add(env_now(&x->conf.env), AGAIN_US);
	r = storage_identify(x->conf.storage, p->name, m->ours, instead_of(m, p), marked, m, NULL);
	m->busy = r == 0;
	if (r != -ENOTSUP)
		return;
	m->revision = p->revision;
	m->identity[0] = '\0';
}

static struct marking *marking_of(struct exec *x, const char *pool)
{
	struct marking *m = map_get(x->markings, pool);

	if (!m) {
		m = mem_new(struct marking);
		m->x = x;
		STRCPY(m->pool, pool);
		map_put(x->markings, pool, m);
	}
	return m;
}

void marks_forget_pool(struct exec *x, const char *pool)
{
	const struct marking *m = map_get(x->markings, pool);

	if (m && m->ours[0])
		storage_unmark(x->conf.storage, pool, m->ours);
}

bool marks_are_awaited(struct exec *x, const char *pool)
{
	const struct pool *p = model_pool(x->conf.model, pool);
	const struct marking *m;

	if (!p || strcmp(p->backend, "dir") != 0)
		return false;
	marks_follow(x);
	m = map_get(x->markings, pool);
	return m && m->busy && !m->answered;
}

bool marks_forbid(const struct exec *x, const char *pool, struct err *ret_err)
{
	const struct marking *m = map_get(x->markings, pool);
	const struct pool *p = model_pool(x->conf.model, pool);

	if (m && m->bare && p && m->tried == p->revision) {
		err_set(ret_err, -ENODEV, "%s", notice_sentence(bare(x, p)).text);
		return true;
	}
	if (!m || !m->told[0])
		return false;
	err_set(ret_err, -EBUSY,
		"pool %s: its place is also another pool's, or another cluster's, so nothing is "
		"changed there: see 'domus events'",
		pool);
	return true;
}

static bool is_due(const struct marking *m, const struct pool *p)
{
	if (m->busy || (m->revision == p->revision && !m->mounted))
		return false;
	return m->tried != p->revision || mono_diff_us(env_now(&m->x->conf.env), m->next) >= 0;
}

void marks_follow(struct exec *x)
{
	const struct node *me = model_node(x->conf.model, x->node);
	struct map_iter it = { 0 };
	const struct pool *p;

	if (!x->conf.events->cluster || !me || me->arbiter || !exec_may_run(x))
		return;
	while ((p = map_next(x->conf.model->pools, &it))) {
		struct marking *m = marking_of(x, p->name);

		tell_site(m, p);
		if (m->revision == p->revision)
			tell_ledger(m, p);
		if (is_due(m, p))
			begin(m, p);
	}
}
