/* SPDX-License-Identifier: Apache-2.0
 * Times of one kind of thing, and what of them is told. Shared by the benchmark programs. */
#ifndef DOMUS_TESTS_BENCH_TIMING_H
#define DOMUS_TESTS_BENCH_TIMING_H

#include "base/vec.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

typedef VEC(int64_t) timings;

static inline int64_t now_us(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	return (int64_t)ts.tv_sec * 1000000 + ts.tv_nsec / 1000;
}

static inline int timing_compare(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return x < y ? -1 : x > y;
}

/* One line of JSON: how many in how long, the median and the 99th of 100. Sorts @t. */
static inline void timings_print(timings *t, int64_t took_us)
{
	if (t->n)
		qsort(t->v, t->n, sizeof(t->v[0]), timing_compare);
	printf("{\"done\": %zu, \"seconds\": %.6f, \"p50_us\": %lld, \"p99_us\": %lld}\n", t->n, (double)took_us / 1e6,
	       t->n ? (long long)t->v[t->n / 2] : -1LL, t->n ? (long long)t->v[t->n * 99 / 100] : -1LL);
	fflush(stdout);
}

#endif
