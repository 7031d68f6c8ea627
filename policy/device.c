/* SPDX-License-Identifier: Apache-2.0
 * Fence devices as the model knows them. */
#include "device.h"

#include "base/mono.h"
#include "policy/text.h"

#include <string.h>

bool device_proves(const struct node *n)
{
	return n->fence_agent[0] && n->device.trust != FENCE_UNFIT;
}

int64_t device_off_us(const struct node *n)
{
	return (int64_t)n->device.off_s * US_PER_S;
}

int64_t device_settle_us(const struct node *n)
{
	return strcmp(n->fence_agent, "pacemaker") ? device_off_us(n) : 0;
}

/* What tells one outlet from another, under today's names and those that fence agents had before. */
static const char *const outlet_keys[][2] = {
	{ "ip", "ipaddr" }, { "ipport", "udpport" }, { "plug", "port" },
	{ "uuid", "uuid" }, { "switch", "switch" },  { "managed", "managed" },
};

struct params {
	const struct fence_conf_param *v;
	size_t n;
};

static const char *value_of(const struct params *p, const char *const names[2])
{
	for (size_t i = 0; i < p->n; i++)
		if (!strcmp(p->v[i].key, names[0]) || !strcmp(p->v[i].key, names[1]))
			return p->v[i].value;
	return "";
}

static bool has_all_of(const struct params *a, const struct params *b)
{
	for (size_t i = 0; i < b->n; i++)
		if (strcmp(value_of(a, (const char *const[]){ b->v[i].key, b->v[i].key }),
			   b->v[i].value) != 0)
			return false;
	return true;
}

void device_outlet(const struct node *n, char ret[static MODEL_TEXT_MAX])
{
	const struct params p = { n->fence_params.v, n->fence_params.n };

	ret[0] = '\0';
	for (size_t i = 0; i < ARRAY_SIZE(outlet_keys); i++) {
		const char *value = value_of(&p, outlet_keys[i]);

		if (*value)
			mem_strcpy(ret, MODEL_TEXT_MAX,
				   SAY(ret, ret[0] ? " " : "", outlet_keys[i][0], "=", value));
	}
}

/* A device with an address is known by that and its outlet; of any other all parameters have to be equal. */
static bool is_same_outlet(const struct params *a, const struct params *b)
{
	if (!*value_of(a, outlet_keys[0]))
		return a->n && has_all_of(a, b) && has_all_of(b, a);
	for (size_t i = 0; i < ARRAY_SIZE(outlet_keys); i++)
		if (strcmp(value_of(a, outlet_keys[i]), value_of(b, outlet_keys[i])) != 0)
			return false;
	return true;
}

const struct node *device_sharer(const struct model *m, uint32_t node, const char *agent,
				 const struct fence_conf_param *params, size_t n_params)
{
	const struct params mine = { params, n_params };
	bool by_address = *value_of(&mine, outlet_keys[0]);
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it))) {
		const struct params other = { n->fence_params.v, n->fence_params.n };

		if (n->id != node && n->fence_agent[0] &&
		    (by_address || !strcmp(n->fence_agent, agent)) && is_same_outlet(&mine, &other))
			return n;
	}
	return NULL;
}
