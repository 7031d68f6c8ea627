/* SPDX-License-Identifier: Apache-2.0
 * For others than root: the obstacles of changes that name a host's path or program. The agent would
 * refuse each of them, but only after the changes before it are made. */
#include "site_plan.h"

#include "cli/task/jail.h"

#include "base/url.h"
#include "policy/user.h"
#include "spec/spec.h"

#include <unistd.h>

#define KERNEL "only root may give it a kernel and an initrd of this host"

void site_mind_kernel(struct site_plan *p, const json_t *old, const struct guest_spec *spec)
{
	if (!p->is_root && spec->kernel &&
	    (strcmp(cli_str(old, "kernel"), spec->kernel) != 0 ||
	     strcmp(cli_str(old, "initrd"), spec->initrd ?: "") != 0))
		site_add(p, SITE_OBSTACLE, "guest", spec->name, KERNEL);
}

static bool is(const struct site_change *c, const char *noun, const char *verb)
{
	return c->command.n > 2 && !strcmp(c->command.v[0], noun) && !strcmp(c->command.v[1], verb);
}

static const char *image_problem(struct site_plan *p, const char *image)
{
	if (url_is(image))
		return allowed_has(p->model, image)
			       ? NULL
			       : "only root may import from this URL; see `domus allow list`";
	if (p->cli->io->is_jailed && !jail_owns(image))
		return "a request over HTTPS cannot name a host's file; upload it, and "
		       "name " PROTO_UPLOADS "/NAME";
	return access(image, R_OK) == 0 ? NULL : "you cannot read this file";
}

static bool has_kernel(const char *definition)
{
	json_auto_t *json = json_loads(definition ?: "", 0, NULL);

	return *cli_str(json, "kernel");
}

static bool names_directory(const struct site_plan *p, const struct site_change *c)
{
	const char *last = c->command.v[c->command.n - 1];

	return *last == '/' && !cli_member(p->repositories, "path", last);
}

static const char *problem_of(struct site_plan *p, const struct site_change *c)
{
	static const char *const of_root[][2] = {
		{ "pool", "create" },
		{ "volume", "adopt" },
		{ "fence", "set" },
		{ "fence", "add" },
		{ "alert", "set" },
		{ "repository", "create" },
		{ "repository", "passphrase" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(of_root); i++)
		if (is(c, of_root[i][0], of_root[i][1]))
			return "only root may apply this, since it can name a host's path or "
			       "program";
	if (is(c, "image", "import"))
		return image_problem(p, c->command.v[c->command.n - 2]);
	if (is(c, "template", "define") && has_kernel(c->input))
		return KERNEL;
	if (is(c, "backup", "schedule") && names_directory(p, c))
		return "only root may back up to a directory that is no repository";
	return NULL;
}

static void fetch_allowed(struct site_plan *p)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const json_t *entry;
	size_t i;

	cli_try(p->cli, METHOD_ALLOW_LIST, NULL, &r);
	json_array_foreach(r.result, i, entry)
		if (json_string_length(entry))
			STRCPY(vec_add(&p->model->allowed)->text, json_string_value(entry));
}

void site_mind_rights(struct site_plan *p)
{
	if (p->is_root)
		return;
	fetch_allowed(p);
	for (size_t i = 0, n = p->changes->n; i < n; i++) {
		const struct site_change c = p->changes->v[i];
		const char *problem = problem_of(p, &c);

		if (problem)
			site_add(p, SITE_OBSTACLE, c.kind, c.name, "%s", problem);
	}
}
