/* SPDX-License-Identifier: Apache-2.0
 * The questions to qemu-guest-agent, and what is taken from its answers. */
#include "qga.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <arpa/inet.h>
#include <jansson.h>
#include <string.h>
#include <sys/param.h>

#define DEPTH_MAX 8 /* the answer about file systems has 6 levels */

#define TAKE_TEXT(field, text) guest_text_copy(field, sizeof(field), text)

static void add_address(struct guest_info *info, const char *text, const char *mac)
{
	struct guest_address a = { .ipv6 = strchr(text, ':') };

	if (info->n_addresses == GUEST_ADDRESSES_MAX ||
	    inet_pton(a.ipv6 ? AF_INET6 : AF_INET, text, a.bytes) != 1 || !address_is_usable(&a))
		return;
	for (size_t i = 0; i < info->n_addresses; i++)
		if (address_equal(&a, &info->addresses[i]))
			return;
	mac_parse(mac, a.mac);
	info->addresses[info->n_addresses++] = a;
}

static void take_addresses(struct guest_info *info, const json_t *interfaces)
{
	json_t *interface, *address;
	size_t i, k;

	json_array_foreach(interfaces, i, interface)
		json_array_foreach(json_object_get(interface, "ip-addresses"), k, address)
			add_address(info, jsonr_str(address, "ip-address"),
				    jsonr_str(interface, "hardware-address"));
}

static void take_hostname(struct guest_info *info, const json_t *answer)
{
	TAKE_TEXT(info->hostname, jsonr_str(answer, "host-name"));
}

static void take_os(struct guest_info *info, const json_t *answer)
{
	const char *pretty = jsonr_str(answer, "pretty-name");

	TAKE_TEXT(info->os, *pretty ? pretty : jsonr_str(answer, "name"));
	TAKE_TEXT(info->kernel, jsonr_str(answer, "kernel-release"));
}

static uint64_t bytes_of(const json_t *filesystem, const char *key)
{
	json_int_t bytes = json_integer_value(json_object_get(filesystem, key));

	return bytes > 0 ? (uint64_t)bytes : 0;
}

/* Images are always full, and each snap package is one. */
static bool is_image(const char *type)
{
	static const char *const types[] = { "squashfs", "erofs", "iso9660", "udf", "CDFS", "UDF" };

	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (!strcmp(type, types[i]))
			return true;
	return false;
}

/* The agent lists the last mount first, so the root would be the first to be left out. */
static void take_filesystems(struct guest_info *info, const json_t *list)
{
	for (size_t i = json_array_size(list);
	     i-- && info->n_filesystems < GUEST_FILESYSTEMS_MAX;) {
		const json_t *told = json_array_get(list, i);
		struct guest_filesystem fs = { .total_bytes = bytes_of(told, "total-bytes") };

		fs.used_bytes = MIN(bytes_of(told, "used-bytes"), fs.total_bytes);
		TAKE_TEXT(fs.mountpoint, jsonr_str(told, "mountpoint"));
		TAKE_TEXT(fs.type, jsonr_str(told, "type"));
		if (fs.total_bytes && !is_image(fs.type))
			info->filesystems[info->n_filesystems++] = fs;
	}
}

/* Those that can be long or slow come last. */
static const struct {
	const char *command;
	void (*take)(struct guest_info *info, const json_t *answer);
} questions[] = {
	{ "guest-get-host-name", take_hostname },
	{ "guest-get-osinfo", take_os },
	{ "guest-network-get-interfaces", take_addresses },
	{ "guest-get-fsinfo", take_filesystems },
};

void qga_begin(struct qga *q, uint32_t id, bool resets, struct buf *out)
{
	*q = (struct qga){ .id = id };
	buf_printf(out, "%s{\"execute\":\"guest-sync\",\"arguments\":{\"id\":%u}}\n",
		   resets ? "\xff" : "", id);
}

/* An error is an answer too: the guest's administrator may have blocked a command. */
static void take_line(struct qga *q, struct buf *out)
{
	bool shallow = jsonr_depth_ok(buf_cstr(&q->line), q->line.len, DEPTH_MAX);
	json_auto_t *line = shallow ? json_loadb(buf_cstr(&q->line), q->line.len, 0, NULL) : NULL;
	const json_t *answer = json_object_get(line, "return");

	if (q->in_sync)
		questions[q->answered++].take(&q->info, answer);
	else
		q->in_sync = json_is_integer(answer) && json_integer_value(answer) == q->id;
	if (q->in_sync && q->answered < ARRAY_SIZE(questions))
		buf_printf(out, "{\"execute\":\"%s\"}\n", questions[q->answered].command);
}

static bool goes_on(const struct qga *q)
{
	return q->answered < ARRAY_SIZE(questions) && q->bytes <= QGA_BYTES_MAX &&
	       q->lines < QGA_LINES_MAX;
}

bool qga_feed(struct qga *q, const char *data, size_t len, struct buf *out)
{
	q->heard |= len > 0;
	for (size_t i = 0; i < len && goes_on(q); i++, q->bytes++) {
		if (data[i] != '\n') {
			buf_char(&q->line, data[i]);
			continue;
		}
		take_line(q, out);
		buf_clear(&q->line);
		q->lines++;
	}
	return goes_on(q);
}

void qga_clear(struct qga *q)
{
	buf_free(&q->line);
}
