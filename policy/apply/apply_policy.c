/* SPDX-License-Identifier: Apache-2.0
 * People give the cluster a policy. */
#include "apply_priv.h"

#include "policy/policy.h"
#include "policy/reserve.h"

#include <stdlib.h>
#include <string.h>

/* The first error says enough here: whoever sends a policy has checked it before. */
static int refuse(const struct problems *problems, struct err *ret_err)
{
	const struct problem *p = problems_error(problems);

	return p ? err_set(ret_err, -EINVAL, "policy: line %u: %s", p->spot.line, p->text) : err_set(ret_err, -EINVAL, "policy: it has errors");
}

static int check(const struct model *m, const struct command *c, struct err *ret_err)
{
	struct problems problems = { .level4_words = m->level < 5 };
	struct rules *rules = NULL;
	int rc;

	if (strlen(c->policy) > MODEL_POLICY_MAX)
		return err_set(ret_err, -E2BIG, "policy: longer than %d bytes", MODEL_POLICY_MAX);
	rc = rules_parse(c->policy, strlen(c->policy), &problems, &rules);
	if (rc == 0 && !c->ok)
		rc = policy_judge(m, rules, &problems);
	if (rc < 0)
		rc = rc == -ENOSPC ? reserve_refuse(&problems, "policy", "takes it", ret_err) : refuse(&problems, ret_err);
	problems_free(&problems);
	rules_free(rules);
	return rc;
}

int apply_policy_set(struct model *m, const struct command *c, struct err *ret_err)
{
	struct policy_version *v;
	int rc;

	if (!c->policy)
		return err_set(ret_err, -EINVAL, "policy: there is no text");
	rc = check(m, c, ret_err);
	if (rc < 0)
		return rc;
	/* A job that applies one file again and again must not push the earlier versions out. */
	if (m->level >= 9 && m->policies.n && !strcmp(m->policies.v[m->policies.n - 1].text, c->policy))
		return 0;
	if (m->policies.n == MODEL_POLICIES_MAX) {
		free(m->policies.v[0].text);
		vec_remove(&m->policies, 0);
	}
	v = vec_add(&m->policies);
	v->index = m->index;
	v->time_us = m->time_us;
	v->text = mem_strdup(c->policy);
	STRCPY(v->by, c->reason);
	event_add(m, m->cluster, apply_wanted(m, c, NOTICE(CLUSTER_RULES_SET, FLAG_IF(c->ok))));
	return model_take_rules(m);
}
