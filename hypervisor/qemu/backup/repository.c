/* SPDX-License-Identifier: Apache-2.0
 * Runs a request in a repository (shelf/request.h), in a child that is given up if it hangs. */
#include "worker.h"

#include "backup/request.h"

static bool run(struct keep *k)
{
	return request_run_counted(k->order, k->removals, &k->manifest, &k->err) == 0;
}

bool keep_repository(struct keep *k)
{
	return keep_apart(k, run) && json_dumpf(k->manifest, stdout, JSON_COMPACT) == 0;
}
