/* SPDX-License-Identifier: Apache-2.0
 * What follows from the record of an update. */
#include "policy/update.h"

static const char *const update_state_names[UPDATE_STATE_MAX] = {
	[UPDATE_NONE] = "none",           [UPDATE_RUNNING] = "running",
	[UPDATE_STOPPED] = "stopped",     [UPDATE_REFUSED] = "refused",
	[UPDATE_CANCELLED] = "cancelled", [UPDATE_DONE] = "done",
};
TABLE_DEFINE(update_state, enum update_state, UPDATE_STATE_MAX)

static const char *const host_step_names[HOST_STEP_MAX] = {
	[HOST_LOOKING] = "looking",     [HOST_WAITING] = "waiting",
	[HOST_EMPTYING] = "emptying",   [HOST_INSTALLING] = "installing",
	[HOST_REBOOTING] = "rebooting", [HOST_FILLING] = "filling",
	[HOST_DONE] = "done",
};
TABLE_DEFINE(host_step, enum host_step, HOST_STEP_MAX)

static const char *const reboots_names[REBOOTS_MAX] = {
	[REBOOTS_AUTO] = "auto",
	[REBOOTS_ALWAYS] = "always",
	[REBOOTS_NEVER] = "never",
};
TABLE_DEFINE(reboots, enum reboots, REBOOTS_MAX)

bool update_stands(const struct update *u)
{
	return u->state == UPDATE_RUNNING || u->state == UPDATE_STOPPED;
}

struct update_host *update_host(const struct update *u, uint32_t node)
{
	struct update_host *h;

	vec_each(h, &u->hosts)
		if (h->node == node)
			return h;
	return NULL;
}

struct update_host *update_present(const struct update *u)
{
	struct update_host *h;

	vec_each(h, &u->hosts)
		if (h->step != HOST_DONE)
			return h;
	return NULL;
}

const struct update_host *update_looking(const struct update *u)
{
	const struct update_host *h;

	vec_each(h, &u->hosts)
		if (h->step == HOST_LOOKING)
			return h;
	return NULL;
}

bool update_installs(const struct update_host *h)
{
	return h->needs & NEEDS_INSTALL && !h->installed;
}

bool update_has_booted(const struct model *m, const struct update_host *h)
{
	const struct node *n = model_node(m, h->node);

	return n && !update_installs(h) && n->born > (h->installed ?: m->update.index);
}

bool update_reboots(const struct model *m, const struct update_host *h)
{
	enum reboots wish = m->update.wish.reboots;

	return (wish == REBOOTS_ALWAYS || (wish == REBOOTS_AUTO && h->needs & NEEDS_REBOOT)) &&
	       !update_has_booted(m, h);
}

bool update_empties(const struct model *m, const struct update_host *h)
{
	return update_reboots(m, h) || (update_installs(h) && h->needs & NEEDS_EMPTY);
}

const char *update_step_words(enum host_step step)
{
	static const char *const words[HOST_STEP_MAX] = {
		[HOST_LOOKING] = "looks for new packages",
		[HOST_WAITING] = "is being checked",
		[HOST_EMPTYING] = "is being emptied",
		[HOST_INSTALLING] = "installs its packages",
		[HOST_REBOOTING] = "reboots",
		[HOST_FILLING] = "gets its guests back",
		[HOST_DONE] = "is done",
	};

	return words[step];
}

struct line update_words(const struct model *m)
{
	static const char *const words[UPDATE_STATE_MAX] = {
		[UPDATE_NONE] = "no update was ordered yet",
		[UPDATE_RUNNING] = "all hosts are done",
		[UPDATE_STOPPED] = "the update has stopped",
		[UPDATE_REFUSED] = "the update cannot begin",
		[UPDATE_CANCELLED] = "the update is cancelled",
		[UPDATE_DONE] = "the update is done",
	};
	const struct update *u = &m->update;
	const struct update_host *h = update_present(u);
	struct line all;

	if (u->state == UPDATE_DONE && u->wish.dry_run)
		STRCPY(all.text, "the update could begin; this dry run has installed nothing");
	else if (u->state != UPDATE_RUNNING || !h)
		STRCPY(all.text, SAY(words[u->state], u->why[0] ? ": " : "", u->why));
	else if (update_looking(u))
		STRCPY(all.text, "the hosts look for new packages");
	else
		STRCPY(all.text,
		       SAY(model_node_name(m, h->node), " (", NUM(h - u->hosts.v + 1), " of ",
			   NUM(u->hosts.n), ") ",
			   u->why[0] ? SAY("waits: ", u->why) : update_step_words(h->step),
			   u->cancels ? "; the update ends after this host" : ""));
	return all;
}
