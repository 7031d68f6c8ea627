/* SPDX-License-Identifier: Apache-2.0
 * What the verbs about volumes, snapshots and images share. */
#ifndef DOMUS_CLI_VOLUME_H
#define DOMUS_CLI_VOLUME_H

#include "cli/follow.h"

struct volume_name {
	char pool[64], name[64];
};

/* "[POOL/]NAME": the pool is "default" unless it is given. 0, or the exit code. */
int volume_name_in(struct cli *cli, const char *arg, struct volume_name *ret);
/* Of an object with "pool" and "name". */
struct volume_name volume_name_of(const json_t *object);
const json_t *volume_find(const json_t *list, const struct volume_name *v);

typedef enum verdict volume_look_fn(struct follow *f, const struct reply *r, struct buf *text);
/* Until it is ready, or nothing is done to it any more. */
volume_look_fn volume_create_look, volume_change_look, volume_delete_look;

/* Orders, and follows until @look is content unless --no-wait. Prints @done with POOL/NAME for its "@", or the volume with --json. */
int volume_order(struct cli *cli, enum method method, json_t *params, struct volume_name *v, const char *done, volume_look_fn *look);

/* "ready, volume-resize 42 %", "failed: why" */
void volume_state_out(struct buf *out, const json_t *volume);
/* "web1", or "web1, web2" of one that guests share */
void volume_guests_out(struct buf *out, const json_t *volume);
bool volume_is_of(const json_t *volume, const char *guest);

/* The place that the arguments NAME [PATH] and the options name. @ret_backend NULL: a folder. 0, or the exit code. */
int pool_place_in(struct cli *cli, const char **ret_backend, const char **ret_path);

/* {"pool":..., "name":...}; more is added by the caller. */
json_t *volume_params(const struct volume_name *v);
/* --format, if it is given. */
void volume_add_format(const struct cli *cli, json_t *params);

int volume_run_resize(struct cli *cli);
int volume_run_rename(struct cli *cli);
int volume_run_clone(struct cli *cli);
int volume_run_cancel(struct cli *cli);
int volume_run_show(struct cli *cli);
int image_run_describe(struct cli *cli);
/* Blocks until the agent has marked the directory, a minute at most. */
int pool_run_accept(struct cli *cli);

#endif
