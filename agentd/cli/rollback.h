/* SPDX-License-Identifier: Apache-2.0
 * Volumes that a verb makes on its way, and deletes again if it fails or is interrupted. Each call
 * waits for its end, prints no result, and returns 0 or the exit code after it has told why. */
#ifndef DOMUS_CLI_ROLLBACK_H
#define DOMUS_CLI_ROLLBACK_H

#include "cli/volume/volume.h"

#include "base/vec.h"

/* Zero-initialised is empty. */
typedef VEC(struct volume_name) made_volumes;

/* Asks in @params for a place where one node also reaches the volumes of the definition @spec. Returns @params. */
json_t *made_beside(json_t *params, const json_t *spec);
/*
 * Orders a new volume by @method. @params, which are taken over, hold its "pool" and "name". It is
 * placed beside those in @made.
 */
int made_add(struct cli *cli, made_volumes *made, enum method method, json_t *params);
/* The same in two halves. The first does not wait for the volume. */
int made_begin(struct cli *cli, made_volumes *made, enum method method, json_t *params);
int made_await(struct cli *cli, const made_volumes *made);
/* Adds a volume that the verb has created in another way. */
void made_note(struct cli *cli, made_volumes *made, const struct volume_name *v);
/* Deletes the volumes if @exit_code says that the verb has failed, and frees the list. Returns @exit_code, or that of task_keep. */
int made_end(struct cli *cli, made_volumes *made, int exit_code);

/* Between these two an interruption waits too, for a verb that has other things to undo. */
void made_hold(struct cli *cli);
/* The same for work that the cluster does by itself: a hang-up still ends the program at once. */
void made_hold_for_cancel(struct cli *cli);
void made_release(struct cli *cli);
bool made_interrupted(void);

/* Neither waits nor prints. False: it is not cancelled, for example because it has just ended. */
bool volume_try_cancel(struct cli *cli, const struct volume_name *v);
int volume_delete(struct cli *cli, const struct volume_name *v);
/* A new reference to the volume as volume.list shows it; NULL: there is none. */
int volume_fetch(struct cli *cli, const struct volume_name *v, json_t **ret_volume);

#endif
