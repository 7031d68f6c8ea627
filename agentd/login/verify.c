/* SPDX-License-Identifier: Apache-2.0
 * Passwords by libcrypt or PAM, and time-based one-time passwords (RFC 6238) by liboath. */
#include "verify.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <crypt.h>
#include <liboath/oath.h>
#include <security/pam_appl.h>
#include <stdlib.h>
#include <string.h>

#define CODE_DIGITS 6
#define WINDOW      1 /* steps of 30 s by which the two clocks may differ */

/* @setting "": a new salt, and the method that libcrypt prefers. NULL: failed. */
static const char *hash_of(const char *password, const char *setting, struct crypt_data *room)
{
	return crypt_rn(password, *setting ? setting : crypt_gensalt(NULL, 0, NULL, 0) ?: "", room, sizeof(*room));
}

/* It takes as long without a hash, so that the time does not tell which users exist. */
static bool matches_hash(const char *password, const char *hash)
{
	struct crypt_data room = { 0 };
	const char *got = hash_of(password, hash, &room);
	unsigned difference = 0;

	if (!got || strlen(got) != strlen(hash))
		return false;
	for (size_t i = 0; hash[i]; i++)
		difference |= (unsigned char)(got[i] ^ hash[i]);
	return !difference;
}

static int converse(int n, const struct pam_message **messages, struct pam_response **ret,
		    void *password)
{
	for (int i = 0; i < n; i++)
		if (messages[i]->msg_style == PAM_PROMPT_ECHO_ON)
			return PAM_CONV_ERR;
	*ret = mem_alloc0((size_t)n * sizeof(**ret));
	for (int i = 0; i < n; i++)
		if (messages[i]->msg_style == PAM_PROMPT_ECHO_OFF)
			(*ret)[i].resp = mem_strdup(password);
	return PAM_SUCCESS;
}

/* The agent limits attempts. A delay would only tell that the password, not the code, was wrong. */
static void skip_delay(int status, unsigned delay_us, void *ctx)
{
	(void)status, (void)delay_us, (void)ctx;
}

static bool pam_accepts(const json_t *request, const char *directory)
{
	const struct pam_conv conversation = { converse, (void *)jsonr_str(request, "password") };
	const int flags = PAM_SILENT | PAM_DISALLOW_NULL_AUTHTOK;
	pam_handle_t *pam;
	int rc = pam_start_confdir(LOGIN_PAM_SERVICE, jsonr_str(request, "pam"), &conversation,
				   directory, &pam);

	if (rc != PAM_SUCCESS)
		return false;
	pam_set_item(pam, PAM_FAIL_DELAY, (const void *)skip_delay);
	rc = pam_set_item(pam, PAM_RHOST, jsonr_str(request, "from"));
	if (rc == PAM_SUCCESS)
		rc = pam_authenticate(pam, flags);
	if (rc == PAM_SUCCESS)
		rc = pam_acct_mgmt(pam, flags);
	pam_end(pam, rc);
	return rc == PAM_SUCCESS;
}

static bool password_is_right(const json_t *request, const char *pam_directory)
{
	const char *password = jsonr_str(request, "password");

	if (!*password)
		return false;
	return *jsonr_str(request, "pam") ? pam_accepts(request, pam_directory)
					  : matches_hash(password, jsonr_str(request, "hash"));
}

/* Apps show a code as "123 456". 0: it is wrong. */
static uint64_t step_of_code(const json_t *request)
{
	time_t now = json_integer_value(json_object_get(request, "now_s"));
	const char *totp = jsonr_str(request, "totp");
	_cleanup_(mem_freep) char *secret = NULL;
	char code[CODE_DIGITS + 2] = "";
	size_t digits = 0, len;
	uint64_t step = 0;

	for (const char *c = jsonr_str(request, "code"); *c && digits <= CODE_DIGITS; c++)
		if (*c != ' ')
			code[digits++] = *c;
	if (digits != CODE_DIGITS || oath_init() != OATH_OK)
		return 0;
	if (oath_base32_decode(totp, strlen(totp), &secret, &len) != OATH_OK ||
	    oath_totp_validate3(secret, len, now, OATH_TOTP_DEFAULT_TIME_STEP_SIZE, 0, WINDOW, NULL,
				&step, code) < 0)
		step = 0;
	oath_done();
	return step;
}

json_t *verify_request(const json_t *request, const char *pam_directory)
{
	bool needs_code = *jsonr_str(request, "totp");
	uint64_t step = needs_code ? step_of_code(request) : 0;
	bool ok = (!json_object_get(request, "password") ||
		   password_is_right(request, pam_directory)) &&
		  (!needs_code || step);
	const char *password = jsonr_str(request, "new_password");
	struct crypt_data room = { 0 };
	const char *hash = ok && *password ? hash_of(password, "", &room) : "";

	if (!hash)
		return json_pack("{s:s}", "error", "libcrypt cannot hash the password");
	return json_pack("{s:b, s:I, s:s}", "ok", ok, "step", (json_int_t)step, "hash", hash);
}
