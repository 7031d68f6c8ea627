/* SPDX-License-Identifier: Apache-2.0
 * Methods that define guests, and change their definitions. */
#include "api_priv.h"
#include "definitions.h"
#include "shortage.h"
#include "sum.h"
#include "xen_limits.h"

#include "spec/spec_live.h"
#include "spec/spec_place.h"
#include "spec/spec_vhost.h"
#include "spec/spec_xen.h"
#include "policy/lookup.h"
#include "policy/nic.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* A request's definition, beside those that its guest has. */
struct draft {
	bool restores; /* a backup has its own hypervisor */
	char *text;
	struct guest_spec *wanted;
	const struct guest *old; /* NULL, and so the next two: the guest is new */
	struct guest_spec *runs, *before;
	char cpu[sizeof(((struct guest *)0)->cpu)];
};

static void draft_clear(struct draft *d)
{
	free(d->text);
	spec_free(d->wanted);
	spec_free(d->runs);
	spec_free(d->before);
}

/*
 * A guest keeps its uuid for life: given anew it must be the same, left out it is the one that it
 * has, and a new guest's is random. Two guests never have the same.
 */
static int settle_uuid(struct api *api, struct guest_spec *spec, struct err *ret_err)
{
	const struct model *m = engine_model(api->engine);
	const struct guest *old = model_guest(m, spec->name), *g;

	if (id_is_none(&spec->uuid))
		spec->uuid = old ? old->uuid : id_random(&api->env);
	if (old && !id_equal(&old->uuid, &spec->uuid))
		return err_set(ret_err, -EINVAL,
			       "%s: a guest's uuid cannot be changed: leave \"uuid\" out",
			       spec->name);
	g = lookup_uuid(m, &spec->uuid, spec->name);
	if (g)
		return err_set(ret_err, -EEXIST, "%s: its uuid is that of %s: give another",
			       spec->name, g->name);
	return 0;
}

/* FNV-1a; never 0. It only has to tell a few files of one guest apart. */
static uint32_t sum_of(const char *text)
{
	uint32_t sum = 2166136261u;

	for (; *text; text++)
		sum = (sum ^ (uint8_t)*text) * 16777619u;
	return sum ? sum : 1;
}

static bool same_text(const char *a, const char *b)
{
	return !strcmp(a ?: "", b ?: "");
}

/* QEMU reads these files as root, and shows them to the guest. */
static bool names_new_files(const struct guest_spec *spec, const struct guest_spec *old)
{
	return spec->kernel && !(old && same_text(spec->kernel, old->kernel) &&
				 same_text(spec->initrd, old->initrd));
}

/* "cpu": "best" chooses anew, as for a new guest. */
static void settle_cpu(const struct model *m, struct draft *d)
{
	bool anew = same_text(d->wanted->cpu, "best");

	if (anew)
		free(TAKE_PTR(d->wanted->cpu));
	if (d->wanted->hypervisor == SPEC_XEN)
		return;
	if (anew || !d->old || (d->before && d->before->hypervisor))
		definition_best_cpu(m, d->cpu);
	else
		STRCPY(d->cpu, (d->old->next ?: d->old)->cpu);
}

static void settle_vhost(const struct api *api, struct draft *d)
{
	if (engine_model(api->engine)->level >= SPEC_VHOST_LEVEL)
		spec_vhost_default(d->wanted, d->runs, d->before);
}

/* False: the call is answered. @keeps_files: the caller need not be root for a kernel that the guest has. */
static bool draft_read(struct api *api, struct call *call, bool keeps_files, struct draft *d)
{
	const struct model *m = engine_model(api->engine);
	struct err err = { 0 };

	d->text = params_text(call->params.spec);
	if (spec_parse(d->text, strlen(d->text), &d->wanted, &err) < 0) {
		call_fail(call, REPLY_BAD_REQUEST, "%s", err.text);
		return false;
	}
	STRCPY(call->params.name, d->wanted->name);
	d->old = model_guest(m, d->wanted->name);
	d->runs = definition_spec(d->old);
	d->before = definition_spec(d->old && d->old->next ? d->old->next : d->old);
	if (names_new_files(d->wanted, keeps_files ? d->before : NULL) &&
	    call->peer.role < ROLE_ROOT) {
		call_fail(call, REPLY_DENIED,
			  "%s: only root may give a guest a \"kernel\" and an \"initrd\" of this "
			  "host",
			  d->wanted->name);
		return false;
	}
	if (settle_uuid(api, d->wanted, &err) < 0) {
		call_fail_err(call, &err);
		return false;
	}
	spec_settle_hypervisor(d->wanted, d->restores ? NULL : d->before, definition_only_xen(m));
	if (spec_xen_check(d->wanted, &err) < 0) {
		call_fail(call, REPLY_BAD_REQUEST, "%s: %s", d->wanted->name, err.text);
		return false;
	}
	settle_cpu(m, d);
	return true;
}

