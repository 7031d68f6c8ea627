/* SPDX-License-Identifier: Apache-2.0
 * Fuzzing what is read of disk images, and of the tools that look at them. */
#include "fuzz/fuzz.h"

#include "base/mem.h"
#include "storage/dir_list.h"
#include "storage/image/image_probe.h"
#include "storage/progress.h"

#include <stdlib.h>

static void must(bool right)
{
	if (!right)
		abort();
}

static void read_list(const char *text, size_t len)
{
	volume_infos infos = { 0 };

	must(dir_list_in(text, len, &infos) == 0 || !infos.n);
	for (size_t i = 0; i < infos.n; i++)
		must(storage_name_ok(infos.v[i].name) && (!i || strcmp(infos.v[i - 1].name, infos.v[i].name) <= 0));
	vec_free(&infos);
}

void fuzz_storage(const char *text, size_t len)
{
	char *copy = mem_alloc0(len + 1);	/* what children say ends with a zero */
	enum image_kind kind = image_probe(text, len);
	uint64_t size = 0, offset = 0;
	struct err err;

	memcpy(copy, text, len);
	must(kind >= IMAGE_KIND_INVALID && kind < IMAGE_KIND_MAX);
	image_is_cut(kind, text, len, len);
	must(image_info_in(copy, len, &size, &err) < 0 || (size && size <= UINT64_C(1) << 50));
	image_need_in(copy, len, &size, &err);
	if (image_member_in(copy, &offset, &size, &kind, &err) == 0)
		must(offset >= 512 && offset % 512 == 0 && size && kind >= 0 && kind < IMAGE_KIND_MAX);
	must(progress_in(text, len) >= -1 && progress_in(text, len) <= 100);
	read_list(copy, len);
	fuzz_lvm(copy, len);
	if (len && *text == 0x25) /* as a request begins */
		fuzz_nbd(text, len);
	free(copy);
}
