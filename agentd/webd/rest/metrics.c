/* SPDX-License-Identifier: Apache-2.0
 * One row for each metric. A value that is not known gives no sample, and never a zero. */
#include "metrics.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <math.h>
#include <string.h>
#include <time.h>

#define MIB   1048576.0
#define MICRO 1e-6

const struct metric_source metric_sources[] = {
	{ "status", METHOD_STATUS, "{\"usage\":true}" },
	{ "nodes", METHOD_NODE_LIST, "{\"usage\":true}" },
	{ "pools", METHOD_POOL_LIST, "{}" },
	{ "tasks", METHOD_TASK_LIST, "{}" },
	{ "ledger", METHOD_LEDGER_STATUS, "{}" },
	{ "fences", METHOD_FENCE_LIST, "{}" },
	{ "fencings", METHOD_FENCE_HISTORY, "{}" },
	{ "capacity", METHOD_COMMAND_READ,
	  "{\"method\":\"outline\", \"command\":{\"words\":[\"capacity\", \"node\", "
	  "\"--losses=1\", \"--json\"]}}" },
	{ 0 },
};

struct metric;
typedef double value_fn(const struct metric *m, json_t *member, json_t *results);

/* Paths are keys with dots between them. Members with equal labels give one sample. */
struct metric {
	const char *name;
	const char *of;     /* the path of a list, or of one object */
	const char *labels; /* LABEL=PATH, separated by blanks */
	value_fn *value;
	const char *path; /* within a member */
	double factor;
	const char *words; /* for one_of, each between blanks */
	const char *help;
};

static json_t *at(json_t *value, const char *path)
{
	for (size_t len; *path; path += len + (path[len] == '.')) {
		len = strcspn(path, ".");
		value = json_object_getn(value, path, len);
	}
	return value;
}

static double number(const struct metric *m, json_t *member, json_t *results)
{
	const json_t *value = at(member, m->path);

	(void)results;
	return json_is_array(value)    ? (double)json_array_size(value)
	       : json_is_number(value) ? json_number_value(value) * m->factor
				       : NAN;
}

static double is_set(const struct metric *m, json_t *member, json_t *results)
{
	const json_t *value = at(member, m->path);

	(void)results;
	return json_is_true(value) || json_is_object(value) || json_string_length(value);
}

static double one_of(const struct metric *m, json_t *member, json_t *results)
{
	char word[64];

	(void)results;
	snprintf(word, sizeof(word), " %s ", json_string_value(at(member, m->path)) ?: "");
	return strstr(m->words, word) != NULL;
}

static double count(const struct metric *m, json_t *member, json_t *results)
{
	(void)m, (void)member, (void)results;
	return 1;
}

/* A pool's total is 0 until a node has measured it. */
static double pool_bytes(const struct metric *m, json_t *pool, json_t *results)
{
	return jsonr_u64(pool, "total") ? number(m, pool, results) : NAN;
}

/* A backup's id begins with its time. */
static double backup_time(const struct metric *m, json_t *guest, json_t *results)
{
	struct tm time = { 0 };

	(void)results;
	return strptime(json_string_value(at(guest, m->path)) ?: "", "%Y%m%d-%H%M%S", &time)
		       ? (double)timegm(&time)
		       : NAN;
}

/* Without a guard or a fence device, all guests of a lost node wait for a person. */
static double would_stay_down(const struct metric *m, json_t *node, json_t *results)
{
	const json_t *member;
	size_t i;

	(void)m;
	json_array_foreach(at(results, "capacity.unfenced"), i, member)
		if (json_equal(member, at(node, "name")))
			return (double)jsonr_u64(node, "guests");
	json_array_foreach(at(results, "capacity.fatal"), i, member)
		if (!strcmp(jsonr_str(member, "without"), jsonr_str(node, "name")))
			return (double)json_array_size(json_object_get(member, "down"));
	return json_is_true(at(results, "capacity.all")) &&
			       jsonr_u64(at(results, "capacity"), "survived") + i ==
				       jsonr_u64(at(results, "capacity"), "sets")
		       ? 0
		       : NAN;
}

