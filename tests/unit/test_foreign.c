/* SPDX-License-Identifier: Apache-2.0
 * A sample of each format: to its definition, notes and QEMU's command line, and written again.
 * The same as Windows saves it, damaged, and with a setting that Domus cannot know. */
#include "foreign_kit.h"

#include "qemu/machine/qemu_argv.h"

static const char *const samples[] = { "shop.cfg", "mail.xm",    "db.xml",
				       "104.conf", "office.vmx", "router.ovf" };

static char *sample(size_t i)
{
	_cleanup_(mem_freep) char *path = kit_path("tests/formats", samples[i]);

	return kit_read(path);
}

static void print_json(const char *label, const json_t *value, struct buf *out)
{
	_cleanup_(mem_freep) char *text = json_dumps(value, JSON_ENCODE_ANY);

	buf_printf(out, "%s: %s\n", label, text);
}

static void print_argv(const json_t *definition, struct buf *out)
{
	static const char *const paths[SPEC_VOLUMES_MAX] = { "/v0", "/v1", "/v2", "/v3", "/v4" };
	static const bool devices[SPEC_VOLUMES_MAX];
	_cleanup_(mem_freep) char *text = json_dumps(definition, 0);
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct qemu_argv_args args = { .layout = 2,
				       .cpu = "Nehalem",
				       .binary = "qemu",
				       .machine = "pc-q35-7.2",
				       .accel = ACCEL_TCG,
				       .dir = "/run",
				       .console_dir = "/run",
				       .disk_paths = paths,
				       .disk_is_device = devices,
				       .first_fd = 3 };
	struct qemu_argv argv;

	assert_int_equal(spec_parse(text, strlen(text), &spec, NULL), 0);
	if (id_is_none(&spec->uuid))
		spec->uuid.b[0] = 1;
	spec_complete(spec);
	args.spec = spec;
	qemu_argv_build(&args, &argv);
	for (size_t i = 0; i < argv.args.n; i++)
		buf_printf(out, "%c%s", !i || *argv.args.v[i] == '-' ? '\n' : ' ', argv.args.v[i]);
	buf_char(out, '\n');
	qemu_argv_free(&argv);
}

static void test_golden(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(samples); i++) {
		_cleanup_(buf_free) struct buf out = { 0 }, written = { 0 }, name = { 0 };
		_cleanup_(mem_freep) char *text = sample(i);
		json_auto_t *read = must_read(text);
		json_t *definition = json_object_get(read, "definition"), *one;
		json_auto_t *lost = write_as(keys_text(read, "format"), definition, &written);
		const char *key;

		json_object_foreach(definition, key, one)
			print_json(key, one, &out);
		for (KEYS_EACH(k, one, read, "sources"))
			print_json("source", one, &out);
		for (KEYS_EACH(k, one, read, "notes"))
			buf_printf(&out, "line %lld: %s\n", keys_number(one, "line"),
				   keys_text(one, "text"));
		buf_printf(&out, "\n%s", written.data);
		print_json("lost", lost, &out);
		print_argv(definition, &out);
		assert_null(strstr(out.data, "hunter2"));
		buf_printf(&name, "formats/%s.txt", samples[i]);
		kit_golden(name.data, out.data);
	}
}

/* The samples have no character beyond Latin-1. */
static void save_on_windows(const char *text, bool wide, struct buf *out)
{
	buf_str(out, wide ? "\xff\xfe" : "");
	for (const char *p = text; *p; p++) {
		char c = *p == '\xc3' ? (char)(*++p | 0x40) : *p;

		if (c == '\n')
			buf_add(out, "\r", 1 + wide);
		buf_add(out, (char[]){ c, 0 }, 1 + wide);
	}
}

static void test_saved_on_windows(void **state)
{
	(void)state;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(samples); i++) {
		_cleanup_(mem_freep) char *text = sample(i / 2);
		_cleanup_(buf_free) struct buf saved = { 0 };
		json_auto_t *plain = must_read(text), *read = NULL;

		save_on_windows(text, i % 2, &saved);
		read = try_read(saved.data, saved.len, NULL);
		assert_true(json_equal(plain, read));
	}
}

/* Worth most with SAN=1. */
static void test_damage_does_no_harm(void **state)
{
	static const char signs[] = "\"'\\\n,=:[]<>/.|%#09 \xff";

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(samples); i++) {
		_cleanup_(mem_freep) char *text = sample(i);

		for (size_t at = 0; at < strlen(text); at += 3) {
			_cleanup_(mem_freep) char *changed = mem_strdup(text);

			changed[at] = signs[(size_t)random() % sizeof(signs)];
			json_decref(try_read(changed, strlen(text), NULL));
			json_decref(try_read(text, at, NULL));
		}
	}
}

static void test_unknown_settings_are_named(void **state)
{
	static const char *const texts[] = {
		"memory=64\nnovel=1",
		"memory=64;disk=[\n'/a,,xvda,novel=1']",
		"memory=64;vif=[\n'novel=1']",
		"memory: 64\nnovel: 1",
		"memory: 64\nide0: /a,novel=1",
		"memsize=64\nuuid.novel=1",
		"<domain>\n<memory novel='1'>65536</memory></domain>",
		"<domain><memory>65536</memory><devices><disk>\n<novel/></disk></devices></domain>",
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		json_auto_t *read = must_read(texts[i]);
		const json_t *note;
		int named = 0;

		for (KEYS_EACH(k, note, read, "notes"))
			named +=
				keys_number(note, "line") == 2 && keys_are(note, "text", "*novel*");
		assert_int_equal(named, 1);
	}
}

static void test_refusals(void **state)
{
	static const char *const cases[][2] = {
		{ "# xm\nimport os, re\nmemory = 64", "line 2: this is Python" },
		{ "memory = 64\nname = 'vm%d' % vmid", "line 2: this is Python" },
		{ "memory = 2 * 1024", "line 1: this is Python" },
		{ "memory = 64\nif x == 1:\n  vcpus = 2", "line 2: this is Python" },
		{ "memory = 64\ndisk = [ 'a' + b ]", "line 2: a list lacks a comma" },
		{ "memory = 64\ndisk = [ '/a,,xvda',\n", "line 2: a list lacks its closing" },
		{ "memory = 64\ndisk = [ '/a' ]", "line 2: a disk needs" },
		{ "name = \u201cweb\u201d", "line 1 holds" },
		{ "type = 'hmv'", "line 1: type must be" },
		{ "name = 'web'", "how much memory" },
		{ "memory = '2G'", "line 1: memory must be a plain number" },
		{ "memory: 64\ncores: 999", "line 2: \"vcpus\" must be" },
		{ "memory: 64\nrootfs: local:1", "line 2: the file describes a container" },
		{ "memsize = \"64", "line 1: the value does not end" },
		{ "<!DOCTYPE a [<!ENTITY b 'c'>]><domain/>", "DOCTYPE" },
		{ "\n<domain>\n<name>", "line 3: the XML is damaged" },
		{ "<network/>", "<network> is neither" },
		{ "<domain><os><type arch='s390x'/></os></domain>", "x86" },
		{ "// name = x\n{}", "none of the known formats" },
	};
	struct err err;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		if (try_read(cases[i][0], strlen(cases[i][0]), &err) ||
		    !strstr(err.text, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], err.text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_golden),
		cmocka_unit_test(test_saved_on_windows),
		cmocka_unit_test(test_damage_does_no_harm),
		cmocka_unit_test(test_unknown_settings_are_named),
		cmocka_unit_test(test_refusals),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
