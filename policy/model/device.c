/* SPDX-License-Identifier: Apache-2.0
 * Fence devices as the model knows them. */
#include "policy/device.h"

#include "base/mono.h"
#include "policy/text.h"

#include <string.h>

#define UNKNOWN_OFF_US (20 * US_PER_S)

size_t device_count(const struct node *n)
{
	return n->fence_agent[0] ? 1 + n->fence.more.n : 0;
}

struct fence_device device_at(const struct node *n, size_t i)
{
	struct fence_device first = { .params = n->fence_params, .level = 1, .state = n->device };

	STRCPY(first.agent, n->fence_agent);
	return i ? n->fence.more.v[i - 1] : first;
}

int device_find(const struct node *n, uint64_t set)
{
	for (size_t i = 0; i < device_count(n); i++)
		if (device_at(n, i).state.set == set)
			return (int)i;
	return -1;
}

size_t device_count_at(const struct node *n, uint32_t level)
{
	size_t count = level == 1 && n->fence_agent[0];
	const struct fence_device *d;

	vec_each(d, &n->fence.more)
		count += d->level == level;
	return count;
}

bool device_level_proves(const struct node *n, uint32_t level)
{
	const struct fence_device *d;

	if (level == LEVEL_FABRIC || (level == 1 && n->device.trust == FENCE_UNFIT))
		return false;
	vec_each(d, &n->fence.more)
		if (d->level == level && d->state.trust == FENCE_UNFIT)
			return false;
	return device_count_at(n, level) > 0;
}

bool device_proves(const struct node *n)
{
	for (uint32_t level = 1; level <= MODEL_LEVELS_MAX; level++)
		if (device_level_proves(n, level))
			return true;
	return false;
}

int64_t device_patience_us(const struct node *n)
{
	return (int64_t)(n->fence.patience_s ?: DEVICE_PATIENCE_S) * US_PER_S;
}

int64_t device_last_level_us(const struct node *n)
{
	int64_t levels = 0;

	for (uint32_t level = 1; level <= MODEL_LEVELS_MAX; level++)
		levels += device_level_proves(n, level);
	return levels ? (levels - 1) * device_patience_us(n) : 0;
}

int64_t device_off_us(const struct node *n)
{
	int64_t most = (int64_t)n->device.off_s * US_PER_S;
	const struct fence_device *d;

	vec_each(d, &n->fence.more) {
		int64_t us = d->state.off_s ? d->state.off_s * US_PER_S : UNKNOWN_OFF_US;

		most = us > most ? us : most;
	}
	return most;
}

/* Each try of each device has `off` and `status`, and as long for the last check or the report. */
int64_t device_deadline_us(const struct node *n)
{
	return device_last_level_us(n) +
	       3 * device_off_us(n) * (int64_t)device_count(n) * (n->fence.retries + 1);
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

/* Under either name of the key. */
static const char *value_like(const struct params *p, const char *key)
{
	for (size_t i = 0; i < ARRAY_SIZE(outlet_keys); i++)
		if (!strcmp(key, outlet_keys[i][0]) || !strcmp(key, outlet_keys[i][1]))
			return value_of(p, outlet_keys[i]);
	return value_of(p, (const char *const[]){ key, key });
}

static bool has_all_of(const struct params *a, const struct params *b)
{
	for (size_t i = 0; i < b->n; i++)
		if (strcmp(value_like(a, b->v[i].key), value_like(b, b->v[i].key)) != 0)
			return false;
	return true;
}

void device_outlet(const struct fence_device *d, char ret[static MODEL_TEXT_MAX])
{
	const struct params p = { d->params.v, d->params.n };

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

static bool has_outlet(const struct node *n, size_t from, const char *agent,
		       const struct params *mine)
{
	bool by_address = *value_of(mine, outlet_keys[0]);

	for (size_t i = from; i < device_count(n); i++) {
		const struct fence_device d = device_at(n, i);
		const struct params other = { d.params.v, d.params.n };

		if ((by_address || !strcmp(d.agent, agent)) && is_same_outlet(mine, &other))
			return true;
	}
	return false;
}

bool device_has_outlet(const struct node *n, size_t from, const struct fence_device *d)
{
	return has_outlet(n, from, d->agent, &(struct params){ d->params.v, d->params.n });
}

const struct node *device_sharer(const struct model *m, uint32_t node, const char *agent,
				 const struct fence_conf_param *params, size_t n_params)
{
	const struct params mine = { params, n_params };
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (n->id != node && has_outlet(n, 0, agent, &mine))
			return n;
	return NULL;
}
