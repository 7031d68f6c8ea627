/* SPDX-License-Identifier: Apache-2.0
 * A repository's passphrase, from --passphrase-file or from the terminal. */
#include "passphrase.h"

#include "base/buf.h"
#include "base/mem.h"
#include "base/saved.h"

#include <string.h>

#define PASSPHRASE_MIN 12
#define FILE_MAX       (64 << 10)

/* Nobody sees blanks at its ends, and so no copy on paper has them. */
static void trim(char *text)
{
	static const char *const blanks[] = { " ", "\t", "\r", "\xc2\xa0" };

	for (size_t i = 0; i < ARRAY_SIZE(blanks);) {
		size_t len = strlen(text), n = strlen(blanks[i]);

		if (!strncmp(text, blanks[i], n))
			memmove(text, text + n, len - n + 1);
		else if (len >= n && !strcmp(text + len - n, blanks[i]))
			text[len - n] = '\0';
		i = strlen(text) < len ? 0 : i + 1;
	}
}

static int read_file(struct cli *cli, const char *path, char ret[static PASSPHRASE_MAX])
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int rc = cli_read_file(cli, path, FILE_MAX, &text);
	size_t len = strcspn(buf_cstr(&text), "\n");

	snprintf(ret, PASSPHRASE_MAX, "%.*s", (int)len, buf_cstr(&text));
	trim(ret);
	if (rc == 0 && (!*ret || len >= PASSPHRASE_MAX))
		return cli_error(cli, EXIT_USAGE,
				 "%s: its first line is %s; write the passphrase alone into it",
				 path, *ret ? "too long" : "empty");
	return rc;
}

static int ask(struct cli *cli, bool is_new, char ret[static PASSPHRASE_MAX])
{
	char again[PASSPHRASE_MAX] = "";

	cli_ask_secret(cli,
		       is_new ? "New passphrase for the stored secrets (Enter for none): "
			      : "Passphrase of the repository: ",
		       ret, PASSPHRASE_MAX);
	if (is_new && *ret)
		cli_ask_secret(cli, "Repeat it: ", again, sizeof(again));
	if (is_new && strcmp(ret, again) != 0)
		return cli_error(cli, EXIT_USAGE, "the two passphrases differ");
	trim(ret);
	return 0;
}

int passphrase_read(struct cli *cli, bool is_new, char ret[static PASSPHRASE_MAX])
{
	int rc = 0;

	*ret = '\0';
	if (cli_flag(cli, OPT_PASSPHRASE_FILE))
		rc = read_file(cli, cli->options[OPT_PASSPHRASE_FILE], ret);
	else if (cli->io->in_tty)
		rc = ask(cli, is_new, ret);
	if (rc == 0 && is_new && *ret && strlen(ret) < PASSPHRASE_MIN)
		return cli_error(cli, EXIT_USAGE, "a passphrase has at least %d characters",
				 PASSPHRASE_MIN);
	if (rc == 0 && is_new && saved_bad_line(ret))
		return cli_error(cli, EXIT_USAGE,
				 "the passphrase is not UTF-8, so it could not be typed in a "
				 "recovery; save its file as UTF-8");
	return rc;
}
