/* SPDX-License-Identifier: Apache-2.0
 * A script: a cluster and the trouble that it is to have. What a seed draws, what is left of it when it has been shrunk, what a case keeps. */
#ifndef DOMUS_TESTS_SCRIPT_H
#define DOMUS_TESTS_SCRIPT_H

#include "trouble.h"

/*
 *	# what it is about
 *	seed 7
 *	nodes 3
 *	guests 4
 *	log 20
 *	version 4
 *	tight 1
 *	shares 1
 *	0.000 crash n1
 *	1500.000 settle
 */
struct script {
	uint64_t seed;			/* of all that the world draws by itself */
	struct shape shape;
	struct world_plan plan;		/* a crash; not part of the text */
	troubles troubles;		/* owned */
};

/* How short a seed's logs are to be: with most of them snapshots are made all the time. */
uint64_t script_log_entries(uint64_t seed);
/* What the agents of a seed's cluster speak at first: some begin with older ones, which are updated one by one. */
uint8_t script_version(uint64_t seed);

/* Whether a seed's guests must share what room there is. */
bool script_tight(uint64_t seed);
/* The cluster has policies. */
bool script_ruled(uint64_t seed);
/* With a volume that guests share: likewise. */
bool script_shares(uint64_t seed);
bool script_guarded(uint64_t seed);

void script_free(struct script *s);
void script_print(const struct script *s, struct buf *out);
/* 0, or -EINVAL with the line that is wrong; nothing is owned then. @text may be a whole case (case.h): then its script is read. */
int script_parse(const char *text, struct script *ret, struct err *ret_err);
/* The same of a file; -EIO when it cannot be read. */
int script_read(const char *path, struct script *ret, struct err *ret_err);

#endif
