/* SPDX-License-Identifier: Apache-2.0
 * The cluster's state in Prometheus's text format. */
#ifndef DOMUS_REST_METRICS_H
#define DOMUS_REST_METRICS_H

#include "routes.h"

struct metric_source {
	const char *name; /* NULL ends the table */
	enum method method;
	const char *params; /* JSON */
};
extern const struct metric_source metric_sources[];

/* @results has the result of each source under its name; null for one that has failed. */
void metrics_write(json_t *results, struct buf *out);

#endif
