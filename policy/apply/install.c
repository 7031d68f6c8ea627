/* SPDX-License-Identifier: Apache-2.0
 * The mark "being installed": how it is set, how it ends, and how an installation begins anew.
 *
 * Two things keep a finished system safe. A marked guest stands still at its first reset
 * (agentd/exec/op_create.c), so the new system first runs after the mark's end is committed.
 * And no disk is ever wiped: a node may be lost after the installer's end and before its report,
 * so the old disk gets another name, and the guest gets a new one. */
#include "install.h"

#include "apply_priv.h"

#include <stdlib.h>
#include <string.h>

#define ATTEMPTS_MAX   3 /* each one but the last leaves a disk behind */
#define EMPTY_RUNS_MAX 5 /* an installer that reboots at once must not do so for ever */
#define STEM_MAX 30 /* of a disk's name: "-unfinished-" and a ledger index have to fit behind it */

static const char *const install_phase_names[INSTALL_PHASE_MAX] = {
	[INSTALL_NONE] = "none", [INSTALL_WAITING] = "waiting", [INSTALL_RUNNING] = "running",
	[INSTALL_DONE] = "done", [INSTALL_STOPPED] = "stopped", [INSTALL_FAILED] = "failed",
};
TABLE_DEFINE(install_phase, enum install_phase, INSTALL_PHASE_MAX)

int apply_guest_install(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	const struct volume *disk, *answers;

	if (!g)
		return -ENOENT;
	if (!guest_is_dormant(g))
		return err_set(ret_err, -EBUSY, "install %s: stop the guest first", g->name);
	disk = g->volumes.n ? model_volume(m, g->volumes.v[0].pool, g->volumes.v[0].name) : NULL;
	if (!disk || disk->shared || g->volumes.v[0].readonly)
		return err_set(ret_err, -EINVAL,
			       "install %s: its first disk must be its own, and writable", g->name);
	answers = model_volume(m, disk->pool, c->from);
	if (c->from[0] &&
	    (!answers || !answers->medium || !guest_has_volume(g, disk->pool, c->from)))
		return err_set(ret_err, -EINVAL, "install %s: %s/%s is no ISO in its drives",
			       g->name, disk->pool, c->from);
	if (pool_check_ours(m, disk->pool, ret_err) < 0)
		return -EINVAL;
	memory_drop(m, g, NOTICE(CAUSE_GUEST_REINSTALLED));
	g->install = (struct installation){ .phase = INSTALL_WAITING, .attempt = 1 };
	STRCPY(g->install.pool, disk->pool);
	STRCPY(g->install.disk, disk->name);
	STRCPY(g->install.answers, c->from);
	guest_note(m, g, apply_signed(m, c, NOTICE(INSTALL_STARTED)));
	return 0;
}

int apply_report_unwritten(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (g->install.phase != INSTALL_RUNNING || g->owner.epoch != c->epoch)
		return err_set(ret_err, -ESTALE, "guest %s: that was about another process",
			       g->name);
	g->install.unwritten = c->ok;
	g->revision = m->index;
	return 0;
}

void install_granted(struct guest *g)
{
	g->install.unwritten = false;
	if (g->install.phase == INSTALL_WAITING)
		g->install.phase = INSTALL_RUNNING;
}

void install_start_failed(struct guest *g)
{
	if (g->install.phase == INSTALL_RUNNING)
		g->install.phase = INSTALL_WAITING;
}

/* A specification is canonical JSON, so a drive has exactly this text; test_install checks that. */
static void eject(struct guest *definition, const struct volume *v)
{
	struct line drive;
	char *at;

	STRCPY(drive.text, SAY("{\"pool\":\"", v->pool, "\",\"volume\":\"", v->name, "\"}"));
	at = strstr(definition->spec, drive.text);
	if (!at)
		return;
	memmove(at + 1, at + strlen(drive.text) - 1, strlen(at) - strlen(drive.text) + 2);
	for (size_t i = definition->volumes.n; i-- > 0;)
		if (!strcmp(definition->volumes.v[i].pool, v->pool) &&
		    !strcmp(definition->volumes.v[i].name, v->name))
			vec_remove(&definition->volumes, i);
}

/* Answers hold password hashes, and an installer that finds them again overwrites the disk. */
static void remove_answers(struct model *m, struct guest *g)
{
	struct volume *v = model_volume(m, g->install.pool, g->install.answers);

	if (!v || !v->medium)
		return;
	definition_advance(m, g); /* the process is gone, so one definition is left */
	lookup_remove_guest(m, g);
	eject(g, v);
	g->defined = m->index;
	lookup_add_guest(m, g);
	volume_delete_later(m, v, NOTICE(CAUSE_INSTALLATION_OVER, g->name));
}

void install_forget(struct model *m, struct guest *g)
{
	if (g->install.phase == INSTALL_WAITING)
		remove_answers(m, g);
}

