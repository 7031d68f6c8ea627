/* SPDX-License-Identifier: Apache-2.0
 * Random commands of any kind. A command that is never accepted needs a value in the tables here. */
#include "draw.h"

#include "crowd/crowd.h"
#include "policy/records.h"

#include <string.h>

#define TEN_TIMES(text) text text text text text text text text text text
#define LONG_TEXT       "no\tway\n" TEN_TIMES(TEN_TIMES("\xe2\x82\xac"))
#define HEX_32          "0123456789abcdef0123456789abcdef"
#define CHOICES_MAX     20

/* A text field without a row gets one of the names. */
static const struct {
	const char *key, *choices[CHOICES_MAX];
} texts[] = {
	{ "", { "a", "b", "c", "" } },
	{ "text", { "", "", "all", "/a", "/b", "n2", "it broke", LONG_TEXT } },
	{ "detail",
	  { "", "a", "b", "c", "dir", "dir", "drbd", "domus", "pacemaker", "nobody", "present",
	    "missing", "none", "pending", "drill", "clone", "guest", "volume", "user" } },
	{ "format", { "", "", "qcow2" } },
	{ "job.at", { "02:30" } },
	{ "job.tz", { "UTC0" } },
	{ "job.guests", { "*", "a" } },
};

static const char *const policies[] = { "", "balance when spread > 20% for 60s\n", "# no rule\n" };
static const uint64_t sizes[] = { 0, 1, 2, 8, 4096, 1 << 20, 1 << 30, UINT64_MAX >> 1 };

static uint64_t below(struct draw *d, uint64_t limit)
{
	return crowd_random(&d->seed, limit);
}

static const char *draw_text(struct draw *d, const char *key)
{
	size_t row = ARRAY_SIZE(texts) - 1, n = 0;

	while (row > 0 && strcmp(texts[row].key, key) != 0)
		row--;
	while (n < CHOICES_MAX && texts[row].choices[n])
		n++;
	return texts[row].choices[below(d, n)];
}

static void add_number(struct draw *d, uint64_t number)
{
	vec_drop(&d->numbers, number);
	vec_push(&d->numbers, number);
}

static void add_members(struct draw *d, const struct record_type *type, const void *record)
{
	for (size_t i = 0; record && i < type->n; i++)
		if (type->fields[i].type == FIELD_U64)
			add_number(d, *(const uint64_t *)((const char *)record +
							  type->fields[i].offset));
}

/* Of the record, and of what its lists and options hold. */
static void add_numbers(struct draw *d, const struct record_type *type, const void *record)
{
	add_members(d, type, record);
	for (size_t i = 0; i < type->n; i++) {
		const struct field *f = &type->fields[i];
		const void *member = (const char *)record + f->offset;
		const VEC(char) *list = member;
		bool is_history = !strcmp(f->key, "events") || !strcmp(f->key, "reasons");

		if (f->type == FIELD_OPTION)
			add_members(d, f->of, *(void *const *)member);
		for (size_t k = 0; f->type == FIELD_LIST && !is_history && k < list->n; k++)
			add_members(d, f->of, list->v + k * f->of->size);
	}
}

void draw_look(struct draw *d)
{
	vec_clear(&d->numbers);
	add_numbers(d, &model_record, d->m);
	for (size_t i = 0; i < model_record.n; i++) {
		const struct field *f = &model_record.fields[i];
		struct map_iter it = { 0 };
		const void *record;

		while (f->type == FIELD_MAP &&
		       (record = map_next(*(struct map *const *)((const char *)d->m + f->offset),
					  &it)))
			add_numbers(d, f->of, record);
	}
}

static uint64_t draw_number(struct draw *d, const char *key)
{
	bool is_index = !strcmp(key, "epoch") || !strcmp(key, "operation");

	return is_index || !below(d, 4) ? d->numbers.v[below(d, d->numbers.n)]
					: sizes[below(d, ARRAY_SIZE(sizes))];
}

