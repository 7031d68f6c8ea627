/* SPDX-License-Identifier: Apache-2.0
 * Loads another program's description of a guest, and prints what its reader has noted. */
#include "foreign_file.h"

#include "base/mem.h"
#include "cli/text.h"
#include "formats/ova.h"

#include <string.h>

int foreign_file_refuse(struct cli *cli, const char *why)
{
	return cli_error(cli, EXIT_USAGE, "%s %s: %s: %s", cli->noun, cli->verb->name, cli->args[0],
			 why);
}

int foreign_file_load(struct cli *cli, struct foreign_file *f)
{
	const char *path = cli->args[0];
	struct err err;
	int code = 0;

	if (!ova_is_archive(path))
		code = cli_read_bytes(cli, path, FOREIGN_MAX, &f->bytes);
	else if (ova_read_description(path, &f->bytes, &err) < 0)
		code = foreign_file_refuse(cli, err.text);
	if (code)
		return code;
	buf_add(&f->text, buf_cstr(&f->bytes), f->bytes.len);
	if (foreign_decode(&f->text, &err) < 0)
		return foreign_file_refuse(cli, err.text);
	f->format = foreign_recognise(buf_cstr(&f->text), &f->unknown);
	return 0;
}

void foreign_file_clear(struct foreign_file *f)
{
	buf_free(&f->bytes);
	buf_free(&f->text);
}

enum weight { WEIGHT_WARNING, WEIGHT_PLAIN, WEIGHT_MINOR };

static enum weight weight_of(const json_t *note)
{
	return cli_bool(note, "warning") ? WEIGHT_WARNING
	       : cli_bool(note, "minor") ? WEIGHT_MINOR
					 : WEIGHT_PLAIN;
}

static void print_note(struct cli *cli, const json_t *note)
{
	_cleanup_(buf_free) struct buf line = { 0 };

	text_safe(&line, basename(cli->args[0]));
	buf_str(&line, ": ");
	if (cli_int(note, "line"))
		buf_printf(&line, "line %d: ", (int)cli_int(note, "line"));
	buf_str(&line, weight_of(note) == WEIGHT_WARNING ? "warning: " : "");
	text_safe(&line, cli_str(note, "text"));
	fprintf(cli->io->err, "%s%s\n", line.data,
		weight_of(note) == WEIGHT_MINOR ? " is left out" : "");
}

void foreign_file_print_notes(struct cli *cli, const json_t *notes)
{
	size_t hidden = 0, i;
	const json_t *note;

	for (enum weight weight = WEIGHT_WARNING; weight <= WEIGHT_MINOR; weight++)
		json_array_foreach(notes, i, note) {
			if (weight_of(note) != weight)
				continue;
			if (weight == WEIGHT_MINOR && !cli_flag(cli, OPT_VERBOSE))
				hidden++;
			else
				print_note(cli, note);
		}
	if (hidden)
		fprintf(cli->io->err, "%zu minor %s left out; --verbose lists them\n", hidden,
			hidden == 1 ? "setting is" : "settings are");
}
