/* SPDX-License-Identifier: Apache-2.0
 * What the files of `domus top` share. Series are lists of SERIES, as domus-api(7) describes them. */
#ifndef DOMUS_CLI_TOP_H
#define DOMUS_CLI_TOP_H

#include "cli/cli.h"
#include "cli/text.h"

#define US_PER_PERCENT 10000 /* of a CPU, in a second */
#define TOP_OPTIONS    (OPT(SINCE) | OPT(UNTIL) | OPT(NODE) | OPT(POOL) | OPT(CSV))

/* top.c: always the nearest unit, so that a column can be read at a glance. */
void top_cell_bytes(struct text_table *t, double bytes);

/* top_history.c: `top --since`. */
cli_fn top_history;

/* top_chart.c: the keys of all metrics, in the order of the CSV columns; NULL after the last. */
const char *top_metric_key(size_t i);

/* top_chart.c: how many points fit into a line; a table for each kind; all about one series. */
int top_chart_points(const struct cli *cli);
void top_print_overview(struct cli *cli, const json_t *series);
void top_print_detail(struct cli *cli, const json_t *one);

#endif
