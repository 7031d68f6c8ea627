/* SPDX-License-Identifier: Apache-2.0
 * domus guest list and show. */
#include "cli/backup/backup.h"
#include "change.h"
#include "facts.h"
#include "definition.h"
#include "guest_verbs.h"
#include "info_show.h"
#include "cli/show.h"

#include "base/mem.h"
#include "cli/text.h"
#include "policy/text.h"

#include <inttypes.h>
#include <string.h>

int guest_list(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_GUEST_LIST, NULL, &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r)) {
		if (cli_flag(cli, OPT_VERBOSE) && json_array_size(r.result))
			info_show_list(cli, r.result);
		else
			show_guests(cli, r.result, r.now_us);
		show_index(cli, &r);
	}
	reply_clear(&r);
	return ret;
}

static void show_volumes(struct cli *cli, const json_t *volumes)
{
	json_t *v;
	size_t i;

	json_array_foreach(volumes, i, v)
		show_linef(cli, i ? "" : "volumes", "%s/%s%s, %s", cli_str(v, "pool"),
			   cli_str(v, "name"), cli_bool(v, "readonly") ? ", read only" : "",
			   cli_str(v, "access"));
}

static bool is_of_xen(const json_t *g)
{
	return definition_is_xen(json_object_get(g, "spec"));
}

static void show_domain(struct cli *cli, const json_t *g)
{
	const json_t *domain = json_object_get(g, "domain");

	if (!json_is_object(domain))
		return;
	show_linef(cli, is_of_xen(g) ? "domain" : "process", "%" PRId64 " here, %s%s", cli_int(domain, "pid"),
		   cli_str(domain, "state"), is_of_xen(g) ? "" : cli_bool(domain, "kvm") ? ", KVM" : ", without KVM");
	if (*cli_str(domain, "vnc"))
		show_line(cli, "vnc", cli_str(domain, "vnc"));
}

static void show_failures(struct cli *cli, const json_t *failures, int64_t now_us)
{
	json_t *f;
	size_t i;

	json_array_foreach(failures, i, f) {
		_cleanup_(buf_free) struct buf when = { 0 };

		text_ago(&when, now_us, cli_int(f, "time_us"));
		show_linef(cli, i ? "" : "failures", "%s on %s, %s",
			   cli_bool(f, "start") ? "did not start" : "ended", cli_str(f, "node"),
			   buf_cstr(&when));
	}
}

static void show_last_move(struct cli *cli, const json_t *last, int64_t now_us)
{
	_cleanup_(buf_free) struct buf when = { 0 };

	if (!json_is_object(last))
		return;
	text_ago(&when, now_us, cli_int(last, "time_us"));
	show_linef(cli, "last move", "%s -> %s, %s: %" PRId64 " ms in all, downtime %" PRId64 " ms",
		   cli_str(last, "from"), cli_str(last, "to"), buf_cstr(&when),
		   cli_int(last, "total_ms"), cli_int(last, "downtime_ms"));
}

static void show(struct cli *cli, const struct reply *r)
{
	_cleanup_(buf_free) struct buf state = { 0 };
	const json_t *g = r->result, *origin = json_object_get(g, "template");
	const char *node = cli_str(g, "node");

	show_guest_state(&state, g);
	show_line(cli, "guest", cli_str(g, "name"));
	show_linef(cli, "state", "%s%s%s", buf_cstr(&state), *node ? " on " : "", node);
	show_line(cli, "wanted", cli_str(g, "desired"));
	if (*cli_str(g, "group"))
		show_line(cli, "group", cli_str(g, "group"));
	if (cli_int(g, "expires_us"))
		show_line(cli, "expires", text_time_line(cli_int(g, "expires_us")).text);
	if (!strcmp(cli_str(g, "recovery"), "pending"))
		show_line(cli, "held back", "not restored yet; `domus cluster restore` names what it lacks");
	if (json_object_get(g, "installation"))
		show_line(cli, "install", cli_str(json_object_get(g, "installation"), "phase"));
	show_linef(cli, "memory", "%" PRId64 " MiB", cli_int(g, "memory_mib"));
	if (cli_int(g, "memory_qemu_mib"))
		show_linef(cli, is_of_xen(g) ? "for Xen" : "for QEMU", "up to %" PRId64 " MiB beside that", cli_int(g, "memory_qemu_mib"));
	show_linef(cli, "vcpus", "%" PRId64, cli_int(g, "vcpus"));
	info_show(cli, g, r->now_us);
	facts_show(cli, json_object_get(g, "facts"));
	show_line(cli, "uuid", cli_str(g, "uuid"));
	if (origin)
		show_linef(cli, "template", "%s@%" PRId64 "%s", cli_str(origin, "name"), cli_int(origin, "version"),
			   cli_bool(origin, "deleted") ? " (deleted since)" : "");
	machine_show(cli, g);
	show_volumes(cli, json_object_get(g, "volumes"));
	if (json_is_false(json_object_get(g, "image_locks")))
		show_line(cli, "image locks", "none yet: a lost host holds them; do not open its disks with other programs");
	backup_show_state(cli, json_object_get(g, "backups"));
	if (json_object_get(g, "saved"))
		show_linef(cli, "saved", "it resumes from the memory in %s", cli_str(json_object_get(g, "saved"), "volume"));
	for (size_t i = 0; i < json_array_size(json_object_get(g, "memories")); i++)
		show_linef(cli, "snapshot", "%s has its memory", cli_str(json_array_get(json_object_get(g, "memories"), i), "snapshot"));
	show_domain(cli, g);
	if (cli_bool(json_object_get(g, "move"), "encrypted"))
		show_line(cli, "migration", "encrypted");
	show_last_move(cli, json_object_get(g, "last_move"), r->now_us);
	show_failures(cli, json_object_get(g, "failures"), r->now_us);
	fputc('\n', cli->io->out);
	show_reasons(cli, json_object_get(g, "reasons"), r->now_us);
	show_index(cli, r);
}

int guest_show(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", cli->args[0]), &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r))
		show(cli, &r);
	reply_clear(&r);
	return ret;
}
