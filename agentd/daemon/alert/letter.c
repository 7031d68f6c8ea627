/* SPDX-License-Identifier: Apache-2.0
 * An alert as the call of a program. */
#include "letter.h"

#include "base/jsonw.h"
#include "base/mono.h"
#include "base/program.h"
#include "policy/text.h"

#include <stdio.h>
#include <sys/stat.h>
#include <time.h>

#define SENDMAIL "/usr/sbin/sendmail"
#define ARGS_MAX 5

static const char *param(const struct recipient *r, const char *key)
{
	const struct fence_conf_param *p;

	vec_each(p, &r->params)
		if (!strcmp(p->key, key) && p->value[0])
			return p->value;
	return NULL;
}

/* Chat services show the key "text", so it says everything. */
static void write_json(const struct letter *l, bool with_params, struct buf *out)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const struct alert *a = l->alert;
	const struct fence_conf_param *p;
	struct jsonw j = jsonw_begin(out);

	buf_printf(&text, "[%s] %s %s: %s", l->cluster, alert_kind_text(a->kind), a->subject,
		   a->text);
	jsonw_object(&j);
	jsonw_kv_str(&j, "cluster", l->cluster);
	jsonw_kv_str(&j, "id", SAY(NUM(a->time_us), "-", NUM(a->id)));
	jsonw_kv_str(&j, "kind", alert_kind_text(a->kind));
	if (with_params) {
		jsonw_key(&j, "params");
		jsonw_object(&j);
		vec_each(p, &l->to->params)
			jsonw_kv_str(&j, p->key, p->value);
		jsonw_object_end(&j);
	}
	jsonw_kv_str(&j, "sender", l->sender);
	jsonw_kv_str(&j, "subject", a->subject);
	jsonw_kv_str(&j, "text", text.data);
	jsonw_kv_i64(&j, "time_us", a->time_us);
	jsonw_object_end(&j);
}

static void write_own(const struct letter *l, const char **args, struct buf *input)
{
	args[0] = alert_kind_text(l->alert->kind);
	args[1] = l->alert->subject;
	args[2] = l->alert->text;
	write_json(l, true, input);
	buf_char(input, '\n');
}

static void write_mail(const struct letter *l, const char **args, struct buf *input)
{
	const struct alert *a = l->alert;
	time_t seconds = a->time_us / US_PER_S;
	struct tm tm = { 0 };
	char when[64];

	args[0] = "-t";
	args[1] = "-i";
	gmtime_r(&seconds, &tm);
	strftime(when, sizeof(when), "%F %T UTC", &tm);
	buf_printf(input, "To: %s\n", param(l->to, "to"));
	if (param(l->to, "from"))
		buf_printf(input, "From: %s\n", param(l->to, "from"));
	buf_printf(input, "Subject: %s\n",
		   SAY("[", l->cluster, "] ", alert_kind_text(a->kind), ": ", a->subject));
	buf_str(input,
		"Auto-Submitted: auto-generated\nMIME-Version: 1.0\n"
		"Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n\n");
	buf_printf(input, "%s: %s\n\nThat was at %s. Domus on %s has sent this.\n", a->subject,
		   a->text, when, l->sender);
}

/* One line of curl's configuration, unless @value is NULL. */
static void write_option(struct buf *out, const char *name, const char *prefix, const char *value)
{
	if (!value)
		return;
	buf_printf(out, "%s = \"%s", name, prefix);
	for (; *value; value++) {
		if (*value == '"' || *value == '\\')
			buf_char(out, '\\');
		buf_char(out, *value);
	}
	buf_str(out, "\"\n");
}

static void write_webhook(const struct letter *l, const char **args, struct buf *input)
{
	_cleanup_(buf_free) struct buf body = { 0 };

	args[0] = "--disable";
	args[1] = "--config";
	args[2] = "-";
	write_json(l, false, &body);
	buf_str(input,
		"silent\nshow-error\ngloboff\noutput = /dev/null\nwrite-out = %{http_code}\n");
	write_option(input, "url", "", param(l->to, "url"));
	write_option(input, "proxy", "", param(l->to, "proxy"));
	write_option(input, "header", "Authorization: Bearer ", param(l->to, "token"));
	write_option(input, "header", "Content-Type: ", "application/json");
	write_option(input, "data-raw", "", body.data);
}

enum way { WAY_MAIL, WAY_WEBHOOK, WAY_OWN };

static const struct {
	const char *keys[3]; /* the first is needed; none: any is taken */
	const char *remedy;
	void (*write)(const struct letter *l, const char **args, struct buf *input);
} ways[] = {
	[WAY_MAIL] = { { "to", "from", "sendmail" },
		       "install postfix, msmtp-mta or the like",
		       write_mail },
	[WAY_WEBHOOK] = { { "url", "token", "proxy" }, "install the package curl", write_webhook },
	[WAY_OWN] = { { NULL }, "put it on each node", write_own },
};

