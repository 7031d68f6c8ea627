/* SPDX-License-Identifier: Apache-2.0
 * Each way to log in, each way in which a session ends, and who may change a login. */
#include "web_kit.h"

#include "ctl/attempts.h"

#include <liboath/oath.h>

#define PASSWORD "open s\xc3\xa9same"

static void set_password(void)
{
	CALL(ROOT, "user.password", "{s:s, s:s}", "name", "anna", "password", PASSWORD);
}

static void begin_login(const char *user, const char *password, const char *code)
{
	begin_call(WEBD, "web.login",
		   json_pack("{s:s, s:s, s:s*}", "user", user, "password", password, "code", code));
}

static json_t *log_in(const char *user, const char *password, const char *code)
{
	begin_login(user, password, code);
	return settle();
}

/* The limit on attempts also refuses, and must not stand in for the check. */
static void assert_wrong(const char *user, const char *password, const char *code)
{
	log_in(user, password, code);
	assert_unauthenticated(WRONG_PASSWORD);
}

static bool works(struct line secret)
{
	assert_true(*secret.text);
	return TRY(secret.text, "whoami", "{}");
}

static struct line new_token(const char *who)
{
	return TEXT_OF(CALL(who, "token.create", "{s:s, s:s, s:s, s:i}", "user", "anna", "name",
			    "t", "role", "viewer", "lifetime_s", 60),
		       "secret");
}

static struct line code_in(int seconds)
{
	const char *totp = user_find(web.m, "anna")->totp;
	_cleanup_(mem_freep) char *secret = NULL;
	struct line code;
	size_t len;

	assert_int_equal(oath_base32_decode(totp, strlen(totp), &secret, &len), OATH_OK);
	oath_totp_generate(secret, len, web.f->engine.status.clock_us / US_PER_S + seconds, 30, 0,
			   6, code.text);
	return code;
}

static void test_link(void **state)
{
	struct line link = new_link(), late = new_link();
	struct err err;

	assert_false(works(link));
	CALL(WEBD, "web.login", "{s:s}", "link", link.text);
	assert_reply(*state, "\"groups\":[\"shop\"],\"role\":\"user\"");
	assert_int_equal(apply(&web.f->engine.submitted, &err),
			 -EACCES); /* as from a second node */
	TRY(WEBD, "web.login", "{s:s}", "link", link.text);
	assert_unauthenticated(WRONG_LINK);
	TRY(WEBD, "web.login", "{s:s}", "link", new_session().text);
	assert_unauthenticated(WRONG_LINK);
	pass_s(LINK_LIFE_US / US_PER_S);
	TRY(WEBD, "web.login", "{s:s}", "link", late.text);
	assert_unauthenticated(WRONG_LINK);
	TRY(WEBD, "web.login", "{}");
	assert_refused(*state, REPLY_BAD_REQUEST, "one of these");
}

static void test_token(void **state)
{
	struct line token = new_token(new_session().text);
	struct line session =
		TEXT_OF(CALL(WEBD, "web.login", "{s:s}", "secret", token.text), "secret");

	assert_reply(*state, SAY("\"expires_us\":", NUM((BEGIN_S + 60) * US_PER_S)));
	assert_reply(*state, "\"role\":\"viewer\"");
	TRY(session.text, "token.create", "{s:s}", "name", "stronger");
	assert_refused(*state, REPLY_DENIED, "only delete itself");
	TRY(session.text, "user.password", "{s:s}", "password", PASSWORD);
	assert_refused(*state, REPLY_DENIED, "first password");
	TRY(token.text, "user.totp", "{s:b}", "remove", true);
	assert_refused(*state, REPLY_DENIED, "TOTP");
	TRY(WEBD, "web.login", "{s:s}", "secret", session.text);
	assert_unauthenticated("not a token");
	TRY(token.text, "web.logout", "{}");
	assert_refused(*state, REPLY_REFUSED, "only a session");
	CALL(token.text, "token.delete", "{s:s}", "name", "t");
	new_token(ROOT);
	assert_false(works(session));
}

