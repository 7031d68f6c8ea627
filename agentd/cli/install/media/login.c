/* SPDX-License-Identifier: Apache-2.0
 * Names, passwords and public keys as people give them. */
#include "login.h"

#include "base/buf.h"
#include "base/mem.h"
#include "base/saved.h"

#include <crypt.h>
#include <ctype.h>
#include <dlfcn.h>
#include <openssl/evp.h>
#include <regex.h>
#include <stdlib.h>
#include <string.h>

#define LABEL  "[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?"
#define ROUNDS 100000 /* of SHA-512, which the oldest systems in use know too */

static bool matches(const char *text, const char *pattern)
{
	regex_t r;
	bool found;

	if (regcomp(&r, pattern, REG_EXTENDED | REG_NOSUB))
		return false;
	found = regexec(&r, text, 0, NULL, 0) == 0;
	regfree(&r);
	return found;
}

int login_set_hostname(struct login *l, const char *name, struct err *ret_err)
{
	if (STRCPY(l->hostname, name) < 0 || !matches(name, "^" LABEL "(\\." LABEL ")*$"))
		return err_set(ret_err, -EINVAL,
			       "%s is not a valid hostname; give --hostname with up to 63 letters, "
			       "digits, '-' and '.'",
			       name);
	return 0;
}

int login_set_user(struct login *l, const char *name, struct err *ret_err)
{
	if (STRCPY(l->user, name) < 0 || !matches(name, "^[a-z][a-z0-9_-]*$"))
		return err_set(
			ret_err, -EINVAL,
			"--user %s: a user's name has up to 32 small letters, digits, '-' and '_'",
			name);
	/* Debian's installer would stop and ask for another name. */
	if (matches(name, "^(root|admin|adm|backup|bin|daemon|mail|nobody|operator|staff|sudo|sys|"
			  "users)$"))
		return err_set(ret_err, -EINVAL,
			       "--user %s: systems reserve this name: choose another one; the user "
			       "may use sudo",
			       name);
	return 0;
}

/*
 * libcrypt is loaded only here, since each linked library slows each start of domus. ASan's
 * wrapper of crypt() crashes with a library that is loaded late. NULL: failed.
 */
static const char *hash_password(const char *word, struct crypt_data *room)
{
	void *library = dlopen("libcrypt.so.1", RTLD_NOW);
	typeof(crypt_gensalt) *make_salt = library ? dlsym(library, "crypt_gensalt") : NULL;
	typeof(crypt_rn) *make_hash = library ? dlsym(library, "crypt_rn") : NULL;
	const char *salt = make_salt ? make_salt("$6$", ROUNDS, NULL, 0) : NULL;

	return salt && make_hash ? make_hash(word, salt, room, sizeof(*room)) : NULL;
}

int login_set_password(struct login *l, const char *file, struct err *ret_err)
{
	size_t len = strcspn(file, "\n");
	_cleanup_(mem_freep) char *word = mem_strndup(file, len);
	struct crypt_data room = { 0 };
	const char *hash = word;

	if (!len || file[len + strspn(file + len, "\n")])
		return err_set(ret_err, -EINVAL,
			       "it must have exactly one line, with the password");
	if (saved_bad_line(file))
		return err_set(ret_err, -EINVAL, "it is not UTF-8: save the file as UTF-8");
	if (!matches(word, "^\\$(1|2[aby]|5|6|y)\\$[./A-Za-z0-9=$]+\\$[./A-Za-z0-9]{22,}$"))
		hash = hash_password(word, &room);
	if (!hash || *hash != '$' || STRCPY(l->hash, hash) < 0)
		return err_set(
			ret_err, -EINVAL,
			"the password cannot be hashed: it is too long, or libcrypt1 is missing");
	mem_freep(&l->password);
	if (hash != word)
		l->password = TAKE_PTR(word);
	return 0;
}

/* A key is a row of strings with their lengths, the first of which is its type. NULL: it is none. */
static char *key_type(const char *base64)
{
	size_t len = strlen(base64), at = 0, parts = 0;
	_cleanup_(mem_freep) unsigned char *b = mem_alloc0(len + 1);

	if (!matches(base64, "^AAAA[A-Za-z0-9+/]+={0,2}$") ||
	    EVP_DecodeBlock(b, (const unsigned char *)base64, (int)len) < 0)
		return NULL;
	len = strcspn(base64, "=") * 3 / 4;
	for (; at + 4 <= len && !b[at] && !b[at + 1]; parts++)
		at += 4 + (size_t)(b[at + 2] << 8 | b[at + 3]);
	return at == len && parts > 1 ? mem_strndup((char *)b + 4, b[3]) : NULL;
}

static bool add_key(struct login *l, const char *base64, const char *comment)
{
	_cleanup_(mem_freep) char *type = key_type(base64);
	struct buf key = { 0 };

	if (!type || !matches(type, "^(ssh|ecdsa|sk)-[a-z0-9@.-]+$"))
		return false;
	buf_printf(&key, "%s %s%s", type, base64, *comment ? " " : "");
	for (; *comment; comment++)
		buf_char(&key, isalnum((unsigned char)*comment) || strchr("@.-+", *comment)
				       ? *comment
				       : '_');
	vec_push(&l->keys, buf_take(&key));
	return true;
}

static bool add_line(struct login *l, char *line)
{
	char *rest, *type = strtok_r(line, " \t", &rest), *base64 = strtok_r(NULL, " \t", &rest);

	return !type || *type == '#' || (base64 && add_key(l, base64, rest));
}

/* Reads up to the end of an RFC 4716 block. Headers have a colon, and go on after a backslash. */
static bool add_block(struct login *l, char **rest, size_t *number)
{
	_cleanup_(buf_free) struct buf base64 = { 0 };
	bool goes_on = false;

	for (char *line; (line = strsep(rest, "\n"));) {
		++*number;
		if (strstr(line, "---- END") == line)
			return add_key(l, buf_cstr(&base64), "");
		if (!goes_on && !strchr(line, ':'))
			buf_add(&base64, line, strcspn(line, " \t"));
		goes_on = *line && line[strlen(line) - 1] == '\\';
	}
	return false;
}

int login_add_keys(struct login *l, const char *file, struct err *ret_err)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(file);
	char *rest = copy, *line;

	if (strstr(file, "PRIVATE KEY-") || strstr(file, "PuTTY-User-Key-File"))
		return err_set(ret_err, -EINVAL,
			       "it is a private key: give the public one, whose name ends in .pub");
	for (size_t number = 1; (line = strsep(&rest, "\n")); number++)
		if (!(strstr(line, "---- BEGIN") == line ? add_block(l, &rest, &number)
							 : add_line(l, line)))
			return err_set(ret_err, -EINVAL,
				       "line %zu is not a complete public key, such as "
				       "\"ssh-ed25519 AAAA... name\"",
				       number);
	return l->keys.n ? 0 : err_set(ret_err, -EINVAL, "it holds no key");
}

void login_free(struct login *l)
{
	for (size_t i = 0; i < l->keys.n; i++)
		free(l->keys.v[i]);
	vec_free(&l->keys);
	mem_freep(&l->password);
}
