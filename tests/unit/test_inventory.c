/* SPDX-License-Identifier: Apache-2.0
 * What three nodes know about the inside of a guest: who tells it, how long it holds, and how
 * often the guest is asked. */
#include "side_kit.h"

#include "inventory/inventory.h"
#include "net/tap.h"
#include "policy/offer.h"

#include <arpa/inet.h>

#define MAC   "52:54:00:00:00:01"
#define OTHER "52:54:00:00:00:02"
#define DOMID 7

struct host {
	struct sniffer sniffer;
	VEC(struct sighting) waiting;
	struct inventory *inventory;
};

struct fixture {
	struct site site;
	struct host hosts[NODES + 1];
	struct guest *web1;
	char tap[QEMU_TAP_NAME_MAX];
	struct guest_info says;
	int code, asked; /* of its agent */
	struct visit visit;
	struct env_timer *answering;
};

static void answer(void *ctx)
{
	struct fixture *f = ctx;

	f->visit.done(f->visit.ctx, &(struct visit_result){ .err.code = f->code,
							    .info = f->code ? NULL : &f->says });
}

int engine_visit(struct engine *e, const char *guest, const struct visit *visit,
		 struct err *ret_err)
{
	struct fixture *f = container_of(e->site, struct fixture, site);

	(void)guest, (void)ret_err;
	f->asked++;
	f->visit = *visit;
	env_defer(&f->site.env, &f->answering, answer, f);
	return 0;
}

int engine_domain(const struct engine *e, const char *guest, struct domain_info *ret)
{
	(void)e, (void)guest;
	*ret = (struct domain_info){ .pid = DOMID };
	return 0;
}

static bool next(struct sniffer *s, struct sighting *ret)
{
	struct host *h = container_of(s, struct host, sniffer);

	if (!h->waiting.n)
		return false;
	*ret = h->waiting.v[0];
	vec_remove(&h->waiting, 0);
	return true;
}

static void restart(struct fixture *f, uint32_t node)
{
	struct engine *e = &f->site.engines[node];
	struct host *h = &f->hosts[node];

	inventory_free(h->inventory);
	h->sniffer.next = next;
	h->inventory =
		inventory_new(&(struct inventory_conf){ f->site.env, e, &e->side, &h->sniffer });
}

static void begin(struct fixture *f)
{
	*f = (struct fixture){ .says.hostname = "shop" };
	site_begin(&f->site);
	f->web1 = site_add_guest(&f->site, "web1", 1);
	f->web1->spec = (char *)"{\"nics\":[{\"bridge\":\"br0\",\"mac\":\"" MAC "\"}]}";
	qemu_tap_name(&f->web1->uuid, 0, f->tap);
	for (uint32_t node = 1; node <= NODES; node++)
		restart(f, node);
	site_run(&f->site, 3);
}

static void end(struct fixture *f)
{
	for (uint32_t node = 1; node <= NODES; node++) {
		inventory_free(f->hosts[node].inventory);
		vec_free(&f->hosts[node].waiting);
	}
	site_end(&f->site);
}

static struct guest_address address(const char *text, const char *mac)
{
	struct guest_address a = { .ipv6 = strchr(text, ':') };

	assert_int_equal(inet_pton(a.ipv6 ? AF_INET6 : AF_INET, text, a.bytes), 1);
	mac_parse(mac, a.mac);
	return a;
}

static void sends(struct fixture *f, const char *interface, const char *mac, const char *text)
{
	struct sighting *s = vec_add(&f->hosts[f->web1->owner.node].waiting);

	STRCPY(s->interface, interface);
	s->address = address(text, mac);
}

/* After the two ticks that news may take. */
static void all_show(struct fixture *f, const char *part)
{
	site_run(&f->site, 2);
	for (uint32_t node = 1; node <= NODES; node++) {
		_cleanup_(buf_free) struct buf text = { 0 };
		struct jsonw j = jsonw_begin(&text);

		buf_char(&text, '^');
		inventory_json(f->hosts[node].inventory, f->web1, &j);
		if (!strstr(text.data, part))
			fail_msg("node %u: %s lacks %s", node, text.data, part);
	}
}

static void test_only_the_guests_own_frames_count(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	sends(&f, "eth0", MAC, "10.0.0.66");
	sends(&f, f.tap, OTHER, "10.0.0.67");
	all_show(&f, "^null");
	sends(&f, f.tap, MAC, "10.0.0.5");
	sends(&f, f.tap, MAC, "2001:db8::5");
	all_show(&f, "[\"10.0.0.5\",\"2001:db8::5\"],\"addresses_from\":\"network\"");
	assert_int_equal(f.asked, 0);
}

