/* SPDX-License-Identifier: Apache-2.0
 * What libFuzzer calls (make fuzz). FUZZ=storage, load or web in the environment chooses what. */
#include "fuzz/fuzz.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const struct {
		const char *name;
		void (*fuzz)(const char *text, size_t len);
	} targets[] = { { "rules", fuzz_rules },
			{ "storage", fuzz_storage },
			{ "load", fuzz_load },
			{ "web", fuzz_web } };

	for (size_t i = 0; i < sizeof(targets) / sizeof(targets[0]); i++)
		if (!strcmp(getenv("FUZZ") ?: "rules", targets[i].name))
			targets[i].fuzz((const char *)data, size);
	return 0;
}
