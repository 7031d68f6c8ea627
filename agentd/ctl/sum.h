/* SPDX-License-Identifier: Apache-2.0
 * Half the SHA-256 of a text: what the ledger keeps of a token's secret or an idempotency key. */
#ifndef DOMUS_CTL_SUM_H
#define DOMUS_CTL_SUM_H

#include "base/id.h"

struct id sum_of_text(const char *text);

#endif
