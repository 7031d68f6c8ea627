/* SPDX-License-Identifier: Apache-2.0
 * How the checks name guests and nodes, and tell what is wrong. */
#include "policy/lang/check.h"

const char *guest_name(const struct check *c, size_t i)
{
	return c->guests.all->v[i].name;
}

const char *node_name(const struct check *c, size_t i)
{
	return c->nodes.all->v[i].name;
}

static void tell(struct check *c, enum severity severity, const struct rule *r,
		 const struct rule *other, const char *text, const char *hint)
{
	problem_add(c->out, severity, (struct spot){ r->line, 0 }, other ? other->line : 0, text,
		    hint);
}

void check_error(struct check *c, const struct rule *r, const struct rule *other, const char *text,
		 const char *hint)
{
	tell(c, SEVERITY_ERROR, r, other, text, hint);
}

void check_warning(struct check *c, const struct rule *r, const struct rule *other,
		   const char *text, const char *hint)
{
	tell(c, SEVERITY_WARNING, r, other, text, hint);
}
