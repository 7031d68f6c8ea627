/* SPDX-License-Identifier: Apache-2.0
 * Turns a cluster's configuration (policy/configuration.h) into the files of a site directory. */
#ifndef DOMUS_CLI_SITE_COMPOSE_H
#define DOMUS_CLI_SITE_COMPOSE_H

#include "cli/cli.h"

/*
 * A new object: relative path -> text. Pure. It also follows these keys, which no agent writes:
 *
 *	keep_token            of the configuration: timing gets --keep-token
 *	adopt                 of a volume: it lies in its pool
 *	file, sha256          of a volume: the image to import
 *
 * A guest without "spec" gets no file.
 */
json_t *site_compose(const json_t *configuration, const json_t *secrets);

/* Writes such files below the existing @directory. Blocks. 0, or the exit code after it has told why. */
int site_write(struct cli *cli, const char *directory, const json_t *files);

/* domus export site DIRECTORY. */
int site_export(struct cli *cli, const char *directory);

#define SITE_SECRETS "secrets/"

#endif
