/* SPDX-License-Identifier: Apache-2.0
 * Backs up a running guest: domus-keep reads snapshots of its valves as if they were a stopped guest's disks.
 *
 * The keeper gets descriptors, so the snapshots end with it, whoever is killed. */
#include "helper.h"

#include "base/jsonr.h"
#include "hypervisor/slice.h"

#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define TOO_FULL \
	"a snapshot became unreadable; the guest may have written more than /var/tmp can hold"

static json_t *disks_of(const struct helper *h)
{
	return json_object_get(json_object_get(h->order, "manifest"), "disks");
}

static int check_guest(struct helper *h, struct listed *ret)
{
	struct err *err = &h->status.err;
	int r = helper_expect(h, 1u << XEN_STARTED) ?: look_find(h, ret, err);

	if (r == 0 && h->life.borrowed)
		return err_set(err, -ENOTSUP,
			       "xl has started it; reboot or migrate it once, or stop it");
	if (r == 0 && (ret->shutdown || xen_file_exists(&h->files, SLICE_MARK)))
		return err_set(err, -EBUSY, "its domain is not running");
	if (r == 0 && json_array_size(disks_of(h)) > SPEC_DRIVES_MAX)
		return err_set(err, -EINVAL, "the order names too many disks");
	return r;
}

/* If this dies with the valves suspended, the mark makes the agent resume them. A paused guest's cont does so anyway. */
static int take_snapshots(struct helper *h, bool paused, struct snapshot *v)
{
	struct err *err = &h->status.err;
	const json_t *disk;
	size_t i;
	int r = valves_drop_snapshots(h) ?: paused ? 0 : xen_file_touch(&h->files, SLICE_MARK, err);

	if (r < 0)
		return r;
	json_array_foreach(disks_of(h), i, disk)
		STRCPY(v[i].valve, valve_at(h, (unsigned)jsonr_u64(disk, "slot")).text);
	r = HOST(h, snapshots, v, json_array_size(disks_of(h)), err);
	if (valves_act(h, VALVE_RESUME, r < 0 ? NULL : err) < 0)
		return -EIO;
	unlink(xen_file(&h->files, SLICE_MARK).text);
	return r;
}

static int spawn_keeper(struct helper *h, const struct snapshot *v, int order, pid_t *ret)
{
	const char *const argv[] = { jsonr_str(h->order, "keeper"), "", NULL };
	posix_spawn_file_actions_t actions;
	json_t *disk;
	size_t i;
	int r;

	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, order, STDIN_FILENO);
	posix_spawn_file_actions_adddup2(&actions, h->out, STDOUT_FILENO);
	posix_spawn_file_actions_adddup2(&actions, KEEPER_LINE, KEEPER_LINE);
	json_array_foreach(disks_of(h), i, disk) {
		posix_spawn_file_actions_adddup2(&actions, v[i].fd, v[i].fd);
		json_object_set_new(disk, "path", json_sprintf("/proc/self/fd/%d", v[i].fd));
	}
	json_object_set_new(h->order, "if_unreadable", json_string(TOO_FULL));
	if (json_dumpfd(h->order, order, JSON_COMPACT) < 0 || lseek(order, 0, SEEK_SET) < 0)
		r = errno;
	else
		r = posix_spawn(ret, argv[0], &actions, NULL, (char *const *)argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	return r ? err_set(&h->status.err, -EIO, "cannot run %s: %s", argv[0], strerror(r)) : 0;
}

/* The keeper prints why it has failed. */
static int run_keeper(struct helper *h, const struct snapshot *v)
{
	int order = memfd_create("order", MFD_CLOEXEC), status = -1;
	pid_t pid = 0;
	int r = spawn_keeper(h, v, order, &pid);

	close(order);
	for (size_t i = 0; i < json_array_size(disks_of(h)); i++)
		close(v[i].fd);
	if (r == 0 && (waitpid(pid, &status, 0) < 0 || status != 0))
		r = err_set(&h->status.err, -EIO, "%s", "");
	return r;
}

/* A failure here costs only the discards. */
static void clear_up(struct helper *h)
{
	struct err result = h->status.err;

	if (helper_lock(h, false) == 0 && h->life.phase == XEN_STARTED &&
	    valves_drop_snapshots(h) == 0)
		valves_act(h, VALVE_PLAIN, NULL);
	h->status.err = result;
}

int verb_backup(struct helper *h)
{
	struct snapshot v[SPEC_DRIVES_MAX] = { 0 };
	struct listed d = { 0 };
	int r = check_guest(h, &d) ?: take_snapshots(h, d.paused, v);

	if (r < 0)
		return r;
	helper_unlock(h);
	r = run_keeper(h, v);
	clear_up(h);
	return r;
}