static void test_a_xen_guest(void **state)
{
	struct offered xen = { OFFER_XEN };
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	model_node(&f.site.model, 1)->offers = (offers){ &xen, 1, 1 };
	sends(&f, "vif77.0", MAC, "10.0.0.66");
	sends(&f, "vif7.0-emu", MAC, "10.0.0.5");
	all_show(&f, "[\"10.0.0.5\"]");
}

static void test_a_new_address_comes_first_and_replaces_a_silent_one(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	sends(&f, f.tap, MAC, "10.0.0.5");
	sends(&f, f.tap, MAC, "10.0.0.6");
	site_run(&f.site, 4000);
	all_show(&f, "[\"10.0.0.6\",\"10.0.0.5\"]");
	sends(&f, f.tap, MAC, "10.0.0.6");
	all_show(&f, "[\"10.0.0.6\"]");
}

static void test_it_survives_migrations_and_agents_but_not_a_new_process(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	sends(&f, f.tap, MAC, "10.0.0.5");
	all_show(&f, "10.0.0.5");
	f.web1->owner = (struct owner){ .node = 2, .epoch = 20 };
	f.web1->last_move.index = 25;
	for (uint32_t node = 1; node <= NODES; node++) {
		restart(&f, node);
		site_run(&f.site, 100);
		all_show(&f, "10.0.0.5");
	}
	f.web1->owner.epoch = 30;
	all_show(&f, "^null");
}

static void test_the_agent_knows_better_while_it_runs(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	sends(&f, f.tap, MAC, "10.0.0.4");
	f.says.addresses[f.says.n_addresses++] = address("172.17.0.1", OTHER);
	f.says.addresses[f.says.n_addresses++] = address("10.0.0.5", MAC);
	f.says.filesystems[f.says.n_filesystems++] = (struct guest_filesystem){ "/", "ext4", 1, 9 };
	f.web1->ready = true;
	all_show(&f, "[\"10.0.0.5\",\"172.17.0.1\"],\"addresses_from\":\"agent\"");
	f.says.filesystems[0].used_bytes = 2;
	site_run(&f.site, 120);
	all_show(&f, "\"used_bytes\":2}],\"hostname\":\"shop\"");
	f.says = (struct guest_info){ 0 }; /* frozen by a backup */
	site_run(&f.site, 120);
	all_show(&f, "shop");
	f.web1->ready = false;
	all_show(&f, "[\"10.0.0.4\"],\"addresses_from\":\"network\",\"filesystems\":[],"
		     "\"hostname\":null");
}

static int asked_in_an_hour(struct fixture *f)
{
	site_run(&f->site, 1200);
	f->asked = 0;
	site_run(&f->site, 3600);
	return f->asked;
}

static void test_how_often_it_is_asked(void **state)
{
	struct backups backups = { .wanted = 1 };
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	f.web1->ready = true;
	assert_int_equal(asked_in_an_hour(&f), 60);
	f.code = -ENODATA;
	assert_int_equal(asked_in_an_hour(&f), 6);
	f.web1->backups = &backups;
	assert_int_equal(asked_in_an_hour(&f), 0);
}

static void test_a_flood_of_addresses_is_one_message_a_second(void **state)
{
	_cleanup_(end) struct fixture f;
	char text[32];

	(void)state;
	begin(&f);
	for (int i = 0; i < 3000; i++) {
		snprintf(text, sizeof(text), "10.1.%d.%d", i / 200, i % 200);
		sends(&f, f.tap, MAC, text);
	}
	site_run(&f.site, 1);
	assert_true(f.hosts[1].waiting.n > 0);
	all_show(&f, "[\"10.1.14.199\",");
	assert_in_range(f.site.engines[1].sent_bytes, 1, 2000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_the_guests_own_frames_count),
		cmocka_unit_test(test_a_xen_guest),
		cmocka_unit_test(test_a_new_address_comes_first_and_replaces_a_silent_one),
		cmocka_unit_test(test_it_survives_migrations_and_agents_but_not_a_new_process),
		cmocka_unit_test(test_the_agent_knows_better_while_it_runs),
		cmocka_unit_test(test_how_often_it_is_asked),
		cmocka_unit_test(test_a_flood_of_addresses_is_one_message_a_second),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
