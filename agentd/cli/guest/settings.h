/* SPDX-License-Identifier: Apache-2.0
 * KEY=VALUE words of the command line, as changes to a definition's JSON. "KEY=" returns a key to
 * its default. Each call returns 0, -ENOENT for an unknown key, or -EINVAL, with a sentence. */
#ifndef DOMUS_CLI_SETTINGS_H
#define DOMUS_CLI_SETTINGS_H

#include "spec/spec_keys.h"

/* For the top of a definition: memory=2G, vcpus=4, boot=cdrom,disk, tpm=on. */
int settings_apply(json_t *spec, const char *word, struct err *ret_err);
/* For an @object with these @keys, such as a disk. */
int settings_apply_to(const struct spec_key *keys, json_t *object, const char *word,
		      struct err *ret_err);

#endif
