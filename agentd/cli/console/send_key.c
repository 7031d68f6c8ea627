/* SPDX-License-Identifier: Apache-2.0
 * domus guest send-key. Keys may spell a password, so they reach another node by ssh's input. */
#include "cli/guest/guest_verbs.h"
#include "guest_access.h"

#include "base/mem.h"
#include "hypervisor/keys.h"

#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define INPUT_MAX (64 * 1024)
#define BLANKS    " \t\n"
#define CHORD_US  50000 /* QEMU takes 20 ms for a key, and drops keys when its queue is full */

static int read_input(struct cli *cli, struct buf *out)
{
	if (cli->n_args == 2 && !strcmp(cli->args[1], "-"))
		return cli_read_file(cli, "-", INPUT_MAX, out);
	for (int i = 1; i < cli->n_args; i++) {
		/* virsh holds all keys of its arguments down together. */
		bool joins = !cli_flag(cli, OPT_TEXT) && !strncmp(cli->args[i], "KEY_", 4);

		buf_printf(out, "%s%s", i == 1 ? "" : joins ? "-" : " ", cli->args[i]);
	}
	return 0;
}

static int chords_of_text(struct cli *cli, const struct buf *text, json_t *chords)
{
	char chord[CHORD_TEXT_MAX];

	for (size_t i = 0; i < text->len; i++) {
		if (keys_of_char(text->data[i], chord) < 0)
			return cli_error(cli, EXIT_USAGE,
					 "guest send-key: character %zu is not on a US keyboard; "
					 "no key was sent",
					 i + 1);
		json_array_append_new(chords, json_string(chord));
	}
	return 0;
}

static int chords_of_names(struct cli *cli, const struct buf *text, json_t *chords)
{
	struct chord chord;

	for (char *rest = text->data, *word; (word = strsep(&rest, BLANKS));) {
		if (!*word)
			continue;
		if (keys_parse(word, &chord) < 0)
			return cli_error(cli, EXIT_USAGE,
					 "guest send-key: word %zu names no keys such as "
					 "ctrl-alt-del, ret or f2 "
					 "(--text types a text); no key was sent",
					 json_array_size(chords) + 1);
		json_array_append_new(chords, json_string(word));
	}
	return 0;
}

static int send_here(struct cli *cli, const json_t *chords)
{
	int ret = 0;

	for (size_t i = 0; ret == 0 && i < json_array_size(chords); i++) {
		_cleanup_(reply_clear) struct reply r = { 0 };

		if (i)
			usleep(CHORD_US);
		ret = cli_call(cli, METHOD_GUEST_SEND_KEY,
			       json_pack("{s:s, s:O}", "name", cli->args[0], "keys",
					 json_array_get(chords, i)),
			       &r);
	}
	return ret;
}

static int send_by_ssh(struct cli *cli, const char *node, const json_t *chords)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int fd = memfd_create("keys", MFD_CLOEXEC), ret;

	for (size_t i = 0; i < json_array_size(chords); i++)
		buf_printf(&text, "%s\n", json_string_value(json_array_get(chords, i)));
	if (fd < 0 || pwrite(fd, buf_cstr(&text), text.len, 0) != (ssize_t)text.len)
		ret = cli_error(cli, 1, "guest send-key: %s", strerror(errno));
	else
		ret = reach_run(cli, node, "-", fd, fileno(cli->io->err));
	if (fd >= 0)
		close(fd);
	return ret;
}

int guest_send_key(struct cli *cli)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	_cleanup_(reply_clear) struct reply r = { 0 };
	json_auto_t *chords = json_array(), *result = NULL;
	int ret = read_input(cli, &text);

	if (ret == 0)
		ret = (cli_flag(cli, OPT_TEXT) ? chords_of_text : chords_of_names)(cli, &text,
										   chords);
	if (ret == 0)
		ret = reach_find(cli, &r);
	if (ret)
		return ret;
	ret = cli_bool(r.result, "here") ? send_here(cli, chords)
					 : send_by_ssh(cli, cli_str(r.result, "node"), chords);
	result = json_pack("{s:i}", "sent", (int)json_array_size(chords));
	if (ret == 0 && cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, result);
	return ret;
}
