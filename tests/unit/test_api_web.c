/* SPDX-License-Identifier: Apache-2.0
 * The web's settings, and certificates that strict clients accept and that change only when they
 * have to. */
#include "web_kit.h"

#include "certify/issue.h"

#include <sys/stat.h>

static struct line fingerprint(void)
{
	return TEXT_OF(json_object_get(CALL(ROOT, "web.show", "{}"), "certificate"), "fingerprint");
}

static bool is_renewed(struct line *last)
{
	struct line before = *last;

	*last = fingerprint();
	assert_int_equal(strlen(last->text), 95);
	return strcmp(before.text, last->text) != 0;
}

static bool verifies_as(const char *name)
{
	const json_t *config = CALL(WEBD, "web.config", "{}");
	_cleanup_(chain_clear) struct chain node = { 0 }, authority = { 0 };
	X509_STORE_CTX *check = X509_STORE_CTX_new();
	X509_STORE *trusted = X509_STORE_new();
	X509_VERIFY_PARAM *wishes = X509_STORE_get0_param(trusted);
	struct err err;
	bool ok;

	assert_int_equal(
		chain_read(jsonr_str(config, "certificate"), jsonr_str(config, "key"), &node, &err),
		0);
	assert_int_equal(chain_read(jsonr_str(config, "authority"), web.m->web->authority->key,
				    &authority, &err),
			 0);
	assert_int_equal(X509_cmp(sk_X509_value(node.issuers, 0), authority.leaf), 0);
	X509_STORE_add_cert(trusted, authority.leaf);
	X509_VERIFY_PARAM_set_flags(wishes, X509_V_FLAG_X509_STRICT);
	X509_VERIFY_PARAM_set_purpose(wishes, X509_PURPOSE_SSL_SERVER);
	X509_VERIFY_PARAM_set_time(wishes, web.f->engine.status.clock_us / US_PER_S);
	if (!X509_VERIFY_PARAM_set1_ip_asc(wishes, name))
		X509_VERIFY_PARAM_set1_host(wishes, name, 0);
	ok = X509_STORE_CTX_init(check, trusted, node.leaf, NULL) && X509_verify_cert(check) == 1;
	X509_STORE_CTX_free(check);
	X509_STORE_free(trusted);
	return ok;
}

static void test_names(void **state)
{
	static const char *const names[] = { "n1",        "lab",         "node-1.domus.internal",
					     "a.example", "x.b.example", "2001:db8::1",
					     "192.0.2.1" };

	web.found = "192.0.2.1";
	CALL(ROOT, "web.on", "{s:s}", "names", "a.example,*.b.example,2001:db8::1");
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		assert_true(verifies_as(names[i]));
	assert_false(verifies_as("node-2.domus.internal"));
	CALL(ROOT, "web.on", "{s:s}", "names", "none");
	assert_false(verifies_as("a.example"));
	TRY(ROOT, "web.on", "{s:s}", "names", "https://a.example");
	assert_refused(*state, REPLY_BAD_REQUEST, "not a host name");
	TRY(ROOT, "web.on", "{s:s}", "proxies", "192.0.2.9,a.example");
	assert_refused(*state, REPLY_BAD_REQUEST, "not an IP address");
}

