/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: what both ends of a migration set. QEMU keeps these settings, so each is set each time. */
#include "qemu/qemu_int.h"

#include <jansson.h>

void qemu_way_must(void *domain, const struct err *err, const struct json_t *data)
{
	struct domain *d = domain;

	(void)data;
	if (!d->way_failed.code)
		d->way_failed = *err;
}

/* Returns the credentials for the memory. After a failure they are missing, so nothing is sent in the clear. */
static const char *give_key(struct domain *d, bool source)
{
	_cleanup_(buf_free) struct buf key = { 0 }, group = { 0 };
	struct err *err = &d->way_failed;

	if (!d->way.peer_key[0] || qemu_tunnel_is_used(d))
		return "";
	qmp_conn_callf(d->qmp, "object-del", qmp_ignore, NULL, "{s:s}", "id", QEMU_TLS);
	buf_str(&key, "qemu:");
	stream_key_derive(&d->q->key, &d->info.uuid, &d->way, &key, err);
	buf_char(&key, '\n');
	if (!source)
		stream_key_group(&group);
	if (!err->code && qemu_home_put(d, "keys.psk", key.data, key.len, err) == 0 &&
	    (!group.len || qemu_home_put(d, "dh-params.pem", group.data, group.len, err) == 0))
		qmp_conn_callf(d->qmp, "object-add", qemu_way_must, d, "{s:s, s:s, s:s, s:o, s:s}",
			       "qom-type", "tls-creds-psk", "id", QEMU_TLS, "endpoint",
			       source ? "client" : "server", "dir", qemu_home_name(d, "."),
			       "priority", QEMU_TLS_PRIORITY);
	return QEMU_TLS;
}

static json_t *capabilities(const struct domain *d, bool source)
{
	const struct {
		const char *name;
		bool on;
	} rows[] = {
		{ "return-path", true },
		{ "validate-uuid", true },
		{ "late-block-activate", true },
		{ "events", true },
		{ "dirty-bitmaps", d->way.epoch != 0 },
		{ "multifd", d->way.streams > 1 },
		{ "auto-converge", source && d->way.brakes },
		{ "pause-before-switchover", source && qemu_carry_count(d) },
	};
	json_t *list = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		json_array_append_new(list, json_pack("{s:s, s:b}", "capability", rows[i].name,
						      "state", (int)rows[i].on));
	return list;
}

/* The brake stays loose until qemu_converge.c pulls it. */
void qemu_way_set(struct domain *d, bool source, qmp_done_fn *done)
{
	d->way_failed = (struct err){ 0 };
	qmp_conn_callf(d->qmp, "migrate-set-parameters", qemu_way_must, d,
		       "{s:s, s:s, s:i, s:i, s:i}", "tls-creds", give_key(d, source),
		       "tls-hostname", "domus", "multifd-channels", (int)(d->way.streams ?: 1),
		       "cpu-throttle-initial", 1, "max-cpu-throttle", 1);
	qmp_conn_callf(d->qmp, "migrate-set-capabilities", done, d, "{s:o}", "capabilities",
		       capabilities(d, source));
}
