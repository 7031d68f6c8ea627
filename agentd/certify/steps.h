/* SPDX-License-Identifier: Apache-2.0
 * What domus-certify does for the agent. A request has `step`, `now_s`, and:
 *
 *   authority  cluster                  creates one
 *   own        certificate, key         checks what a person has brought
 *   node       certificate, key         of the authority
 *              file                     in which the node's certificate is kept
 *              names                    that are configured: any change renews it
 *              found                    that the host has now: only a new one renews it
 *
 * The answer is that of chain_json. For a node it has `problem` if the file cannot be written. */
#ifndef DOMUS_CERTIFY_STEPS_H
#define DOMUS_CERTIFY_STEPS_H

#include "base/err.h"

#include <jansson.h>

#define RENEW_DAYS 60 /* before a node's certificate expires */

/* Blocks. A new answer, or NULL. */
json_t *certify_step(const json_t *request, struct err *ret_err);

#endif
