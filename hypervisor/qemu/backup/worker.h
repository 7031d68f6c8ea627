/* SPDX-License-Identifier: Apache-2.0
 * domus-keep does for the agent what takes long and may hang: see hypervisor/backup_worker.h.
 *
 * The process that talks to QEMU never touches the place. Its children do, and it gives them up when they stand still.
 * A function that returns false or NULL has called keep_fail. */
#ifndef DOMUS_QEMU_BACKUP_WORKER_H
#define DOMUS_QEMU_BACKUP_WORKER_H

#include "backup/backups.h"
#include "base/mem.h"
#include "hypervisor/backup_worker.h"
#include "qemu/qmp.h"
#include "spec/spec.h"

#include <jansson.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#define STALL_S  30  /* a place that takes nothing for so long hangs */
#define REMOVE_S 600 /* a NAS can take minutes to remove one large file */

struct keep {
	json_t *order; /* from the agent */
	json_t *manifest;
	struct err err; /* the first failure */
	bool cleans;    /* the agent's wish to end is not heard any more */
	int monitor;
	int stream; /* of saved memory */
	struct qmp_reader reader;
	uint64_t calls;
	shelf_removals *removals; /* shared with the child of keep_apart, while there is one */
	struct server {
		pid_t pid;    /* 0: none */
		int socket;   /* QEMU has a copy */
		int words;    /* why it has failed, or its result */
		json_t *disk; /* in the manifest, which keep_apart must not replace meanwhile */
	} servers[SPEC_VOLUMES_MAX];
};

struct words {
	char text[PATH_MAX];
};
struct words keep_words(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
/* The text lives until the end of the full expression. */
#define FMT(...)         (keep_words(__VA_ARGS__).text)
#define HAS(object, key) json_is_true(json_object_get(object, key))
#define each_of(item, list) \
	for (json_t *item = NULL, *all_##item = (list); (item = keep_next(all_##item, item));)
#define each_disk(disk, k) each_of(disk, json_object_get((k)->manifest, "disks"))
json_t *keep_next(const json_t *list, const json_t *item);

/* wait.c */
bool keep_fail(struct keep *k, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
int64_t keep_now_ms(void);
/* 1: @fd can be read; 0: not within @ms; -1: the agent wants the end, which is a failure. */
int keep_wait(struct keep *k, int fd, int64_t ms);
/* Runs @fn in a child, which passes k->manifest back. */
bool keep_apart(struct keep *k, bool (*fn)(struct keep *k));
/* As fork. The child ends with its parent. */
pid_t keep_fork(struct keep *k);
/* Waits until @fd can be read, for as long as the child @pid makes progress. */
bool keep_await(struct keep *k, pid_t pid, int fd);
bool keep_reap(struct keep *k, pid_t pid, int words);
/* @ret_output may be NULL. */
bool keep_run(struct keep *k, const char *const *argv, struct words *ret_output);
#define RUN(k, ret, ...) keep_run(k, (const char *const[]){ __VA_ARGS__, NULL }, ret)

/* monitor.c: arguments are as for json_pack. */
int keep_connect(const char *path); /* a descriptor, or -1 */
bool monitor_open(struct keep *k);
json_t *monitor_ask(struct keep *k, const char *command, const char *fmt, ...);
bool monitor_done(json_t *answer);
#define QMP(k, ...) monitor_done(monitor_ask(k, __VA_ARGS__))
bool monitor_give(struct keep *k, const char *name, int fd);

/* freeze.c: false only says that the guest did not confirm it. */
bool guest_freeze(struct keep *k);
bool guest_thaw(struct keep *k); /* also after an earlier process */
#define THAW_UNCONFIRMED "the guest's agent did not confirm the thaw: look at the guest"

/* place.c */
struct words place_file(const struct keep *k, const json_t *disk, const char *suffix);
struct words place_sums(const struct keep *k, const char *id, const json_t *disk);
/* Chooses the parent. A disk that builds on it gets "changes", and either "bitmap", if its "since" has
 * the parent, or "compare": the ids of the chain, the oldest first. */
bool place_prepare(struct keep *k);
bool place_commit(struct keep *k);
bool place_prune(struct keep *k); /* leaves its outcome in the manifest's "pruned" */
bool place_sweep(struct keep *k);

/* server.c: one NBD server for each disk. */
int server_start(struct keep *k, json_t *disk); /* its socket, borrowed; or -1 */
void servers_cut(struct keep *k); /* each request of QEMU fails from now on, also one that hangs */
/* @good: it waits until their files are synced, and adds their checksums to the disks. */
bool servers_end(struct keep *k, bool good);

/* live.c */
bool live_look(struct keep *k);
bool live_copy(struct keep *k);
bool live_sweep(struct keep *k); /* QEMU is as before any backup, but for its bitmaps */
void live_settle_bitmaps(struct keep *k, bool made);

/* backup.c, freeze.c, memory.c, repository.c: each prints its result. */
bool keep_hold(struct keep *k);
bool keep_repository(struct keep *k);
bool keep_memory(struct keep *k);
bool keep_backup(struct keep *k);

#endif
