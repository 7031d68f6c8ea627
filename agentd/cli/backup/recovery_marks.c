/* SPDX-License-Identifier: Apache-2.0
 * Tells the ledger how far a cluster restore has brought each guest. */
#include "recovery.h"

#include "base/mem.h"
#include "policy/text.h"

static const struct {
	const char *verb, *text;
} marks[RECOVERY_STATE_MAX] = {
	[RECOVERY_NONE] = { "release", "no longer held back" },
	[RECOVERY_PENDING] = { "hold back", "held back: no backup, and no start from a stop, until "
					    "it is restored" },
	[RECOVERY_DRILL] = { "mark", "belongs to a drill: apply will not start it" },
};

enum recovery_state recovery_state_of(const json_t *guest)
{
	enum recovery_state state = recovery_state_parse(cli_str(guest, "recovery"));

	return state == RECOVERY_STATE_INVALID ? RECOVERY_NONE : state;
}

static json_t *state_params(const char *guest, enum recovery_state state)
{
	return json_pack("{s:s, s:s}", "name", guest, "state", recovery_state_text(state));
}

static bool is_of(const struct site_change *c, const char *kind, const char *name)
{
	return c->command.n && !strcmp(c->kind, kind) && !strcmp(c->name, name);
}

/* As early as the guest exists, since a job that is enabled already may back it up at any time. */
static size_t place_of_hold(const site_changes *changes, const char *guest)
{
	size_t first = changes->n;

	for (size_t i = 0; i < changes->n; i++) {
		if (is_of(&changes->v[i], "guest", guest) && changes->v[i].action == SITE_ADD)
			return i + 1;
		if (changes->v[i].command.n && i < first)
			first = i;
	}
	return first;
}

/* After the volumes and definitions, and before any start or backup. */
static size_t place_of_release(const site_changes *changes)
{
	for (size_t i = 0; i < changes->n; i++) {
		const struct site_change *c = &changes->v[i];

		if (c->command.n &&
		    (c->starts || !strcmp(c->kind, "backup") || !strcmp(c->kind, "backup-job")))
			return i;
	}
	return changes->n;
}

static void add_mark(struct recovery *r, const char *guest, enum recovery_state state)
{
	size_t at = state == RECOVERY_NONE ? place_of_release(&r->notes)
					   : place_of_hold(&r->notes, guest);
	struct site_change mark = *recovery_note(r, SITE_CHANGE, "guest", guest, "%s",
						 marks[state].text),
			   *v = r->notes.v;

	vec_push(&mark.command, mem_strdup(marks[state].verb));
	vec_push(&mark.command, mem_strdup("guest"));
	mark.calls = json_pack("[[i, o]]", METHOD_GUEST_RECOVERY, state_params(guest, state));
	memmove(&v[at + 1], &v[at], (r->notes.n - 1 - at) * sizeof(*v));
	v[at] = mark;
}

void recovery_add_marks(struct recovery *r)
{
	const char *guest;
	json_t *value;

	json_object_foreach(r->states, guest, value) {
		enum recovery_state wanted = (enum recovery_state)json_integer_value(value),
				    now = recovery_state_of(cli_member(
					    json_object_get(r->present, "guests"), "name", guest));

		if (wanted == RECOVERY_DONE && now == RECOVERY_PENDING)
			add_mark(r, guest, RECOVERY_NONE);
		else if (wanted != RECOVERY_DONE && wanted != now)
			add_mark(r, guest, wanted);
	}
}

static bool concerns(const struct site_change *c, const char *guest, const json_t *volumes)
{
	const json_t *used;
	size_t i;

	json_array_foreach(volumes, i, used) {
		struct volume_name v = volume_name_of(used);

		if (is_of(c, "volume", SAY(v.pool, "/", v.name)))
			return true;
	}
	return is_of(c, "guest", guest) || is_of(c, "fact", guest) || is_of(c, "backup", guest);
}

static bool is_back(const struct recovery *r, const char *name)
{
	const json_t *spec = json_object_get(
		cli_member(json_object_get(r->configuration, "guests"), "name", name), "spec");
	const json_t *here = cli_member(json_object_get(r->present, "guests"), "name", name);
	json_auto_t *volumes = definition_volumes(spec ?: json_object_get(here, "spec"));
	const struct site_change *c;

	vec_each(c, &r->notes)
		if (!c->done && concerns(c, name, volumes))
			return false;
	return true;
}

int recovery_mark_done(const struct recovery *r)
{
	const char *guest;
	json_t *state;
	int ret = 0;

	json_object_foreach(r->states, guest, state) {
		_cleanup_(reply_clear) struct reply reply = { 0 };

		if (ret == 0 && json_integer_value(state) == RECOVERY_DONE && is_back(r, guest))
			ret = cli_call(r->cli, METHOD_GUEST_RECOVERY,
				       state_params(guest, RECOVERY_DONE), &reply);
	}
	return ret;
}
