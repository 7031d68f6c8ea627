/* SPDX-License-Identifier: Apache-2.0
 * The steps of a round. Each uses the subcommands that a person would, and checks the data after. */
#include "round.h"

#define SNAPSHOT "before"

/* Each finds the probe running on its node, with the right data. */
typedef int step_fn(struct round *r, struct probe *p);

static int start(struct round *, struct probe *)
{
	return 0;
}

static int write_data(struct round *, struct probe *p)
{
	return probe_write(p);
}

static int zero(struct round *, struct probe *p)
{
	return probe_order(p, PROBE_ZERO, 0, NULL) ?: probe_check(p);
}

static int trim(struct round *, struct probe *p)
{
	return probe_order(p, PROBE_TRIM, 0, NULL) ?: probe_check(p);
}

static int migrate(struct round *r, struct probe *p)
{
	const uint32_t token = p->test->orders;
	uint32_t found = 0;
	int ret = probe_order(p, PROBE_REMEMBER, token, NULL)
			  ?: DOMUS(p->test, "guest", "migrate", p->name.text,
				   cli_str(r->other_node, "name"));

	if (ret)
		return ret;
	p->node = r->other_node;
	ret = probe_order(p, PROBE_REMEMBER, 0, &found);
	if (ret == 0 && found != token)
		return cli_error(&p->test->quiet, 1, "the guest has lost its memory");
	return ret ?: probe_check(p) ?: probe_write(p);
}

/* Xen copies only the disks of a stopped guest. */
static int copy_disk(struct probe *p, const char *const *words)
{
	const json_t *node = p->node;
	int ret = node_is_xen(node) ? probe_stop(p) : 0;

	return ret ?: step_run(p->test, words) ?: probe_run_on(p, node);
}

#define COPY_DISK(p, ...) copy_disk(p, (const char *const[]){ "domus", __VA_ARGS__, NULL })

static int snapshot(struct round *r, struct probe *p)
{
	int ret = probe_write(p) ?: COPY_DISK(p, "snapshot", "create", p->name.text, SNAPSHOT);

	r->kept = p->data;
	return ret ?: probe_check(p);
}

/* Writes what must be gone afterwards, and starts the guest on the same node at once. */
static int go_back(struct round *r, struct probe *p, const char *const *words)
{
	const json_t *node = p->node;
	int ret = probe_write(p) ?: probe_stop(p) ?: step_run(p->test, words);

	p->data = r->kept;
	return ret ?: probe_run_on(p, node);
}

#define GO_BACK(r, p, ...) go_back(r, p, (const char *const[]){ "domus", __VA_ARGS__, NULL })

static int revert(struct round *r, struct probe *p)
{
	return GO_BACK(r, p, "snapshot", "revert", p->name.text, SNAPSHOT)
		       ?: COPY_DISK(p, "snapshot", "delete", p->name.text, SNAPSHOT)
		       ?: probe_check(p);
}

static int clone_guest(struct round *, struct probe *p)
{
	int ret = probe_write(p);
	struct probe copy = *p;

	copy.name = probe_new_name(p->test);
	copy.node = NULL;
	ret = ret ?: COPY_DISK(p, "guest", "clone", p->name.text, copy.name.text);
	ret = ret ?: probe_run_on(&copy, p->node) ?: probe_write(&copy) ?: probe_delete(&copy);
	probe_abandon(&copy);
	return ret ?: probe_check(p);
}

/* @option may be NULL. */
static int create_backup(struct round *r, struct probe *p, const char *option)
{
	const char *repository = cli_str(r->repository, "name"), *node = cli_str(p->node, "name");
	int ret;

	/* After a try the cluster would wait for the repository, to remove what that has left. */
	if (names_have(json_object_get(r->repository, "missing_on"), node))
		return cli_error(&p->test->quiet, 1, "repository %s is missing on %s", repository,
				 node);
	ret = probe_write(p)
		      ?: DOMUS(p->test, "backup", "create", p->name.text, "--to", repository,
			       option);
	r->kept = p->data;
	return ret ?: probe_check(p);
}

static int back_up(struct round *r, struct probe *p)
{
	_cleanup_(reply_clear) struct reply shown = { 0 };
	int ret = create_backup(r, p, "--full")
			  ?: cli_call(&p->test->quiet, METHOD_GUEST_SHOW,
				      json_pack("{s:s}", "name", p->name.text), &shown);

	r->backup = LINE(cli_str(json_object_get(shown.result, "backups"), "last"));
	return ret;
}

static int back_up_changes(struct round *r, struct probe *p)
{
	return create_backup(r, p, NULL);
}

static int restore(struct round *r, struct probe *p)
{
	return GO_BACK(r, p, "backup", "restore", p->name.text, "--in",
		       cli_str(r->repository, "name"));
}

static int delete_backup(struct round *r, struct probe *p)
{
	return DOMUS(p->test, "backup", "delete", p->name.text, r->backup.text, "--in",
		     cli_str(r->repository, "name"));
}