static void answer(struct call *call, uint64_t index)
{
	const struct engine *engine = ((struct api *)call_ctx(call))->engine;
	const struct model *m = engine_model(engine);
	const struct guest *g = model_guest(m, call->params.name);
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_u64(j, "index", index);
	if (g)
		definition_lacking_json(m, g, j);
	jsonw_kv_str(j, "name", call->params.name);
	if (g)
		definition_old_cpu_json(m, g, j);
	if (g)
		shortage_json(m, g, j);
	if (g)
		xen_warnings_json(engine, g, j);
	jsonw_object_end(j);
	call_answer(call);
}

/* Declarative tools compare what they read with what they have sent. One command must hold it all. */
static void attach_sent(const struct call *call, const struct draft *d, struct guest *definition)
{
	json_auto_t *sent = call->peer.is_web ? json_loads(d->text, 0, NULL) : NULL;
	_cleanup_(mem_freep) char *text = json_dumps(sent, JSON_COMPACT);

	if (!text || strlen(text) > MODEL_SENT_MAX || strlen(definition->spec) > MODEL_SENT_MAX)
		return;
	definition->sent = mem_new(struct sent_definition);
	*definition->sent =
		(struct sent_definition){ TAKE_PTR(text), sum_of_text(definition->spec) };
}

void api_guest_definition(void *ctx, struct call *call)
{
	const struct guest *g = api_guest(ctx, call);
	const char *spec;
	struct jsonw *j;
	struct id sum;

	if (!g)
		return;
	spec = (g->next ?: g)->spec;
	sum = sum_of_text(spec);
	j = call_result(call);
	jsonw_object(j);
	jsonw_key(j, "definition");
	jsonw_raw(j, g->sent && id_equal(&sum, &g->sent->sum) ? g->sent->text : spec);
	jsonw_kv_u64(j, "revision", g->revision);
	jsonw_object_end(j);
	call_answer(call);
}

/* Apply checks the addresses too, but only from level 5 on. What Domus has added must not spoil the text. */
static void order_checked(struct api *api, struct call *call, struct command *c)
{
	_cleanup_(spec_freep) struct guest_spec *whole = NULL;
	const struct model *m = engine_model(api->engine);
	struct err err = { 0 };

	c->ok = call->params.force;
	if (spec_parse(c->guest->spec, strlen(c->guest->spec), &whole, &err) < 0 ||
	    nic_check(m, c->guest, &err) < 0 || definition_check_offers(m, c->guest, &err) < 0 ||
	    definition_check_volumes(m, c->guest, &err) < 0) {
		command_free(c);
		call_fail_err(call, &err);
		return;
	}
	call->applied = answer;
	api_order(api, call, c);
}

/* A file that the first release could read keeps the PCI addresses of that release. */
static void order_define(struct api *api, struct call *call, enum command_kind kind)
{
	_cleanup_(draft_clear) struct draft d = { 0 };
	struct command c;

	if (!draft_read(api, call, false, &d))
		return;
	if (call->params.only_new && d.old) {
		call_fail(call, REPLY_EXISTS, "guest %s already exists", d.old->name);
		return;
	}
	if (spec_level(d.wanted) > 4 || (d.old && d.old->spec_level)) {
		spec_replace_disks(d.wanted, NULL, d.before);
		spec_inherit(d.wanted, NULL, d.before);
	}
	spec_complete(d.wanted);
	settle_vhost(api, &d);
	c = api_command(api, call, kind);
	c.sum = engine_model(api->engine)->level >= 5 ? sum_of(d.text) : 0;
	c.only_new = call->params.only_new && engine_model(api->engine)->level >= 9;
	STRCPY(c.from, call->params.from);
	c.size = call->params.version;
	c.guest = definition_of_spec(d.wanted, d.cpu);
	attach_sent(call, &d, c.guest);
	order_checked(api, call, &c);
}

void api_guest_define(void *ctx, struct call *call)
{
	order_define(ctx, call, CMD_GUEST_DEFINE);
}

