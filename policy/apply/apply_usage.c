/* SPDX-License-Identifier: Apache-2.0
 * Keeps the accounts in step with the guests, and records their outages. */
#include "apply_priv.h"

#include "policy/accounts.h"

#include <sys/param.h>

static int64_t now_s(const struct model *m)
{
	return m->time_us / US_PER_S;
}

/* The first start, and a stop, pause or reboot that someone has requested, are no outage. */
static enum service_state state_of(const struct guest *g, enum service_state before)
{
	static const bool is_fault[GUEST_STATE_MAX] = {
		[GUEST_IO_ERROR] = true,
		[GUEST_LOST] = true,
		[GUEST_RECOVERING] = true,
		[GUEST_HELD] = true,
	};
	bool is_wanted = g->desired == DESIRED_RUNNING;

	if (g->state == GUEST_RUNNING || g->state == GUEST_MIGRATING || g->state == GUEST_PAUSED)
		return SERVICE_UP;
	if (is_wanted && g->ran && !g->reboots && (is_fault[g->state] || before != SERVICE_OFF))
		return SERVICE_DOWN;
	return SERVICE_OFF;
}

static uint64_t storage_of(const struct model *m, const struct guest *g)
{
	const struct guest_volume *used;
	uint64_t bytes = 0;

	vec_each(used, &g->volumes) {
		const struct volume *v = model_volume(m, used->pool, used->name);

		bytes += v && !v->shared && !v->medium ? v->size : 0;
	}
	return bytes >> 20;
}

static size_t place_of(const struct accounting *a, const struct id *uuid)
{
	return accounts_search(a->rates.v, a->rates.n, sizeof(*a->rates.v), uuid);
}

static struct account_rates *rates_of(const struct accounting *a, const struct id *uuid)
{
	size_t i = place_of(a, uuid);

	return i && id_equal(&a->rates.v[i - 1].owner.uuid, uuid) ? &a->rates.v[i - 1] : NULL;
}

static struct account_rates *add_rates(struct model *m, const struct id *uuid)
{
	struct accounting *a = m->accounting;
	size_t i = place_of(a, uuid);

	vec_add(&a->rates);
	memmove(&a->rates.v[i + 1], &a->rates.v[i], (a->rates.n - 1 - i) * sizeof(*a->rates.v));
	a->rates.v[i] = (struct account_rates){ .owner.uuid = *uuid, .since_s = now_s(m) };
	return &a->rates.v[i];
}

static void begin_outage(struct model *m, const struct account_rates *rates, const char *cause)
{
	struct guest_outage o = { .owner = rates->owner, .began_s = now_s(m) };

	STRCPY(o.cause, cause);
	if (m->accounting->outages.n == OUTAGES_KEPT)
		vec_remove(&m->accounting->outages, 0);
	vec_push(&m->accounting->outages, o);
}

static void close_until_now(struct model *m, struct account_rates *rates, enum service_state next)
{
	struct guest_outage *o;

	accounts_add(m->accounting, rates, now_s(m), 1);
	rates->since_s = now_s(m);
	if (rates->state != SERVICE_DOWN || next == SERVICE_DOWN)
		return;
	vec_each(o, &m->accounting->outages)
		if (!o->ended_s && id_equal(&o->owner.uuid, &rates->owner.uuid))
			o->ended_s = now_s(m);
}

void accounts_follow(struct model *m, const struct guest *g)
{
	struct account_rates *rates;
	enum service_state next;

	if (!g || g->is_probe || !accounts_are_on(m))
		return;
	rates = rates_of(m->accounting, &g->uuid) ?: add_rates(m, &g->uuid);
	next = state_of(g, rates->state);
	close_until_now(m, rates, next);
	if (rates->state == SERVICE_OFF || (next == SERVICE_UP && rates->state != next) ||
	    rates->vcpus != g->vcpus || rates->memory_mib != g->memory_mib ||
	    strcmp(rates->owner.group, g->group) != 0)
		rates->up_s = now_s(m);
	STRCPY(rates->owner.name, g->name);
	STRCPY(rates->owner.group, g->group);
	rates->vcpus = g->vcpus;
	rates->memory_mib = g->memory_mib;
	rates->storage_mib = storage_of(m, g);
	if (next == SERVICE_DOWN && rates->state != next)
		begin_outage(m, rates, guest_last_reason(g));
	rates->state = next;
}

static void remove_rates(struct model *m, struct account_rates *rates)
{
	close_until_now(m, rates, SERVICE_OFF);
	accounts_open(m->accounting, &rates->owner, now_s(m));
	vec_remove(&m->accounting->rates, (size_t)(rates - m->accounting->rates.v));
}

