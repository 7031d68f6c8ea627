/* SPDX-License-Identifier: Apache-2.0
 * Layouts 2, 3: golden files from a definition to QEMU's command line for each device, and from a change
 * to what happens at once; and the keys that contradict each other. Texts have ' for ". */
#include "kit/kit.h"

#include "hypervisor/offers.h"
#include "qemu/machine/qemu_plan.h"
#include "spec/spec_live.h"
#include "spec/spec_place.h"

#include <string.h>

static int parse(const char *keys, struct guest_spec **ret, struct err *err)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	buf_printf(&text, "{'name':'g','uuid':'01234567-89ab-4def-8123-456789abcdef',%s%s}",
		   strstr(keys, "memory_mib") ? "" : "'memory_mib':512,", keys);
	for (char *quote; (quote = strchr(text.data, '\''));)
		*quote = '"';
	return spec_parse(text.data, text.len, ret, err);
}

/* As the agent keeps it: printing and reading change nothing. */
static struct guest_spec *defined(const char *keys, const struct guest_spec *old)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	_cleanup_(buf_free) struct buf text = { 0 };
	struct guest_spec *back = NULL;
	struct err err;

	if (parse(keys, &spec, &err) < 0)
		fail_msg("%s: %s", keys, err.text);
	if (old || spec_level(spec) > 4)
		spec_inherit(spec, old, old);
	spec_complete(spec);
	spec_print(spec, &text);
	assert_int_equal(spec_parse(text.data, text.len, &back, NULL), 0);
	assert_true(spec_equal(spec, back));
	return back;
}

static struct qemu_argv_args args_for(const struct guest_spec *spec)
{
	static const char *const paths[] = { "/srv/0", "/srv/1,x", "nbd://10.0.0.9:10809/two",
					     "/srv/3" };
	static const bool devices[ARRAY_SIZE(paths)];

	return (struct qemu_argv_args){ .spec = spec,
					.layout = spec_level(spec) < 9 ? 2 : 3,
					.generation = { { 7 } },
					.cpu = "Haswell-v4,+ssbd",
					.binary = "qemu",
					.machine = "pc-q35-7.2",
					.accel = ACCEL_KVM,
					.dir = "/run",
					.console_dir = "/run",
					.disk_paths = paths,
					.disk_is_device = devices,
					.first_fd = 3 };
}

static void print_plan(const qemu_plan *plan, struct buf *out)
{
	const struct qemu_action *a;

	vec_each(a, plan)
		if (a->act == ACT_WIRE)
			buf_printf(out, "  wire %s, VLAN %u, %u Mbit/s\n", a->nic.bridge,
				   a->nic.vlan, a->nic.mbit_per_s);
		else if (a->act != ACT_LOOK)
			buf_printf(out, "  %s %s%s%s\n", a->command, a->arguments,
				   *a->without ? " unless " : "", a->without);
}

/* The options that @known does not have. */
static void print_machine(const char *keys, const char *known, struct buf *out)
{
	_cleanup_(spec_freep) struct guest_spec *spec = defined(keys, NULL);
	_cleanup_(qemu_argv_free) struct qemu_argv argv = { 0 };
	_cleanup_(qemu_plan_free) qemu_plan plan = { 0 };
	const struct qemu_argv_args a = args_for(spec);

	qemu_argv_build(&a, &argv);
	buf_printf(out, "\n%s\n", keys);
	for (char **arg = argv.args.v + 1; *arg; arg++) {
		_cleanup_(buf_free) struct buf line = { 0 };

		buf_printf(&line, "  %s", *arg);
		if (arg[1] && arg[1][0] != '-')
			buf_printf(&line, " %s", *++arg);
		buf_char(&line, '\n');
		if (!strstr(known, buf_cstr(&line)))
			buf_str(out, buf_cstr(&line));
	}
	qemu_plan_start(&a, &plan);
	print_plan(&plan, out);
}