static double failed_sources(const struct metric *m, json_t *member, json_t *results)
{
	double n = 0;

	(void)m, (void)member;
	for (const struct metric_source *source = metric_sources; source->name; source++)
		n += json_is_null(at(results, source->name));
	return n;
}

#define CLUSTER              "status", ""
#define LEDGER               "ledger", ""
#define NODES                "nodes", "node=name"
#define GUESTS               "status.guests", "guest=name"
#define POOLS                "pools", "pool=name"
#define NUMBER(path, factor) number, path, factor, NULL
#define IS_SET(path)         is_set, path, 1, NULL
#define ONE_OF(path, words)  one_of, path, 1, " " words " "
#define BY(function, path)   function, path, 1, NULL
#define COUNT                BY(count, NULL)

static const struct metric metrics[] = {
	{ "current", "status", "node=node", IS_SET("current"),
	  "Whether this node has a majority. If not, all else may be old." },
	{ "alarms", CLUSTER, NUMBER("alarms", 1), "Alarms in domus status." },
	{ "disarmed", CLUSTER, IS_SET("disarmed"), "Whether automatic recovery is suspended." },
	{ "scrape_errors", CLUSTER, BY(failed_sources, NULL),
	  "Sources whose metrics are left out." },

	{ "node_info", "nodes", "node=name state=state version=version", COUNT, "Always 1." },
	{ "node_up", NODES, ONE_OF("state", "online maintenance arbiter"),
	  "Whether it takes part in the cluster." },
	{ "node_guests", NODES, NUMBER("guests", 1), "Guests on it." },
	{ "node_failure_guests_down", NODES, BY(would_stay_down, NULL),
	  "Guests that would stay down if it failed now." },
	{ "node_cpus", NODES, NUMBER("cpus", 1), "Its CPUs." },
	{ "node_cpu_seconds_total", NODES, NUMBER("usage.cpu_us", MICRO), "CPU time used." },
	{ "node_memory_bytes", NODES, NUMBER("memory_mib", MIB), "Its memory for guests." },
	{ "node_memory_allocated_bytes", NODES, NUMBER("memory_used_mib", MIB),
	  "Memory that its guests have." },

	{ "guest_info", "status.guests", "guest=name state=state node=node group=group", COUNT,
	  "Always 1." },
	{ "guest_running", GUESTS, ONE_OF("state", "running migrating"), "Whether it runs." },
	{ "guest_should_run", GUESTS, ONE_OF("desired", "running"), "Whether it is meant to run." },
	{ "guest_vcpus", GUESTS, NUMBER("vcpus", 1), "Its vCPUs." },
	{ "guest_memory_bytes", GUESTS, NUMBER("memory_mib", MIB), "Its memory." },
	{ "guest_resident_bytes", GUESTS, NUMBER("usage.resident_bytes", 1),
	  "Memory that it uses on its node." },
	{ "guest_cpu_seconds_total", GUESTS, NUMBER("usage.cpu_us", MICRO), "CPU time used." },
	{ "guest_cpu_wait_seconds_total", GUESTS, NUMBER("usage.cpu_wait_us", MICRO),
	  "Time spent waiting for a CPU." },
	{ "guest_disk_read_bytes_total", GUESTS, NUMBER("usage.disk_read_bytes", 1),
	  "Read from its disks." },
	{ "guest_disk_written_bytes_total", GUESTS, NUMBER("usage.disk_written_bytes", 1),
	  "Written to its disks." },
	{ "guest_network_received_bytes_total", GUESTS, NUMBER("usage.net_received_bytes", 1),
	  "Received by its NICs." },
	{ "guest_network_sent_bytes_total", GUESTS, NUMBER("usage.net_sent_bytes", 1),
	  "Sent by its NICs." },

	{ "backup_last_success_timestamp_seconds", GUESTS, BY(backup_time, "backups.last"),
	  "The time of its last good backup." },
	{ "backup_failed", GUESTS, IS_SET("backups.failed"), "Whether its last backup failed." },
	{ "backup_overdue", GUESTS, IS_SET("backups.overdue"),
	  "Whether a scheduled backup is overdue." },

	{ "pool_size_bytes", POOLS, BY(pool_bytes, "total"), "Its size." },
	{ "pool_free_bytes", POOLS, BY(pool_bytes, "free"), "Its free space." },
	{ "pool_promised_bytes", POOLS, NUMBER("promised", 1),
	  "What its volumes may come to take." },
	{ "pool_missing_nodes", POOLS, NUMBER("missing_on", 1), "Nodes that do not see it." },

	{ "tasks", "tasks", "kind=kind state=state", COUNT,
	  "Running tasks, and the last 100 others of each kind." },

	{ "ledger_applied_total", LEDGER, NUMBER("applied", 1),
	  "Entries that this node has applied." },
	{ "ledger_terms_total", LEDGER, NUMBER("term", 1),
	  "Terms; each change of the members begins one." },
	{ "ledger_database_bytes", LEDGER, NUMBER("database_bytes", 1),
	  "The size of this node's database." },
	{ "ledger_write_p99_seconds", LEDGER, NUMBER("writes.p99_us", MICRO),
	  "The 99th percentile of its last 256 writes." },

	{ "fence_device_failing", "fences", "node=node", ONE_OF("trust", "silent unfit"),
	  "Whether the last test of its fence device failed." },
	{ "guard_armed", NODES, IS_SET("guard.armed"), "Whether its watchdog is armed." },
	{ "fencing_timestamp_seconds", "fencings", "node=node proof=proof",
	  NUMBER("ended_us", MICRO), "When it was last fenced; proof none: that failed." },
};

