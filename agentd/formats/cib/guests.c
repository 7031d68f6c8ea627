/* SPDX-License-Identifier: Apache-2.0
 * A VirtualDomain or Xen primitive becomes a definition, and rules about that guest. */
#include "import_priv.h"

#include "base/jsonr.h"
#include "spec/spec.h"

#define GUESSED_MIB 1024

/* Takes over @value. If no definition can hold the value, lists that for @e and returns false. */
static bool set_key(struct import *im, struct import_guest *g, const xmlNode *e, const char *key,
		    json_t *value)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	_cleanup_(mem_freep) char *text = NULL;
	json_auto_t *trial = json_copy(g->spec);
	struct err err;

	json_object_set_new(trial, key, value);
	text = json_dumps(trial, JSON_INDENT(2));
	if (spec_parse(text, strlen(text), &spec, &err) < 0) {
		report_difference(im, e, "a value for %s of %s is left out: %s", key, g->name,
				  err.text);
		return false;
	}
	json_object_update(g->spec, trial);
	return true;
}

static bool is_free(const struct import *im, const char *name)
{
	for (size_t i = 0; i < im->guests.n; i++)
		if (!strcmp(im->guests.v[i].name, name))
			return false;
	return spec_name_ok(name);
}

static const char *choose_name(struct import *im, xmlNode *primitive, const char *wanted)
{
	const char *id = xml_attr(primitive, "id"), *name;

	if (!wanted || !*wanted)
		wanted = id;
	name = is_free(im, wanted) ? wanted : id;
	for (size_t i = im->guests.n + 1; !is_free(im, name); i++)
		name = report_text(im, "guest%zu", i);
	if (strcmp(name, wanted))
		report_difference(im, primitive,
				  "the guest is called %s: \"%s\" is taken, or is no name in Domus",
				  name, wanted);
	else if (strcmp(name, id))
		report_difference(im, primitive, "the guest is called %s, as its domain is", name);
	return name;
}

/* The guest's file counts first, then the utilization of these @names. */
static void set_size(struct import *im, struct import_guest *g, const char *key, int64_t size,
		     const char *const *names)
{
	bool known = size && set_key(im, g, g->primitive, key, json_integer(size));

	for (; *names; names++) {
		xmlNode *pair = cib_pair(im, g->primitive, "utilization", *names);
		int64_t n = value_number(cib_value(pair));

		if (pair && !known) {
			size = n;
			known = set_key(im, g, pair, key, json_integer(n));
		} else if (pair && n != size) {
			report_difference(im, pair,
					  "%s is left out: Domus counts %s of %s, which is %lld",
					  *names, key, g->name, (long long)size);
		}
	}
	if (!known)
		report_difference(im, g->primitive,
				  "%s %lld is a guess: no file and no utilization gives the size",
				  key, json_integer_value(json_object_get(g->spec, key)));
}

static void set_resources(struct import *im, struct import_guest *g)
{
	elements pairs = cib_pairs(im, g->primitive, "utilization");

	for (size_t i = 0; im->counts_utilization && i < pairs.n; i++) {
		const char *name = xml_attr(pairs.v[i], "name");
		json_t *all;

		if (value_in(name, "cpu memory hv_memory host_memory"))
			continue;
		all = json_pack("{s:I}", name, (json_int_t)value_number(cib_value(pairs.v[i])));
		json_object_update(all, json_object_get(g->spec, "resources"));
		set_key(im, g, cib_take(pairs.v[i]), "resources", all);
	}
	vec_free(&pairs);
}

static void fill_volume(struct import *im, struct import_guest *g, const char *path,
			const char *volume)
{
	if (map_get(im->disks, path))
		report_difference(im, g->primitive,
				  "%s is used twice, and two copies would share nothing: see "
				  "--shared of domus volume adopt",
				  path);
	map_put(im->disks, path, g->primitive);
	if (strncmp(path, "/dev/", 5))
		report_command(im, "image import %s %s", report_shell_word(im, path), volume);
	else
		report_difference(im, g->primitive,
				  "%s is a device: import a copy as %s, or adopt the device and "
				  "name it in the definition",
				  path, volume);
}

/* Names the volume of a drive, and lists how it gets its data. */
static void take_source(struct import *im, struct import_guest *g, const json_t *source)
{
	size_t index = jsonr_u64(source, "index");
	json_t *drive = json_array_get(json_object_get(g->spec, jsonr_str(source, "list")), index);
	const char *path = report_text(im, "%s", jsonr_str(source, "path")),
		   *obstacle = jsonr_str(source, "obstacle");
	const char *volume = report_text(im, "%s-disk%zu", g->name, index + 1);

	if (!strcmp(jsonr_str(source, "list"), "cdroms")) {
		json_object_clear(drive);
		report_difference(im, g->primitive,
				  "CD drive %zu is empty; see `domus guest media`", index + 1);
		return;
	}
	if (spec_name_ok(volume))
		json_object_set_new(drive, "volume", json_string(volume));
	volume = report_text(im, "%s", jsonr_str(drive, "volume"));
	if (*path == '/' && !*obstacle)
		fill_volume(im, g, path, volume);
	else
		report_difference(im, g->primitive, "the definition needs the volume %s: %s",
				  volume, *obstacle ? obstacle : "the disk has no local path");
}

