/* SPDX-License-Identifier: Apache-2.0
 * Reading corosync's configuration map. */
#include "cluster/corosync_map.h"

#include "sigchld.h"

#include <corosync/cmap.h>
#include <corosync/votequorum.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NODES_MAX COROSYNC_NODES_MAX
#define LINKS_MAX 8
#define QDEVICE_DEFAULT_MS 30000
#define COEFFICIENT_DEFAULT_MS 650	/* corosync.conf(5) */
#define REMOVE_IT "remove it from corosync.conf and restart corosync"

const struct quorum_rule quorum_rules[QUORUM_OPTION_MAX] = {
	[QUORUM_TWO_NODE] = { "quorum.two_node", 0, 1, SIZE_MAX,
			      "quorum.two_node is set: after a cut both halves call themselves quorate" },
	[QUORUM_WAIT_FOR_ALL] = { "quorum.wait_for_all", 3, 3, SIZE_MAX,
				  "quorum.wait_for_all is set, so that a returned majority would wait for all: " REMOVE_IT },
	[QUORUM_LAST_MAN_STANDING] = { "quorum.last_man_standing", 1, 1, SIZE_MAX,
				       "quorum.last_man_standing is set: " REMOVE_IT },
	[QUORUM_AUTO_TIE_BREAKER] = { "quorum.auto_tie_breaker", 1, 1, SIZE_MAX,
				      "quorum.auto_tie_breaker is set: " REMOVE_IT },
	[QUORUM_ALLOW_DOWNSCALE] = { "quorum.allow_downscale", 1, 1, SIZE_MAX,
				     "quorum.allow_downscale is set: " REMOVE_IT },
};

enum setting { SETTING_OFF, SETTING_ON, SETTING_UNREADABLE };

static enum setting read_setting(cmap_handle_t h, const char *key)
{
	uint8_t number = 0;
	char *text = NULL;
	cs_error_t rc = cmap_get_uint8(h, key, &number);
	bool set = number != 0;

	if (rc == CS_ERR_INVALID_PARAM) {	/* there, but of another type */
		rc = cmap_get_string(h, key, &text);
		set = rc == CS_OK && atoi(text) != 0;
		free(text);
	}
	if (rc != CS_OK && rc != CS_ERR_NOT_EXIST)
		return SETTING_UNREADABLE;
	return rc == CS_OK && set ? SETTING_ON : SETTING_OFF;
}

static void read_text(cmap_handle_t h, char *ret, size_t size, size_t i, const char *what)
{
	char key[CMAP_KEYNAME_MAXLEN];
	char *text = NULL;

	snprintf(key, sizeof(key), "nodelist.node.%zu.%s", i, what);
	if (cmap_get_string(h, key, &text) != CS_OK)
		return;
	mem_strcpy(ret, size, text);
	free(text);
}

static bool read_node(cmap_handle_t h, size_t i, struct corosync_node *n)
{
	char key[CMAP_KEYNAME_MAXLEN];

	*n = (struct corosync_node){ 0 };
	snprintf(key, sizeof(key), "nodelist.node.%zu.nodeid", i);
	if (cmap_get_uint32(h, key, &n->node) != CS_OK)
		return false;
	read_text(h, n->address, sizeof(n->address), i, "ring0_addr");
	read_text(h, n->name, sizeof(n->name), i, "name");
	if (!n->name[0])
		STRCPY(n->name, n->address);
	return true;
}

static void read_nodes(struct corosync_map *m, cmap_handle_t h)
{
	struct corosync_node node;

	vec_clear(&m->nodes);
	for (size_t i = 0; i < NODES_MAX && read_node(h, i, &node); i++)
		vec_push(&m->nodes, node);
}

/* False when one of them cannot be read. */
static bool read_options(cmap_handle_t h, bool ret[static QUORUM_OPTION_MAX])
{
	for (int i = 0; i < QUORUM_OPTION_MAX; i++) {
		enum setting s = read_setting(h, quorum_rules[i].key);

		if (s == SETTING_UNREADABLE)
			return false;
		ret[i] = s == SETTING_ON;
	}
	return true;
}

