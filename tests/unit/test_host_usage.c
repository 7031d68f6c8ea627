/* SPDX-License-Identifier: Apache-2.0
 * The host's counters: only physical disks and NICs count, and a missing file costs only its figure. */
#include "kit/kit.h"

#include "base/mem.h"
#include "hypervisor/host_usage.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static void put(const char *root, const char *name, const char *text)
{
	_cleanup_(mem_freep) char *path = kit_path(root, name);

	for (char *p = path + strlen(root) + 1; (p = strchr(p, '/')); *p++ = '/') {
		*p = '\0';
		mkdir(path, 0700);
	}
	kit_write(path, text);
}

static void test_a_host(void **state)
{
	char *root = kit_mkdir();
	struct usage u;

	(void)state;
	assert_false(host_usage_read(root, &u));
	put(root, "proc/uptime", "12.05 20.00\n");
	put(root, "proc/stat", "cpu  1 2 3 1000 1000 4 5 1000 1 0\ncpu0 9 9 9 9 9 9 9 9 9 9\n");
	put(root, "proc/meminfo", "MemTotal: 100 kB\nMemFree: 1 kB\nMemAvailable: 60 kB\n");
	put(root, "proc/diskstats",
	    " 8 0 sda 1 0 2 0 3 0 4 0\n 8 1 sda1 1 0 2 0 3 0 4 0\n 254 0 dm-0 1 0 2 0 3 0 4 0\n"
	    " 104 0 cciss/c0d0 10 0 20 0 30 0 40 0\n");
	put(root, "proc/net/dev",
	    "Inter-| Receive | Transmit\n  eth0:7 0 0 0 0 0 0 0 8 0\n   br0: 7 0 0 0 0 0 0 0 8 0\n"
	    "vif1.0: 7 0 0 0 0 0 0 0 8 0\n");
	put(root, "sys/block/sda/device", "");
	put(root, "sys/block/cciss!c0d0/device", "");
	put(root, "sys/class/net/eth0/device", "");
	put(root, "sys/class/net/vif1.0/device", "");

	assert_true(host_usage_read(root, &u));
	assert_int_equal(u.age_us, 12050000);
	assert_int_equal(u.counters[COUNTER_CPU_US], 15000000 / sysconf(_SC_CLK_TCK));
	assert_int_equal(u.resident_bytes, 40 * 1024);
	assert_int_equal(u.counters[COUNTER_READS], 11);
	assert_int_equal(u.counters[COUNTER_READ_BYTES], 22 * 512);
	assert_int_equal(u.counters[COUNTER_WRITES], 33);
	assert_int_equal(u.counters[COUNTER_WRITTEN_BYTES], 44 * 512);
	assert_int_equal(u.counters[COUNTER_RECEIVED_BYTES], 7);
	assert_int_equal(u.counters[COUNTER_SENT_BYTES], 8);
	assert_false(u.has_cpu_wait);

	put(root, "proc/pressure/cpu",
	    "some avg10=1.0 avg60=1.0 avg300=1.0 total=77\nfull avg10=0 avg60=0 avg300=0 "
	    "total=0\n");
	assert_true(host_usage_read(root, &u) && u.has_cpu_wait);
	assert_int_equal(u.cpu_wait_us, 77);
	kit_rmdir(root);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_a_host) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