static void add_label(struct buf *out, const char *name, const char *value)
{
	buf_printf(out, "%s%s=\"", out->len ? "," : "", name);
	for (; value && *value; value++) {
		buf_str(out, strchr("\\\"\n", *value) ? "\\" : "");
		buf_add(out, *value == '\n' ? "n" : value, 1);
	}
	buf_char(out, '"');
}

/* Equal labels add up a count; of other values the last stays. */
static void add_sample(const struct metric *m, json_t *member, json_t *results, json_t *samples)
{
	_cleanup_(mem_freep) char *pairs = mem_strdup(m->labels);
	_cleanup_(buf_free) struct buf labels = { 0 };
	double value = m->value(m, member, results);

	if (isnan(value))
		return;
	add_label(&labels, "cluster", json_string_value(at(results, "status.cluster")));
	for (char *rest = pairs; rest && *rest;) {
		const char *name = strsep(&rest, "=");

		add_label(&labels, name, json_string_value(at(member, strsep(&rest, " "))));
	}
	if (m->value == count)
		value += json_real_value(json_object_get(samples, labels.data));
	json_object_set_new(samples, labels.data, json_real(value));
}

static void write_metric(const struct metric *m, json_t *results, struct buf *out)
{
	json_auto_t *samples = json_object();
	json_t *of = at(results, m->of), *member;
	const char *labels;
	size_t i;

	if (json_is_object(of))
		add_sample(m, of, results, samples);
	json_array_foreach(of, i, member)
		add_sample(m, member, results, samples);
	buf_printf(out, "# HELP domus_%s %s\n# TYPE domus_%s %s\n", m->name, m->help, m->name,
		   strstr(m->name, "_total") ? "counter" : "gauge");
	json_object_foreach(samples, labels, member)
		buf_printf(out, "domus_%s{%s} %.15g\n", m->name, labels, json_real_value(member));
}

void metrics_write(json_t *results, struct buf *out)
{
	for (size_t i = 0; i < ARRAY_SIZE(metrics); i++)
		write_metric(&metrics[i], results, out);
}
