/* SPDX-License-Identifier: Apache-2.0
 * domus guest adopt: from a domain that xl runs on this host to a guest whose start takes it over. */
#include "disk_import.h"

#include "cli/follow.h"
#include "cli/guest/guest_verbs.h"
#include "formats/foreign.h"
#include "policy/offer.h"
#include "xen/xen.h"

#include <unistd.h>

#define REPORT_S 60

static int refuse(struct cli *cli, const char *why)
{
	const char *name = cli->args[0];

	cli_error(cli, 0, "guest adopt: cannot take over %s while it runs: %s", name, why);
	fprintf(cli->io->err,
		"Run instead:\n"
		"  xl shutdown -w %s\n"
		"  domus guest define /etc/xen/%s.cfg --hypervisor xen --adopt --import\n"
		"  domus guest start %s\n",
		name, name, name);
	return EXIT_REFUSED;
}

static bool offers_domain(const json_t *node, const char *prefix, const char *name)
{
	offers list = { 0 };
	const json_t *word;
	bool offered;
	size_t i;

	json_array_foreach(json_object_get(node, "offers"), i, word)
		offer_add(&list, json_string_value(word) ?: "");
	offered = offer_names(&list, prefix, name);
	vec_free(&list);
	return offered;
}

/* True: a node reports the domain, and that was told. */
static bool tell_other_host(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply nodes = { 0 };
	const json_t *node;
	size_t i;

	cli_try(cli, METHOD_NODE_LIST, NULL, &nodes);
	json_array_foreach(nodes.result, i, node) {
		_cleanup_(reply_clear) struct reply r = { 0 };

		cli_try(cli, METHOD_NODE_SHOW, json_pack("{s:s}", "node", cli_str(node, "name")),
			&r);
		if (offers_domain(r.result, OFFER_STRAY, cli->args[0]))
			return cli_error(cli, 1, "guest adopt: domain %s is on %s; run this there",
					 cli->args[0], cli_str(node, "name"));
	}
	return false;
}

static int describe(struct cli *cli, bool lends, struct buf *ret)
{
	char program[PATH_MAX];
	struct err err;
	int r = xen_by_hand_describe(cli_xen_program(program), cli_run_dir(), cli->args[0], lends,
				     ret, &err);

	if (r == -ENOTSUP)
		return refuse(cli, err.text);
	if ((r == -ENOENT || r == -ESRCH) && tell_other_host(cli))
		return reply_exit_code(REPLY_NOT_FOUND);
	if (r == -ENOENT)
		return cli_error(cli, EXIT_REFUSED,
				 "guest adopt: this host lacks the package domus-xen; run this on "
				 "the Xen host of %s",
				 cli->args[0]);
	return r ? cli_error(cli, r == -ESRCH ? reply_exit_code(REPLY_NOT_FOUND) : EXIT_REFUSED,
			     "guest adopt: %s", err.text)
		 : 0;
}

/* The uuid makes it the same guest, and no guest ever changes that. */
static int check_name(struct cli *cli, const json_t *definition)
{
	_cleanup_(reply_clear) struct reply old = { 0 };
	const char *name = cli->args[0];

	if (strcmp(cli_str(definition, "name"), name) != 0)
		return cli_error(cli, EXIT_REFUSED,
				 "guest adopt: a guest cannot be named %s; use `xl rename` first",
				 name);
	if (!cli_try(cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", name), &old))
		return 0;
	if (*cli_str(old.result, "node"))
		return cli_error(cli, EXIT_REFUSED,
				 "guest adopt: a guest %s is already %s on %s; if both have the "
				 "same disks, stop one at once",
				 name, cli_str(old.result, "state"), cli_str(old.result, "node"));
	if (strcmp(cli_str(old.result, "uuid"), cli_str(definition, "uuid")) != 0)
		return cli_error(cli, EXIT_REFUSED,
				 "guest adopt: a guest %s exists with another uuid; `domus guest "
				 "undefine %s` removes it and keeps its volumes",
				 name, name);
	return 0;
}

/* The device that blkback has open must be the volume itself. */
static int check_pools(const struct bring *b)
{
	const json_t *source;
	size_t i;

	json_array_foreach(json_object_get(b->read, "sources"), i, source) {
		const char *path = cli_str(source, "path"), *group = path + strlen("/dev/");
		int len = (int)strcspn(group, "/");

		if (!bring_is_in_pool(b, source))
			return cli_error(b->cli, EXIT_REFUSED,
					 "guest adopt: %s is in no pool; run `domus pool create "
					 "NAME --lvm %.*s` first",
					 path, len, group);
	}
	return 0;
}

static int define(struct bring *b, const struct buf *cfg)
{
	const struct foreign_wishes wishes = { .xen = true };
	_cleanup_(reply_clear) struct reply pools = { 0 }, defined = { 0 };
	json_t *note;
	struct err err;
	size_t i;
	int ret;

	if (foreign_read(foreign_named("xl"), cfg, &wishes, &b->read, &err) < 0)
		return refuse(b->cli, err.text);
	ret = check_name(b->cli, json_object_get(b->read, "definition"))
		      ?: cli_call(b->cli, METHOD_POOL_LIST, NULL, &pools);
	b->pools = pools.result;
	ret = ret ?: check_pools(b) ?: bring_plan(b);
	json_array_foreach(json_object_get(b->read, "notes"), i, note)
		json_object_del(note, "line"); /* of a file that nobody has seen */
	return ret ?: bring_define(b, &defined);
}

static enum verdict offered_look(struct follow *f, const struct reply *r, struct buf *text)
{
	buf_printf(text, "%s has not reported the domain yet", f->name);
	return offers_domain(r->result, OFFER_ADOPTABLE, f->cli->args[0]) ? FOLLOW_DONE : FOLLOW_ON;
}

/* Once the ledger knows of the domain, no failure can start the guest on another node. */
static int await_report(struct cli *cli, char *ret_node, size_t size)
{
	_cleanup_(reply_clear) struct reply status = { 0 }, node = { 0 };
	struct follow f = { .cli = cli,
			    .method = METHOD_NODE_SHOW,
			    .key = "node",
			    .name = ret_node,
			    .timeout_s = REPORT_S,
			    .wait_ms = 1000,
			    .look = offered_look };
	int ret = cli_call(cli, METHOD_STATUS, NULL, &status);

	mem_strcpy(ret_node, size, cli_str(status.result, "node"));
	return ret ?: follow(&f, &node);
}

int guest_define_domain(struct cli *cli, char *ret_node, size_t size)
{
	_cleanup_(buf_free) struct buf cfg = { 0 };
	struct bring b = { .cli = cli };
	int ret;

	if (geteuid() != 0)
		return cli_error(cli, reply_exit_code(REPLY_DENIED),
				 "guest adopt: only root may adopt a domain");
	ret = describe(cli, false, &cfg) ?: define(&b, &cfg);
	vec_free(&b.all);
	json_decref(b.read);
	if (ret || cli_flag(cli, OPT_DRY_RUN))
		return ret;
	return describe(cli, true, &cfg) ?: await_report(cli, ret_node, size);
}
