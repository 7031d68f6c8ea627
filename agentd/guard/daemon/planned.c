/* SPDX-License-Identifier: Apache-2.0
 * Asks for a longer watchdog time, and says when it is in force. */
#include "planned.h"

#include "base/mono.h"
#include "file.h"
#include "guard/link.h"

#include <unistd.h>

#define PATH(p) FMT("%s/" PLANNED_FILE, (p)->run_dir)

static void look_for_update(struct planned *p)
{
	bool there = access(PATH(p), F_OK) == 0;

	if (there && !p->updates)
		p->since = guard_now();
	p->updates = there;
	if (there && guard_held_us(p->since, guard_now()) > PLANNED_FILE_S * US_PER_S)
		unlink(PATH(p));
}

/* Nobody counts on the watchdog without a lease, and an older agent will never grant more. */
static bool may_begin(const struct watchdog *w, const struct guard_state *s)
{
	if (guard_starves(s))
		return false;
	return !s->lease.length_us || !s->granted_s || w->timeout_s >= (int)s->planned_s;
}

bool planned_step(struct planned *p, const struct watchdog *w, struct guard_state *s)
{
	bool limited = w->longest_s > 0 && w->longest_s < GUARD_PLANNED_S;

	look_for_update(p);
	s->planned_s = 0;
	if (!p->reloads && !p->updates)
		return false;
	s->planned_s = limited ? (uint32_t)w->longest_s : GUARD_PLANNED_S;
	if (!may_begin(w, s))
		return false;
	if (p->updates && !*READ(PATH(p)))
		file_write(PATH(p), "granted\n");
	return p->reloads;
}
