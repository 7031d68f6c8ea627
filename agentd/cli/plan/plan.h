/* SPDX-License-Identifier: Apache-2.0
 * What the verbs that plan share: the cluster as a model of their own. */
#ifndef DOMUS_CLI_PLAN_H
#define DOMUS_CLI_PLAN_H

#include "cli/cli.h"

#include "policy/policy.h"

/*
 * Of the agent's outline, or of the file of --from. 0, or the exit code after it was told what is wrong. @ret_stamp: what the agent knew that gave it; of
 * a file nobody knows.
 */
int plan_model(struct cli *cli, struct model **ret, struct reply *ret_stamp);
/* As plan_model, but of the dormant guests the model need only hold @guest. "": none of them; NULL: all of them. */
int plan_model_about(struct cli *cli, const char *guest, struct model **ret, struct reply *ret_stamp);

cli_fn plan_history_run;

/* What rules are read for. Each use refuses what the one before refuses, and more. */
enum policy_use {
	POLICY_TRIED,		/* a text that cannot be read; with --force every use is this one */
	POLICY_COMPARED,	/* contradictions */
	POLICY_PLANNED,		/* a reserve that the cluster cannot keep */
	POLICY_APPLIED,		/* nothing more, but it warns of a text that removes all rules */
	POLICY_OF_SITE,		/* a text that removes all rules */
};

/* A policy's text from a file, with what it says about time zones; its problems, with @m's nodes and guests, are told on stderr. Returns the exit code. */
int plan_read_policy(struct cli *cli, const char *path, const struct model *m, enum policy_use use, struct buf *ret_text);
/* A new object: the rules that @text would have "added" and "removed". */
json_t *plan_policy_diff(const struct model *m, const struct buf *text);
/* On a terminal, asks if @text would remove all rules. False: the answer was no. */
bool plan_confirm_removal(struct cli *cli, const struct model *m, const struct buf *text);

#endif