/* Without shutdown_timeout both agents wait for about as long as the stop operation may take. */
static void set_stop_timeout(struct import *im, struct import_guest *g)
{
	xmlNode *pair = cib_pair(im, g->primitive, "instance_attributes", "shutdown_timeout");
	xmlNode *owners[] = { cib_template(im, g->primitive), g->primitive }, *stop = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(owners); i++)
		for (XML_EACH(op, xml_child(owners[i], "operations"), "op"))
			if (value_in(xml_attr(op, "name"), "stop") && *xml_attr(op, "timeout"))
				stop = op;
	if (pair)
		set_key(im, g, pair, "stop_timeout_s",
			json_integer(value_seconds(cib_value(pair))));
	else if (stop && set_key(im, g, cib_take(stop), "stop_timeout_s",
				 json_integer(value_seconds(xml_attr(stop, "timeout")))))
		report_difference(im, stop,
				  "only the operation's timeout is taken, as stop_timeout_s");
}

/* 0 for a missing nvpair, and after listing one that holds no score. */
static int score_of(struct import *im, const xmlNode *pair)
{
	int score = 0;

	if (pair && !value_score(cib_value(pair), &score))
		report_difference(im, pair, "%s is left out: the value is no score",
				  xml_attr(pair, "name"));
	return score;
}

static void set_restarts(struct import *im, struct import_guest *g)
{
	xmlNode *threshold = cib_meta(im, g->primitive, "migration-threshold"), *timeout;
	int failures = score_of(im, threshold);

	if (!threshold)
		return;
	if (failures <= 0 || failures == SCORE_INFINITY) {
		report_difference(
			im, threshold,
			"Domus never restarts a guest on one node without end: see restart_max");
		return;
	}
	/* The last failure moves the guest, so the restarts are one fewer. */
	if (!set_key(im, g, threshold, "restart_max", json_integer(failures - 1)))
		return;
	timeout = cib_meta(im, g->primitive, "failure-timeout");
	if (timeout)
		set_key(im, g, timeout, "restart_window_s",
			json_integer(value_seconds(cib_value(timeout))));
	report_difference(im, threshold,
			  "Domus counts only the failures within restart_window_s; Pacemaker "
			  "counts until all failures expire or are cleaned up");
}

static void add_rules(struct import *im, struct import_guest *g)
{
	xmlNode *priority = cib_meta(im, g->primitive, "priority");
	xmlNode *stickiness = cib_meta(im, g->primitive, "resource-stickiness");
	int rank = score_of(im, priority), weight = score_of(im, stickiness);

	if (rank) {
		report_rule(im, priority, "priority \"%s\" %d", g->name, rank);
		report_difference(im, priority,
				  "Domus stops no running guest for a guest of higher priority");
	}
	if (weight)
		report_rule(im, stickiness, "stick \"%s\" weight %d", g->name, weight);
}

static void set_role(struct import *im, struct import_guest *g)
{
	xmlNode *e = g->primitive;

	g->starts = !value_in(cib_value(cib_meta(im, e, "target-role")), "Stopped");
	if (!value_bool(cib_value(cib_meta(im, e, "is-managed")), true) ||
	    value_bool(cib_value(cib_meta(im, e, "maintenance")), false)) {
		g->starts = false;
		report_difference(
			im, e, "Pacemaker does not manage the guest now, so no command starts it");
	}
	if (!value_bool(cib_value(cib_meta(im, e, "allow-migrate")), false))
		report_difference(im, e,
				  "Domus moves the guest live, although allow-migrate is not true");
}

void guests_add(struct import *im, xmlNode *primitive)
{
	bool xen = !strcmp(cib_agent(im, primitive, "type"), "Xen");
	xmlNode *file = cib_pair(im, primitive, "instance_attributes", xen ? "xmfile" : "config");
	xmlNode *name = xen ? cib_pair(im, primitive, "instance_attributes", "name") : NULL;
	struct import_guest g = { .primitive = primitive };
	json_auto_t *read = machine_read(im, primitive, cib_value(file), xen);
	json_t *definition = json_object_get(read, "definition"), *source;
	size_t i;

	if (xen)
		report_difference(
			im, primitive,
			"the guest stays on Xen, so its hosts need the package domus-xen");
	g.name = choose_name(im, primitive,
			     name ? cib_value(name)
				  : report_text(im, "%s", jsonr_str(definition, "name")));
	g.spec =
		json_pack("{s:s, s:i, s:i}", "name", g.name, "memory_mib", GUESSED_MIB, "vcpus", 1);
	if (xen)
		json_object_set_new(g.spec, "hypervisor", json_string("xen"));
	json_object_del(definition, "name");
	json_object_update(g.spec, definition);
	set_size(im, &g, "memory_mib", (int64_t)jsonr_u64(definition, "memory_mib"),
		 (const char *[]){ "hv_memory", "host_memory", "memory", NULL });
	set_size(im, &g, "vcpus", (int64_t)jsonr_u64(definition, "vcpus"),
		 (const char *[]){ "cpu", NULL });
	json_array_foreach(json_object_get(read, "sources"), i, source)
		take_source(im, &g, source);
	set_resources(im, &g);
	set_stop_timeout(im, &g);
	set_restarts(im, &g);
	set_role(im, &g);
	add_rules(im, &g);
	vec_push(&im->guests, g);
}
