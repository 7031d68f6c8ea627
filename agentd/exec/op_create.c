/* SPDX-License-Identifier: Apache-2.0
 * Making a guest's process: its specification, its volumes one after the other, then the driver. */
#include "exec_priv.h"

#include "policy/pci.h"
#include "policy/text.h"
#include "policy/cpu_flags.h"
#include "policy/guard.h"
#include "policy/network.h"
#include "policy/offer.h"

#include <stdlib.h>
#include <string.h>

#define LOCKED_US (2 * US_PER_S)  /* a locked disk is tried again */
#define TELL_US	  (20 * US_PER_S) /* well before the start is overdue (ha_conf.start_deadline_us) */

/* Older ones have a lock for each I/O thread. 7.2 misses it, and aborts, when a backup adds a node above a busy disk. */
#define IOTHREAD_QEMU_MAJOR 9

void machine_resolve_networks(const struct exec *x, struct guest_spec *spec)
{
	struct spec_nic *nic;

	vec_each(nic, &spec->nics) {
		const struct network *net = network_find(x->conf.model, nic->bridge);

		if (!net)
			continue;
		STRCPY(nic->bridge, net->bridge);
		nic->vlan = net->vlan ?: nic->vlan;
	}
}

bool job_parse_as_defined(struct job *j, const struct guest *definition, struct guest_spec **ret_spec)
{
	struct err err;

	if (spec_parse(definition->spec, strlen(definition->spec), ret_spec, &err) < 0) {
		job_fail(j, err.text);
		return false;
	}
	spec_complete(*ret_spec);
	return true;
}

bool job_parse(struct job *j, const struct guest *definition, struct guest_spec **ret_spec)
{
	if (!job_parse_as_defined(j, definition, ret_spec))
		return false;
	machine_resolve_networks(j->x, *ret_spec);
	return true;
}

static bool read_spec(struct job *j, const struct guest *g)
{
	if (j->spec)
		return true;
	if (!job_parse(j, g, &j->spec))
		return false;
	machine_keep_reserved(j->x, j->spec);
	if (g->loading && g->loading->bare)
		memory_take_cards(j->spec);
	machine_limit_iothreads(j->x, g, j->spec);
	/* The new system must not run before the ledger knows of the installer's end, also if this agent is away then. */
	if (g->install.phase == INSTALL_RUNNING)
		j->spec->on_reboot = SPEC_AFTER_STOP;
	return true;
}

/* For people, and so that the start is not overdue meanwhile: the node is not to blame. */
static void tell_locked(struct job *j, const char *why)
{
	struct exec *x = j->x;
	struct mono now = env_now(&x->conf.env);
	struct command c = { .kind = CMD_GUEST_WAITS };

	if (j->locked.us && mono_diff_us(now, j->locked) < TELL_US)
		return;
	j->locked = now;
	STRCPY(c.name, j->op.guest);
	STRCPY(c.reason, notice_store(x->conf.model->level,
				      NOTICE(GUEST_WAITING_FOR_LOCK,
					     model_node_name(x->conf.model, x->node), why))
				 .text);
	x->conf.events->report(x->conf.ctx, &c);
}

void job_mapped(void *job, const struct err *err, const char *path)
{
	struct job *j = job;

	if (err->code == -ETXTBSY && !j->dropped) {
		j->tickets.n--;
		tell_locked(j, err->text);
		job_wait_for(j, LOCKED_US);
		return;
	}
	if (!err->code)
		vec_push(&j->paths, mem_strdup(path));
	job_called(j, err);
}

/* A node that was confirmed off by mistake still has its locks, and QEMU may not see them. */
static bool looks_for_locks(const struct job *j, const struct spec_disk *disk, enum access_mode mode)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);

	return j->op.kind == OP_START && g && g->confirmed_off && !guard_left_locks(j->x->conf.model, g) &&
	       mode == ACCESS_PRIVATE && !disk->readonly;
}

