/* SPDX-License-Identifier: Apache-2.0
 * Tells the ledger how the last look at a directory pool has ended on this node. */
#include "trouble.h"

#include "exec_priv.h"

#include "policy/sites.h"

static const struct {
	int code;
	enum pool_trouble trouble;
} troubles[] = {
	{ 0, POOL_SOUND },          { -EREMCHG, POOL_SOUND }, { -ETIMEDOUT, POOL_SILENT },
	{ -EROFS, POOL_READ_ONLY }, { -EACCES, POOL_DENIED }, { -ESTALE, POOL_STALE },
	{ -EPERM, POOL_EXPOSED },
};

static enum pool_trouble trouble_of(int code)
{
	for (size_t i = 0; i < ARRAY_SIZE(troubles); i++)
		if (troubles[i].code == code)
			return troubles[i].trouble;
	return POOL_FAILING;
}

void trouble_report(const struct exec *x, const char *pool, const struct err *err)
{
	const struct model *m = x->conf.model;
	const struct pool *p = model_pool(m, pool);
	const struct pool_sight *known = p ? sites_sight(p, x->node) : NULL;
	struct command c = { .kind = CMD_POOL_TROUBLE,
			     .node = x->node,
			     .size = trouble_of(err->code) };

	if (!known || m->level < SITES_TROUBLE_LEVEL || strcmp(p->backend, "dir") != 0)
		return;
	if (err->code == -EREMCHG)
		exec_note(x, pool, NOTICE(POOL_REMOUNTED, model_node_name(m, x->node)));
	if (known->trouble == trouble_of(err->code))
		return;
	if (c.size != POOL_SOUND)
		exec_log(x, 4, "pool %s: %s", pool, err->text);
	STRCPY(c.name, pool);
	x->conf.events->report(x->conf.ctx, &c);
}
