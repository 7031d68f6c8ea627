/* SPDX-License-Identifier: Apache-2.0
 * Finds secrets by their values, their keys and their forms. */
#include "redact.h"

#define DISTINCT_BYTES 8 /* a shorter text also occurs by chance */
#define SECRET_WORD \
	"(?:passw(?:or)?d|passphrase|secret|community|credentials|(?:api|access|private)[-_]?key)"
#define SECRET_KEY   SECRET_WORD "|(?:^|[-_])(?:pass|pw|key|salt|psk)$|[-_]token$|^cmdline$"
#define PUBLIC_PARAM "^(?:ip|ipaddr|ipport|udpport|plug|port|uuid|switch|managed|sendmail)$"
#define VALUE        "(?:\"[^\"\\n]*\"|'[^'\\n]*'|\\S+)"

/* What follows the first group is secret. */
static const char *const forms[] = {
	"()-----BEGIN [A-Z ]*PRIVATE KEY-----(?s:.*?-----END [A-Z ]*-----|.*)",
	"(://)[^/\\s]+(?=@)",                           /* a URL's user and password */
	"(://[^\\s?#]+[?#])[^\\s\"']+",                 /* its query, or a login link */
	"(_)[0-9a-f]{64}",                              /* a token of the API, or for a join */
	"()\\$(?:1|2[aby]|[567]|g?y)\\$[\\w./$=]{12,}", /* crypt(5) */
	"(\\b(?:Bearer|Authorization: Basic) )\\S+",
	"(" SECRET_WORD "\\w*(?:\"? ?=|\":) ?)" VALUE,
	"(--" SECRET_WORD " |token=|(?:\\b|_)(?:pass|pw|key|psk)=)" VALUE,
	"(^[ \\t]*(?:key|" SECRET_WORD ")[ \\t]*: *|^totem\\.key .*?= ).+", /* corosync's key */
	"(\\bcmdline=|--kernel-args[= ]| -append ).+",
};

struct redactor {
	GPtrArray *secrets; /* the longest first, since one may contain another */
	GRegex *forms[G_N_ELEMENTS(forms)], *secret_key;
};

static GRegex *compile(const char *pattern)
{
	return g_regex_new(pattern, G_REGEX_CASELESS | G_REGEX_MULTILINE | G_REGEX_RAW, 0, NULL);
}

struct redactor *redactor_new(void)
{
	struct redactor *r = g_new0(struct redactor, 1);

	r->secrets = g_ptr_array_new_with_free_func(g_free);
	r->secret_key = compile(SECRET_KEY);
	for (size_t i = 0; i < G_N_ELEMENTS(forms); i++)
		r->forms[i] = compile(forms[i]);
	return r;
}

void redactor_freep(struct redactor **r)
{
	for (size_t i = 0; i < G_N_ELEMENTS(forms); i++)
		g_regex_unref((*r)->forms[i]);
	g_regex_unref((*r)->secret_key);
	g_ptr_array_unref((*r)->secrets);
	g_free(*r);
}

void redactor_learn(struct redactor *r, const char *secret)
{
	unsigned at = 0;

	if (!*secret)
		return;
	for (; at < r->secrets->len && strlen(r->secrets->pdata[at]) >= strlen(secret); at++)
		if (g_str_equal(r->secrets->pdata[at], secret))
			return;
	g_ptr_array_insert(r->secrets, (int)at, g_strdup(secret));
}

static bool is_secret_key(const struct redactor *r, const char *key)
{
	return g_regex_match(r->secret_key, key, 0, NULL);
}

void redactor_learn_json(struct redactor *r, json_t *json)
{
	const char *key;
	json_t *value;
	size_t i;

	json_array_foreach(json, i, value)
		redactor_learn_json(r, value);
	json_object_foreach(json, key, value) {
		if (json_string_length(value) >= DISTINCT_BYTES && is_secret_key(r, key))
			redactor_learn(r, json_string_value(value));
		redactor_learn_json(r, value);
	}
}

void redactor_learn_params(struct redactor *r, json_t *params)
{
	const char *key;
	json_t *value;

	json_object_foreach(params, key, value)
		if (is_secret_key(r, key) || g_str_equal(key, "token") ||
		    (json_string_length(value) >= DISTINCT_BYTES &&
		     !g_regex_match_simple(PUBLIC_PARAM, key, 0, 0)))
			redactor_learn(r, json_string_value(value) ?: "");
}

void redactor_learn_file(struct redactor *r, const char *name, const char *text)
{
	const char *pattern = "([^\\r\\n]+)";
	g_autoptr(GRegex) regex = NULL;
	g_autoptr(GMatchInfo) match = NULL;

	if (g_str_equal(name, "netrc"))
		pattern = "\\bpassword\\s+(?|\"([^\"]*)\"|(\\S+))";
	else if (g_str_equal(name, "keys.psk"))
		pattern = ":(\\S+)";
	regex = compile(pattern);
	for (g_regex_match(regex, text, 0, &match); g_match_info_matches(match);
	     g_match_info_next(match, NULL)) {
		g_autofree char *secret = g_match_info_fetch(match, 1);

		redactor_learn(r, secret);
	}
}

static void remove_secret(GString *text, const char *secret)
{
	size_t len = strlen(secret), at = 0;

	for (const char *found; (found = strstr(text->str + at, secret));) {
		at = (size_t)(found - text->str);
		if (len < DISTINCT_BYTES &&
		    ((at && g_ascii_isalnum(found[-1])) || g_ascii_isalnum(found[len]))) {
			at++;
			continue;
		}
		g_string_erase(text, (gssize)at, (gssize)len);
		g_string_insert(text, (gssize)at, REDACTED);
		at += strlen(REDACTED);
	}
}

char *redact_text(struct redactor *r, const char *text)
{
	g_autoptr(GString) rest = g_string_new(text);

	for (unsigned i = 0; i < r->secrets->len; i++)
		remove_secret(rest, r->secrets->pdata[i]);
	for (size_t i = 0; i < G_N_ELEMENTS(forms); i++) {
		g_autofree char *next =
			g_regex_replace(r->forms[i], rest->str, -1, 0, "\\1" REDACTED, 0, NULL);

		g_string_assign(rest, next ?: REDACTED); /* what cannot be searched is not shown */
	}
	return g_utf8_make_valid(rest->str, -1);
}

void redact_json(struct redactor *r, json_t *json)
{
	const char *key;
	json_t *value;
	size_t i;

	if (json_string_length(json)) {
		g_autofree char *text = redact_text(r, json_string_value(json));

		json_string_set(json, text);
	}
	json_array_foreach(json, i, value)
		redact_json(r, value);
	json_object_foreach(json, key, value)
		if (!json_is_boolean(value) && !json_is_null(value) && is_secret_key(r, key))
			json_object_set_new(json, key, json_string(REDACTED));
		else
			redact_json(r, value);
}
