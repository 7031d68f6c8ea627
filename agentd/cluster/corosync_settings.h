/* SPDX-License-Identifier: Apache-2.0
 * What corosync is set to, as far as it concerns us: a plain value, for those who judge it. */
#ifndef DOMUS_CLUSTER_COROSYNC_SETTINGS_H
#define DOMUS_CLUSTER_COROSYNC_SETTINGS_H

#include <stddef.h>
#include <stdint.h>

/* How an option of votequorum stands to rule L8. */
enum quorum_option {
	QUORUM_TWO_NODE,
	QUORUM_WAIT_FOR_ALL,
	QUORUM_LAST_MAN_STANDING,
	QUORUM_AUTO_TIE_BREAKER,
	QUORUM_ALLOW_DOWNSCALE,
	QUORUM_OPTION_MAX
};

/*
 * The table of them, for the agent, which refuses, and for `domus check`, which warns: in which clusters an option makes
 * `quorate` lie, by the number of corosync's nodes, and the sentence that says so.
 */
struct quorum_rule {
	const char *key;
	size_t refused_from;		/* nodes; 0: never refused */
	size_t warned_from, warned_to;	/* nodes; from 0: never warned */
	const char *text;
};
extern const struct quorum_rule quorum_rules[QUORUM_OPTION_MAX];

/* A node of its list, as the list names it. */
struct corosync_named {
	uint32_t node;
	char name[80];			/* longer ones are cut: 63 letters are what fits elsewhere */
};
#define COROSYNC_NODES_MAX 64

struct corosync_settings {
	bool known;			/* all that follows could be read */
	uint32_t self;			/* this node, 0: not in the list */
	char address[64];		/* its ring0_addr */
	size_t nodes, links;		/* links: of the node with the fewest */
	bool link_active;		/* link_mode is active: all links are used at the same time */
	struct corosync_named named[COROSYNC_NODES_MAX]; /* the first @nodes */
	char cipher[32], hash[32];	/* in force; "none": not encrypted, not authenticated */
	bool secauth_ignored;		/* the older option, which sets both, has a value that corosync takes for off */
	bool votequorum;		/* it is the provider of quorum: without one a ring is never quorate */
	uint32_t token_ms, consensus_ms;	/* in force, with the coefficient's part */
	uint32_t coefficient_ms;
	uint32_t loaded_token_ms;	/* as corosync.conf named it when corosync read that; 0: it did not */
	bool rests_on_retransmit;	/* the token is held in each rotation while a message is missing */
	uint32_t qdevice_ms;		/* that a new ring may wait for its quorum device; 0: it has none */
	bool option[QUORUM_OPTION_MAX];	/* as corosync.conf says */
	bool in_force[QUORUM_OPTION_MAX];	/* as votequorum says; one option can bring another */
};

#endif
