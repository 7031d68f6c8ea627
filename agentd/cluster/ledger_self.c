/* SPDX-License-Identifier: Apache-2.0
 * What this agent keeps about itself: its clock, its commands' numbers, its wish to join. */
#include "ledger_priv.h"

int64_t ledger_wall_us(const struct ledger *l, struct mono now)
{
	return l->self.wall.us > 0 ? l->self.wall.us + mono_diff_us(now, l->self.wall_at) : 0;
}

void self_set_wall(struct ledger *l, struct mono now, struct wall wall)
{
	l->self.wall = wall;
	l->self.wall_at = now;
}

struct command_id self_take_id(struct ledger *l)
{
	return (struct command_id){ .node = l->conf.node,
				    .incarnation = l->conf.incarnation,
				    .nonce = l->conf.first_nonce + ++l->self.ids_taken };
}

void self_join(struct ledger *l, bool arbiter)
{
	l->self.joining = true;
	l->self.rejoins = false;
	l->self.join_arbiter = arbiter;
}

void self_rejoin(struct ledger *l)
{
	l->self.joining = l->self.rejoins = true;
}

void self_resume_join(struct ledger *l)
{
	l->self.joining = true;
}

void self_end_join(struct ledger *l)
{
	l->self.joining = l->self.rejoins = false;
}
