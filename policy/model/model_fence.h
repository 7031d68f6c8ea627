/* SPDX-License-Identifier: Apache-2.0
 * The model's records about proofs and fence devices; a part of model.h. */
#ifndef DOMUS_POLICY_MODEL_FENCE_H
#define DOMUS_POLICY_MODEL_FENCE_H

#include "base/id.h"
#include "base/table.h"
#include "base/vec.h"
#include "policy/model/model_sizes.h"

enum proof_kind {
	PROOF_NONE,
	PROOF_FENCED,
	PROOF_CONFIRMED,
	PROOF_RESTARTED,
	PROOF_EXPIRED, /* that life may go on, but it writes nothing; since level 7 */
	PROOF_KIND_MAX,
	PROOF_KIND_INVALID = -1
};
TABLE_DECLARE(proof_kind, enum proof_kind);

/*
 * That one life of a node is over (rule G4): a fence device said so and was checked, a person
 * confirmed it, or the node itself came back in another life. Void once a later OPEN lists that
 * life again.
 */
struct proof {
	enum proof_kind kind;
	struct id incarnation;
	uint64_t term; /* the last term with that life as a member */
	uint64_t index;
	int64_t time_us;
	char by[MODEL_NAME_MAX];
};

/* What is known of a node's fence device, by its agent's metadata and by its answers. */
enum fence_trust {
	FENCE_UNTRIED, /* never asked: it was set before level 5 */
	FENCE_ANSWERS,
	FENCE_SILENT, /* it gave no good answer the last time; `off` may work all the same */
	FENCE_UNFIT, /* whatever it says proves nothing: it cuts storage only, or another node has its outlet */
	FENCE_TRUST_MAX,
	FENCE_TRUST_INVALID = -1
};
TABLE_DECLARE(fence_trust, enum fence_trust);

struct fence_device_state {
	uint64_t set; /* ledger index at which the device was set; 0: before level 5 */
	enum fence_trust trust;
	int64_t asked_us;         /* ledger time; 0: never */
	uint32_t off_s;           /* seconds that its `off` may take; 0: not known */
	char why[MODEL_TEXT_MAX]; /* why it is SILENT or UNFIT, or why it could not fence last */
	/* ledger time up to which an `off` whose end nobody has seen may still be on its way: no answer counts before */
	int64_t unsettled_us;
};

struct fence_conf_param {
	char key[MODEL_NAME_MAX];
	/* may be a secret: never in an event, a reason or a reply */
	char value[MODEL_PATH_MAX];
};

typedef VEC(struct fence_conf_param) conf_params;

#define MODEL_DEVICES_MAX  8 /* of a node */
#define MODEL_LEVELS_MAX   9
#define MODEL_FENCINGS_MAX 100 /* the newest are kept */
#define LEVEL_FABRIC       0   /* the device cuts the node from its storage, and proves nothing */

struct fence_device {
	char agent[MODEL_NAME_MAX];
	conf_params params;
	uint32_t level;
	struct fence_device_state state;
};

/* What a node has beside its first fence device, which is of level 1 (policy/device.h). Since level 7. */
struct node_fence {
	VEC(struct fence_device) more; /* empty without a first device, and if that is Pacemaker */
	uint32_t retries, delay_s;
	uint32_t patience_s; /* 0: as usual */
	uint64_t cut;        /* index since which its fabric devices may be off; 0: they are on */
	int64_t began_us;    /* of the last fence operation, as @why */
	char why[MODEL_TEXT_MAX];
};

/* One line of the history of fencing. */
struct fencing {
	char node[MODEL_NAME_MAX], by[MODEL_NAME_MAX];
	enum proof_kind proof; /* NONE: it failed */
	uint32_t repeats;      /* equal failures before this one */
	int64_t began_us, ended_us;
	char why[MODEL_TEXT_MAX], text[MODEL_TEXT_MAX];
};

#endif
