/* SPDX-License-Identifier: Apache-2.0
 * A site's wish in a folder (domus-site(5)), and the changes that take a cluster there. Each call
 * returns 0, or the exit code after it has told why. */
#ifndef DOMUS_CLI_SITE_H
#define DOMUS_CLI_SITE_H

#include "cli/cli.h"

#include "base/buf.h"
#include "base/vec.h"

typedef VEC(char *) site_words; /* owned */

/* One line of the file "site". A definition that no line names stands for the line "guest NAME". */
struct statement {
	const char *kind;
	site_words words;
	/* The arguments behind the kind, and the options. Errors told by it name the line. */
	struct cli cli;
	char *place;
	json_t *definition; /* of a guest that has a file; owned */
	char *file;         /* that file; owned */
};

struct site {
	const char *folder;
	VEC(struct statement *) statements;
	/* Of a cluster's restore, else NULL: POOL/NAME -> {guest, id, disk, in}, where that volume's data is */
	const json_t *restores;
	char *rules; /* their path; NULL: the folder has none */
};

/* Reads the directory @folder, and asks no agent. @ret was zero; site_clear it in any case. */
int site_read(struct cli *cli, const char *folder, struct site *ret);
void site_clear(struct site *site);
struct statement *site_find(const struct site *site, const char *kind, const char *name);
/* A new string: @path, counted from the folder unless it is absolute. */
char *site_path(const struct site *site, const char *path);

enum site_action {
	SITE_ADD,
	SITE_CHANGE,
	SITE_REMOVE,
	SITE_DIFFERS,  /* and stays so: this and the next two have no command */
	SITE_OBSTACLE, /* nothing is applied */
	SITE_OTHER,    /* only for the reader: no difference */
};

struct site_change {
	enum site_action action;
	const char *kind;
	char name[128];
	struct buf details; /* lines, without secrets */
	site_words command; /* the arguments of domus that carry it out */
	char *input;        /* that command's standard input, or NULL; owned */
	json_t *calls; /* NULL, or [[method, params]] that are called instead of the command; owned */
	char *unlinks;     /* NULL, or a file that is removed instead; owned */
	uint64_t grows_to; /* of a new volume whose source decides its size: bytes, or 0 */
	bool speaks;       /* the command's own output is worth showing */
	bool joins;        /* neighbours with the same verb run as one command */
	bool starts;       /* the guest is waited for afterwards */
	bool done;
};
/* In the order in which they are carried out. */
typedef VEC(struct site_change) site_changes;

/* Compares with the cluster, and changes nothing. @ret_stamp: what the agent knew. */
int site_plan(struct cli *cli, const struct site *site, site_changes *ret, struct reply *ret_stamp);
/* A new change, with one line of details unless @fmt is NULL. Valid until the next one is added. */
struct site_change *site_changes_add(site_changes *changes, enum site_action action,
				     const char *kind, const char *name, const char *fmt, ...)
	__attribute__((format(printf, 5, 6)));
void site_changes_clear(site_changes *changes);

/* Carries the changes out, and marks those that are done. It stops at the first failure; if it @goes_on, only at that of a pool. */
int site_run(struct cli *cli, site_changes *changes, bool goes_on);
/* Prints the changes, asks, and runs them, as --dry-run, --yes and --json say. */
int site_apply(struct cli *cli, site_changes *changes, const struct reply *stamp, bool goes_on);

#endif