static bool read_refused(struct corosync_map *m, cmap_handle_t h)
{
	bool set[QUORUM_OPTION_MAX];

	m->unsafe = NULL;
	if (!read_options(h, set))
		return false;
	for (int i = 0; i < QUORUM_OPTION_MAX; i++) {
		const struct quorum_rule *rule = &quorum_rules[i];

		/* A map without a list of nodes is of one node at least. */
		if (set[i] && !m->unsafe && rule->refused_from && m->nodes.n + (m->nodes.n == 0) >= rule->refused_from)
			m->unsafe = rule->text;
	}
	return true;
}

bool corosync_map_read(struct corosync_map *m)
{
	SIGCHLD_BLOCKED_IN_SCOPE;
	cmap_handle_t h;

	m->known = false;
	if (cmap_initialize(&h) != CS_OK)
		return false;
	read_nodes(m, h);
	m->known = read_refused(m, h);
	cmap_finalize(h);
	return m->known;
}

static void read_word(cmap_handle_t h, const char *key, const char *otherwise, char *ret, size_t size)
{
	char *text = NULL;

	mem_strcpy(ret, size, otherwise);
	if (cmap_get_string(h, key, &text) == CS_OK)
		mem_strcpy(ret, size, text);
	free(text);
}

static uint32_t read_number(cmap_handle_t h, const char *key)
{
	uint32_t number = 0;

	return cmap_get_uint32(h, key, &number) == CS_OK ? number : 0;
}

/* What corosync takes for a link: an address of its own. */
static size_t links_of(cmap_handle_t h, size_t node)
{
	char what[16], address[64];
	size_t n = 0;

	for (int i = 0; i < LINKS_MAX; i++) {
		snprintf(what, sizeof(what), "ring%d_addr", i);
		address[0] = '\0';
		read_text(h, address, sizeof(address), node, what);
		n += address[0] != '\0';
	}
	return n;
}

/* Corosync knows "on"; any other word leaves the ring open, "yes" too. */
static void read_crypto(cmap_handle_t h, struct corosync_settings *ret)
{
	char word[16];
	bool on;

	read_word(h, "totem.secauth", "off", word, sizeof(word));
	on = strcmp(word, "on") == 0;
	ret->secauth_ignored = !on && strcmp(word, "off") != 0;
	read_word(h, "totem.crypto_cipher", on ? "aes256" : "none", ret->cipher, sizeof(ret->cipher));
	read_word(h, "totem.crypto_hash", on ? "sha256" : "none", ret->hash, sizeof(ret->hash));
}

/* Without an answer nothing is in force: a ring without a provider has no votequorum to ask. */
static void read_in_force(cmap_handle_t map, bool ret[static QUORUM_OPTION_MAX])
{
	static const unsigned int flags[QUORUM_OPTION_MAX] = {
		[QUORUM_TWO_NODE] = VOTEQUORUM_INFO_TWONODE,
		[QUORUM_WAIT_FOR_ALL] = VOTEQUORUM_INFO_WAIT_FOR_ALL,
		[QUORUM_LAST_MAN_STANDING] = VOTEQUORUM_INFO_LAST_MAN_STANDING,
		[QUORUM_AUTO_TIE_BREAKER] = VOTEQUORUM_INFO_AUTO_TIE_BREAKER,
		[QUORUM_ALLOW_DOWNSCALE] = VOTEQUORUM_INFO_ALLOW_DOWNSCALE,
	};
	struct votequorum_info info = { 0 };
	votequorum_callbacks_t none = { 0 };
	votequorum_handle_t h;

	uint32_t self = read_number(map, "runtime.votequorum.this_node_id");

	if (!self || votequorum_initialize(&h, &none) != CS_OK)
		return;
	if (votequorum_getinfo(h, self, &info) == CS_OK)
		for (int i = 0; i < QUORUM_OPTION_MAX; i++)
			ret[i] = info.flags & flags[i];
	votequorum_finalize(h);
}

static uint32_t read_coefficient(cmap_handle_t h)
{
	uint32_t ms;

	return cmap_get_uint32(h, "totem.token_coefficient", &ms) == CS_OK ? ms : COEFFICIENT_DEFAULT_MS;
}

