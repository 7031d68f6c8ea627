/* SPDX-License-Identifier: Apache-2.0
 * Orders that could not do what they seem to: the API refuses them, and names the next step. */
#include "api_kit.h"
#include "policy/offer.h"

/* Each order that gives a volume its name. A folder takes the same names. */
static void test_names_of_lvm(void **state)
{
	static const char *const rows[][2] = {
		{ "volume.create", "{\"name\":\"snapshot-1\",\"size\":4096}" },
		{ "volume.clone", "{\"name\":\"x_tmeta\",\"from\":\"a\"}" },
		{ "volume.rename", "{\"name\":\"a\",\"to\":\"pvmove0\"}" },
		{ "image.import", "{\"name\":\"a_rimage_0\",\"path\":\"/i\"}" },
	};
	struct fixture *f = *state;
	struct pool *p = mem_new(struct pool);

	map_put(f->engine.model->pools, "default", p);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		STRCPY(p->backend, "dir");
		request(f, rows[i][0], rows[i][1]);
		order_ends(f, 0, "", 11);
		STRCPY(p->backend, "lvm");
		request(f, rows[i][0], rows[i][1]);
		assert_refused(f, REPLY_REFUSED, "lvm reserves names");
	}
	request(f, "volume.create", "{\"name\":\"db-snapshot\",\"size\":4096}");
	order_ends(f, 0, "", 11);
}

/* Such a fact of earlier days can be taken away, and a node has no definition. */
static void test_fact_like_a_key(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 1);
	request(f, "facts.set", "{\"guest\":\"web1\",\"facts\":{\"vcpus\":\"4\"}}");
	assert_refused(f, REPLY_BAD_REQUEST, "domus guest set web1 vcpus=VALUE");
	request(f, "facts.set", "{\"guest\":\"web1\",\"facts\":{\"vcpus\":\"\"}}");
	order_ends(f, 0, "", 11);
	request(f, "facts.set", "{\"node\":\"n1\",\"facts\":{\"disks\":\"ssd\"}}");
	order_ends(f, 0, "", 12);
}

static void test_start_elsewhere(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 1);
	request(f, "guest.start", "{\"name\":\"web1\",\"on\":\"n2\"}");
	assert_refused(f, REPLY_REFUSED, "domus guest migrate web1 n2");
	request(f, "guest.start", "{\"name\":\"web1\",\"on\":\"n1\"}");
	order_ends(f, 0, "", 11);
}

static void test_nodes_that_differ(void **state)
{
	static const char *const rows[][2] = {
		{ "qemu:7.2 accel:kvm cpu:EPYC", "from QEMU 10.0 to the older 7.2" },
		{ "qemu:10.0 accel:tcg cpu:EPYC", "from kvm to tcg" },
		{ "qemu:10.1 accel:kvm", "without cpu:EPYC" },
	};
	struct fixture *f = *state;
	struct model *m = f->engine.model;

	m->level = 6;
	add_guest(m, "web1", 1);
	free(model_guest(m, "web1")->spec);
	model_guest(m, "web1")->spec =
		mem_strdup("{\"name\":\"web1\",\"memory_mib\":64,\"cpu\":\"host\"}");
	offer_add(&model_node(m, 1)->offers, "qemu:10.0 accel:kvm cpu:EPYC");
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		vec_clear(&model_node(m, 2)->offers);
		offer_add(&model_node(m, 2)->offers, rows[i][0]);
		request(f, "guest.migrate", "{\"name\":\"web1\",\"to\":\"n2\"}");
		assert_refused(f, REPLY_REFUSED, rows[i][1]);
	}
	request(f, "guest.migrate", "{\"name\":\"web1\",\"to\":\"n2\",\"force\":true}");
	order_ends(f, 0, "", 11);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_API(test_names_of_lvm),
		WITH_API(test_start_elsewhere),
		WITH_API(test_nodes_that_differ),
		WITH_API(test_fact_like_a_key),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
