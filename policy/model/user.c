/* SPDX-License-Identifier: Apache-2.0
 * Users and tokens: their words, their rows, and questions about them. */
#include "policy/user.h"

#include "policy/records.h"
#include "policy/rows.h"

static const char *const user_role_names[USER_ROLE_MAX] = {
	[USER_VIEWER] = "viewer",
	[USER_USER] = "user",
	[USER_OPERATOR] = "operator",
	[USER_ADMIN] = "admin",
};
TABLE_DEFINE(user_role, enum user_role, USER_ROLE_MAX)

static const struct field user_rows[] = {
	TEXT(1, user, grant.groups),
	ENUM(2, user, grant.role, USER_ROLE_MAX, user_role_text, ALWAYS),
	ROW(3, BOOL, user, is_unix),
	ROW(5, U64, user, login_revision),
	TEXT(4, user, name, ALWAYS),
	TEXT(6, user, password),
	TEXT(7, user, totp),
	ROW(8, U64, user, totp_step),
	ROW(9, BOOL, user, uses_pam),
};
const struct record_type user_record = RECORD(user, user_rows);

static const struct field token_rows[] = {
	ROW(1, I64, user_token, created_us, ALWAYS),
	ROW(2, I64, user_token, expires_us, ALWAYS),
	TEXT(3, user_token, grant.groups),
	ENUM(4, user_token, grant.role, USER_ROLE_MAX, user_role_text, ALWAYS),
	TEXT(5, user_token, name, ALWAYS),
	ROW(6, ID, user_token, sum, ALWAYS),
	TEXT(7, user_token, user, ALWAYS),
};
const struct record_type token_record = RECORD(user_token, token_rows);

static const struct field allowed_rows[] = { TEXT(1, allowed, text, ALWAYS) };
const struct record_type allowed_record = RECORD(allowed, allowed_rows);

struct user *user_find(const struct model *m, const char *name)
{
	struct user *u;

	vec_each(u, &m->users)
		if (!strcmp(u->name, name))
			return u;
	return NULL;
}

struct user_token *token_find(const struct model *m, const char *user, const char *name)
{
	struct user_token *t;

	vec_each(t, &m->tokens)
		if (!strcmp(t->user, user) && !strcmp(t->name, name))
			return t;
	return NULL;
}

const struct user_token *token_with_sum(const struct model *m, const struct id *sum)
{
	const struct user_token *t;

	vec_each(t, &m->tokens)
		if (id_equal(&t->sum, sum))
			return t;
	return NULL;
}

static bool has_part(const char *groups, const char *group, size_t len)
{
	for (const char *at = groups; len && *at; at += *at == ',') {
		size_t n = strcspn(at, ",");

		if (n == len && !strncmp(at, group, n))
			return true;
		at += n;
	}
	return false;
}

bool groups_have(const char *groups, const char *group)
{
	return has_part(groups, group, strlen(group));
}

bool grant_intersect(const struct grant *a, const struct grant *b, struct grant *ret)
{
	_cleanup_(buf_free) struct buf both = { 0 };

	*ret = a->groups[0] ? *a : *b;
	ret->role = a->role < b->role ? a->role : b->role;
	if (!a->groups[0] || !b->groups[0])
		return true;
	for (const char *at = a->groups; *at; at += *at == ',') {
		size_t n = strcspn(at, ",");

		if (has_part(b->groups, at, n)) {
			buf_str(&both, both.len ? "," : "");
			buf_add(&both, at, n);
		}
		at += n;
	}
	STRCPY(ret->groups, buf_cstr(&both));
	return both.len;
}

/* A server may decode these, and then leave the prefix's directory. */
static bool may_leave(const char *rest)
{
	static const char *const signs[] = { "..",  "%2e", "%2E", "%2f", "%2F", "%5c",
					     "%5C", "%25", "\\",  "{",   "[" };

	for (size_t i = 0; i < ARRAY_SIZE(signs); i++)
		if (strstr(rest, signs[i]))
			return true;
	return false;
}

bool allowed_has(const struct model *m, const char *text)
{
	const struct allowed *a;

	vec_each(a, &m->allowed) {
		size_t len = strlen(a->text);

		if (!strncmp(a->text, text, len) &&
		    (*text == '/' ? !text[len] : !may_leave(text + len)))
			return true;
	}
	return false;
}
