/* SPDX-License-Identifier: Apache-2.0
 * The folder with secrets, here a pool's: none is none; one that is there is used as a whole, or named with what is wrong in it. */
#include "kit/kit.h"

#include "base/mem.h"
#include "storage/secrets.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static int find(const char *dir, const char *server, struct net_disk *ret, struct err *ret_err)
{
	assert_true(net_server_in(strchr(server, '/') ? NET_ISCSI : NET_NBD, server, ret));
	return secrets_find(dir, "p", ret, ret_err);
}

static char *make_dir(void)
{
	char *dir = kit_mkdir(), *pools = kit_path(dir, "pools");

	assert_int_equal(mkdir(pools, 0700), 0);
	mem_freep(&pools);
	return dir;
}

static void test_none(void **state)
{
	char *dir = make_dir(), *folder = kit_path(dir, "pools/p");
	struct net_disk d;
	struct err err;

	(void)state;
	assert_int_equal(find(NULL, "a", &d, &err), 0);
	assert_int_equal(find(dir, "a", &d, &err), 0);
	assert_int_equal(d.auth, NET_NO_AUTH);
	/* A link to nowhere is somebody's wish for secrets. */
	assert_int_equal(symlink("nowhere", folder), 0);
	assert_int_equal(find(dir, "a", &d, &err), -EACCES);
	assert_int_equal(unlink(folder), 0);
	kit_write(folder, "no folder");
	assert_int_equal(find(dir, "a/iqn.b", &d, &err), -EACCES);
	assert_non_null(strstr(err.text, "/p is no directory that only root can change"));
	assert_int_equal(unlink(folder), 0);
	assert_int_equal(mkdir(folder, 0700) | chmod(folder, 0770), 0);
	assert_int_equal(find(dir, "a/iqn.b", &d, &err), -EACCES);
	assert_non_null(strstr(err.text, "only root can change"));
	mem_freep(&folder);
	kit_rmdir(dir);
}

/* "NAME=TEXT ..." with modes: a file "*NAME" can be read by its group, "!NAME" written too; one without a text is a folder. */
struct row {
	const char *server;
	const char *const *files;
	int code;
	enum net_auth auth;
	const char *says;
};

static void make_file(const char *folder, const char *text)
{
	bool open = *text == '*' || *text == '!';
	const char *value = strchr(text, '=');
	char path[512];

	snprintf(path, sizeof(path), "%s/%.*s", folder, (int)strcspn(text + open, "="), text + open);
	if (!value) {
		assert_int_equal(mkdir(path, 0700), 0);
		return;
	}
	kit_write(path, value + 1);
	assert_int_equal(chmod(path, !open ? 0600 : *text == '*' ? 0640 : 0660), 0);
}

#define FILES(...) (const char *const[]){ __VA_ARGS__, NULL }

static void test_files(void **state)
{
	static const char iscsi[] = "a/iqn.b", nbd[] = "a";
	const struct row rows[] = {
		{ iscsi, FILES("*user=bob\n", "password=x"), 0, NET_CHAP, NULL },
		{ iscsi, FILES("user=\ufeffbob\r\n", "password=x"), 0, NET_CHAP, NULL },
		{ iscsi, FILES("user=bob", "password=\ufeffx"), -EACCES, NET_NO_AUTH, "/p/password begins with a byte order mark" },
		{ iscsi, FILES("user=bob", "password=\xff\xfex"), -EACCES, NET_NO_AUTH, "/p/password is saved as UTF-16" },
		{ iscsi, FILES("user=bob", "password=x\r"), -EACCES, NET_NO_AUTH, "/p/password ends with a newline" },
		{ iscsi, FILES("user=bob"), -EACCES, NET_NO_AUTH, "/p/password: No such file" },
		{ iscsi, FILES("password=x"), -EACCES, NET_NO_AUTH, "/p/user: No such file" },
		{ iscsi, FILES("user=bob", "*password=x"), -EACCES, NET_NO_AUTH, "/p/password can be read by others" },
		{ iscsi, FILES("user=bob", "password="), -EACCES, NET_NO_AUTH, "/p/password is empty" },
		{ iscsi, FILES("user=bob", "password=x\n"), -EACCES, NET_NO_AUTH, "/p/password ends with a newline" },
		{ iscsi, FILES("user=bob", "password"), -EACCES, NET_NO_AUTH, "/p/password is no plain file" },
		{ iscsi, FILES("user=b,b", "password=x"), -EACCES, NET_NO_AUTH, "the name in user" },
		{ iscsi, FILES("user=\n", "password=x"), -EACCES, NET_NO_AUTH, "the name in user" },
		{ nbd, FILES("*ca-cert.pem=x\n"), 0, NET_X509, NULL },
		{ nbd, FILES("ca-cert.pem=x", "*client-cert.pem=x", "client-key.pem=x\n"), 0, NET_X509, NULL },
		{ nbd, FILES("!ca-cert.pem=x\n"), -EACCES, NET_NO_AUTH, "/p/ca-cert.pem can be changed by others" },
		{ nbd, FILES("ca-cert.pem=x", "client-cert.pem=x"), -EACCES, NET_NO_AUTH, "/p/client-key.pem: No such file" },
		{ nbd, FILES("ca-cert.pem=x", "client-key.pem=x"), -EACCES, NET_NO_AUTH, "/p/client-cert.pem: No such file" },
		{ nbd, FILES("ca-cert.pem=x", "client-cert.pem=x", "*client-key.pem=x"), -EACCES, NET_NO_AUTH, "/p/client-key.pem can be read" },
		{ nbd, FILES("user=bob", "password=x"), -EACCES, NET_NO_AUTH, "/p/ca-cert.pem: No such file" },
		{ nbd, FILES("keys.psk=x\n"), 0, NET_PSK, NULL },
		{ nbd, FILES("*keys.psk=x"), -EACCES, NET_NO_AUTH, "/p/keys.psk can be read" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char *dir = make_dir(), *folder = kit_path(dir, "pools/p");
		struct err err = { 0 };
		struct net_disk d;

		assert_int_equal(mkdir(folder, 0700), 0);
		for (const char *const *file = rows[i].files; *file; file++)
			make_file(folder, *file);
		assert_int_equal(find(dir, rows[i].server, &d, &err), rows[i].code);
		assert_int_equal(d.auth, rows[i].auth);
		if (rows[i].says && !strstr(err.text, rows[i].says))
			fail_msg("%s: %s", rows[i].says, err.text);
		if (d.auth == NET_CHAP)
			assert_string_equal(d.user, "bob");
		mem_freep(&folder);
		kit_rmdir(dir);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_none), cmocka_unit_test(test_files) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