static int move(struct round *r, struct probe *p)
{
	int ret = probe_write(p);

	p->pool = r->other_pool;
	ret = ret
		      ?: COPY_DISK(p, "guest", "disk", "move", p->name.text, "disk0",
				   cli_str(r->other_pool, "name"));
	return ret ?: probe_check(p) ?: probe_write(p);
}

static int delete_guest(struct round *, struct probe *p)
{
	return probe_delete(p);
}

/* What a failure most likely has to do with. */
enum suspect { HYPERVISOR, POOL, HOLES, LINK, REPOSITORY, OTHER_POOL };

static const struct {
	const char *name;
	step_fn *run;
	enum suspect suspect;
} steps[STEP_KIND_MAX] = {
	[STEP_START] = { "start", start, HYPERVISOR },
	[STEP_WRITE] = { "write", write_data, HOLES },
	[STEP_ZERO] = { "zero", zero, HOLES },
	[STEP_TRIM] = { "trim", trim, HOLES },
	[STEP_MIGRATE] = { "migrate", migrate, LINK },
	[STEP_SNAPSHOT] = { "snapshot", snapshot, POOL },
	[STEP_REVERT] = { "revert", revert, POOL },
	[STEP_CLONE] = { "clone", clone_guest, POOL },
	[STEP_BACK_UP] = { "back up", back_up, REPOSITORY },
	[STEP_BACK_UP_CHANGES] = { "back up changes", back_up_changes, REPOSITORY },
	[STEP_RESTORE] = { "restore", restore, REPOSITORY },
	[STEP_START_RESTORED] = { "start restored", write_data, POOL },
	[STEP_DELETE_BACKUP] = { "delete backup", delete_backup, REPOSITORY },
	[STEP_MOVE] = { "move", move, OTHER_POOL },
	[STEP_DELETE] = { "delete", delete_guest, POOL },
};

static struct line pool_hint(const json_t *pool, bool of_holes)
{
	const char *path = cli_str(pool, "path");

	if (pool_is_replicated(pool))
		return LINE("the volume groups of ", path,
			    ", /proc/drbd, and that the TCP ports 17000 to 17999 are open");
	if (strcmp(cli_str(pool, "backend"), "dir") != 0)
		return LINE("the free space of the volume group ", path,
			    ", and the filter in each node's lvm.conf");
	return LINE("the free space in ", path,
		    "; on NFS, the export options rw and no_root_squash",
		    of_holes ? ", and try the mount option vers=4.1" : "");
}

static struct line hint_of(const struct round *r, enum suspect suspect)
{
	switch (suspect) {
	case HYPERVISOR:
		return LINE("`domus check` on that node, its free memory, and ",
			    pool_hint(r->pool, false).text);
	case LINK:
		return LINE("that the nodes' firewalls allow migrations (domus-migration(7)), and "
			    "that the target has the same or a newer hypervisor");
	case REPOSITORY:
		return LINE(
			"that each node mounts ", cli_str(r->repository, "path"),
			" and that it has space; on NFS, the export options rw and "
			"no_root_squash; on SMB, the account's rights to write, rename and delete");
	default:
		return pool_hint(suspect == OTHER_POOL ? r->other_pool : r->pool, suspect != POOL);
	}
}

static struct line subject_of(const struct round *r)
{
	return LINE("pool ", cli_str(r->pool, "name"), ", ", r->probe.format);
}

/* The step's name, with what tells it from others of its kind. */
static struct line name_of(const struct round *r, enum step_kind kind, const json_t *node)
{
	const char *name = steps[kind].name, *accelerator = node_offer(node, "accel:");

	if (kind == STEP_START && (node_is_xen(node) || *accelerator))
		return LINE(name, " (", node_is_xen(node) ? "xen" : accelerator, ")");
	if (kind == STEP_MIGRATE && r->other_node)
		return LINE(name, " to ", cli_str(r->other_node, "name"));
	if (kind == STEP_MOVE && r->other_pool)
		return LINE(name, " to ", cli_str(r->other_pool, "name"));
	if (steps[kind].suspect == REPOSITORY && r->repository)
		return LINE(name, " (", cli_str(r->repository, "name"), ")");
	return LINE(name);
}

bool round_step(struct round *r, enum step_kind kind, const json_t *node)
{
	const struct line subject = subject_of(r), name = name_of(r, kind, node);
	struct probe *p = &r->probe;
	int ret;

	step_begin(p->test, hint_of(r, steps[kind].suspect).text);
	ret = probe_run_on(p, node) ?: steps[kind].run(r, p);
	if (step_end(p->test, (struct step){ subject.text, name.text, cli_str(node, "name") }, ret))
		return true;
	probe_abandon(p);
	p->pool = r->pool;
	return false;
}

void round_skip(const struct round *r, enum step_kind kind, const json_t *node, const char *why)
{
	const struct line subject = subject_of(r), name = name_of(r, kind, node);

	step_skip(r->probe.test, (struct step){ subject.text, name.text, cli_str(node, "name") },
		  why);
}
