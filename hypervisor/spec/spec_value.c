/* SPDX-License-Identifier: Apache-2.0
 * The single values of a definition: numbers, choices, names, texts. */
#include "spec_keys.h"

#include <stdlib.h>
#include <string.h>

#define ALNUM "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

static int read_number(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	json_int_t n = json_is_integer(value) ? json_integer_value(value) : -1;

	if (n < (json_int_t)key->min || n > (json_int_t)key->max)
		return err_set(ret_err, -EINVAL, "\"%s\" must be a whole number from %u to %u%s",
			       key->name, key->min, key->max,
			       json_is_string(value) ? ", without quotes" : "");
	*(uint32_t *)field = (uint32_t)n;
	return 0;
}

static int read_bool(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	if (!json_is_boolean(value))
		return spec_key_wants(key, "true or false", ret_err);
	*(bool *)field = json_is_true(value);
	return 0;
}

/* The member says the opposite, so that its default is zero. */
static int read_unless(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	return read_bool(key, json_is_boolean(value) ? json_boolean(json_is_false(value)) : value,
			 field, ret_err);
}

static int read_word(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	const char *s = json_string_value(value);

	if (!s || !strspn(s, ALNUM) || s[strspn(s, ALNUM "._-")] || strlen(s) >= key->size)
		return err_set(ret_err, -EINVAL,
			       "\"%s\" must be a name of up to %zu letters, digits, '.', '_' and "
			       "'-' that begins with a letter or a digit",
			       key->name, key->size - 1);
	return mem_strcpy(field, key->size, s);
}

static int read_choice(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf all = { 0 };

	for (int i = !*key->words[0]; key->words[i]; i++) {
		if (json_is_string(value) && !strcmp(json_string_value(value), key->words[i])) {
			*(int *)field = i;
			return 0;
		}
		if (all.len)
			buf_str(&all, key->words[i + 1] ? ", " : " or ");
		buf_printf(&all, "\"%s\"", key->words[i]);
	}
	return spec_key_wants(key, buf_cstr(&all), ret_err);
}

static bool is_version_of(const char *s, const char *family)
{
	size_t n = strlen(family);

	return !strncmp(s, family, n) && s[n] && !s[n + strspn(s + n, "0123456789.")];
}

static int read_machine(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	const char *s = json_string_value(value) ?: "";

	if (strcmp(s, "q35") && strcmp(s, "pc") && !is_version_of(s, "pc-q35-") &&
	    !is_version_of(s, "pc-i440fx-"))
		return spec_key_wants(key, "\"q35\", \"pc\", or a version such as \"pc-q35-7.2\"",
				      ret_err);
	return read_word(key, value, field, ret_err);
}

static int read_uuid(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	const char *s = json_string_value(value);
	struct id id;

	if (!s || id_parse(s, &id) < 0 || id_is_none(&id))
		return spec_key_wants(key, "a UUID (8-4-4-4-12 hexadecimal digits, not all zero)",
				      ret_err);
	*(struct id *)field = id;
	return 0;
}

/* One line of printable text: it becomes an argument of a command, and a line of a table. */
static bool plain_text(const char *s)
{
	for (const char *p = s; *p; p++)
		if ((unsigned char)*p < ' ' || *p == 0x7f)
			return false;
	return strlen(s) < SPEC_TEXT_MAX;
}

static void replace_text(char **field, const char *s)
{
	free(*field);
	*field = mem_strdup(s);
}

static int read_text(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	const char *s = json_string_value(value);

	if (!s || !plain_text(s))
		return spec_key_wants(key, "a text of one line, shorter than 4096 bytes", ret_err);
	replace_text(field, s);
	return 0;
}

static int read_path(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	const char *s = json_string_value(value);

	if (!s || s[0] != '/' || !plain_text(s))
		return spec_key_wants(key, "an absolute path of one line, shorter than 4096 bytes",
				      ret_err);
	replace_text(field, s);
	return 0;
}

static int read_cpu(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	static const char allowed[] = ALNUM "+-._,=";
	const char *s = json_string_value(value);

	if (!s || strspn(s, allowed) != strlen(s) || strlen(s) > 255 || !s[0] ||
	    strchr("+-._,=", s[0]))
		return spec_key_wants(key, "a QEMU CPU model, such as \"max\" or \"Nehalem,+aes\"",
				      ret_err);
	replace_text(field, s);
	return 0;
}

static int hex_digit(char c)
{
	static const char digits[] = "0123456789abcdef";
	const char *p = c ? strchr(digits, c | 0x20) : NULL;

	return p && *p ? (int)(p - digits) : -1;
}

/* Accepts six bytes of a unicast address; writes them in lower case. */
static int read_mac(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	const char *s = json_string_value(value);
	char *mac = field;
	bool ok = s && strlen(s) == 17, zero = true;

	for (size_t i = 0; ok && i < 17; i++) {
		if (i % 3 == 2) {
			ok = s[i] == ':';
			continue;
		}
		ok = hex_digit(s[i]) >= 0;
		zero = zero && s[i] == '0';
	}
	if (!ok || zero || hex_digit(s[1]) & 1)
		return spec_key_wants(key, "a unicast MAC address, such as \"52:54:00:12:34:56\"",
				      ret_err);
	for (size_t i = 0; i < 18; i++)
		mac[i] = i % 3 == 2 || !s[i] ? s[i] : "0123456789abcdef"[hex_digit(s[i])];
	mac[17] = '\0';
	return 0;
}

static json_t *write_number(const struct spec_key *key, const void *field)
{
	uint32_t n = *(const uint32_t *)field;

	return n || key->always ? json_integer(n) : NULL;
}

static json_t *write_bool(const struct spec_key *key, const void *field)
{
	bool yes = *(const bool *)field;

	return yes || key->always ? json_boolean(yes) : NULL;
}

static json_t *write_unless(const struct spec_key *key, const void *field)
{
	return write_bool(key, field) ? json_false() : NULL;
}

static json_t *write_choice(const struct spec_key *key, const void *field)
{
	int i = *(const int *)field;

	return i || key->always ? json_string(key->words[i]) : NULL;
}

static json_t *write_word(const struct spec_key *key, const void *field)
{
	(void)key;
	return *(const char *)field ? json_string(field) : NULL;
}

static json_t *write_text(const struct spec_key *key, const void *field)
{
	(void)key;
	return json_string(*(char *const *)field);
}

static json_t *write_uuid(const struct spec_key *key, const void *field)
{
	char text[ID_TEXT_SIZE];

	(void)key;
	return id_is_none(field) ? NULL : json_string(id_text(field, text));
}

const struct spec_type spec_number = { JSON_INTEGER, read_number, write_number };
const struct spec_type spec_flag = { JSON_TRUE, read_bool, write_bool };
const struct spec_type spec_unless = { JSON_TRUE, read_unless, write_unless };
const struct spec_type spec_choice = { JSON_STRING, read_choice, write_choice };
const struct spec_type spec_word = { JSON_STRING, read_word, write_word };
const struct spec_type spec_uuid = { JSON_STRING, read_uuid, write_uuid };
const struct spec_type spec_text = { JSON_STRING, read_text, write_text };
const struct spec_type spec_path = { JSON_STRING, read_path, write_text };
const struct spec_type spec_cpu = { JSON_STRING, read_cpu, write_text };
const struct spec_type spec_machine = { JSON_STRING, read_machine, write_word };
const struct spec_type spec_mac = { JSON_STRING, read_mac, write_word };