static void draw_field(struct draw *d, const struct field *f, struct command *c)
{
	const struct node *n = model_node(d->m, c->node);
	void *member = (char *)c + f->offset;

	if (f->type == FIELD_TEXT)
		mem_strcpy(member, f->max, draw_text(d, f->key));
	else if (f->type == FIELD_U32)
		*(uint32_t *)member =
			strchr(f->key, '.') && below(d, 2) ? 0 : (uint32_t)below(d, DRAW_NODES + 1);
	else if (f->type == FIELD_U64)
		*(uint64_t *)member = draw_number(d, f->key);
	else if (f->type == FIELD_BOOL)
		*(bool *)member = !below(d, strcmp(f->key, "ok") ? 4 : 2);
	else if (f->type == FIELD_ENUM)
		*(int *)member = (int)below(d, f->max);
	else if (f->type == FIELD_ID && !strcmp(f->key, "secret_sum"))
		((struct id *)member)->b[0] = 1;
	else if (f->type == FIELD_ID && !strcmp(f->key, "credential"))
		((struct id *)member)->b[0] = (uint8_t)below(d, 2);
	else if (f->type == FIELD_ID && n)
		*(struct id *)member = n->incarnation;
}

/* Mostly that of the guest @name, with its own volume. */
static struct guest *draw_definition(struct draw *d, const char *name)
{
	const struct guest *old = model_guest(d->m, name);
	struct guest *g = mem_new(struct guest);
	struct guest_volume v = { .pool = "a" };

	STRCPY(g->name, below(d, 8) ? name : draw_text(d, ""));
	g->uuid = old ? old->uuid : (struct id){ { (uint8_t)(1 + below(d, 100)) } };
	g->spec = mem_strdup("{}");
	g->memory_mib = below(d, 4) ? 128 : 256;
	g->vcpus = 1;
	g->on_reboot = g->on_crash = AFTER_RESTART;
	g->stop_timeout_s = 20;
	g->restart_max = 1;
	g->restart_window_s = 600;
	STRCPY(v.name, name);
	if (below(d, 8))
		vec_push(&g->volumes, v);
	return g;
}

static struct web_settings *draw_web(struct draw *d)
{
	struct key_pair pair = { "certificate", "key", "AB:CD", 1 };
	struct web_settings w = { .port = 8443,
				  .authority = &pair,
				  .own = below(d, 2) ? &pair : NULL };

	record_own(&web_record, &w);
	return mem_dup(&w, sizeof(w));
}

static void draw_owned(struct draw *d, struct command *c)
{
	struct fact fact = { .name = "rack", .type = FACT_INTEGER, .number = (int64_t)below(d, 2) };

	if (command_names(c->kind, "params") && below(d, 2))
		vec_push(&c->params, (struct fence_conf_param){ HEX_32, HEX_32 HEX_32 });
	if (command_names(c->kind, "facts"))
		vec_push(&c->facts, fact);
	if (command_names(c->kind, "policy"))
		c->policy = mem_strdup(policies[below(d, ARRAY_SIZE(policies))]);
	if (command_names(c->kind, "web") && below(d, 8))
		c->web = draw_web(d);
	if (command_names(c->kind, "guest"))
		c->guest = draw_definition(d, c->name);
	if (c->guest && c->kind == CMD_GUEST_CHANGE)
		c->guest->change.now = draw_definition(d, c->name);
}

struct command draw_command(struct draw *d, enum command_kind kind)
{
	struct command c = { .kind = kind };

	for (size_t i = 0; i < command_record.n; i++) {
		const struct field *f = &command_record.fields[i];

		if (f->since <= d->m->level && command_names(kind, f->key))
			draw_field(d, f, &c);
	}
	draw_owned(d, &c);
	if (d->m->tasks.n && !below(d, 3))
		c.by_task = d->m->tasks.v[below(d, d->m->tasks.n)].id;
	return c;
}

void draw_free(struct draw *d)
{
	vec_free(&d->numbers);
}
