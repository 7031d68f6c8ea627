/* SPDX-License-Identifier: Apache-2.0
 * What the verbs about templates share. Each call returns 0, or the exit code after it has told why. */
#ifndef DOMUS_CLI_TEMPLATE_H
#define DOMUS_CLI_TEMPLATE_H

#include "cli/cli.h"

#define TEMPLATE_NAME_MAX 40 /* leaves room for ".v123" and the endings of its volumes' names */

struct chosen_template {
	struct reply reply;      /* of template.list */
	json_t *whole, *version; /* borrowed from it */
	bool named;              /* the word has named the version */
	char title[96];          /* NAME@VERSION */
};

/* Fetches NAME or NAME@VERSION; the first means the current version. @ret was zero; template_clear it in any case. */
int template_choose(struct cli *cli, const char *word, struct chosen_template *ret);
/* Chooses another version of the same template: a number, or NAME@VERSION. */
int template_turn(struct cli *cli, struct chosen_template *t, const char *word);
/* Chooses the version before the chosen one. */
int template_turn_back(struct cli *cli, struct chosen_template *t);
void template_clear(struct chosen_template *t);
/* Splits NAME or NAME@VERSION of a new version. @ret_version 0: none is named. */
int template_read_title(struct cli *cli, const char *word, char ret_name[static 64],
			int64_t *ret_version);
/* That version of a template as template.list gives it, or NULL. Borrowed; it tells nothing. */
json_t *template_version(const json_t *whole, const char *number);

cli_fn template_list, template_show, template_diff;

#endif
