/* SPDX-License-Identifier: Apache-2.0
 * A cluster's configuration in a repository: see FILES in domus-backup(7). All calls block.
 *
 * A file is {version, salt?, sealed?, content: {cluster_id, time_us, configuration, images}}. The
 * configuration is that of policy/configuration.h. images: {NAME: SHA-256} of the templates' disks
 * beside the file. sealed holds the secrets, and authenticates the content. */
#ifndef DOMUS_BACKUP_CONFIGURATION_H
#define DOMUS_BACKUP_CONFIGURATION_H

#include "base/err.h"

#include <jansson.h>

#define CONFIGURATION_VERSION 1

/*
 * For the request {cluster_id, time_us, configuration, secrets, key, salt}; without a key the secrets
 * are left out. It deletes old files, and images that none of the others needs. @result gets missing:
 * [volume], those of the configuration whose images are not there yet.
 */
int configuration_store(int root, const json_t *request, json_t *result, struct err *ret_err);

/* A new array [{cluster_id, file}], with the newest file of each cluster. Each file is relative to @root. */
json_t *configuration_list(int root);
/* 0 and the whole file in @ret, or -EINVAL. Nothing of it is authenticated yet. */
int configuration_read(int dir, const char *file, json_t **ret, struct err *ret_err);
/* The secrets of a whole file, as a new object. NULL: @key is wrong, or the file was changed. */
json_t *configuration_unseal(const json_t *whole, const char *key);

#endif
