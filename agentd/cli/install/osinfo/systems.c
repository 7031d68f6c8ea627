/* SPDX-License-Identifier: Apache-2.0
 * From clues to a system of libosinfo's database, and to what that system needs. */
#include "systems.h"

#include "base/mem.h"

#include <osinfo/osinfo.h>
#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/lsan_interface.h>
#else
#define __lsan_disable()
#define __lsan_enable()
#endif
#include <string.h>

#define ARCH "x86_64"

struct systems {
	OsinfoLoader *loader;
	OsinfoDb *db; /* the loader's */
	GList *all;
};

/* In these two libosinfo leaks a few bytes, which LeakSanitizer must not take for ours. */
static void load_database(OsinfoLoader *loader, GError **ret_error)
{
	__lsan_disable();
	osinfo_loader_process_default_path(loader, ret_error);
	__lsan_enable();
}

static OsinfoMedia *read_media(const char *path)
{
	OsinfoMedia *media;

	__lsan_disable();
	media = osinfo_media_create_from_location(path, NULL, NULL);
	__lsan_enable();
	return media;
}

struct systems *systems_load(struct err *ret_err)
{
	struct systems *s = mem_new(struct systems);
	g_autoptr(OsinfoOsList) list = NULL;
	g_autoptr(GError) error = NULL;

	s->loader = osinfo_loader_new();
	load_database(s->loader, &error);
	s->db = osinfo_loader_get_db(s->loader);
	list = osinfo_db_get_os_list(s->db);
	s->all = osinfo_list_get_elements(OSINFO_LIST(list));
	if (s->all && !error)
		return s;
	err_set(ret_err, -EIO,
		"the database of systems cannot be read (%s): install osinfo-db, or give --os "
		"generic",
		error ? error->message : "it is empty");
	systems_free(s);
	return NULL;
}

void systems_free(struct systems *s)
{
	if (!s)
		return;
	g_list_free(s->all);
	g_object_unref(s->loader);
	free(s);
}

static const char *value_of(void *entity, const char *key)
{
	return osinfo_entity_get_param_value(entity, key) ?: "";
}

static OsinfoOs *by_id(struct systems *s, const char *id)
{
	for (GList *os = s->all; os; os = os->next) {
		g_autoptr(GList) ids = osinfo_product_get_short_id_list(os->data);

		if (g_list_find_custom(ids, id, (GCompareFunc)g_ascii_strcasecmp))
			return os->data;
	}
	return NULL;
}

/* Entries without a date, such as "debiantesting" and "fedora-unknown", stand for no release. */
static bool is_released(OsinfoOs *os)
{
	return *value_of(os, "release-date");
}

/* A late update of an old release is not the newest system, but two families count backwards too. */
static bool is_newer(OsinfoOs *a, OsinfoOs *b)
{
	const char *distro = value_of(a, "distro");
	const char *key =
		strcmp(distro, "win") && strcmp(distro, "opensuse") ? "version" : "release-date";

	if (is_released(a) != is_released(b))
		return is_released(a);
	return strverscmp(value_of(a, key), value_of(b, key)) > 0;
}

