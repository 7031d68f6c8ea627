/* SPDX-License-Identifier: Apache-2.0
 * The statuses of domus-xen as JSON. */
#include "status.h"

#include "base/jsonr.h"

#include <jansson.h>

static const char *const xen_verb_names[XEN_VERB_MAX] = {
	[XEN_LOOK] = "look",         [XEN_USAGE] = "usage",     [XEN_CREATE] = "create",
	[XEN_PREPARE] = "prepare",   [XEN_CONT] = "cont",       [XEN_PAUSE] = "pause",
	[XEN_SHUTDOWN] = "shutdown", [XEN_REBOOT] = "reboot",   [XEN_END] = "end",
	[XEN_SEND] = "send",         [XEN_RECEIVE] = "receive", [XEN_SAVE] = "save",
	[XEN_LOAD] = "load",         [XEN_CHANGE] = "change",   [XEN_RESIZE] = "resize",
	[XEN_BACKUP] = "backup",
};
TABLE_DEFINE(xen_verb, enum xen_verb, XEN_VERB_MAX);

static void put_number(json_t *json, const char *key, uint64_t value)
{
	if (value)
		json_object_set_new(json, key, json_integer((json_int_t)value));
}

static void put_text(json_t *json, const char *key, const char *value)
{
	if (*value)
		json_object_set_new(json, key, json_string(value));
}

void xen_status_out(const struct xen_status *s, struct buf *out)
{
	json_auto_t *json = json_object();
	_cleanup_(mem_freep) char *line = NULL;

	put_number(json, "errno", (uint64_t)-s->err.code);
	put_text(json, "error", s->err.text);
	put_text(json, "state",
		 s->state == DOMAIN_STATE_INVALID ? "" : domain_state_text(s->state));
	put_number(json, "gone", s->gone);
	put_number(json, "ran", s->ran);
	put_number(json, "rebooted", s->rebooted);
	put_number(json, "borrowed", s->borrowed);
	put_text(json, "why", s->why);
	put_text(json, "sign", s->sign);
	put_text(json, "console", s->console);
	put_number(json, "bytes", s->bytes);
	put_number(json, "downtime_ms", s->downtime_ms);
	put_number(json, "total_ms", s->total_ms);
	put_number(json, "domid", s->usage.pid);
	put_number(json, "age_us", s->usage.age_us);
	put_number(json, "resident_bytes", s->usage.resident_bytes);
	for (enum counter c = 0; c < COUNTER_MAX; c++)
		put_number(json, counter_text(c), s->usage.counters[c]);
	line = json_dumps(json, JSON_COMPACT);
	buf_printf(out, "%s\n", line);
}

bool xen_status_in(const char *line, struct xen_status *ret)
{
	json_auto_t *json = json_loads(line, 0, NULL);

	if (!json_is_object(json))
		return false;
	*ret = (struct xen_status){
		.state = domain_state_parse(jsonr_str(json, "state")),
		.gone = jsonr_u64(json, "gone"),
		.ran = jsonr_u64(json, "ran"),
		.rebooted = jsonr_u64(json, "rebooted"),
		.borrowed = jsonr_u64(json, "borrowed"),
		.bytes = jsonr_u64(json, "bytes"),
		.downtime_ms = (uint32_t)jsonr_u64(json, "downtime_ms"),
		.total_ms = (uint32_t)jsonr_u64(json, "total_ms"),
		.usage = { .pid = (uint32_t)jsonr_u64(json, "domid"),
			   .age_us = jsonr_u64(json, "age_us"),
			   .resident_bytes = jsonr_u64(json, "resident_bytes") },
	};
	err_set(&ret->err, -(int)jsonr_u64(json, "errno"), "%s", jsonr_str(json, "error"));
	STRCPY(ret->why, jsonr_str(json, "why"));
	STRCPY(ret->sign, jsonr_str(json, "sign"));
	STRCPY(ret->console, jsonr_str(json, "console"));
	for (enum counter c = 0; c < COUNTER_MAX; c++)
		ret->usage.counters[c] = jsonr_u64(json, counter_text(c));
	return true;
}
