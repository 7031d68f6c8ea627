/* SPDX-License-Identifier: Apache-2.0
 * KEY=VALUE words of the command line, as changes to a definition's JSON. */
#include "settings.h"

#include "cli/text.h"

#include <stdlib.h>
#include <string.h>

/* A plain number is in the key's own unit. Each key refuses null. */
static json_t *number_of(const struct spec_key *key, const char *text)
{
	uint64_t bytes;

	if (!text[strspn(text, "0123456789")] && strlen(text) < 18)
		return json_integer(atoll(text));
	if (strstr(key->name, "mib") && text_parse_bytes(text, &bytes) == 0 && bytes >> 20)
		return json_integer((json_int_t)(bytes >> 20));
	return json_null();
}

static json_t *flag_of(const char *text)
{
	static const char *const words[] = { "false", "true", "off", "on", "no", "yes", "0", "1" };

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcasecmp(text, words[i]))
			return json_boolean(i % 2);
	return json_null();
}

static json_t *words_of(const char *text)
{
	json_t *list = json_array();

	for (size_t n; *text; text += n + (text[n] == ',')) {
		n = strcspn(text, ",");
		json_array_append_new(list, json_stringn(text, n));
	}
	return list;
}

static json_t *volume_of(const char *text)
{
	const char *slash = strchr(text, '/');

	if (!slash)
		return json_pack("{s:s}", "volume", text);
	return json_pack("{s:s%, s:s}", "pool", text, (size_t)(slash - text), "volume", slash + 1);
}

static json_t *value_of(const struct spec_key *key, const char *text)
{
	json_type type = key->type->json;

	if (type == JSON_STRING || (key->type == &spec_flag_or_auto && !strcmp(text, "auto")))
		return json_string(text);
	if (type == JSON_INTEGER)
		return number_of(key, text);
	if (type == JSON_TRUE)
		return flag_of(text);
	if (strchr("[{", text[0]))
		return json_loads(text, JSON_REJECT_DUPLICATES, NULL);
	if (key->type == &spec_state)
		return volume_of(text);
	if (key->type == &spec_boot || key->type == &spec_pci_devices)
		return words_of(text);
	return json_null();
}

static int check_value(const struct spec_key *keys, const struct spec_key *key, json_t *value,
		       struct err *ret_err)
{
	_cleanup_(spec_freep) struct guest_spec *spec = mem_new(struct guest_spec);
	union {
		struct spec_disk disk;
		struct spec_nic nic;
	} device;
	char *base = keys == spec_keys ? (char *)spec : (char *)&device;

	if (key->type == &spec_cpu && strlen(json_string_value(value)) < 3)
		return spec_key_wants(key, "a CPU model; for the number of CPUs use vcpus",
				      ret_err);
	if (json_is_null(value) && strstr(key->name, "memory"))
		return spec_key_wants(key, "a size such as 512M or 2G", ret_err);
	return key->type->read(key, value, base + key->offset, ret_err);
}

int settings_apply_to(const struct spec_key *keys, json_t *object, const char *word,
		      struct err *ret_err)
{
	size_t len = strcspn(word, "=");
	_cleanup_(mem_freep) char *name = mem_strndup(word, len);
	json_auto_t *value = NULL;
	const struct spec_key *key;
	char with_unit[64];

	if (!len || !word[len])
		return err_set(ret_err, -EINVAL, "%.60s: expected KEY=VALUE", word);
	snprintf(with_unit, sizeof(with_unit), "%.50s_mib", name);
	key = spec_key_find(keys, name) ?: spec_key_find(keys, with_unit);
	if (!key) {
		spec_key_unknown(keys, name, ret_err);
		return -ENOENT;
	}
	if (!word[len + 1] && key->required)
		return err_set(ret_err, -EINVAL, "\"%s\" needs a value", key->name);
	if (!word[len + 1]) {
		json_object_del(object, key->name);
		return 0;
	}
	value = value_of(key, word + len + 1);
	if (check_value(keys, key, value, ret_err) < 0)
		return -EINVAL;
	json_object_set(object, key->name, value);
	return 0;
}

int settings_apply(json_t *spec, const char *word, struct err *ret_err)
{
	/* A key that goes when the key that it serves is switched off. */
	static const struct {
		const char *served, *key;
	} servants[] = { { "firmware", "uefi_vars" },
			 { "tpm", "tpm_state" },
			 { "cloud_init", "hostname" } };
	int r = settings_apply_to(spec_keys, spec, word, ret_err);

	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(servants); i++) {
		const json_t *now = json_object_get(spec, servants[i].served);
		size_t len = strlen(servants[i].served);

		if (!strncmp(word, servants[i].served, len) && word[len] == '=' &&
		    !json_is_true(now) && strcmp(json_string_value(now) ?: "", "uefi"))
			json_object_del(spec, servants[i].key);
	}
	return r;
}