static enum way way_of(const struct recipient *r)
{
	if (!strcmp(r->program, "mail"))
		return WAY_MAIL;
	return strcmp(r->program, "webhook") ? WAY_OWN : WAY_WEBHOOK;
}

static const char *path_of(const struct recipient *r)
{
	if (way_of(r) == WAY_MAIL)
		return param(r, "sendmail") ?: SENDMAIL;
	return way_of(r) == WAY_WEBHOOK ? programs[PROGRAM_CURL].path : r->program;
}

static int check_params(const struct recipient *r, struct err *ret_err)
{
	const char *const *keys = ways[way_of(r)].keys, *url = param(r, "url");
	size_t known = 0;

	if (!keys[0])
		return 0;
	for (size_t i = 0; i < ARRAY_SIZE(ways->keys); i++)
		known += param(r, keys[i]) != NULL;
	if (!param(r, keys[0]) || known != r->params.n)
		return err_set(ret_err, -EINVAL, "%s needs %s=..., and may have %s=... and %s=...",
			       r->program, keys[0], keys[1], keys[2]);
	if (url && strncmp(url, "https://", 8) && strncmp(url, "http://", 7))
		return err_set(ret_err, -EINVAL, "the url must begin with https:// or http://");
	if (url && strpbrk(url, " \t"))
		return err_set(ret_err, -EINVAL,
			       "the url holds a space, maybe at its end: remove it, or write %%20");
	return 0;
}

/* The kernel would only say that there is no such file. */
static int check_first_line(const char *path, struct err *ret_err)
{
	FILE *f = fopen(path, "re");
	char line[256];
	bool read = f && fgets(line, sizeof(line), f);

	if (f)
		fclose(f);
	if (read &&
	    (!strncmp(line, "\177ELF", 4) || (!strncmp(line, "#!", 2) && !strchr(line, '\r'))))
		return 0;
	return err_set(ret_err, -EINVAL,
		       "%s cannot run: a script begins with #!, and has neither a BOM nor the line "
		       "ends of Windows",
		       path);
}

int letter_check(const struct recipient *r, struct err *ret_err)
{
	const char *path = path_of(r);
	struct stat st;

	if (check_params(r, ret_err) < 0)
		return -EINVAL;
	if (path[0] != '/')
		return err_set(ret_err, -EINVAL, "a program is mail, webhook, or an absolute path");
	if (stat(path, &st) < 0 || !S_ISREG(st.st_mode) || !(st.st_mode & S_IXUSR))
		return err_set(ret_err, -EINVAL, "%s is missing or not executable: %s", path,
			       ways[way_of(r)].remedy);
	if (st.st_uid != 0 || st.st_mode & (S_IWGRP | S_IWOTH))
		return err_set(
			ret_err, -EINVAL,
			"%s would run as root, but others can change it: chown root, chmod go-w",
			path);
	return check_first_line(path, ret_err);
}

int letter_send(const struct letter *l, const struct children *children, child_done_fn *done,
		void *ctx, struct child **ret_child, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf input = { 0 };
	const char *argv[ARGS_MAX] = { path_of(l->to) };
	struct child_spec spec = { .argv = argv, .deadline_us = LETTER_TIME_S * US_PER_S };

	if (letter_check(l->to, ret_err) < 0)
		return -EINVAL;
	ways[way_of(l->to)].write(l, argv + 1, &input);
	spec.input = input.data;
	return children->ops->spawn(children->ctx, &spec, done, ctx, ret_child, ret_err);
}

/* The last line of @said, with stars for the values of parameters. */
static struct line complaint(const struct recipient *r, const char *said)
{
	_cleanup_(mem_freep) char *text = mem_strdup(said);
	const struct fence_conf_param *p;
	const char *last = "";

	vec_each(p, &r->params)
		for (const char *at = said; p->value[0] && (at = strstr(at, p->value)); at++)
			memset(text + (at - said), '*', strlen(p->value));
	for (char *rest = text, *line; (line = strsep(&rest, "\n"));)
		last = *line ? line : last;
	return line_join((const char *const[]){ *last ? ": " : "", last, NULL });
}

int letter_outcome(const struct recipient *r, const struct child_end *end, struct err *ret_err)
{
	if (end->timed_out)
		return err_set(ret_err, -ETIMEDOUT, "the program was killed after %d s",
			       LETTER_TIME_S);
	if (end->status)
		return err_set(ret_err, -EIO, "the program ended with %s %d%s",
			       end->signo ? "signal" : "status", end->signo ?: end->status,
			       complaint(r, end->err).text);
	if (way_of(r) == WAY_WEBHOOK && end->out[0] != '2')
		return err_set(ret_err, -EIO, "the server answered with HTTP status %.3s",
			       end->out);
	return 0;
}
