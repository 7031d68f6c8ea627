/* SPDX-License-Identifier: Apache-2.0
 * What the host has, and what a domain has used. dom0 itself sees only its own share. */
#include "real.h"

#include "base/line.h"

#include <cpuid.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>

#define SECTOR          512
/* In hw_cap. dom0's own CPUID always has this bit. */
#define HYPERVISOR_WORD 1
#define HYPERVISOR_BIT  31

static void put_cpu(const libxl_physinfo *info, struct buf *out)
{
	unsigned leaves = 0, vendor[4] = { 0 };

	__get_cpuid(0, &leaves, &vendor[0], &vendor[2], &vendor[1]);
	if (spec_name_ok((char *)vendor))
		buf_printf(out, "vendor:%s ", (char *)vendor);
	for (unsigned word = 0; word < ARRAY_SIZE(info->hw_cap); word++)
		for (unsigned bit = 0; bit < 32; bit++)
			if (info->hw_cap[word] >> bit & 1 &&
			    !(word == HYPERVISOR_WORD && bit == HYPERVISOR_BIT))
				buf_printf(out, "feature:hw_cap%u.%u ", word, bit);
}

int real_facts(void *h, struct host_facts *ret, struct buf *offers, struct err *ret_err)
{
	_cleanup_(libxl_physinfo_dispose) libxl_physinfo info = { 0 };
	libxl_ctx *ctx = real_libxl(h, ret_err);
	const libxl_version_info *version = ctx ? libxl_get_version_info(ctx) : NULL;
	uint64_t free_kib = 0;

	if (!version ||
	    real_result(h, libxl_get_physinfo(ctx, &info) ?: libxl_get_free_memory(ctx, &free_kib),
			ret_err) < 0)
		return -EIO;
	*ret = (struct host_facts){ .free_mib = free_kib / KIB_PER_MIB,
				    .cpus = info.nr_cpus,
				    .dom0_fixed = strstr(version->commandline ?: "", "dom0_mem="),
				    .nested = info.hw_cap[HYPERVISOR_WORD] >> HYPERVISOR_BIT & 1 };
	buf_printf(offers, "hypervisor:xen xen-version:%d.%d %s%s", version->xen_version_major,
		   version->xen_version_minor, info.cap_pv ? "xen:pv " : "",
		   info.cap_hvm && (info.cap_hap || info.cap_shadow) ? "xen:pvh xen:hvm " : "");
	put_cpu(&info, offers);
	return 0;
}

static uint64_t sum_of(const char *pattern)
{
	glob_t found = { 0 };
	uint64_t sum = 0;

	glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		char line[32];

		if (line_read(found.gl_pathv[i], line, sizeof(line)))
			sum += strtoull(line, NULL, 10);
	}
	globfree(&found);
	return sum;
}

/* A vif receives what its guest sends. */
void real_usage(void *h, uint32_t id, struct usage *ret)
{
	static const struct {
		enum counter counter;
		bool of_disk;
		const char *file;
		unsigned unit;
	} rows[] = {
		{ COUNTER_READ_BYTES, true, "rd_sect", SECTOR },
		{ COUNTER_WRITTEN_BYTES, true, "wr_sect", SECTOR },
		{ COUNTER_READS, true, "rd_req", 1 },
		{ COUNTER_WRITES, true, "wr_req", 1 },
		{ COUNTER_RECEIVED_BYTES, false, "tx_bytes", 1 },
		{ COUNTER_SENT_BYTES, false, "rx_bytes", 1 },
	};
	char pattern[128];

	(void)h;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		snprintf(pattern, sizeof(pattern),
			 rows[i].of_disk ? "/sys/bus/xen-backend/devices/vbd-%u-*/statistics/%s"
					 : "/sys/class/net/vif%u.*/statistics/%s",
			 id, rows[i].file);
		ret->counters[rows[i].counter] = sum_of(pattern) * rows[i].unit;
	}
}
