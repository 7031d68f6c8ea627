/* SPDX-License-Identifier: Apache-2.0
 * domus guest screenshot. The caller's process writes the file, and only once it has the picture. */
#include "cli/guest/guest_verbs.h"
#include "guest_access.h"

#include "base/mem.h"
#include "hypervisor/guest_query.h"

#include <fcntl.h>
#include <openssl/crypto.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define PNG_MAGIC "\x89PNG"

static int take_here(struct cli *cli, struct buf *png)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_GUEST_SCREENSHOT, json_pack("{s:s}", "name", cli->args[0]),
			   &r);
	const char *hex = cli_str(r.result, "png");
	size_t len = strlen(hex) / 2;

	if (!OPENSSL_hexstr2buf_ex((unsigned char *)buf_extend(png, len), len, NULL, hex, '\0'))
		buf_clear(png);
	return ret;
}

static int take_by_ssh(struct cli *cli, const char *node, struct buf *png)
{
	char chunk[65536];
	int pair[2], ret;
	ssize_t n;
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return cli_error(cli, 1, "guest screenshot: %s", strerror(errno));
	ret = reach_start(cli, node, "-", pair[1], pair[1], &pid);
	close(pair[1]);
	while (png->len <= VISIT_SCREEN_MAX && (n = read(pair[0], chunk, sizeof(chunk))) > 0)
		buf_add(png, chunk, (size_t)n);
	close(pair[0]);
	return ret ?: reach_wait(cli, node, pid);
}

static int take(struct cli *cli, const json_t *place, struct buf *png)
{
	const char *node = cli_str(place, "node");
	int ret = cli_bool(place, "here") ? take_here(cli, png) : take_by_ssh(cli, node, png);

	if (ret == 0 &&
	    (png->len > VISIT_SCREEN_MAX || strncmp(buf_cstr(png), PNG_MAGIC, strlen(PNG_MAGIC))))
		return cli_error(
			cli, 1,
			"guest screenshot: %s sent no image; does a login script there print text?",
			node);
	return ret;
}

/* The file is the caller's alone, since a screen may show secrets. */
static int save(struct cli *cli, const char *path, const struct buf *png)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), ret = 0;
	bool is_new = fd >= 0;

	if (fd < 0 && errno == EEXIST)
		fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0 || !reach_write(fd, png->data, png->len))
		ret = cli_error(cli, 1, "guest screenshot: %s: %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
	if (ret && is_new)
		unlink(path);
	return ret;
}

int guest_screenshot(struct cli *cli)
{
	_cleanup_(buf_free) struct buf png = { 0 }, path = { 0 };
	_cleanup_(reply_clear) struct reply r = { 0 };
	json_auto_t *result = NULL;
	bool piped;
	int ret;

	buf_printf(&path, "%s%s", cli->args[cli->n_args - 1], cli->n_args > 1 ? "" : ".png");
	piped = !strcmp(buf_cstr(&path), "-");
	if (piped && (cli->io->out_tty || cli_flag(cli, OPT_JSON)))
		return cli_error(cli, EXIT_USAGE,
				 "guest screenshot: cannot write an image to a terminal or as "
				 "JSON; name a file");
	ret = reach_find_screen(cli, &r) ?: take(cli, r.result, &png);
	if (ret == 0 && !piped)
		ret = save(cli, buf_cstr(&path), &png);
	if (ret)
		return ret;
	if (piped)
		return fwrite(png.data, png.len, 1, cli->io->out)
			       ? 0
			       : cli_error(cli, 1, "cannot write the output");
	result = json_pack("{s:s, s:i}", "file", path.data, "bytes", (int)png.len);
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, result);
	else
		fprintf(cli->io->out, "saved the screen of %s to %s\n", cli->args[0], path.data);
	return 0;
}
