/* SPDX-License-Identifier: Apache-2.0
 * Cases: scripts that are kept. */
#include "case.h"

#include "play.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SCRIPT "\nscript:\n"
#define STORY  "\nstory:\n"

void case_free(struct case_file *c)
{
	mem_freep(&c->text);
	must_free(&c->must);
	script_free(&c->script);
}

static int read_text(const char *path, struct buf *out, struct err *ret_err)
{
	FILE *f = fopen(path, "re");
	int c;

	if (!f)
		return err_set(ret_err, -EIO, "cannot open %s", path);
	while ((c = fgetc(f)) != EOF)
		buf_char(out, (char)c);
	fclose(f);
	return 0;
}

/* The first line is one sentence for people, and an empty line follows. */
static bool begins_with_sentence(const char *text)
{
	size_t len = strcspn(text, "\n");

	return len > 2 && text[len - 1] == '.' && !strncmp(text + len, "\n\n", 2);
}

static int parse_claims(const char *text, const char *end, struct must *ret, struct err *ret_err)
{
	const char *begin = text + strcspn(text, "\n");
	_cleanup_(buf_free) struct buf claims = { 0 };

	buf_add(&claims, begin, (size_t)(end - begin));
	return must_parse(buf_cstr(&claims), ret, ret_err);
}

static int parse(struct case_file *c, struct err *ret_err)
{
	const char *script = strstr(c->text, SCRIPT), *story = strstr(c->text, STORY);
	int rc;

	if (!begins_with_sentence(c->text))
		return err_set(ret_err, -EINVAL,
			       "it does not begin with one sentence and an empty line");
	if (!script || !story || story < script)
		return err_set(ret_err, -EINVAL, "it has no script, or no story behind that");
	c->story = story + strlen(STORY);
	rc = parse_claims(c->text, script, &c->must, ret_err);
	return rc < 0 ? rc : script_parse(c->text, &c->script, ret_err);
}

int case_read(const char *path, struct case_file *ret, struct err *ret_err)
{
	struct case_file c = { 0 };
	struct buf text = { 0 };
	int rc = read_text(path, &text, ret_err);

	if (rc < 0)
		return rc;
	c.text = buf_take(&text);
	rc = parse(&c, ret_err);
	if (rc == 0) {
		*ret = c;
		return 0;
	}
	case_free(&c);
	return err_prefix(ret_err, path);
}

static int write_story(const char *path, const struct case_file *c, const char *story,
		       struct err *ret_err)
{
	FILE *f = fopen(path, "we");

	if (!f || fprintf(f, "%.*s%s", (int)(c->story - c->text), c->text, story) < 0 || fclose(f))
		return err_set(ret_err, -EIO, "cannot write %s", path);
	return 0;
}

static int compare(const char *is, const char *want, struct err *ret_err)
{
	int line = 1;

	if (!strcmp(is, want))
		return 0;
	while (*is && strcspn(is, "\n") == strcspn(want, "\n") &&
	       !strncmp(is, want, strcspn(is, "\n") + 1)) {
		is += strcspn(is, "\n") + 1;
		want += strcspn(want, "\n") + 1;
		line++;
	}
	return err_set(ret_err, -ESTALE, "line %d of the story is '%.*s', not '%.*s'", line,
		       (int)strcspn(is, "\n"), is, (int)strcspn(want, "\n"), want);
}

/*
 * The claims are looked at before a story is written anew: nothing that a case is there for goes
 * unnoticed.
 */
static int judge(const char *path, const struct case_file *c, bool update,
		 const struct outcome *out, const char *story, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf kept = { 0 };
	int rc;

	if (out->failed)
		return err_set(ret_err, -EPROTO, "%s", out->what);
	rc = must_check(&c->must, story, ret_err);
	if (rc < 0)
		return rc;
	must_keep(&c->must, story, &kept);
	return update ? write_story(path, c, buf_cstr(&kept), ret_err)
		      : compare(buf_cstr(&kept), c->story, ret_err);
}

int case_play(const char *path, bool update, struct err *ret_err)
{
	struct record record = { 0 };
	struct case_file c;
	struct outcome out;
	int rc = case_read(path, &c, ret_err);

	if (rc < 0)
		return rc;
	play_script(&c.script, &record, &out);
	rc = judge(path, &c, update, &out, buf_cstr(&record.states), ret_err);
	record_free(&record);
	case_free(&c);
	return rc < 0 ? err_prefix(ret_err, path) : 0;
}
