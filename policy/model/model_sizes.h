/* SPDX-License-Identifier: Apache-2.0
 * Sizes that all records of the model share. */
#ifndef DOMUS_POLICY_MODEL_SIZES_H
#define DOMUS_POLICY_MODEL_SIZES_H

#define MODEL_NAME_MAX   64
#define MODEL_TEXT_MAX   256
#define MODEL_PATH_MAX   1024
#define MODEL_PARAMS_MAX 32

#endif