static void test_config(void **state)
{
	struct line known = TEXT_OF(CALL(WEBD, "web.config", "{}"), "revision");
	_cleanup_(mem_freep) char *piece = mem_strndup(web.m->web->authority->key + 100, 40);

	assert_reply(*state, "{\"name\":\"n2\",\"peer_name\":\"node-2.domus.internal\","
			     "\"addresses\":[\"192.0.2.2\"]}");
	assert_null(strstr(web.f->reply.data, piece));
	CALL(ROOT, "web.show", "{}");
	assert_null(strstr(web.f->reply.data, "PRIVATE"));
	restart_agent();
	web.f->engine.status.current = false;
	assert_int_equal(json_object_size(CALL(WEBD, "web.config", "{s:s}", "known", known.text)),
			 1);
	web.f->engine.status.current = true;
	CALL(ROOT, "web.on", "{s:i, s:s}", "port", 443, "proxies", "::1");
	CALL(ROOT, "web.off", "{}");
	CALL(WEBD, "web.config", "{s:s}", "known", known.text);
	assert_reply(*state, "\"on\":false}");
	CALL(ROOT, "web.on", "{}");
	CALL(WEBD, "web.config", "{s:s}", "known", known.text);
	assert_reply(*state, "\"port\":443,\"proxies\":[\"::1\"]");
	assert_int_equal(count_records("web.config"), 0);
}

static void test_renewal(void **state)
{
	struct line last = fingerprint();
	struct stat file;

	(void)state;
	assert_true(stat(web.file, &file) == 0 && !(file.st_mode & 077));
	restart_agent();
	pass_s((NODE_DAYS - RENEW_DAYS - 1) * DAY_S);
	assert_false(is_renewed(&last));
	pass_s(2 * DAY_S);
	assert_true(is_renewed(&last));
	web.found = "192.0.2.1";
	pass_s(600);
	assert_true(is_renewed(&last));
	web.found = NULL; /* as early in a boot */
	restart_agent();
	assert_false(is_renewed(&last));
	kit_write(web.file, "{\"certif");
	restart_agent();
	assert_true(is_renewed(&last));
	CALL(ROOT, "web.on", "{s:b}", "new_authority", true);
	assert_true(is_renewed(&last) && verifies_as("n1"));
}

static void test_alarms(void **state)
{
	CALL(ROOT, "web.show", "{}");
	assert_reply(*state, "\"alarms\":[]");
	assert_true(unlink(web.file) == 0 && mkdir(web.file, 0700) == 0);
	pass_s((AUTHORITY_DAYS - 179) * DAY_S);
	assert_true(verifies_as("n1"));
	CALL(ROOT, "status", "{}");
	assert_reply(*state, "authority expires within 180 d");
	assert_reply(*state, "web certificate: cannot write");
}

static void install(const char *certificate, const char *key)
{
	TRY(ROOT, "web.certificate", "{s:s, s:s}", "certificate", certificate, "key", key);
}

static void test_own_certificate(void **state)
{
	json_auto_t *pair = json_incref(CALL(WEBD, "web.config", "{}"));
	const char *chain = jsonr_str(pair, "certificate"), *key = jsonr_str(pair, "key");
	_cleanup_(mem_freep) char *cut = mem_strndup(chain, strlen(chain) - 100);

	install(key, chain);
	assert_refused(*state, REPLY_REFUSED, "no private key");
	install(key, key);
	assert_refused(*state, REPLY_REFUSED, "no certificate");
	install(jsonr_str(pair, "authority"), key);
	assert_refused(*state, REPLY_REFUSED, "does not belong");
	install(cut, key);
	assert_refused(*state, REPLY_REFUSED, "cut off");
	install(chain, key);
	assert_string_equal(
		jsonr_str(json_object_get(CALL(WEBD, "web.config", "{}"), "own"), "certificate"),
		chain);
	pass_s((NODE_DAYS - 20) * DAY_S);
	CALL(ROOT, "status", "{}");
	assert_reply(*state, "certificate expires within 21 d");
	pass_s(20 * DAY_S);
	install(chain, key);
	assert_refused(*state, REPLY_REFUSED, "has expired");
	CALL(ROOT, "web.certificate", "{}");
	CALL(WEBD, "web.config", "{}");
	assert_reply(*state, "\"own\":null");
	assert_int_equal(count_records("BEGIN"), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_WEB(test_names),  WITH_WEB(test_config),          WITH_WEB(test_renewal),
		WITH_WEB(test_alarms), WITH_WEB(test_own_certificate),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
