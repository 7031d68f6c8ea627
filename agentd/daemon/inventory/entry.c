/* SPDX-License-Identifier: Apache-2.0
 * An entry's bytes and JSON, and the list of addresses that the host has seen. */
#include "entry.h"

#include "base/mono.h"
#include "policy/nic.h"
#include "spec/spec.h"

/* An address is given up when another of its NIC and family is in use, and it was silent for so long. */
#define REPLACED_US (3600 * US_PER_S)
#define FOREIGN     SPEC_NICS_MAX /* the rank of an interface that is no NIC, such as docker0 */

#define READ_TEXT(w, field) read_text(w, field, sizeof(field))

static void address_out(const struct guest_address *a, struct buf *out)
{
	wire_put_bytes(out, a->bytes, a->ipv6 ? 16 : 4);
	for (size_t i = 0; i < MAC_BYTES; i++)
		wire_put_u8(out, a->mac[i]);
}

static void address_in(struct wire *w, struct guest_address *ret)
{
	size_t len = 0;
	const void *bytes = wire_bytes(w, sizeof(ret->bytes), &len);

	if (!w->failed)
		memcpy(ret->bytes, bytes, len);
	ret->ipv6 = len == 16;
	for (size_t i = 0; i < MAC_BYTES; i++)
		ret->mac[i] = wire_u8(w);
	w->failed |= (len != 4 && len != 16) || !address_is_usable(ret);
}

static void info_out(const struct guest_info *info, struct buf *out)
{
	wire_put_str(out, info->hostname);
	wire_put_str(out, info->os);
	wire_put_str(out, info->kernel);
	wire_put_u8(out, (uint8_t)info->n_addresses);
	for (size_t i = 0; i < info->n_addresses; i++)
		address_out(&info->addresses[i], out);
	wire_put_u8(out, (uint8_t)info->n_filesystems);
	for (size_t i = 0; i < info->n_filesystems; i++) {
		wire_put_str(out, info->filesystems[i].mountpoint);
		wire_put_str(out, info->filesystems[i].type);
		wire_put_u64(out, info->filesystems[i].used_bytes);
		wire_put_u64(out, info->filesystems[i].total_bytes);
	}
}

static void read_text(struct wire *w, char *ret, size_t size)
{
	_cleanup_(mem_freep) char *text = wire_str_dup(w, size - 1);

	guest_text_copy(ret, size, text);
}

static size_t read_count(struct wire *w, size_t max)
{
	size_t n = wire_u8(w);

	w->failed |= n > max;
	return w->failed ? 0 : n;
}

static int64_t read_time(struct wire *w)
{
	int64_t us = wire_i64(w);

	w->failed |= us < 0;
	return us;
}

static void info_in(struct wire *w, struct guest_info *ret)
{
	READ_TEXT(w, ret->hostname);
	READ_TEXT(w, ret->os);
	READ_TEXT(w, ret->kernel);
	ret->n_addresses = read_count(w, GUEST_ADDRESSES_MAX);
	for (size_t i = 0; i < ret->n_addresses; i++)
		address_in(w, &ret->addresses[i]);
	ret->n_filesystems = read_count(w, GUEST_FILESYSTEMS_MAX);
	for (size_t i = 0; i < ret->n_filesystems; i++) {
		struct guest_filesystem *fs = &ret->filesystems[i];

		READ_TEXT(w, fs->mountpoint);
		READ_TEXT(w, fs->type);
		fs->used_bytes = wire_u64(w);
		fs->total_bytes = wire_u64(w);
		w->failed |= fs->used_bytes > fs->total_bytes || fs->total_bytes > INT64_MAX;
	}
}

void entry_out(const struct entry *e, struct buf *out)
{
	wire_put_str(out, e->guest);
	wire_put_id(out, &e->uuid);
	wire_put_u64(out, e->epoch);
	wire_put_i64(out, e->told_us);
	info_out(&e->told, out);
	wire_put_u8(out, (uint8_t)e->n_seen);
	for (size_t i = 0; i < e->n_seen; i++) {
		address_out(&e->seen[i].address, out);
		wire_put_i64(out, e->seen[i].last_us);
	}
}

bool entry_in(const void *data, size_t len, struct entry *ret)
{
	struct wire w = wire_reader(data, len);

	memset(ret, 0, sizeof(*ret));
	wire_str(&w, ret->guest, sizeof(ret->guest));
	ret->uuid = wire_id(&w);
	ret->epoch = wire_u64(&w);
	ret->told_us = read_time(&w);
	info_in(&w, &ret->told);
	ret->n_seen = read_count(&w, GUEST_ADDRESSES_MAX);
	for (size_t i = 0; i < ret->n_seen; i++) {
		address_in(&w, &ret->seen[i].address);
		ret->seen[i].last_us = read_time(&w);
	}
	return !w.failed;
}

