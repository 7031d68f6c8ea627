/* SPDX-License-Identifier: Apache-2.0
 * A Xen host in a file. */
#include "fake.h"

#include "base/clock.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <unistd.h>

#define PAGE          4096
#define PAGES_PER_MIB 4 /* of its stream */
#define DYING_LOOKS   3

#define each_domain(d, f) \
	for (struct fake_domain * (d) = (f)->world->domains; (d) < (f)->world->domains + FAKE_MAX; \
	     (d)++)
#define each_valve(v, f) \
	for (struct fake_valve * (v) = (f)->world->valves; (v) < (f)->world->valves + FAKE_MAX; \
	     (v)++)
/* Until the end of the block. The lock dies with its process. */
#define LOCKED(f) _cleanup_(unlock) int lock_ = lock(f)

static int lock(const struct fake *f)
{
	int fd = open(f->path, O_RDONLY | O_CLOEXEC);

	flock(fd, LOCK_EX);
	return fd;
}

static void unlock(const int *fd)
{
	close(*fd);
}

void fake_open(struct fake *f, const char *run_dir)
{
	int fd;

	snprintf(f->path, sizeof(f->path), "%s/fake-xen", run_dir);
	fd = open(f->path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || ftruncate(fd, sizeof(*f->world)) < 0)
		abort();
	f->world = mmap(NULL, sizeof(*f->world), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	close(fd);
}

void fake_close(struct fake *f)
{
	munmap(f->world, sizeof(*f->world));
}

struct fake_domain *fake_domain(const struct fake *f, const char *name)
{
	each_domain(d, f) if (d->row.id && !d->row.dying && !strcmp(d->name, name)) return d;
	return NULL;
}

struct fake_domain *fake_start_by_xl(const struct fake *f, const char *name, const struct id *uuid,
				     uint32_t memory_mib)
{
	LOCKED(f);
	struct fake_domain *d = f->world->domains;

	while (d->row.id)
		d++;
	*d = (struct fake_domain){ .row = { *uuid, ++f->world->last_id,
					    .memory_bytes = (uint64_t)memory_mib << 20 },
				   .memory = (uint64_t)clock_now().us,
				   .memory_mib = memory_mib,
				   .watched = true };
	STRCPY(d->name, name);
	return d;
}

unsigned fake_valves(const struct fake *f)
{
	unsigned n = 0;

	each_valve(v, f) n += v->row.name[0] != '\0';
	return n;
}

unsigned fake_writing(const struct fake *f)
{
	unsigned n = 0;

	each_valve(v, f) n += v->writing;
	return n;
}

static int trap(const struct fake *f, const char *place, struct err *ret_err)
{
	while (!strcmp(f->world->hangs, place)) {
		f->world->waiting = getpid();
		usleep(2000);
	}
	return strcmp(f->world->fails, place) ? 0 : err_set(ret_err, -EIO, "Xen: %s fails", place);
}

static struct fake_domain *numbered(const struct fake *f, uint32_t id)
{
	each_domain(d, f) if (d->row.id == id) return d;
	abort();
}

static struct fake_valve *named(const struct fake *f, const char *name)
{
	each_valve(v, f) if (!strcmp(v->row.name, name)) return v;
	return NULL;
}

static bool belongs(const struct fake_valve *v, const struct fake_domain *d)
{
	struct id owner;

	return xen_valve_owner(v->row.name, &owner) && id_equal(&owner, &d->row.uuid);
}

/* A guest that runs writes through every valve that is open. */
static void let_write(const struct fake *f)
{
	each_domain(d, f) each_valve(v, f) v->writing |= d->row.id && !d->row.dying && !d->pauses &&
							 !d->row.shutdown && belongs(v, d) &&
							 !v->row.cut && !v->row.suspended;
}

static int facts(void *h, struct host_facts *ret, struct buf *offers, struct err *ret_err)
{
	const struct fake *f = h;

	*ret = (struct host_facts){ 4096, 4, f->world->nested, true };
	each_domain(d, f) ret->free_mib -= d->row.id ? d->row.memory_bytes >> 20 : 0;
	buf_str(offers, "hypervisor:xen xen-version:4.17 xen:pv xen:pvh xen:hvm vendor:Fake ");
	return trap(f, "facts", ret_err);
}

static int list(void *h, domain_list *ret, struct err *ret_err)
{
	const struct fake *f = h;
	int r = trap(f, "list", ret_err);
	LOCKED(f);

	each_domain(d, f)
	{
		if (d->row.dying && d->dying_looks-- <= 0)
			*d = (struct fake_domain){ 0 };
		d->row.paused = d->pauses > 0;
		if (r == 0 && d->row.id)
			vec_push(ret, d->row);
	}
	return r;
}

static void take_machine(struct fake_domain *d, const struct machine *m)
{
	d->memory_mib = m->spec->memory_mib;
	d->row.memory_bytes = (uint64_t)d->memory_mib << 20;
	d->vcpus = m->spec->vcpus;
	d->disks = (uint32_t)m->spec->disks.n;
	d->nics = (uint32_t)m->spec->nics.n;
}

static int add_domain(const struct fake *f, const struct machine *m, struct fake_domain **ret,
		      struct err *ret_err)
{
	LOCKED(f);

	if (fake_domain(f, m->spec->name))
		return err_set(ret_err, -EIO, "Xen: a domain with the name %s exists",
			       m->spec->name);
	*ret = numbered(f, 0);
	**ret = (struct fake_domain){ .row = { m->spec->uuid, ++f->world->last_id },
				      .pauses = 1,
				      .memory = (uint64_t)clock_now().us };
	STRCPY((*ret)->name, m->spec->name);
	take_machine(*ret, m);
	return 0;
}

static bool move_page(int stream, uint64_t *page, bool writes)
{
	for (ssize_t done = 0, n; done < PAGE; done += n) {
		char *at = (char *)page + done;

		n = writes ? write(stream, at, (size_t)(PAGE - done))
			   : read(stream, at, (size_t)(PAGE - done));
		if (n <= 0)
			return false;
	}
	return true;
}

static int create(void *h, const struct machine *m, int stream, struct err *ret_err)
{
	uint64_t page[PAGE / 8];
	struct fake_domain *d = NULL;
	int r = trap(h, "create", ret_err) ?: add_domain(h, m, &d, ret_err);

	for (uint32_t i = 0; d && stream >= 0 && i <= d->memory_mib * PAGES_PER_MIB; i++) {
		if (!move_page(stream, page, false))
			break;
		d->memory = page[0];
	}
	return r ?: trap(h, "create-done", ret_err);
}

static int count_pause(const struct fake *f, uint32_t id, int more, struct err *ret_err)
{
	LOCKED(f);
	struct fake_domain *d = numbered(f, id);

	if (d->pauses + more < 0)
		return err_set(ret_err, -EIO, "Xen: domain %u is not paused", id);
	d->pauses += more;
	let_write(f);
	return 0;
}

static int pause_domain(void *h, uint32_t id, struct err *ret_err)
{
	return trap(h, "pause", ret_err) ?: count_pause(h, id, 1, ret_err) ?: trap(h, "pause-done", ret_err);
}

static int unpause_domain(void *h, uint32_t id, struct err *ret_err)
{
	return trap(h, "unpause", ret_err) ?: count_pause(h, id, -1, ret_err) ?: trap(h, "unpause-done", ret_err);
}

static int ask_shutdown(void *h, uint32_t id, struct err *ret_err)
{
	const struct fake *f = h;
	int r = trap(f, "shutdown", ret_err);

	if (r == 0 && !f->world->deaf && !numbered(f, id)->pauses)
		numbered(f, id)->row.shutdown = SHUT_POWEROFF;
	return r;
}

static void let_die(const struct fake *f, uint32_t id)
{
	LOCKED(f);
	struct fake_domain *d = numbered(f, id);

	each_valve(v, f) f->world->late_writes += belongs(v, d) && v->writing;
	d->row.dying = true;
	d->dying_looks = DYING_LOOKS;
}

static int destroy(void *h, uint32_t id, const char *cgroup, struct err *ret_err)
{
	int r = trap(h, "destroy", ret_err);

	(void)cgroup;
	if (r == 0)
		let_die(h, id);
	return r ?: trap(h, "destroy-done", ret_err);
}

/* The last page is sent after the guest has suspended itself. */
static int suspend(void *h, uint32_t id, int stream, bool live, struct err *ret_err)
{
	struct fake_domain *d = numbered(h, id);
	uint64_t page[PAGE / 8] = { 0 };
	bool good = true;

	(void)live;
	if (trap(h, "suspend", ret_err) < 0)
		return -EIO;
	for (uint32_t i = 0; good && i < d->memory_mib * PAGES_PER_MIB; i++)
		good = move_page(stream, page, true);
	if (!good || d->pauses || d->row.shutdown)
		return err_set(ret_err, -EIO, "Xen: %s",
			       good ? "the guest did not suspend" : "write failed");
	d->row.shutdown = SHUT_SUSPEND;
	page[0] = d->memory;
	if (trap(h, "suspended", ret_err) < 0 || !move_page(stream, page, true))
		return err_set(ret_err, -EIO, "Xen: the last pass failed");
	return trap(h, "suspend-done", ret_err);
}

static int resume(void *h, uint32_t id, struct err *ret_err)
{
	int r = trap(h, "resume", ret_err);
	LOCKED(h);

	if (r == 0)
		numbered(h, id)->row.shutdown = SHUT_NOT;
	let_write(h);
	return r;
}

static int change(void *h, uint32_t id, const struct machine *m, struct err *ret_err)
{
	int r = trap(h, "change", ret_err);
	LOCKED(h);

	if (r == 0)
		take_machine(numbered(h, id), m);
	let_write(h);
	return r;
}

static void domain_name(void *h, uint32_t id, char *ret, size_t size)
{
	*ret = '\0';
	each_domain(d, (const struct fake *)h) if (d->row.id == id) mem_strcpy(ret, size, d->name);
}

static bool lost_model(void *h, uint32_t id)
{
	each_domain(d, (const struct fake *)h) if (d->row.id == id) return d->lost_model;
	return false;
}

static void console(void *h, uint32_t id, char *ret, size_t size)
{
	(void)id;
	mem_strcpy(ret, size, ((const struct fake *)h)->world->console);
}

static void usage(void *h, uint32_t id, struct usage *ret)
{
	ret->counters[COUNTER_WRITES] = numbered(h, id)->disks;
}

static int describe(void *h, uint32_t id, struct buf *ret, struct err *ret_err)
{
	buf_str(ret, numbered(h, id)->cfg);
	return ret->len ? 0 : err_set(ret_err, -ENOTSUP, "its disk xvda is not a logical volume");
}

static int lend(void *h, uint32_t id, struct err *ret_err)
{
	numbered(h, id)->lent = true;
	return trap(h, "lend", ret_err);
}

static int compare(void *h, uint32_t id, const struct xen_record *record, struct err *ret_err)
{
	if (strcmp(numbered(h, id)->disk, record->paths[0] ?: "") != 0)
		return err_set(ret_err, -ENOTSUP, "it has other disks");
	return trap(h, "compare", ret_err);
}

static int inherit(void *h, uint32_t id, const char *cgroup, struct err *ret_err)
{
	int r = trap(h, "inherit", ret_err);

	(void)cgroup;
	numbered(h, id)->watched &= r < 0;
	return r;
}

static int valves(void *h, valve_list *ret, struct err *ret_err)
{
	const struct fake *f = h;
	int r = trap(f, "valves", ret_err);
	LOCKED(f);

	each_valve(v, f) if (r == 0 && v->row.name[0]) vec_push(ret, v->row);
	return r;
}

static int valve_open(void *h, const char *name, const char *path, bool readonly,
		      char ret_device[static DEVICE_MAX], struct err *ret_err)
{
	int r = trap(h, "valve_open", ret_err);
	LOCKED(h);
	struct fake_valve *v = named(h, name) ?: named(h, "");

	(void)readonly;
	if (r == 0 && path && access(path, F_OK) < 0)
		r = err_set(ret_err, -EIO, "%s: %s", path, strerror(errno));
	if (r < 0)
		return r;
	STRCPY(v->row.name, name);
	STRCPY(v->path, path ?: "");
	v->row.cut = !path;
	snprintf(ret_device, DEVICE_MAX, "/dev/fake-valve");
	return 0;
}

static int valve_borrow(void *h, const char *name, const char *path, struct err *ret_err)
{
	char device[DEVICE_MAX];
	int r = valve_open(h, name, path, false, device, ret_err);

	if (r == 0)
		named(h, name)->borrowed = true;
	let_write(h);
	return r;
}

static int valve_act(void *h, const char *name, enum valve_act act, struct err *ret_err)
{
	static const char *const places[VALVE_ACT_MAX] = {
		[VALVE_SUSPEND] = "valve_suspend", [VALVE_RESUME] = "valve_resume",
		[VALVE_CUT] = "valve_cut",         [VALVE_REMOVE] = "valve_remove",
		[VALVE_FORGET] = "valve_forget",   [VALVE_PLAIN] = "valve_plain",
	};
	const struct fake *f = h;
	int r = trap(f, places[act], ret_err);
	LOCKED(f);
	struct fake_valve *v = named(f, name);

	if (r == 0 && v && act == VALVE_PLAIN)
		v->is_origin &= v->row.suspended;
	if (r < 0 || !v || act == VALVE_FORGET || act == VALVE_PLAIN)
		return r;
	f->world->late_writes += act == VALVE_REMOVE && !v->row.cut && !v->borrowed;
	v->row.suspended = act == VALVE_SUSPEND;
	v->row.cut |= act == VALVE_CUT;
	v->writing &= act == VALVE_RESUME;
	if (act == VALVE_REMOVE)
		*v = (struct fake_valve){ 0 };
	let_write(f);
	return 0;
}

static int copy_of(const char *path)
{
	int from = open(path, O_RDONLY | O_CLOEXEC), to = memfd_create("snapshot", MFD_CLOEXEC);

	while (sendfile(to, from, NULL, 1 << 20) > 0)
		continue;
	close(from);
	return to;
}

static int snapshots(void *h, struct snapshot *v, size_t n, struct err *ret_err)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < n; i++)
		r = valve_act(h, v[i].valve, VALVE_SUSPEND, ret_err);
	r = r ?: trap(h, "snapshots", ret_err);
	for (size_t i = 0; r == 0 && i < n; i++) {
		named(h, v[i].valve)->is_origin = true;
		v[i].fd = copy_of(named(h, v[i].valve)->path);
	}
	return r;
}

static int valve_grow(void *h, const char *name, uint64_t bytes, struct err *ret_err)
{
	struct fake_valve *v = named(h, name);

	if (!v)
		return err_set(ret_err, -EIO, "device-mapper cannot find %s", name);
	v->bytes = bytes;
	return 0;
}

const struct host_ops fake_ops = {
	.facts = facts,
	.list = list,
	.create = create,
	.pause = pause_domain,
	.unpause = unpause_domain,
	.shutdown = ask_shutdown,
	.destroy = destroy,
	.suspend = suspend,
	.resume = resume,
	.change = change,
	.name = domain_name,
	.lost_model = lost_model,
	.console = console,
	.usage = usage,
	.describe = describe,
	.lend = lend,
	.compare = compare,
	.inherit = inherit,
	.valves = valves,
	.valve_open = valve_open,
	.valve_borrow = valve_borrow,
	.snapshots = snapshots,
	.valve_act = valve_act,
	.valve_grow = valve_grow,
};
