/* SPDX-License-Identifier: Apache-2.0
 * Models and rules by hand. */
#include "crowd.h"

#include <stdlib.h>
#include <string.h>

struct node *crowd_node(struct model *m, uint32_t id, uint64_t memory_mib, uint32_t cpus)
{
	struct node *n = mem_new(struct node);
	struct buf name = { 0 };

	buf_char(&name, 'n');
	buf_u64(&name, id);
	STRCPY(n->name, name.data);
	buf_free(&name);
	n->id = id;
	n->state = NODE_ONLINE;
	n->incarnation.b[0] = 1;
	n->memory_mib = memory_mib;
	n->cpus = cpus;
	map_put_u64(m->nodes, id, n);
	return n;
}

void crowd_seat(struct model *m, struct guest *g, uint32_t node)
{
	g->state = node ? GUEST_RUNNING : GUEST_STOPPED;
	g->owner = (struct owner){ .node = node };
	if (node)
		g->owner.incarnation = model_node(m, node)->incarnation;
	lookup_update_guest(m, g);
}

struct guest *crowd_guest(struct model *m, const char *name, uint32_t memory_mib, uint32_t node)
{
	struct guest *g = mem_new(struct guest);

	STRCPY(g->name, name);
	g->memory_mib = memory_mib;
	g->vcpus = 1;
	g->desired = DESIRED_RUNNING;
	crowd_seat(m, g, node);
	map_put(m->guests, name, g);
	return g;
}

static void set_fact(facts *list, const struct fact *f)
{
	size_t i = 0;

	while (i < list->n && strcmp(list->v[i].name, f->name) < 0)
		i++;
	if (i == list->n || strcmp(list->v[i].name, f->name) != 0) {
		vec_add(list);
		memmove(&list->v[i + 1], &list->v[i], (list->n - 1 - i) * sizeof(*f));
	}
	list->v[i] = *f;
}

void crowd_fact(facts *list, const char *name, const char *text)
{
	struct fact f = { .type = FACT_TEXT };

	STRCPY(f.name, name);
	STRCPY(f.text, text);
	set_fact(list, &f);
}

void crowd_number(facts *list, const char *name, int64_t number)
{
	struct fact f = { .type = FACT_INTEGER, .number = number };

	STRCPY(f.name, name);
	set_fact(list, &f);
}

void crowd_need(struct guest *g, const char *resource, uint32_t amount)
{
	struct need need = { .amount = amount };

	STRCPY(need.name, resource);
	vec_push(&g->needs, need);
}

/* ---- rules ---- */

static struct set *set_of_fact(const char *text, size_t name)
{
	struct set *s = mem_new(struct set);
	const char *value = text + name + 1;

	s->kind = SET_FACT;
	s->op = text[name] == '=' ? OP_EQ : text[name] == '>' ? OP_GT : OP_LT;
	memcpy(s->text, text, name);
	memcpy(s->value.name, text, name);
	if (s->op == OP_EQ) {
		STRCPY(s->value.text, value);
	} else {
		s->value.type = FACT_INTEGER;
		s->value.number = atoi(value);
	}
	return s;
}

struct set *crowd_set(const char *text)
{
	size_t name = strcspn(text, "=<>");
	struct set *s;

	if (text[0] != '!' && text[name])
		return set_of_fact(text, name);
	s = mem_new(struct set);
	s->kind = text[0] == '!' ? SET_NOT : SET_NAME;
	if (text[0] == '!')
		s->a = crowd_set(text + 1);
	else
		STRCPY(s->text, text);
	return s;
}

struct rule *crowd_rule(struct rules *r, enum rule_kind kind, const char *guests, const char *nodes, uint32_t weight)
{
	struct rule *rule = vec_add(&r->v);

	rule->kind = kind;
	rule->line = (uint32_t)r->v.n;
	rule->guests = guests ? crowd_set(guests) : NULL;
	rule->nodes = nodes ? crowd_set(nodes) : NULL;
	rule->weight = weight;
	return rule;
}

struct rule *crowd_members(struct rules *r, enum rule_kind kind, const char *guests, const char *topology, uint32_t weight)
{
	struct rule *rule = crowd_rule(r, kind, guests, NULL, weight);

	STRCPY(rule->topology, topology);
	return rule;
}
