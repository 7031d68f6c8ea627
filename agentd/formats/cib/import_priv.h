/* SPDX-License-Identifier: Apache-2.0
 * What the parts of the importer share.
 *
 * A part *takes* each element that it translates or explains. In the end rest.c lists all elements
 * that were not taken, so nothing is dropped silently. */
#ifndef DOMUS_CIB_IMPORT_PRIV_H
#define DOMUS_CIB_IMPORT_PRIV_H

#include "base/map.h"
#include "base/vec.h"
#include "import.h"
#include "policy/fact.h"
#include "xml.h"

#define SCORE_INFINITY 1000000 /* Pacemaker's, and the highest weight of a rule */
#define PRINTF(at)     __attribute__((format(printf, at, at + 1)))

struct import_guest {
	xmlNode *primitive;
	json_t *spec; /* always passes spec_parse */
	const char *name;
	bool starts;
	struct buf
		allowed; /* the condition for nodes that location constraints open to the guest */
};

struct import_node {
	const char *name;
	facts facts;
	unsigned devices;  /* that fence the node */
	const char *fence; /* the command for the last of these devices */
};

struct import {
	xmlNode *conf;
	struct map *ids;   /* of xmlNode */
	struct map *disks; /* by path: a primitive that uses the disk */
	struct map
		*outlets; /* by "node device": agent and parameters for each outlet, up to a NULL */
	size_t steps;
	bool counts_utilization;
	VEC(struct import_guest) guests;
	VEC(struct import_node) nodes;
	VEC(char *) texts;
	struct buf rules;
	json_t *commands, *differences;
	json_t *said; /* the keys are the differences so far */
};

/* Guests that Pacemaker places as one: a range of import.guests, empty for other resources. */
struct unit {
	size_t first, n;
};
typedef VEC(struct unit) units;
static inline void units_free(units *list)
{
	vec_free(list);
}

/* report.c. Texts live as long as the import. */
const char *report_text(struct import *im, const char *fmt, ...) PRINTF(2);
const char *report_shell_word(struct import *im, const char *word);
void report_difference(struct import *im, const xmlNode *e, const char *fmt, ...) PRINTF(3);
void report_command(struct import *im, const char *fmt, ...) PRINTF(2);
/* The caller quotes all names. A rule that the parser refuses becomes a difference. */
void report_rule(struct import *im, const xmlNode *e, const char *fmt, ...) PRINTF(3);

/* cib.c */
/* References and sets multiply work. False once the import has done too much; it fails then. */
bool cib_spend(struct import *im, size_t steps);
/* Fills im->ids, and replaces each id-ref with a copy of its target. */
int cib_prepare(struct import *im, struct err *ret_err);
xmlNode *cib_take(xmlNode *e);
bool cib_is_taken(const xmlNode *e);
xmlNode *cib_template(struct import *im, const xmlNode *primitive);
/* The class, provider or type of a primitive or of its template. */
const char *cib_agent(struct import *im, const xmlNode *primitive, const char *what);
/* These take and return the nvpair that is in force, or NULL. */
xmlNode *cib_pair(struct import *im, xmlNode *owner, const char *set, const char *name);
xmlNode *cib_meta(struct import *im, xmlNode *resource, const char *name);
xmlNode *cib_property(struct import *im, const char *name);
/* All nvpairs in force, not taken yet. The caller frees the list. */
typedef VEC(xmlNode *) elements;
elements cib_pairs(struct import *im, xmlNode *owner, const char *set);
const char *cib_value(const xmlNode *pair);

/* value.c */
/* Whether @word is one of the @words, which have one blank between them. Case does not count. */
bool value_in(const char *word, const char *words);
bool value_bool(const char *text, bool otherwise);
bool value_score(const char *text, int *ret);
/* Both return -1 for a text that is no such value. */
int64_t value_number(const char *text);
int64_t value_seconds(const char *text);
int value_fact(const char *name, const char *text, struct fact *ret, struct err *ret_err);

void nodes_import(struct import *im);
struct import_node *nodes_find(struct import *im, const char *name);
bool nodes_have_fact(struct import *im, const char *name);
void fences_add(struct import *im, xmlNode *primitive);
/* Writes the commands for the node's fencing levels. False: it has none that Domus can take. */
bool topology_import(struct import *im, const struct import_node *n, const char *uname);
void fences_finish(struct import *im);

void resources_import(struct import *im, xmlNode *parent);
/* Appends what the resource, tag or template @id stands for. Lists what is no guest. */
void resources_resolve(struct import *im, xmlNode *constraint, const char *id, units *out);
const char *resources_names(struct import *im, struct unit u);

void guests_add(struct import *im, xmlNode *primitive);

/* What foreign_read makes of a guest's own file, which the caller owns; NULL after the reason was listed. */
json_t *machine_read(struct import *im, xmlNode *primitive, const char *path, bool xen);

/* A rule of Pacemaker as a condition on nodes; NULL after the reason was listed. */
const char *condition_of(struct import *im, xmlNode *rule);
const char *condition_of_node(struct import *im, xmlNode *e, const char *name);
void location_import(struct import *im, xmlNode *constraint);
void location_finish(struct import *im);
void relation_import(struct import *im, xmlNode *constraint);
void relation_order(struct import *im, xmlNode *e, struct unit first, struct unit then);
void relation_colocate(struct import *im, xmlNode *e, struct unit a, struct unit b, int score);

/* Lists the attributes of @e that are not @known. */
void rest_list_attributes(struct import *im, const xmlNode *e, const char *known);
void rest_list(struct import *im, xmlNode *parent);

#endif