bool job_map_next(struct job *j, enum access_mode mode)
{
	const struct spec_disk *disk = spec_volume(j->spec, j->paths.n);
	struct ticket t;
	struct err err;
	int rc;

	if (!disk)
		return false;
	t = volumes_ticket(j->x, disk->pool, disk->volume, j->op.epoch, mode);
	t.if_unlocked = looks_for_locks(j, disk, t.mode);
	rc = storage_map(j->x->conf.storage, &t, job_mapped, j, &err);
	if (rc == -EBUSY)
		job_wait(j);	/* whoever had it is just giving it back: another guest, or a copy that was given up */
	else if (job_begin(j, rc, &err))
		vec_push(&j->tickets, t);
	return true;
}

void job_forget_paths(struct job *j)
{
	while (j->paths.n)
		free(j->paths.v[--j->paths.n]);
}

/* A clone has another uuid. Agents of all versions must compute the same, or a migration would look like a restore. */
static struct id generation_id(const struct guest *g)
{
	struct id id = g->uuid;

	for (size_t i = 0; i < sizeof(id.b); i++)
		id.b[i] ^= (uint8_t)(~g->generation >> (i % 8 * 8));
	return id;
}

void machine_limit_iothreads(const struct exec *x, const struct guest *g, struct guest_spec *spec)
{
	const struct node *n = model_node(x->conf.model, x->node);
	const char *installed = n ? offer_value(&n->offers, "qemu:") : "";
	const char *version = g->owner.node == x->node && g->hypervisor[0] ? g->hypervisor : installed;
	struct spec_disk *disk;

	if (strtol(version, NULL, 10) < IOTHREAD_QEMU_MAJOR)
		vec_each(disk, &spec->disks)
			disk->iothread = false;
}

void machine_keep_reserved(const struct exec *x, struct guest_spec *spec)
{
	struct spec_disk *disk;

	vec_each(disk, &spec->disks) {
		const struct volume *v = model_volume(x->conf.model, disk->pool, disk->volume);
		const struct pool *p = model_pool(x->conf.model, disk->pool);

		if (v && v->created_empty && !v->sparse && p && !strcmp(p->backend, "dir") && spec->hypervisor != SPEC_XEN)
			disk->no_discard = true;
	}
}

static void describe_pci(const struct model *m, const struct guest *g, struct domain_args *args)
{
	const struct spec_pci *wanted = args->spec->pci_devices.v;

	for (size_t i = 0; i < args->spec->pci_devices.n; i++) {
		const struct pci_device *d;
		size_t earlier = 0;

		for (size_t k = 0; k < i; k++)
			earlier += !strcmp(wanted[k].name, wanted[i].name);
		d = pci_held(m, g, wanted[i].name, earlier);
		if (d)
			args->pci[i] = offers_pci_of(d);
	}
}

/* A format is as the volume was made: what a guest has written to a raw disk must never be taken for another format's header. */
void machine_describe(const struct exec *x, const struct guest *g, const struct guest_spec *spec, char *const *paths, struct machine *ret)
{
	const struct spec_disk *drive;

	cpu_flags_model(g, ret->cpu);
	ret->args = (struct domain_args){
		.spec = spec, .layout = g->layout, .cpu = g->cpu[0] ? ret->cpu : NULL, .unlocked = guard_left_frozen(x->conf.model, g),
		.disk_paths = (const char *const *)paths, .disk_formats = ret->formats, .disk_shared = ret->shared, .generation = generation_id(g),
	};
	for (size_t i = 0; (drive = spec_volume(spec, i)); i++) {
		const struct volume *v = model_volume(x->conf.model, drive->pool, drive->volume);

		ret->formats[i] = v && v->format[0] ? v->format : "raw";
		ret->shared[i] = v && v->shared;
	}
}

int machine_slot(const struct guest *g, const char *pool, const char *volume)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	const struct spec_disk *drive;

	if (!g || spec_parse(g->spec, strlen(g->spec), &spec, NULL) < 0)
		return -1;
	drive = spec_drive_with(spec, pool, volume);
	return drive ? (int)drive->at.slot : -1;
}