/* A corosync without that key never holds the token then. */
static bool read_rests_on_retransmit(cmap_handle_t h)
{
	uint32_t cancels;

	return cmap_get_uint32(h, "runtime.config.totem.cancel_token_hold_on_retransmit", &cancels) == CS_OK && !cancels;
}

static uint32_t read_qdevice(cmap_handle_t h)
{
	char model[16];

	read_word(h, "quorum.device.model", "", model, sizeof(model));
	return model[0] ? read_number(h, "quorum.device.sync_timeout") ?: QDEVICE_DEFAULT_MS : 0;
}

/* Its name as it is written, to be judged: struct corosync_node has none that is too long. */
static void read_named(cmap_handle_t h, size_t i, struct corosync_named *ret)
{
	static const char *const whats[] = { "name", "ring0_addr" };
	char key[CMAP_KEYNAME_MAXLEN];
	char *text = NULL;

	for (size_t k = 0; k < ARRAY_SIZE(whats) && !text; k++) {
		snprintf(key, sizeof(key), "nodelist.node.%zu.%s", i, whats[k]);
		if (cmap_get_string(h, key, &text) != CS_OK)
			text = NULL;
	}
	snprintf(ret->name, sizeof(ret->name), "%s", text ? text : "");
	free(text);
}

static void read_list(cmap_handle_t h, struct corosync_settings *ret)
{
	struct corosync_node node;
	uint32_t self;

	for (size_t i = 0; i < NODES_MAX && read_node(h, i, &node); i++) {
		struct corosync_named *named = &ret->named[i];
		size_t links = links_of(h, i);

		read_named(h, i, named);
		named->node = node.node;

		if (i == 0 || links < ret->links)
			ret->links = links;
		ret->nodes++;
	}
	if (cmap_get_uint32(h, "nodelist.local_node_pos", &self) == CS_OK && self < ret->nodes) {
		ret->self = ret->named[self].node;
		read_text(h, ret->address, sizeof(ret->address), self, "ring0_addr");
	}
}

/* In force is what totem has made of the file: it tells so under runtime.config. */
void corosync_map_settings(struct corosync_settings *ret)
{
	SIGCHLD_BLOCKED_IN_SCOPE;
	struct corosync_settings s = { 0 };
	char provider[32], mode[16];
	cmap_handle_t h;

	*ret = s;
	if (cmap_initialize(&h) != CS_OK)
		return;
	read_list(h, &s);
	read_word(h, "totem.link_mode", "passive", mode, sizeof(mode));
	s.link_active = strcmp(mode, "active") == 0;
	read_crypto(h, &s);
	read_word(h, "quorum.provider", "", provider, sizeof(provider));
	s.votequorum = strcmp(provider, "corosync_votequorum") == 0;
	read_in_force(h, s.in_force);
	s.token_ms = read_number(h, "runtime.config.totem.token");
	s.consensus_ms = read_number(h, "runtime.config.totem.consensus");
	s.loaded_token_ms = read_number(h, "totem.token");
	s.coefficient_ms = read_coefficient(h);
	s.rests_on_retransmit = read_rests_on_retransmit(h);
	s.qdevice_ms = read_qdevice(h);
	s.known = read_options(h, s.option);
	cmap_finalize(h);
	*ret = s;
}

void corosync_map_clear(struct corosync_map *m)
{
	vec_free(&m->nodes);
}

static const struct corosync_node *find(const struct corosync_map *m, uint32_t node)
{
	const struct corosync_node *n;

	vec_each(n, &m->nodes)
		if (n->node == node)
			return n;
	return NULL;
}

const char *corosync_map_name(const struct corosync_map *m, uint32_t node)
{
	const struct corosync_node *n = find(m, node);

	return n && n->name[0] ? n->name : NULL;
}

const char *corosync_map_address(const struct corosync_map *m, uint32_t node)
{
	const struct corosync_node *n = find(m, node);

	return n ? n->address : NULL;
}

const char *corosync_map_unsafe(const struct corosync_map *m)
{
	return m->known ? m->unsafe : "corosync's settings cannot be read";
}