/* The places of devices are the backup's, and so is the CPU model if the nodes still offer it. */
void api_guest_restore(void *ctx, struct call *call)
{
	_cleanup_(draft_clear) struct draft d = { .restores = true };
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct command c = api_command(ctx, call, CMD_GUEST_RESTORE);
	struct err err = { 0 };

	if (!draft_read(ctx, call, false, &d))
		return;
	spec_complete(d.wanted);
	STRCPY(c.name, d.wanted->name);
	STRCPY(c.from, call->params.from);
	c.guest = definition_of_spec(d.wanted, call->params.cpu[0] ? call->params.cpu : d.cpu);
	if (definition_check_offers(m, c.guest, NULL) < 0) {
		command_free(&c);
		c.guest = definition_of_spec(d.wanted, d.cpu);
	}
	if (api_restore_complete(call, &c, &err) == 0 && !call->params.dry_run) {
		order_checked(ctx, call, &c);
		return;
	}
	if (!err.code && nic_check(m, c.guest, &err) == 0)
		definition_check_offers(m, c.guest, &err);
	api_order_checked(ctx, call, &c, &err);
	command_free(&c);
}

void api_template_instance(void *ctx, struct call *call)
{
	order_define(ctx, call, CMD_TEMPLATE_INSTANCE);
}

void api_resource_define(void *ctx, struct call *call)
{
	order_define(ctx, call, CMD_RESOURCE_DEFINE);
}

/* Adds the definition that the guest is to run with. */
static void split_change(struct draft *d, bool later, struct command *c)
{
	bool ends = d->old->desired == DESIRED_STOPPED || d->old->state == GUEST_STOPPING ||
		    d->old->state == GUEST_LOST;
	_cleanup_(spec_freep) struct guest_spec *notes =
		spec_live(d->runs, d->before, d->wanted, false);
	_cleanup_(spec_freep) struct guest_spec *now =
		spec_live(d->runs, d->before, d->wanted, d->old->layout >= 2 && !later && !ends);

	/* Another number of empty ports is no reason for a second definition. */
	if (d->wanted->ports == d->before->ports)
		d->wanted->ports = now->ports;
	c->guest = definition_of_spec(d->wanted, d->cpu);
	c->guest->change.now = definition_of_spec(now, d->old->cpu);
	c->devices = !spec_equal(now, notes);
}

/* As many of the differences as fit. */
static void tell_change(const struct draft *d, struct command *c)
{
	_cleanup_(buf_free) struct buf lines = { 0 }, text = { 0 };

	spec_diff(d->before, d->wanted, &lines);
	for (const char *line = buf_cstr(&lines), *end; (end = strchr(line, '\n'));
	     line = end + 1) {
		/* A kernel's command line may hold secrets. */
		int len = strncmp(line, "cmdline", 7) ? (int)(end - line) : 7;

		buf_str(&text, text.len ? "; " : "");
		if (text.len + (size_t)len + sizeof("; ...") > sizeof(c->detail)) {
			buf_str(&text, "...");
			break;
		}
		buf_printf(&text, "%.*s", len, line);
	}
	STRCPY(c->detail, buf_cstr(&text));
}

static void fail_unreadable(struct call *call)
{
	call_fail(call, REPLY_REFUSED, "the definition of %s cannot be read: define the guest anew",
		  call->params.name);
}

void api_guest_change(void *ctx, struct call *call)
{
	_cleanup_(draft_clear) struct draft d = { 0 };
	struct command c;

	if (!draft_read(ctx, call, true, &d) || !api_guest(ctx, call))
		return;
	if (!d.runs || !d.before) {
		fail_unreadable(call);
		return;
	}
	if (call->params.later || !d.old->owner.node)
		spec_replace_disks(d.wanted, d.runs, d.before);
	spec_inherit(d.wanted, d.runs, d.before);
	settle_vhost(ctx, &d);
	c = api_command(ctx, call, CMD_GUEST_CHANGE);
	c.epoch = d.old->owner.epoch;
	c.size = call->params.index && call->params.index < d.old->revision ? call->params.index
									    : d.old->revision;
	if (d.old->owner.node)
		split_change(&d, call->params.later, &c);
	else
		c.guest = definition_of_spec(d.wanted, d.cpu);
	attach_sent(call, &d, c.guest);
	tell_change(&d, &c);
	order_checked(ctx, call, &c);
}

void api_guest_rename(void *ctx, struct call *call)
{
	const struct guest *g = api_guest(ctx, call);
	_cleanup_(spec_freep) struct guest_spec *spec = definition_spec(g);
	struct command c;

	if (g && !spec)
		fail_unreadable(call);
	if (!spec)
		return;
	STRCPY(spec->name, call->params.to);
	c = api_command(ctx, call, CMD_GUEST_RENAME);
	c.ok = call->params.force;
	c.size = g->revision;
	c.guest = definition_of_spec(spec, g->cpu);
	api_order(ctx, call, &c);
}