static void finish(struct model *m, struct guest *g, enum install_phase phase, struct notice why)
{
	static const enum event_kind kinds[INSTALL_PHASE_MAX] = {
		[INSTALL_DONE] = EVENT_INSTALL_DONE,
		[INSTALL_STOPPED] = EVENT_INSTALL_STOPPED,
		[INSTALL_FAILED] = EVENT_INSTALL_FAILED,
	};

	if (phase == INSTALL_FAILED)
		g->desired = DESIRED_STOPPED;
	remove_answers(m, g);
	g->install = (struct installation){ .phase = phase, .attempt = g->install.attempt };
	guest_note(m, g, notice_because(NOTICE_OF(kinds[phase]), why));
}

/* A reset at the firmware or at the installer's menu has installed nothing. */
static void finish_or_repeat(struct model *m, struct guest *g, struct notice why)
{
	if (!g->install.unwritten) {
		finish(m, g, INSTALL_DONE, why);
	} else if (++g->install.empty_runs >= EMPTY_RUNS_MAX) {
		finish(m, g, INSTALL_FAILED,
		       NOTICE(CAUSE_INSTALLER_WROTE_NOTHING, NUM(EMPTY_RUNS_MAX)));
	} else {
		g->install.phase = INSTALL_WAITING;
		guest_note(m, g, NOTICE(INSTALL_REPEATED));
	}
}

bool install_ended(struct model *m, struct guest *g, enum end_cause cause)
{
	if (g->install.phase != INSTALL_RUNNING)
		return false;
	if (cause == END_CRASH)
		finish(m, g, INSTALL_FAILED, NOTICE(CAUSE_INSTALLER_CRASHED));
	else
		finish_or_repeat(m, g, NOTICE(CAUSE_INSTALLER_FINISHED));
	g->reboots = cause != END_CRASH;
	return true;
}

/* Policy orders the renaming (ha_volumes_repeat), and the guest waits for its volume meanwhile. */
static void begin_anew(struct model *m, struct guest *g, struct volume *disk)
{
	_cleanup_(mem_freep) char *stem = mem_strndup(disk->name, STEM_MAX);

	disk->task = mem_new(struct volume_task);
	disk->task->kind = OP_VOLUME_RENAME;
	STRCPY(disk->task->name, SAY(stem, "-unfinished-", NUM(g->owner.epoch)));
	disk->revision = m->index;
	lookup_update_volume(m, disk);
	g->install.phase = INSTALL_WAITING;
	g->install.attempt++;
	guest_note(m, g, NOTICE(INSTALL_RESTARTED, disk->pool, disk->task->name));
}

void install_process_gone(struct model *m, struct guest *g)
{
	struct volume *disk;

	if (g->install.phase != INSTALL_RUNNING)
		return;
	definition_advance(m, g);
	disk = model_volume(m, g->install.pool, g->install.disk);
	if (g->desired == DESIRED_STOPPED || g->manager != MANAGER_DOMUS)
		finish(m, g, INSTALL_STOPPED, NOTICE(CAUSE_INSTALLER_STOPPED));
	else if (g->reboots)
		finish_or_repeat(m, g, NOTICE(CAUSE_INSTALLER_REBOOTED));
	else if (g->install.attempt >= ATTEMPTS_MAX)
		finish(m, g, INSTALL_FAILED,
		       NOTICE(CAUSE_INSTALLER_INTERRUPTED, NUM(ATTEMPTS_MAX)));
	else if (!disk || !guest_has_volume(g, disk->pool, disk->name) ||
		 volume_check_idle(disk, NULL) < 0)
		finish(m, g, INSTALL_FAILED, NOTICE(CAUSE_INSTALL_DISK_BUSY));
	else
		begin_anew(m, g, disk);
}

/* A volume that a guest names is renamed or made only after begin_anew: people cannot order that. */
static struct guest *waiting_for(const struct model *m, const char *pool, const char *name)
{
	const struct guest *user = model_volume_user(m, pool, name);

	return user && user->install.phase == INSTALL_WAITING ? model_guest(m, user->name) : NULL;
}

void install_disk_renamed(struct model *m, const struct volume *v, const char *old_name)
{
	const struct guest *g = waiting_for(m, v->pool, old_name);

	if (g)
		volume_create_later(m, v, old_name, NOTICE(CAUSE_FOR_INSTALLATION, g->name));
}

void install_disk_failed(struct model *m, const struct volume *v)
{
	struct guest *g = waiting_for(m, v->pool, v->name);

	if (!g)
		return;
	finish(m, g, INSTALL_FAILED, NOTICE(CAUSE_INSTALL_DISK_FAILED, v->reason));
	guest_happens(m, g, EV_OVER, NOTICE(GUEST_START_ABANDONED), NULL);
}
