/* SPDX-License-Identifier: Apache-2.0
 * Fuzzing what is read of lvm's reports. */
#include "fuzz/fuzz.h"

#include "storage/lvm/lvm_report.h"

#include <stdlib.h>
#include <string.h>

static void must(bool right)
{
	if (!right)
		abort();
}

static void volume(const char *text, size_t len)
{
	json_auto_t *report = json_loadb(text, len, JSON_REJECT_DUPLICATES, NULL);
	struct buf table = { 0 };
	struct lvm_volume v;
	struct err err = { 0 };
	uint64_t end = 0;
	const struct lvm_piece *p;

	if (lvm_volume_of(report, "a", &v, &err) < 0) {
		must(err.code < 0 && err.text[0]);
		return;
	}
	must(v.size && v.seen && v.clean <= v.size);
	must(v.format[0] || v.seen / 512 <= v.size);
	for (size_t i = 0; i < v.kept.n; i++)
		must(strncmp(v.kept.v[i].text, "a+", 2) == 0);
	vec_each (p, &v.pieces) {
		must(p->start == end && p->length);
		end += p->length;
	}
	must(end == v.size);
	lvm_volume_table(&v, v.clean, &table);
	must((table.len > 0) == (v.clean > 0));
	lvm_volume_clear(&v);
	buf_free(&table);
}

void fuzz_lvm(const char *text, size_t len)
{
	struct storage_space space;
	lvm_infos infos = { 0 };
	struct err err;

	volume(text, len);
	if (lvm_list_in(text, len, &infos, &err) == 0)
		for (size_t i = 0; i < infos.n; i++)
			must(storage_name_ok(infos.v[i].name) && infos.v[i].size);
	vec_free(&infos);
	if (lvm_space_in(text, len, &space, &err) == 0)
		must(space.free <= space.total);
}
