/* SPDX-License-Identifier: Apache-2.0
 * One report of lvm for all who want to know the same at the same time: reading a group of 500 volumes takes hardly longer than reading one, and
 * after a node's start all its volumes are looked for. Private to storage/. */
#ifndef DOMUS_STORAGE_LVM_LOOK_H
#define DOMUS_STORAGE_LVM_LOOK_H

#include "base/child.h"
#include "base/env.h"

#include <jansson.h>

#define LVM_REPORT_MAX (32U << 20) /* some 400 bytes for each piece of a volume */

/*
 * @end: how lvm ended and what it said, as from the child itself; if it could not be started, an end with status 127 that says why.
 * @report: the same text, read once for all; NULL if it ended badly or that is no JSON. Both are valid during the call only.
 */
typedef void lvm_look_fn(void *arg, const struct child_end *end, const json_t *report);

/* @words: the command, always the same; copied. @children outlives it. */
struct lvm_look;
struct lvm_look *lvm_look_new(const struct children *children, const struct env *env, const char *const *words, int64_t deadline_us);
/* No function is called any more. May be called from inside one. Accepts NULL. */
void lvm_look_free(struct lvm_look *l);

/* Calls @done once, later, from the loop, with a report that was begun after this call. */
void lvm_look_ask(struct lvm_look *l, lvm_look_fn *done, void *arg);

#endif
