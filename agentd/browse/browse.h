/* SPDX-License-Identifier: Apache-2.0
 * Answers requests for a backup's files, by asking `domus-backup-files --serve`. That reads a
 * guest's file systems, so all that it says is hostile. All calls block. */
#ifndef DOMUS_BROWSE_BROWSE_H
#define DOMUS_BROWSE_BROWSE_H

#include "base/err.h"

#include <stdio.h>

#define BROWSE_SILENCE_S 300 /* for each step; without KVM, libguestfs starts slowly */

struct browser {
	FILE *answers;
	int requests;
};

/* Waits until the file systems are mounted. 0 or a negative errno. */
int browse_await(struct browser *b, struct err *ret_err);
/*
 * @request is "list PATH" or "read PATH". @client gets the answer or the refusal, as the methods
 * backup.files and backup.download describe it. -EBUSY: @b can answer no more. It sets alarm(2).
 */
int browse_answer(struct browser *b, const char *request, int client, struct err *ret_err);
void browse_refuse(int client, const struct err *why);

#endif
