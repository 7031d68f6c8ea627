/* SPDX-License-Identifier: Apache-2.0
 * A repository's passphrase, from --passphrase-file or from the terminal. */
#include "passphrase.h"

#include "base/buf.h"
#include "base/mem.h"

#include <string.h>
#include <unistd.h>

#define PASSPHRASE_MIN 12
#define FILE_MAX       (64 << 10)

static int read_file(struct cli *cli, const char *path, char ret[static PASSPHRASE_MAX])
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int rc = cli_read_file(cli, path, FILE_MAX, &text);
	size_t len = strcspn(buf_cstr(&text), "\n");

	if (rc == 0 && (!len || len >= PASSPHRASE_MAX))
		return cli_error(cli, EXIT_USAGE,
				 "%s: its first line is %s; write the passphrase alone into it",
				 path, len ? "too long" : "empty");
	snprintf(ret, PASSPHRASE_MAX, "%.*s", (int)len, buf_cstr(&text));
	return rc;
}

static int ask(struct cli *cli, bool is_new, char ret[static PASSPHRASE_MAX])
{
	mem_strcpy(ret, PASSPHRASE_MAX,
		   getpass(is_new ? "New passphrase for the stored secrets (Enter for none): "
				  : "Passphrase of the repository: ")
			   ?: "");
	if (is_new && *ret && strcmp(ret, getpass("Repeat it: ") ?: "") != 0)
		return cli_error(cli, EXIT_USAGE, "the two passphrases differ");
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
	return rc;
}