static void test_devices(void **state)
{
	static const char *const machines[] = {
		"'disks':[{'volume':'a'}],'nics':[{'bridge':'br0'}],'guest_agent':true",
		"'firmware':'uefi'",
		"'firmware':'uefi','secure_boot':true,'tpm':true",
		"'disks':[{'volume':'a','bus':'scsi','serial':'S1'},{'volume':'b','bus':'sata'}]",
		"'disks':[{'volume':'a','bus':'ide'},{'volume':'b'}],'cdroms':[{}]",
		"'disks':[{'volume':'a','cache':'writeback','discard':false,'iops':9,'mib_per_s':2}"
		"]",
		"'disks':[{'volume':'a','cache':'writethrough'},{'volume':'b','cache':'directsync'}"
		"]",
		"'cdroms':[{},{'volume':'iso'}],'disks':[{'volume':'a'}]",
		"'boot':['net0','cdrom'],'cdroms':[{}],'disks':[{'volume':'a'}],'nics':[{'bridge':'"
		"b'}]",
		"'nics':[{'bridge':'b','model':'e1000','vlan':7,'mbit_per_s':10,'link':'down'}]",
		"'serials':3,'tablet':true,'clock':'local','machine':'pc-q35-6.2'",
		"'vcpus':2,'vcpus_max':4,'memory_max_mib':1024",
		"'cloud_init':true,'hostname':'www.example.org'",
		"'hyperv':true,'clock':'local'",
		"'hyperv':true,'cpu':'host','machine':'pc-q35-2.4'",
		"'disks':[{'volume':'a','iothread':true},{'volume':'b','bus':'scsi','iothread':"
		"true}]",
		"'nics':[{'bridge':'b','queues':2},{'bridge':'b','vhost':true}]",
		"'nics':[{'bridge':'b','vhost':'auto'}]",
	};
	_cleanup_(buf_free) struct buf plain = { 0 }, all = { 0 };

	(void)state;
	print_machine("'vnc':true", "", &plain);
	buf_str(&all, buf_cstr(&plain));
	for (size_t i = 0; i < ARRAY_SIZE(machines); i++)
		print_machine(machines[i], buf_cstr(&plain), &all);
	kit_golden("machines.txt", buf_cstr(&all));
}

static void print_change(const char *from, const char *to, struct buf *out)
{
	_cleanup_(spec_freep) struct guest_spec *runs = defined(from, NULL),
						*wanted = defined(to, runs);
	_cleanup_(spec_freep) struct guest_spec *now = spec_live(runs, runs, wanted, true);
	_cleanup_(spec_freep) struct guest_spec *waits = spec_live(runs, wanted, wanted, true);
	_cleanup_(qemu_plan_free) qemu_plan plan = { 0 };
	const struct qemu_argv_args a = args_for(now);

	/* The target of a migration has the machine that the source was started with. */
	assert_int_equal(spec_ports(now), spec_ports(runs));
	assert_int_equal(spec_memory_max(now), spec_memory_max(runs));
	assert_int_equal(spec_vcpus_max(now), spec_vcpus_max(runs));
	assert_true(spec_equal(waits, runs));
	buf_printf(out, "\nfrom %s\nto %s\nat once:\n", from, to);
	spec_diff(runs, now, out);
	qemu_plan_change(runs, &a, &plan);
	print_plan(&plan, out);
	buf_str(out, "at the next start:\n");
	spec_diff(now, wanted, out);
}

/* Only the back end follows the node, at a start and in a hot-plug. So a migration finds the same device. */
static void test_vhost_where_the_node_has_it(void **state)
{
	_cleanup_(spec_freep) struct guest_spec *bare = defined("'nics':[]", NULL);
	_cleanup_(spec_freep) struct guest_spec *spec =
		defined("'nics':[{'bridge':'b','vhost':'auto'}]", bare);
	_cleanup_(buf_free) struct buf needs = { 0 };
	struct qemu_argv_args a = args_for(spec);

	(void)state;
	offers_needed(spec, "", &needs);
	assert_null(strstr(buf_cstr(&needs), "vhost"));
	for (int has = 0; has < 2; has++) {
		_cleanup_(qemu_argv_free) struct qemu_argv argv = { 0 };
		_cleanup_(qemu_plan_free) qemu_plan plan = { 0 };
		_cleanup_(buf_free) struct buf start = { 0 }, plug = { 0 };

		a.has_vhost = has;
		qemu_argv_build(&a, &argv);
		for (char **arg = argv.args.v; *arg; arg++)
			buf_printf(&start, "%s ", *arg);
		qemu_plan_change(bare, &a, &plan);
		print_plan(&plan, &plug);
		assert_non_null(strstr(buf_cstr(&start), has ? "vhost=on" : "vhost=off"));
		assert_int_equal(strstr(buf_cstr(&plug), "vhostfd") != NULL, has);
		assert_non_null(strstr(buf_cstr(&start), "queue_reset=off"));
		assert_non_null(strstr(buf_cstr(&plug), "queue_reset"));
	}
}

