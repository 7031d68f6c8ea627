/* SPDX-License-Identifier: Apache-2.0
 * A pool shares the ring's network when the way to its server begins at the ring's address. */
#include "kit/kit.h"

#include "base/mem.h"
#include "ctl/pool_route.h"

#include <unistd.h>

static bool shares(const char *backend, const char *path)
{
	struct pool p = { 0 };

	STRCPY(p.backend, backend);
	STRCPY(p.path, path);
	return pool_route_is_ring(&p, "127.0.0.1", "mounts");
}

static void test_pools(void **state)
{
	char *dir = kit_mkdir();

	(void)state;
	assert_int_equal(chdir(dir), 0);
	kit_write("mounts",
		  "/dev/sda1 / ext4 rw 0 0\n"
		  "nas:/x /srv/my\\040pool nfs4 rw,clientaddr=::1,addr=127.0.0.1,hard 0 0\n"
		  "/dev/sdb1 /srv/my\\040pool/own ext4 rw 0 0\n");
	assert_true(shares("dir", "/srv/my pool"));
	assert_true(shares("dir", "/srv/my pool/guests"));
	assert_false(shares("dir", "/srv/my pool2"));
	assert_false(shares("dir", "/srv/my pool/own/guests"));
	assert_true(shares("nbd", "127.0.0.1:10809"));
	assert_true(shares("drbd", "vg0:n1,n2"));
	assert_false(shares("lvm", "vg0"));
	assert_int_equal(chdir("/"), 0);
	kit_rmdir(dir);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_pools) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