bool entry_describes(const struct entry *e, const struct guest *g)
{
	if (!g || !g->owner.node || !id_equal(&e->uuid, &g->uuid))
		return false;
	return e->epoch == g->owner.epoch || g->move.phase != MOVE_NONE ||
	       g->last_move.index >= g->owner.epoch;
}

/* The number of the guest's NIC that has @a, or FOREIGN. */
static unsigned nic_of(const struct guest *g, const struct guest_address *a)
{
	struct nic nic = { 0 };
	uint8_t mac[MAC_BYTES];

	for (unsigned i = 0; i < FOREIGN && nic_next(g, &nic); i++) {
		mac_parse(nic.mac, mac);
		if (!memcmp(mac, a->mac, MAC_BYTES))
			return i;
	}
	return FOREIGN;
}

static void forget(struct entry *e, size_t i)
{
	memmove(&e->seen[i], &e->seen[i + 1], (--e->n_seen - i) * sizeof(*e->seen));
}

static bool forget_replaced(struct entry *e, const struct guest_address *a, int64_t now_us)
{
	size_t before = e->n_seen;

	for (size_t i = e->n_seen; i--;)
		if (e->seen[i].address.ipv6 == a->ipv6 &&
		    now_us - e->seen[i].last_us > REPLACED_US &&
		    !memcmp(e->seen[i].address.mac, a->mac, MAC_BYTES))
			forget(e, i);
	return e->n_seen != before;
}

bool entry_see(struct entry *e, const struct guest *g, const struct guest_address *a,
	       int64_t now_us)
{
	size_t quietest = 0;

	if (nic_of(g, a) == FOREIGN)
		return false;
	for (size_t i = 0; i < e->n_seen; i++) {
		if (address_equal(&e->seen[i].address, a)) {
			e->seen[i] = (struct seen_address){ *a, now_us };
			return forget_replaced(e, a, now_us);
		}
		if (e->seen[i].last_us <= e->seen[quietest].last_us)
			quietest = i;
	}
	if (e->n_seen == GUEST_ADDRESSES_MAX)
		forget(e, quietest);
	memmove(&e->seen[1], &e->seen[0], e->n_seen++ * sizeof(*e->seen));
	e->seen[0] = (struct seen_address){ *a, now_us };
	forget_replaced(e, a, now_us);
	return true;
}

/* The first one is the one to log in to: by NIC, and IPv4 before IPv6. */
static void addresses_json(const struct entry *e, const struct guest *g, struct jsonw *j)
{
	size_t n = e->told.n_addresses ?: e->n_seen;
	const struct guest_address *list[GUEST_ADDRESSES_MAX];
	unsigned ranks[GUEST_ADDRESSES_MAX];
	char text[ADDRESS_TEXT_SIZE];

	for (size_t i = 0; i < n; i++) {
		list[i] = e->told.n_addresses ? &e->told.addresses[i] : &e->seen[i].address;
		ranks[i] = 2 * nic_of(g, list[i]) + list[i]->ipv6;
	}
	jsonw_key(j, "addresses");
	jsonw_array(j);
	/* What was seen on a NIC that is unplugged now is left out. */
	for (unsigned rank = 0; rank < 2 * FOREIGN + (e->told.n_addresses ? 2 : 0); rank++)
		for (size_t i = 0; i < n; i++)
			if (ranks[i] == rank)
				jsonw_str(j, address_text(list[i], text));
	jsonw_array_end(j);
	jsonw_kv_str(j, "addresses_from", e->told.n_addresses ? "agent" : "network");
}

static void filesystems_json(const struct guest_info *info, struct jsonw *j)
{
	jsonw_key(j, "filesystems");
	jsonw_array(j);
	for (size_t i = 0; i < info->n_filesystems; i++) {
		jsonw_object(j);
		jsonw_kv_str(j, "mountpoint", info->filesystems[i].mountpoint);
		jsonw_kv_u64(j, "total_bytes", info->filesystems[i].total_bytes);
		jsonw_kv_str(j, "type", info->filesystems[i].type);
		jsonw_kv_u64(j, "used_bytes", info->filesystems[i].used_bytes);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

void entry_json(const struct entry *e, const struct guest *g, struct jsonw *j)
{
	jsonw_object(j);
	addresses_json(e, g, j);
	filesystems_json(&e->told, j);
	jsonw_kv_str(j, "hostname", e->told.hostname[0] ? e->told.hostname : NULL);
	jsonw_kv_str(j, "kernel", e->told.kernel[0] ? e->told.kernel : NULL);
	jsonw_kv_str(j, "os", e->told.os[0] ? e->told.os : NULL);
	jsonw_kv_i64(j, "reported_us", e->told_us);
	jsonw_object_end(j);
}
