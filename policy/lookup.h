/* SPDX-License-Identifier: Apache-2.0
 * Lookup tables over a model's guests and volumes, so that one order walks neither of them. */
#ifndef DOMUS_POLICY_LOOKUP_H
#define DOMUS_POLICY_LOOKUP_H

#include "policy/model.h"

/*
 * A declared cache: it follows from the records, and is in no snapshot and no digest. Each table
 * keeps the order of the model's own maps, so a walk over it decides as a walk over all would.
 */
struct lookup {
	struct map *awake;     /* the guests that are not dormant */
	struct map *unsettled; /* the awake guests, except those that run and are to stay so */
	struct map *busy;      /* the volumes that are being made, changed, copied or deleted */
	uint64_t removals;     /* while this count stands, all pointers to guests stay valid */
	/* Private. Each maps a key to a map of records by name. */
	struct map *by_uuid, *by_volume, *by_nic, *by_base;
};

/* The guest is stopped and is to stay so: it takes no room, and no rule waits for it. */
bool guest_is_dormant(const struct guest *g);

/* Makes @m->lookup anew, for code that has filled the model's maps by itself. */
void lookup_rebuild(struct model *m);
void lookup_free(struct lookup *l);

/* The caller removes a record before it is freed or defined anew, and adds it afterwards. */
void lookup_add_guest(struct model *m, struct guest *g);
void lookup_remove_guest(struct model *m, const struct guest *g);
void lookup_add_volume(struct model *m, struct volume *v);
void lookup_remove_volume(struct model *m, const struct volume *v);
/* Follows a change of state, wish or operation. No walk over a table may be under way. */
void lookup_update_guest(struct model *m, struct guest *g);
void lookup_update_volume(struct model *m, struct volume *v);

/* Walks, as map_next does: the guests that name a volume, and the thin copies of a volume. */
const struct guest *lookup_next_user(const struct model *m, const char *pool, const char *name,
				     struct map_iter *it);
const struct volume *lookup_next_copy(const struct model *m, const struct volume *v,
				      struct map_iter *it);

/* The first guest with this uuid, or this NIC, whose name is not @but. NULL: none. */
struct nic;
const struct guest *lookup_uuid(const struct model *m, const struct id *uuid, const char *but);
const struct guest *lookup_nic(const struct model *m, const struct nic *nic, const char *but);

#endif