/*
 * The lock may be that of a lost node, which the folder's server keeps for a while. The guest waits for it, unless that node is proven dead.
 * What was made for it is made anew.
 */
static void started(void *job, const struct err *err)
{
	struct job *j = job;
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);
	bool passes = g && g->stale_locks && !j->unlocked;

	if (err->code != -EBUSY || j->dropped) {
		job_called(job, err);
		return;
	}
	if (passes)
		j->unlocked = true;
	else
		tell_locked(j, err->text);
	j->created = false;
	job_forget_paths(j);
	job_wait_for(j, passes ? 1 : LOCKED_US);
}

static void create(struct job *j, enum access_mode mode, bool incoming)
{
	const struct driver_ops *ops = j->x->conf.driver.ops;
	struct exec *x = j->x;
	const struct guest *g = model_guest(x->conf.model, j->op.guest);
	struct hosts hosts = { 0 };
	struct machine machine;
	struct domain *d = NULL;
	struct local *l;
	struct err err = { 0 };
	int rc;

	machine_describe(x, g, j->spec, j->paths.v, &machine);
	describe_pci(x->conf.model, g, &machine.args);
	machine.args.epoch = j->op.epoch;
	machine.args.restores = g->loading;
	/* An incoming process takes its locks only when it is too late to start another. */
	machine.args.unlocked |= g->stale_locks && (j->unlocked || incoming || g->loading);
	machine.args.listen_hosts = &hosts;
	if (incoming && !move_way(x, g, &machine.args.way)) {
		job_wait_for(j, KEY_US);
		return;
	}
	if (incoming)
		move_hosts(x, g, &hosts);
	if (incoming && !hosts.n) {
		job_fail(j, "this node's address is not known to corosync");
		return;
	}
	rc = incoming || g->loading ? ops->prepare_in(x->conf.driver.drv, &machine.args, job_called, j, &d, &err)
		      : ops->create(x->conf.driver.drv, &machine.args, started, j, &d, &err);
	if (!job_begin(j, rc, &err))
		return;
	j->created = true;
	l = local_add(x, j->op.guest, d, j->op.epoch);
	l->tickets_known = true;
	l->asked_mode = mode;
	l->tickets = j->tickets;
	j->tickets = (tickets){ 0 };
}

void job_release_volumes(struct job *j)
{
	tickets mapped = j->tickets;

	j->tickets = (tickets){ 0 };	/* a shared volume stays mapped while a job has it */
	if (mapped.n)
		volumes_release(j->x, j->op.guest, &mapped, NULL, NULL);
	vec_free(&mapped);
}

bool job_free_volumes(struct job *j)
{
	if (!j->released) {
		j->released = true;
		volumes_release_known(j->x, j->op.guest, j->op.epoch, NULL, NULL);
	}
	return !j->done && !volumes_leave(j->x, j->op.guest);
}

/* A failed job ends its process first and says so only then: nothing is left behind. */
static void clean_up(struct job *j, struct local *l)
{
	if (l) {
		local_end(j->x, l);
		return;
	}
	vec_clear(&j->tickets);
	if (job_free_volumes(j))
		job_report(j, memory_is_unused(j) ? COMMAND_MEMORY_UNUSED : "");
}

bool job_make_process(struct job *j, enum access_mode mode, bool incoming)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);
	struct local *l = local_get(j->x, j->op.guest);

	if (!g)
		return false;
	if (l && l->epoch != j->op.epoch) {
		local_end(j->x, l);		/* an older copy, in nobody's name: its end steps us again */
		return false;
	}
	if (!l && j->created && !j->failure[0])
		job_fail(j, "its process ended at once");
	if (!l && !j->created && !j->failure[0] && exec_may_run(j->x) && read_spec(j, g) && (!incoming || carry_prepare(j, g)) && !j->failure[0] &&
	    !job_map_next(j, mode) && !j->failure[0])
		create(j, mode, incoming);
	if (j->busy)
		return false;
	l = local_get(j->x, j->op.guest);
	if (j->failure[0]) {
		clean_up(j, l);
		return false;
	}
	return l != NULL;
}
