/* SPDX-License-Identifier: Apache-2.0
 * Shows and runs steps. */
#include "steps.h"

#include <stdio.h>
#include <unistd.h>

/* Beside the original, a copy would be read as a further file of interfaces.d. */
#define COPIES "/var/backups/domus-setup"

const char *step_title(const struct step *step)
{
	const char *line = step->argv[0];

	if (step->call)
		return fmt("(%s)", step->text);
	if (step->path)
		return fmt("%s %s", step->text ? "write" : "remove", step->path);
	for (const char *const *word = step->argv + 1; *word; word++) {
		g_autofree char *quoted = g_shell_quote(*word);

		line = fmt("%s %s", line, matches("[\\w./:=@+-]+", *word) ? *word : quoted);
	}
	return line;
}

static const char *without_secret(const char *line)
{
	const char *key = capture("^(\\s*(?:wpa|wireless)[-_]\\S+)", line);

	return *key ? fmt("%s ...", key) : line;
}

const char *steps_text(const steps *list)
{
	g_autoptr(GString) out = g_string_new("");
	const struct step *step;

	vec_each(step, list) {
		g_auto(GStrv) lines = g_strsplit(
			step->path && step->text ? step->shown ?: step->text : "", "\n", -1);

		g_string_append_printf(out, "  %s\n", step_title(step));
		for (char **line = lines; *line && (**line || line[1]); line++)
			g_string_append_printf(out, "    |%s%s\n", **line ? " " : "",
					       without_secret(*line));
	}
	return g_intern_string(out->str);
}

void phase_replace(struct phase *p, const char *path, const char *text)
{
	if (system_has(path))
		steps_run(&p->forth, "install", "-D", "-m600", "--backup=t", path,
			  fmt(COPIES "%s", strrchr(path, '/')));
	steps_write(&p->forth, path, text);
	steps_write(&p->back, path, system_has(path) ? system_read(path) : NULL);
}

static int take_step(const struct step *step, struct setup *s, struct err *ret_err)
{
	printf("+ %s\n", step_title(step));
	fflush(stdout);
	if (step->call)
		return step->call(s, ret_err);
	if (!step->path)
		return system_run(step->argv, step->quiet, ret_err);
	if (step->text)
		return system_write(step->path, step->text, strlen(step->text), 0644, ret_err);
	if (unlink(step->path) < 0 && errno != ENOENT)
		return err_set(ret_err, -EIO, "%s cannot be removed: %s", step->path,
			       strerror(errno));
	return 0;
}

int phase_forth(const struct phase *p, struct setup *s, struct err *ret_err)
{
	const struct step *step;

	vec_each(step, &p->forth) {
		if (system_interrupted())
			return err_set(ret_err, -EINTR, "interrupted");
		if (take_step(step, s, ret_err) < 0 && !step->may_fail)
			return system_interrupted() ? err_set(ret_err, -EINTR, "interrupted")
						    : ret_err->code;
	}
	return 0;
}

void phase_back(const struct phase *p, struct setup *s)
{
	const struct step *step;
	struct err err;

	if (p->back.n)
		puts("Rolling back:");
	vec_each(step, &p->back)
		if (take_step(step, s, &err) < 0 && !step->may_fail)
			printf("%s\n", err.text);
	fflush(stdout);
}

void phase_free(struct phase *p)
{
	vec_free(&p->forth);
	vec_free(&p->back);
}
