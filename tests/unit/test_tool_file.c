/* SPDX-License-Identifier: Apache-2.0
 * Names of volumes for QEMU's tools: paths and open servers as they are; the longest name with a secret fits, and people do not see it. */
#include "kit/kit.h"

#include "base/mem.h"
#include "storage/tool_file.h"

#include <stdio.h>
#include <string.h>

static void test_names(void **state)
{
	static const char *const same[] = { "/srv/a b.raw", "nbd://a:1/b", "iscsi://a:1/iqn.b/3" };
	struct tool_file f;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(same); i++) {
		tool_file_of(same[i], &f);
		assert_string_equal(f.name, same[i]);
		assert_string_equal(f.object, "");
	}
	tool_file_of("nbd://a:1/b?psk=@/etc/p", &f);
	assert_string_equal(f.name, "json:{\"file.driver\":\"nbd\",\"file.server.type\":\"inet\",\"file.server.host\":\"a\",\"file.server.port\":\"1\","
				    "\"file.export\":\"b\",\"file.tls-creds\":\"secret\"}");
	assert_string_equal(f.object, "tls-creds-psk,endpoint=client,dir=/etc/p,id=secret");
}

static void test_longest(void **state)
{
	char host[254] = "", target[224] = "iqn.", user[64] = "", folder[256] = "/", text[512], uri[NET_DISK_URI_MAX];
	struct net_disk d;
	struct tool_file f;

	(void)state;
	memset(host, 'h', 253);
	memset(target + 4, 't', 219);
	memset(user, 'u', 63);
	memset(folder + 1, 'f', 254);
	snprintf(text, sizeof(text), "%s:65535/%s", host, target);
	assert_true(net_server_in(NET_ISCSI, text, &d) && net_disk_choose(&d, "lun16383") && net_disk_secure(&d, NET_CHAP, user, folder));
	net_disk_uri(&d, uri);
	tool_file_of(uri, &f);
	assert_non_null(strstr(f.name, "\"16383\"}"));
	assert_non_null(strstr(f.object, "f/password,id=secret"));
}

static void test_cause(void **state)
{
	(void)state;
	assert_string_equal(tool_file_cause("domus-image: 3: bwrap: not found\n"), "bwrap is missing: install the package bubblewrap");
	assert_string_equal(tool_file_cause("setpriv: failed to execute /usr/bin/qemu-img: No such file or directory\n"),
			    "qemu-img is missing: install the package qemu-utils");
	assert_string_equal(tool_file_cause("a warning\nqemu-img: Could not open 'json:{\"a\":\"b\"}': No\nway"), "No\nway");
	assert_string_equal(tool_file_cause("qemu-img: Could not open '/a': No"), "qemu-img: Could not open '/a': No");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_names), cmocka_unit_test(test_longest), cmocka_unit_test(test_cause) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