static void test_sessions_end(void **state)
{
	struct line session = new_session(), other = new_session();

	(void)state;
	CALL(session.text, "web.logout", "{}");
	assert_false(works(session));
	assert_unauthenticated("session has ended");
	for (int i = 0; i < SESSIONS_PER_CREDENTIAL; i++) {
		assert_true(works(other));
		session = new_session();
	}
	assert_false(works(other));
	pass_s(SESSION_LIFE_US / US_PER_S);
	assert_false(works(session));
	session = new_session();
	assert_int_equal(web.m->sessions.n, 1);
	CALL(ROOT, "web.off", "{}");
	CALL(ROOT, "web.on", "{}");
	assert_false(works(session));
	session = new_session();
	CALL(ROOT, "user.delete", "{s:s}", "name", "anna");
	CALL(ROOT, "user.create", "{s:s}", "name", "anna");
	assert_false(works(session));
}

static void test_password(void **state)
{
	_cleanup_(buf_free) struct buf model = { 0 };
	struct line session;

	assert_wrong("anna", "", NULL);
	assert_wrong("anna", PASSWORD, NULL);
	set_password();
	assert_wrong("anna", "open up", NULL);
	assert_wrong(PASSWORD, "anna", NULL);
	session = TEXT_OF(log_in("anna", PASSWORD, NULL), "secret");
	assert_true(works(session) && works(session));
	assert_reply(*state, "\"login\":\"password\",\"totp\":false");
	assert_int_equal(count_records("\"password\",\"from\":\"192.0.2.77\",\"method\":\"login\","
				       "\"node\":\"n1\",\"outcome\":\"denied\""),
			 4);
	assert_int_equal(count_records("\"login\",\"node\":\"n1\",\"outcome\":\"ok\""), 1);
	pass_s(600);
	assert_true(works(session) && works(session));
	assert_int_equal(count_records("\"credential\":\"session\""), 1);
	assert_int_equal(count_records("open ") + count_records(session.text), 0);
	model_json(web.m, &model);
	assert_null(strstr(model.data, PASSWORD) ?: strstr(model.data, session.text));
}

static void test_own_password(void **state)
{
	struct line session;

	CALL(new_session().text, "user.password", "{s:s}", "password", PASSWORD);
	session = new_session();
	TRY(session.text, "user.password", "{s:s}", "password", "long enough");
	assert_refused(*state, REPLY_DENIED, "is missing");
	TRY(session.text, "user.totp", "{s:s}", "old_password", "guess");
	assert_refused(*state, REPLY_DENIED, "is wrong\"}");
	TRY(session.text, "user.password", "{s:s, s:s}", "password", "short", "old_password",
	    PASSWORD);
	assert_refused(*state, REPLY_BAD_REQUEST, "at least 8");
	CALL(ROOT, "user.create", "{s:s}", "name", "bob");
	TRY(session.text, "user.password", "{s:s, s:s}", "name", "bob", "password", PASSWORD);
	assert_refused(*state, REPLY_DENIED, "only an admin");
	CALL(session.text, "user.password", "{s:s, s:s}", "password", "long enough", "old_password",
	     PASSWORD);
	assert_false(works(session));
	assert_wrong("anna", PASSWORD, NULL);
	assert_non_null(log_in("anna", "long enough", NULL));
}

static void test_password_changes_during_login(void **state)
{
	(void)state;
	set_password();
	for (int is_checked = 0; is_checked < 2; is_checked++) {
		begin_login("anna", PASSWORD, NULL);
		if (is_checked)
			finish_helper();
		user_find(web.m, "anna")->login_revision++;
		settle();
		assert_unauthenticated(WRONG_PASSWORD);
	}
}

static void test_totp(void **state)
{
	struct err err;

	set_password();
	CALL(new_session().text, "user.totp", "{s:s}", "old_password", PASSWORD);
	assert_reply(*state,
		     SAY("otpauth://totp/Domus:anna@lab?secret=", user_find(web.m, "anna")->totp));
	assert_wrong("anna", PASSWORD, NULL);
	assert_wrong("anna", PASSWORD, code_in(60).text);
	assert_wrong("anna", "guess", code_in(0).text);
	assert_non_null(log_in("anna", PASSWORD, SAY(" ", code_in(0).text)));
	assert_int_equal(apply(&web.f->engine.submitted, &err),
			 -EACCES); /* as from a second node */
	assert_wrong("anna", PASSWORD, code_in(0).text);
	assert_wrong("anna", PASSWORD, code_in(-30).text);
	assert_non_null(log_in("anna", PASSWORD, code_in(30).text));
	assert_int_equal(count_records(user_find(web.m, "anna")->totp), 0);
	CALL(ROOT, "user.totp", "{s:s, s:b}", "name", "anna", "remove", true);
	assert_non_null(log_in("anna", PASSWORD, NULL));
}