/* "cccoma" and "sss" begin the labels of Microsoft's ISOs. */
static const char *family_of(const char *word)
{
	static const char *const aliases[][2] = {
		{ "windows", "win" },    { "cccoma", "win" },         { "sss", "win" },
		{ "alma", "almalinux" }, { "alpine", "alpinelinux" }, { "arch", "archlinux" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(aliases); i++)
		if (!strcmp(word, aliases[i][0]))
			return aliases[i][1];
	return word;
}

static OsinfoOs *newest_of(struct systems *s, const char *word)
{
	OsinfoOs *best = NULL;

	for (GList *os = s->all; os && *word; os = os->next)
		if (!g_ascii_strcasecmp(value_of(os->data, "distro"), word) &&
		    (!best || is_newer(os->data, best)))
			best = os->data;
	return best;
}

/* "Debian 13.1.0 amd64 n" shows debian13, or else the newest Debian. */
static OsinfoOs *by_words(struct systems *s, const char *text, json_t *result)
{
	g_autoptr(GRegex) word =
		g_regex_new("([a-z]+)[-_ ]?(([0-9]*)(\\.[0-9]+)?)", G_REGEX_RAW, 0, NULL);
	g_autofree char *lower = g_ascii_strdown(text, -1);
	g_autoptr(GMatchInfo) match = NULL;

	for (g_regex_match(word, lower, 0, &match); g_match_info_matches(match);
	     g_match_info_next(match, NULL)) {
		g_auto(GStrv) parts = g_match_info_fetch_all(match);
		const char *family = family_of(parts[1]);
		g_autofree char *minor = g_strconcat(family, parts[2], NULL);
		g_autofree char *major = g_strconcat(family, parts[3], NULL);
		OsinfoOs *os = by_id(s, minor) ?: by_id(s, major);

		if (!os && (os = newest_of(s, family)))
			json_object_set_new(result, "guessed_from", json_string(text));
		if (os)
			return os;
	}
	return NULL;
}

static OsinfoOs *by_iso(struct systems *s, const char *path, json_t *result)
{
	g_autoptr(OsinfoMedia) media = read_media(path);
	g_autoptr(OsinfoOs) os = NULL; /* the database keeps it alive */

	if (!media)
		return NULL;
	if (osinfo_db_identify_media(s->db, media))
		os = osinfo_media_get_os(media);
	json_object_set_new(result, "kernel", json_string(osinfo_media_get_kernel_path(media)));
	json_object_set_new(result, "initrd", json_string(osinfo_media_get_initrd_path(media)));
	if (os && is_released(os))
		return os;
	return by_words(s, osinfo_media_get_volume_id(media) ?: "", result) ?: os;
}

static void raise_to(json_t *result, const char *key, gint64 value)
{
	if (value > json_integer_value(json_object_get(result, key)))
		json_object_set_new(result, key, json_integer(value));
}

/* Takes over @list. */
static void add_resources(OsinfoResourcesList *list, json_t *result)
{
	g_autoptr(GList) all = osinfo_list_get_elements(OSINFO_LIST(list));

	for (GList *r = all; r; r = r->next) {
		const char *arch = osinfo_resources_get_architecture(r->data);

		if (g_strcmp0(arch, ARCH) && g_strcmp0(arch, "all"))
			continue;
		raise_to(result, "memory_mib",
			 osinfo_resources_get_ram(r->data) / OSINFO_MEBIBYTES);
		raise_to(result, "disk_mib",
			 osinfo_resources_get_storage(r->data) / OSINFO_MEBIBYTES);
		raise_to(result, "vcpus", osinfo_resources_get_n_cpus(r->data));
	}
	g_object_unref(list);
}

static bool has_driver(OsinfoOs *os, const char *name)
{
	g_autoptr(OsinfoDeviceList) list =
		osinfo_os_get_devices_by_property(os, "name", name, TRUE);

	return osinfo_list_get_length(OSINFO_LIST(list)) > 0;
}

static bool needs_uefi(OsinfoOs *os)
{
	g_autoptr(OsinfoFirmwareList) list = osinfo_os_get_complete_firmware_list(os, NULL);
	g_autoptr(GList) all = osinfo_list_get_elements(OSINFO_LIST(list));

	for (GList *f = all; f; f = f->next)
		if (!g_strcmp0(osinfo_firmware_get_architecture(f->data), ARCH) &&
		    !g_strcmp0(osinfo_firmware_get_firmware_type(f->data), "bios") &&
		    !osinfo_firmware_is_supported(f->data))
			return true;
	return false;
}

static void describe(OsinfoOs *os, json_t *result)
{
	json_object_update_new(
		result,
		json_pack("{s:s, s:s, s:s, s:b, s:b, s:b}", "os", value_of(os, "short-id"), "name",
			  value_of(os, "name"), "distro", value_of(os, "distro"), "virtio",
			  has_driver(os, "virtio-block") || has_driver(os, "virtio1.0-block"),
			  "q35", has_driver(os, "qemu-x86-q35"), "uefi", needs_uefi(os)));
	add_resources(osinfo_os_get_minimum_resources(os), result);
	add_resources(osinfo_os_get_recommended_resources(os), result);
	add_resources(osinfo_os_get_network_install_resources(os), result);
}

json_t *systems_describe(struct systems *s, const struct system_clues *clues, struct err *ret_err)
{
	json_auto_t *result = json_object();
	OsinfoOs *os = *clues->iso ? by_iso(s, clues->iso, result) : NULL;

	if (*clues->os) {
		json_object_del(result, "guessed_from");
		os = by_id(s, clues->os) ?: by_words(s, clues->os, result);
	} else if (!os) {
		os = by_words(s, clues->name, result);
	}
	if (!os && *clues->os) {
		err_set(ret_err, -ENOENT,
			"--os %s: this host knows no such system: give a name such as debian12, "
			"ubuntu24.04, rocky9, win11, or generic",
			clues->os);
		return NULL;
	}
	if (os)
		describe(os, result);
	return json_incref(result);
}
