/* SPDX-License-Identifier: Apache-2.0
 * What a host puts into a report. Only what these tables name gets there, and all of it is redacted. */
#include "redact.h"
#include "support.h"

#include "base/mem.h"
#include "client/client.h"

#include <glob.h>

#define SECRET_FILES "/etc/domus/{netrc,pools/*/password,pools/*/keys.psk}"
#define TEXT_MAX     ((size_t)1 << 20)
#define JOURNAL      "journalctl --no-pager --quiet --output=short-iso-precise --lines=8000 "

static const struct {
	const char *file;
	enum method method;
	bool of_cluster;
} questions[] = {
	{ "status.json", METHOD_STATUS, false },
	{ "check.json", METHOD_CHECK, false },
	{ "ledger.json", METHOD_LEDGER_STATUS, false },
	{ "guard.json", METHOD_GUARD_STATUS, false },
	{ "outline.json", METHOD_OUTLINE, true },
	{ "timing.json", METHOD_CLUSTER_TIMING, true },
	{ "fence-devices.json", METHOD_FENCE_LIST, true },
	{ "fence-history.json", METHOD_FENCE_HISTORY, true },
	{ "pools.json", METHOD_POOL_LIST, true },
	{ "volumes.json", METHOD_VOLUME_LIST, true },
	{ "repositories.json", METHOD_REPOSITORY_LIST, true },
	{ "alerts.json", METHOD_ALERT_LIST, true },
	{ "tasks.json", METHOD_TASK_LIST, true },
	{ "update.json", METHOD_UPDATE_SHOW, true },
	{ "users.json", METHOD_USER_LIST, true },
};

/* None of these touches shared storage, which may hang. */
static const struct {
	const char *file, *script;
} scripts[] = {
	{ "versions.txt", "echo domus " DOMUS_VERSION
			  "; uname -a; cat /etc/os-release; corosync -v; qemu-img --version" },
	{ "packages.txt", "dpkg-query --show || rpm --query --all" },
	{ "host.txt", "date --iso-8601=ns; uptime; lscpu; cat /proc/meminfo; grep . "
		      "/proc/pressure/* /sys/class/watchdog/*/identity" },
	{ "processes.txt", "ps -e -o pid,ppid,user,stat,etime,time,rss,wchan:24,comm" },
	{ "network.txt", "ip -details -stats address; ip route; ip -6 route; bridge vlan" },
	{ "storage.txt", "cat /proc/mounts; df -h /var/lib/domus /run; lsblk; cat /proc/drbd" },
	{ "corosync.conf", "cat " CONF_PATH },
	{ "corosync.txt", "corosync-quorumtool -s; corosync-cfgtool -n; corosync-cmapctl" },
	{ "domus.log", JOURNAL "--unit='domus*'" },
	{ "corosync.log", JOURNAL "--unit=corosync --unit=pacemaker" },
	{ "kernel.log", JOURNAL "_TRANSPORT=kernel" }, /* unlike --dmesg, also before a fence */
};

struct collector {
	struct client client;
	bool has_agent; /* false after its first silence, so that a hung one costs one timeout */
	struct redactor *redactor;
	json_t *files;
};

/* The result, or {error}; the caller's. @params are taken over. */
static json_t *ask(struct collector *c, enum method method, json_t *params)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (client_call(&c->client, method, params, &r) == REPLY_OK)
		return json_incref(r.result);
	c->has_agent = r.stamped;
	return json_pack("{s:s}", "error", r.error);
}

/* Takes @json over. */
static void add_json(struct collector *c, const char *file, json_t *json)
{
	_cleanup_(mem_freep) char *text = NULL;

	redact_json(c->redactor, json);
	text = json_dumps(json, JSON_INDENT(1) | JSON_SORT_KEYS | JSON_ENCODE_ANY);
	json_object_set_new(c->files, file, json_sprintf("%s\n", text ?: "null"));
	json_decref(json);
}

