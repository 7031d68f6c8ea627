/* SPDX-License-Identifier: Apache-2.0
 * How nodes, guests and volumes look to people; shared by `status` and the nouns' own verbs. */
#ifndef DOMUS_CLI_SHOW_H
#define DOMUS_CLI_SHOW_H

#include "cli.h"

#include "base/buf.h"

/* Tables with headers; nothing but a sentence when the list is empty. */
void show_nodes(struct cli *cli, const json_t *nodes);
void show_guests(struct cli *cli, const json_t *guests, int64_t now_us);

/* "running", "migrating n1 -> n3", "stopped, wanted: running" */
void show_guest_state(struct buf *out, const json_t *guest);
/* What a guest's newest reason says beyond its state: policy begins many with "STATE: ". */
const char *show_reason(const json_t *guest);
/* The address to log in to; "" if none is known. It belongs to @guest. */
const char *show_address(const json_t *guest);
/* "online", "online, draining", "lost, silent" */
void show_node_state(struct buf *out, const json_t *node);
/*
 * Orders with @method and @params (taken over) that a node goes, and waits for it unless --no-wait.
 * Prints "NODE @done". Returns the exit code.
 */
int show_gone(struct cli *cli, enum method method, json_t *params, const char *node,
	      const char *done);
/* Names, on stderr, the volumes that no node but @node reaches. */
void show_staying(struct cli *cli, const char *node);
/* "not in use", "private (n1)", "shared (n1 -> n2)" */
void show_access(struct buf *out, const json_t *volume);

/* One line "name:  value" of a record; "-" when empty. */
void show_line(struct cli *cli, const char *name, const char *value);
void show_linef(struct cli *cli, const char *name, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* A line each, after an empty one; nothing when there is none. */
void show_alarms(struct cli *cli, const json_t *list);
/* What lists and records for people end with: how much the node that was asked knew. */
void show_index(struct cli *cli, const struct reply *r);
/* Reasons, the newest last. */
void show_reasons(struct cli *cli, const json_t *reasons, int64_t now_us);

/* Appends the text of an event or a reason, and how often it has come. Not made safe for a terminal. */
void show_event_text(struct buf *out, const json_t *event);

#endif
