/* SPDX-License-Identifier: Apache-2.0
 * A new virtio NIC gets "vhost": "auto", and keeps it. All other NICs stay as they are. Texts have ' for ". */
#include "kit/kit.h"

#include "spec/spec_place.h"
#include "spec/spec_vhost.h"
#include "spec/spec_xen.h"

#include <string.h>

static int parse(const char *keys, struct guest_spec **ret, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	buf_printf(&text,
		   "{'name':'g','uuid':'01234567-89ab-4def-8123-456789abcdef','memory_mib':64,%s}",
		   keys);
	for (char *quote; (quote = strchr(text.data, '\''));)
		*quote = '"';
	return spec_parse(text.data, text.len, ret, ret_err);
}

/* As the agent completes and stores @keys for a guest that was defined with @before. */
static struct guest_spec *defined(const char *keys, const char *before)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL, *old = NULL;
	_cleanup_(buf_free) struct buf text = { 0 };
	struct guest_spec *stored = NULL;

	assert_int_equal(parse(keys, &spec, NULL), 0);
	if (before) {
		assert_int_equal(parse(before, &old, NULL), 0);
		spec_complete(old);
	}
	spec_settle_hypervisor(spec, old, false);
	spec_inherit(spec, old, old);
	spec_vhost_default(spec, old, old);
	spec_print(spec, &text);
	assert_int_equal(spec_parse(text.data, text.len, &stored, NULL), 0);
	return stored;
}

#define NIC(more) "'nics':[{'bridge':'b'" more "}]"
#define AUTO      ",'vhost':'auto'"

static void test_which_nics_get_it(void **state)
{
	static const struct {
		const char *keys, *before;
		enum spec_vhost last_nic;
	} rows[] = {
		{ NIC(""), NULL, SPEC_VHOST_AUTO },
		{ NIC("},{'bridge':'c'"), NIC(""), SPEC_VHOST_AUTO },
		{ NIC(""), NIC(AUTO), SPEC_VHOST_AUTO },
		{ NIC(AUTO), NIC(""), SPEC_VHOST_AUTO },
		{ NIC(",'vhost':true"), NULL, SPEC_VHOST_ON },
		{ NIC(""), NIC(""), SPEC_NO_VHOST },
		{ NIC(",'port':1"), NULL, SPEC_NO_VHOST },
		{ NIC(",'vhost':false"), NULL, SPEC_NO_VHOST },
		{ NIC(",'vhost':false"), NIC(AUTO), SPEC_NO_VHOST },
		{ NIC(",'model':'e1000'"), NULL, SPEC_NO_VHOST },
		{ NIC(",'model':'e1000'" AUTO), NIC(AUTO), SPEC_NO_VHOST },
		{ NIC(AUTO) ",'hypervisor':'xen'", NIC(AUTO), SPEC_NO_VHOST },
		{ NIC(AUTO), "'hypervisor':'xen'", SPEC_NO_VHOST },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_(spec_freep) struct guest_spec *spec =
			defined(rows[i].keys, rows[i].before);

		if (spec->nics.v[spec->nics.n - 1].vhost != rows[i].last_nic)
			fail_msg("row %zu: %s", i, rows[i].keys);
		assert_int_equal(spec_level(spec) == SPEC_VHOST_LEVEL,
				 rows[i].last_nic == SPEC_VHOST_AUTO);
	}
}

static void test_another_word_is_refused(void **state)
{
	struct guest_spec *spec = NULL;
	struct err err;

	(void)state;
	assert_int_equal(parse(NIC(",'vhost':'on'"), &spec, &err), -EINVAL);
	assert_non_null(strstr(err.text, "true, false or \"auto\""));
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_which_nics_get_it),
		cmocka_unit_test(test_another_word_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
