/* SPDX-License-Identifier: Apache-2.0
 * Definitions on their way to the agent. Each call returns 0, or the exit code after it has told why. */
#ifndef DOMUS_CLI_DEFINITION_H
#define DOMUS_CLI_DEFINITION_H

#include "cli/rollback.h"

#include "spec/spec.h"

/*
 * Defines a guest by the JSON in @text, with the volumes for its UEFI variables and its TPM. Prints
 * no result. reply_clear @ret in any case.
 */
int definition_send(struct cli *cli, const char *text, size_t len, struct reply *ret);
/* The same by another method. @params are taken over, and hold the text as "spec". */
int definition_order(struct cli *cli, enum method method, json_t *params, struct reply *ret);

#define DEFINITION_STATE_BYTES (4 << 20) /* one extent of a volume group */
/* Makes those of the two volumes that @spec needs and that are not there. */
int definition_make_state(struct cli *cli, const struct guest_spec *spec, made_volumes *made);

/* A new array of the volumes that a definition names, as {pool, name}. @spec may be NULL. */
json_t *definition_volumes(const json_t *spec);
/* As spec_parse. */
int definition_parse(const json_t *json, struct guest_spec **ret_spec, struct err *ret_err);
/* Of a guest as guest.show gives it: the definition for its next start. Borrowed. */
json_t *definition_next(const json_t *guest);
bool definition_is_xen(const json_t *spec);
/* Whether a new guest gets Xen without asking for it. False if no agent answers. */
bool definition_defaults_to_xen(struct cli *cli);

#endif