static void write_pam_file(const char *account_module)
{
	_cleanup_(mem_freep) char *path = kit_path(web.directory, LOGIN_PAM_SERVICE);
	_cleanup_(buf_free) struct buf text = { 0 };

	buf_str(&text, "auth required pam_exec.so expose_authtok quiet_log");
	buf_printf(&text, " /bin/grep -qzx of-the-host\naccount required %s\n", account_module);
	kit_write(path, text.data);
}

static void test_pam(void **state)
{
	write_pam_file("pam_permit.so");
	set_password();
	assert_wrong("anna", "of-the-host", NULL);
	CALL(ROOT, "user.set", "{s:s, s:s, s:s}", "name", "anna", "role", "admin", "groups", "all");
	TRY(new_session().text, "user.password", "{s:b}", "pam", true);
	assert_refused(*state, REPLY_DENIED, "only root");
	CALL(ROOT, "user.password", "{s:s, s:b}", "name", "anna", "pam", true);
	assert_wrong("anna", PASSWORD, NULL);
	assert_non_null(log_in("anna", "of-the-host", NULL));
	assert_wrong("root", "of-the-host", NULL);
	write_pam_file("pam_deny.so");
	assert_wrong("anna", "of-the-host", NULL);
}

static void test_attempts_are_limited(void **state)
{
	set_password();
	for (int i = 0; i < ATTEMPTS_OF_USER; i++) {
		begin_login("anna", "guess", NULL);
		api_gone(web.f->api, CLIENT(web.f));
	}
	web.from = "192.0.2.78";
	log_in("anna", PASSWORD, NULL);
	assert_refused(*state, REPLY_BUSY, "try again in 60 s");
	assert_true(works(new_session()));
	pass_s(60);
	assert_true(log_in("anna", PASSWORD, NULL) && log_in("anna", PASSWORD, NULL));
	for (int i = 0; i <= ATTEMPTS_OF_ADDRESS; i++)
		TRY(WEBD, "web.login", "{s:s}", "secret", "domus_0");
	assert_refused(*state, REPLY_BUSY, "try again in 10 s");
}

static void test_helpers_are_limited(void **state)
{
	for (int i = 0; i < 5; i++)
		begin_login("anna", "", NULL);
	assert_refused(*state, REPLY_BUSY, "being checked");
	assert_int_equal(web.children.n, 4);
	set_password();
}

static void test_without_a_majority(void **state)
{
	struct line first, second;

	set_password();
	CALL(ROOT, "user.totp", "{s:s}", "name", "anna");
	web.f->engine.status.current = false;
	first = TEXT_OF(log_in("anna", PASSWORD, code_in(0).text), "secret");
	assert_reply(*state, "\"groups\":[\"shop\"],\"role\":\"viewer\"");
	assert_true(works(first) && !web.m->sessions.n);
	CALL(first.text, "web.logout", "{}");
	assert_false(works(first));
	assert_wrong("anna", PASSWORD, code_in(0).text);
	second = TEXT_OF(log_in("anna", PASSWORD, code_in(30).text), "secret");
	web.f->engine.status.current = true;
	TRY(second.text, "token.create", "{s:s}", "name", "t");
	assert_refused(*state, REPLY_DENIED, "can only read");
	set_password();
	assert_false(works(second));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_WEB(test_link),
		WITH_WEB(test_token),
		WITH_WEB(test_sessions_end),
		WITH_WEB(test_password),
		WITH_WEB(test_own_password),
		WITH_WEB(test_password_changes_during_login),
		WITH_WEB(test_totp),
		WITH_WEB(test_pam),
		WITH_WEB(test_attempts_are_limited),
		WITH_WEB(test_helpers_are_limited),
		WITH_WEB(test_without_a_majority),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