static void test_changes(void **state)
{
	static const char *const changes[][2] = {
		{ "'vcpus':1", "'vcpus':2,'memory_mib':256" },
		{ "'vcpus_max':3", "'vcpus_max':3,'vcpus':3,'memory_mib':1024" },
		{ "'disks':[]",
		  "'disks':[{'volume':'a'},{'volume':'b','bus':'scsi'},{'volume':'c'}]" },
		{ "'ports':1",
		  "'ports':1,'disks':[{'volume':'a'},{'volume':'b'},{'volume':'c','bus':'sata'}]" },
		{ "'disks':[{'volume':'a','iops':5}]", "'disks':[{'volume':'b'}]" },
		{ "'disks':[{'volume':'a'}],'nics':[{'bridge':'b'}]",
		  "'nics':[{'bridge':'c','model':'e1000'}]" },
		{ "'cdroms':[{'volume':'a'}]", "'cdroms':[{'volume':'b'},{'volume':'c'}]" },
		{ "'firmware':'uefi'", "'firmware':'uefi','secure_boot':true" },
		{ "'nics':[]", "'nics':[{'bridge':'b','queues':2,'vhost':true}],'disks':[{'volume':"
			       "'a','iothread':true}],'hyperv':true" },
	};
	_cleanup_(buf_free) struct buf all = { 0 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(changes); i++)
		print_change(changes[i][0], changes[i][1], &all);
	kit_golden("machine_changes.txt", buf_cstr(&all));
}

static void test_refused(void **state)
{
	static const char *const rows[][2] = {
		{ "'firmwear':'uefi'", "mean \"firmware\"" },
		{ "'cores':2", "mean \"vcpus\"" },
		{ "'memroy':2", "mean \"memory_mib\"" },
		{ "'memory':1", "mean \"memory_mib\"" },
		{ "'disks':[{'volume':'a','cahce':'none'}]", "mean \"cache\"" },
		{ "'secure_boot':true", "needs \"firmware\"" },
		{ "'vcpus':3,'vcpus_max':2", "raise that" },
		{ "'machine':'q35','disks':[{'volume':'a','bus':'ide'}]", "no ide" },
		{ "'machine':'q35,kernel=/x'", "must be" },
		{ "'disks':[{'volume':'a','serial':'a,b'}]", "must be" },
		{ "'memory_max_mib':600,'balloon':false", "needs the" },
		{ "'disks':[{'volume':'a','bus':'sata','iothread':true}]", "virtio or scsi" },
		{ "'nics':[{'bridge':'b','model':'e1000','queues':2}]", "model virtio" },
		{ "'boot':['disk3']", "disk3" },
		{ "'cdroms':[{'volume':'a'}],'disks':[{'volume':'a'}]", "already" },
		{ "'disks':[{'volume':'a','port':1}],'nics':[{'bridge':'b','port':1}]",
		  "another device" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct guest_spec *spec;
		struct err err = { 0 };

		if (parse(rows[i][0], &spec, &err) == 0 || !strstr(err.text, rows[i][1]))
			fail_msg("%s: %s", rows[i][0], err.text);
	}
}

/* The driver builds a command line before it knows whether KVM works. */
static void test_hyperv_follows_the_accelerator(void **state)
{
	static const enum accel turns[] = { ACCEL_TCG, ACCEL_KVM, ACCEL_KVM };
	_cleanup_(spec_freep) struct guest_spec *spec = defined("'hyperv':true", NULL);
	_cleanup_(qemu_argv_free) struct qemu_argv turned = { 0 };
	struct qemu_argv_args a = args_for(spec);

	(void)state;
	qemu_argv_build(&a, &turned);
	for (size_t i = 0; i < ARRAY_SIZE(turns); i++) {
		_cleanup_(qemu_argv_free) struct qemu_argv built = { 0 };

		a.accel = turns[i];
		qemu_argv_build(&a, &built);
		qemu_argv_set_accel(&turned, a.accel);
		for (size_t k = 0; k < built.args.n; k++)
			assert_string_equal(turned.args.v[k], built.args.v[k]);
	}
}

static bool has(const void *words, const char *word)
{
	return strstr(words, word);
}

static void test_best_cpu(void **state)
{
	char cpu[OFFERS_CPU_MAX];

	(void)state;
	offers_best_cpu(has, "cpu:Nehalem-v2 cpu:Haswell-v2 cpu:Haswell-v4 flag:ssbd flag:pcid",
			cpu);
	assert_string_equal(cpu, "Haswell-v4,+pcid,+ssbd");
	assert_true(offers_cpu_has_v3(cpu));
	offers_best_cpu(
		has, "cpu:EPYC-v3 vendor:AuthenticAMD flag:spec-ctrl flag:ssbd flag:amd-ssbd", cpu);
	assert_string_equal(cpu, "EPYC-v3,+amd-ssbd");
	assert_true(offers_cpu_has_v3(cpu));
	offers_best_cpu(has, "cpu:486-v1 flag:ssbd", cpu);
	assert_string_equal(cpu, "");
	assert_false(offers_cpu_has_v3(cpu));
	assert_false(offers_cpu_has_v3("Opteron_G5-v1"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_devices),
		cmocka_unit_test(test_changes),
		cmocka_unit_test(test_vhost_where_the_node_has_it),
		cmocka_unit_test(test_refused),
		cmocka_unit_test(test_hyperv_follows_the_accelerator),
		cmocka_unit_test(test_best_cpu),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
