/* SPDX-License-Identifier: Apache-2.0
 * Programs that this node lacks, as far as it has a use for them. */
#include "check_priv.h"

#include "policy/copies.h"
#include "base/program.h"

#include <string.h>

static const struct {
	enum severity severity;
	const char *why;
	const char *backend; /* only pools of this kind need the program; or NULL */
} uses[PROGRAM_MAX] = {
	[PROGRAM_QEMU] = { SEVERITY_ERROR, "no guest can run on this node", NULL },
	[PROGRAM_QEMU_IMG] = { SEVERITY_ERROR, "this node cannot make or copy volumes", NULL },
	[PROGRAM_QEMU_NBD] = { SEVERITY_ERROR, "this node cannot list a server's disks", "nbd" },
	[PROGRAM_BWRAP] = { SEVERITY_WARNING, "this node cannot import images", NULL },
	[PROGRAM_CURL] = { SEVERITY_NOTE, "this node cannot fetch images from the web", NULL },
	[PROGRAM_XZ] = { SEVERITY_NOTE, "this node cannot read or write .xz images", NULL },
	[PROGRAM_ZSTD] = { SEVERITY_NOTE, "this node cannot read or write .zst images", NULL },
	[PROGRAM_LVM] = { SEVERITY_ERROR, "this node cannot use volume groups", "lvm" },
	[PROGRAM_DRBD] = { SEVERITY_WARNING, "this node cannot hold copies", COPIES_BACKEND },
	[PROGRAM_FENCE] = { SEVERITY_NOTE, "a fence device cannot be set without its agent", NULL },
};

static bool has_pool(const struct model *m, const char *backend)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(m->pools, &it)))
		if (!strncmp(p->backend, backend, strlen(backend)))
			return true;
	return false;
}

/* Once a device is set, check_fence looks for that device's own agent. */
static bool has_fence_device(const struct model *m)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (n->fence_agent[0])
			return true;
	return false;
}

static bool is_needed(const struct check_facts *f, enum program program)
{
	const struct node *self = model_node(f->model, f->status->node);

	if (program == PROGRAM_FENCE)
		return !has_fence_device(f->model);
	if ((self && self->arbiter) || (program == PROGRAM_QEMU && f->host.xen))
		return false;
	return !uses[program].backend || has_pool(f->model, uses[program].backend);
}

void check_programs(const struct check_facts *f, findings *ret)
{
	for (enum program i = 0; i < PROGRAM_MAX; i++) {
		const struct advice advice = { uses[i].severity, uses[i].why, programs[i].remedy };

		if (f->host.lacks & 1u << i && is_needed(f, i))
			finding_add(ret, &advice, "this node", "%s is missing", programs[i].path);
	}
}
