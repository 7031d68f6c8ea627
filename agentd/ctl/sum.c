/* SPDX-License-Identifier: Apache-2.0
 * The sum of a text. */
#include "sum.h"

#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

struct id sum_of_text(const char *text)
{
	unsigned char sum[EVP_MAX_MD_SIZE];
	struct id id;

	if (EVP_Digest(text, strlen(text), sum, NULL, EVP_sha256(), NULL) != 1)
		abort();
	memcpy(id.b, sum, sizeof(id.b));
	return id;
}