void accounts_forget(struct model *m, const struct guest *g)
{
	struct account_rates *rates = accounts_are_on(m) ? rates_of(m->accounting, &g->uuid) : NULL;

	if (rates)
		remove_rates(m, rates);
}

void accounts_backdate(struct model *m, int64_t began_us)
{
	struct accounting *a = m->accounting;

	for (size_t i = a ? a->outages.n : 0; i-- > 0 && a->outages.v[i].began_s == now_s(m);) {
		struct guest_outage *o = &a->outages.v[i];
		const struct account_rates *rates = rates_of(a, &o->owner.uuid);
		struct account_rates then;

		if (!rates || o->ended_s)
			continue;
		then = *rates;
		then.since_s = o->began_s = MAX(began_us / US_PER_S, rates->up_s);
		accounts_add(a, &then, now_s(m), 1);
		then.state = SERVICE_UP;
		accounts_add(a, &then, now_s(m), -1);
	}
}

/* This also finds resized volumes, and a guest that was defined anew with another uuid. */
static void follow_all(struct model *m)
{
	struct accounting *a = m->accounting;
	struct map_iter it = { 0 };
	const struct guest *g;

	for (size_t i = a->rates.n; i-- > 0;)
		if (!a->on || !lookup_uuid(m, &a->rates.v[i].owner.uuid, ""))
			remove_rates(m, &a->rates.v[i]);
	while ((g = map_next(m->guests, &it)))
		accounts_follow(m, g);
}

int apply_usage_set(struct model *m, const struct command *c, struct err *ret_err)
{
	uint64_t prices[PRICE_MAX];
	struct account_month *month;

	if (prices_parse(c->text, prices, ret_err) < 0)
		return -EINVAL;
	if (!m->accounting)
		m->accounting = mem_new(struct accounting);
	m->accounting->on = c->ok;
	m->accounting->tick_us = m->time_us;
	follow_all(m);
	month = accounts_month(m->accounting, calendar_month(now_s(m)));
	if (c->ok && c->text[0])
		STRCPY(m->accounting->prices, strcmp(c->text, PRICES_NONE) ? c->text : "");
	if (month)
		STRCPY(month->prices, m->accounting->prices);
	event_add(m, m->cluster, NOTICE(CLUSTER_USAGE_SET, c->ok ? "on" : "off", c->text));
	return 0;
}

int apply_usage_tick(struct model *m, const struct command *c, struct err *ret_err)
{
	(void)c;
	if (!accounts_are_on(m))
		return err_set(ret_err, -ESTALE, "accounting is off");
	if (m->accounting->tick_us / CALENDAR_HOUR_US != m->time_us / CALENDAR_HOUR_US)
		follow_all(m);
	m->accounting->tick_us = m->time_us;
	return 0;
}

/* A deleted guest's backups still count, under its last name and group. */
static struct account *account_for_backups(struct model *m, const struct id *uuid)
{
	struct accounting *a = m->accounting;
	const struct account *last = NULL;
	const struct account_rates *rates;
	struct account_owner owner;

	accounts_follow(m, lookup_uuid(m, uuid, ""));
	rates = rates_of(a, uuid);
	for (size_t i = a->months.n; !last && i-- > 0;)
		last = accounts_latest(&a->months.v[i], uuid);
	if (!rates && !last)
		return NULL;
	owner = rates ? rates->owner : last->owner;
	return accounts_open(a, &owner, now_s(m));
}

/* A guest with several accounts in the month has its peak in the last one alone. */
static void note_backups(struct model *m, const struct id *uuid, uint64_t bytes)
{
	struct account *account = account_for_backups(m, uuid);
	const struct account_month *month = accounts_month(m->accounting, calendar_month(now_s(m)));

	if (!account)
		return;
	for (struct account *end = account + 1;
	     end > month->accounts.v && id_equal(&end[-1].owner.uuid, uuid); end--) {
		bytes = MAX(bytes, end[-1].backup_bytes);
		end[-1].backup_bytes = 0;
	}
	account->backup_bytes = bytes;
}

int apply_usage_backups(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct fence_conf_param *p;
	struct id uuid;
	uint32_t mib;

	if (!accounts_are_on(m))
		return err_set(ret_err, -ESTALE, "accounting is off");
	vec_each(p, &c->params)
		if (id_parse(p->key, &uuid) == 0 && digits_parse(p->value, &mib))
			note_backups(m, &uuid, (uint64_t)mib << 20);
	return 0;
}