static void learn_files(struct redactor *r)
{
	glob_t found = { 0 };

	glob(SECRET_FILES, GLOB_BRACE, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		redactor_learn_file(r, basename(found.gl_pathv[i]), system_read(found.gl_pathv[i]));
	globfree(&found);
}

/* Returns the configuration, the caller's; NULL: the ledger's secrets are unknown. */
static json_t *learn_ledger(struct collector *c)
{
	json_auto_t *all = ask(c, METHOD_CONFIGURATION, NULL);
	const char *owner;
	json_t *params;

	json_object_foreach(json_object_get(all, "secrets"), owner, params)
		redactor_learn_params(c->redactor, params);
	redactor_learn_json(c->redactor, json_object_get(all, "configuration"));
	return json_incref(json_object_get(all, "configuration"));
}

static json_t *ask_events(struct collector *c)
{
	json_t *all = json_array();
	size_t n = PROTO_EVENTS_MAX;

	for (json_int_t after = 0; c->has_agent && n == PROTO_EVENTS_MAX;) {
		json_auto_t *page =
			ask(c, METHOD_EVENTS,
			    json_pack("{s:I, s:i}", "after", after, "max", PROTO_EVENTS_MAX));
		json_t *events = json_object_get(page, "events");

		n = json_array_size(events);
		after = json_integer_value(json_object_get(json_array_get(events, n - 1), "seq"));
		json_array_extend(all, events);
	}
	return all;
}

/* The last self-test with its table, which only the node that has run it has. Without one there is no file. */
static void add_selftest(struct collector *c)
{
	json_auto_t *tasks = ask(c, METHOD_TASK_LIST, NULL), *part = NULL;
	_cleanup_(buf_free) struct buf output = { 0 };
	json_t *task, *last = NULL;
	size_t i;

	json_array_foreach(tasks, i, task)
		if (g_str_equal(text_at(task, "kind"), "selftest"))
			last = task;
	if (!last)
		return;
	do {
		json_int_t at = json_integer_value(json_object_get(part, "next"));

		json_decref(part);
		part = ask(c, METHOD_TASK_LOG,
			   json_pack("{s:O, s:I}", "id", json_object_get(last, "id"), "at", at));
		buf_printf(&output, "%s%s", text_at(part, "text"), text_at(part, "error"));
	} while (json_is_true(json_object_get(part, "more")));
	json_object_set_new(last, "output", json_string(buf_cstr(&output)));
	add_json(c, "selftest.json", json_incref(last));
}

/* False: the ledger's secrets are unknown. */
static bool add_answers(struct collector *c, bool with_cluster)
{
	json_auto_t *configuration = NULL;
	struct err err;

	c->has_agent = client_connect(getenv("DOMUS_SOCKET"), &c->client, &err) == REPLY_OK;
	if (!c->has_agent)
		return false;
	configuration = learn_ledger(c);
	for (size_t i = 0; c->has_agent && i < G_N_ELEMENTS(questions); i++)
		if (with_cluster || !questions[i].of_cluster)
			add_json(c, questions[i].file, ask(c, questions[i].method, NULL));
	if (with_cluster && configuration) {
		add_json(c, "configuration.json", json_incref(configuration));
		add_json(c, "events.json", ask_events(c));
		add_selftest(c);
	}
	client_close(&c->client);
	return configuration;
}

/* It is cut after the redaction, which would not recognise half a secret. */
static void add_output(struct collector *c, const char *file, const char *script)
{
	const char *output = system_output(
		WORDS("sh", "-c", "timeout --verbose --kill-after=1 20 sh -c \"$0\" 2>&1", script));
	g_autofree char *text = redact_text(c->redactor, output);
	size_t len = strlen(text);

	json_object_set_new(
		c->files, file,
		json_string(len > TEXT_MAX ? strchrnul(text + len - TEXT_MAX, '\n') : text));
}

json_t *support_collect(bool with_cluster)
{
	_cleanup_(redactor_freep) struct redactor *redactor = redactor_new();
	struct collector c = { .redactor = redactor, .files = json_object() };
	const char *problem = "";

	learn_files(redactor);
	if (!add_answers(&c, with_cluster))
		problem = "its agent does not answer, so its logs were not searched for the "
			  "ledger's passwords";
	else if (!c.has_agent)
		problem = "its agent has stopped answering";
	for (size_t i = 0; i < G_N_ELEMENTS(scripts); i++)
		add_output(&c, scripts[i].file, scripts[i].script);
	return json_pack("{s:o, s:s}", "files", c.files, "problem", problem);
}
