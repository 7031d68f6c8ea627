/* SPDX-License-Identifier: Apache-2.0
 * Which frames tell an address; and the real socket, on a bridged tap in a network namespace of
 * this test's own. */
#include "kit/kit.h"

#include "base/buf.h"
#include "base/mem.h"
#include "inventory/sniffer.h"
#include "net/tap.h"

#include <linux/sockios.h>
#include <linux/virtio_net.h>
#include <sched.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#define FROM                     "ffffffffffff525400000001"
#define ARP(sender)              "08060001080006040001525400000001" sender "0000000000000a000001"
#define ND(type, source, target) "86dd6000000000183aff" source NOBODY type "00000000000000" target
#define NOBODY                   "00000000000000000000000000000000"
#define GLOBAL                   "20010db8000000000000000000000005"
#define NEIGHBOUR                "20010db8000000000000000000000009"
#define LOCAL                    "fe800000000000000000000000000005"

static const struct row {
	const char *hex, *address;
} rows[] = {
	{ FROM ARP("0a000005"), "10.0.0.5" },
	{ FROM ARP("00000000"), "" }, /* a probe */
	{ FROM ARP("a9fe0001"), "" }, /* link-local */
	{ FROM ND("87", GLOBAL, NEIGHBOUR), "2001:db8::5" },
	{ FROM ND("87", NOBODY, GLOBAL), "2001:db8::5" },
	{ FROM ND("88", GLOBAL, GLOBAL), "2001:db8::5" },
	{ FROM ND("87", LOCAL, NEIGHBOUR), "" },
	{ FROM ND("80", GLOBAL, GLOBAL), "" }, /* a ping */
	{ FROM "08004500" GLOBAL GLOBAL GLOBAL GLOBAL, "" },
};

static void add_hex(struct buf *out, const char *hex)
{
	uint8_t byte;

	for (; sscanf(hex, "%2hhx", &byte) == 1; hex += 2)
		buf_add(out, &byte, 1);
}

static void test_frames(void **state)
{
	char text[ADDRESS_TEXT_SIZE];
	struct guest_address a;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_(buf_free) struct buf frame = { 0 };

		add_hex(&frame, rows[i].hex);
		assert_string_equal(sighting_in((uint8_t *)frame.data, frame.len, &a)
					    ? address_text(&a, text)
					    : "",
				    rows[i].address);
		assert_false(sighting_in((uint8_t *)frame.data, 31, &a));
	}
}

/* A tap hands a frame to the kernel before its write returns. */
static const char *sniffed(struct sniffer *s, int tap, const char *hex,
			   char ret[static ADDRESS_TEXT_SIZE])
{
	_cleanup_(buf_free) struct buf frame = { 0 };
	struct sighting seen;

	buf_add(&frame, &(struct virtio_net_hdr){ 0 }, sizeof(struct virtio_net_hdr));
	add_hex(&frame, hex);
	assert_int_equal(write(tap, frame.data, frame.len), frame.len);
	while (s->next(s, &seen))
		if (!strcmp(seen.interface, "dom01020304050") && seen.address.mac[5] == 1)
			return address_text(&seen.address, ret);
	return "";
}

static void test_the_socket(void **state)
{
	const struct spec_nic nic = { .bridge = "br0", .mac = "52:54:00:00:00:01" };
	char text[ADDRESS_TEXT_SIZE];
	struct sniffer *s;
	int sock, tap;

	(void)state;
	if (geteuid() != 0) {
		print_message("a network namespace needs root\n");
		skip();
	}
	assert_int_equal(unshare(CLONE_NEWNET), 0);
	sock = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	assert_int_equal(ioctl(sock, SIOCBRADDBR, "br0"), 0);
	s = sniffer_new();
	tap = qemu_tap_open(&(struct id){ { 1, 2, 3, 4, 5 } }, 0, &nic, NULL);
	assert_true(tap >= 0);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_string_equal(sniffed(s, tap, rows[i].hex, text), rows[i].address);
	assert_string_equal(sniffed(s, tap, FROM "81000007" ARP("0a000007"), text), "10.0.0.7");
	sniffer_free(s);
	close(tap);
	close(sock);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_frames),
					    cmocka_unit_test(test_the_socket) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
