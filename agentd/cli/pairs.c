/* SPDX-License-Identifier: Apache-2.0
 * Arguments of the form KEY=VALUE or KEY=@FILE. */
#include "pairs.h"

#include "base/mem.h"

#include <string.h>

#define SECRET_MAX      1024
#define SECRET_FILE_MAX (1024 * 1024)

/* The first line of a file: a secret that must not stand in a command line. */
static int read_secret(struct cli *cli, const char *path, char ret[static SECRET_MAX])
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int rc = cli_read_file(cli, path, SECRET_FILE_MAX, &text);
	size_t len = strcspn(buf_cstr(&text), "\n");

	if (rc)
		return rc;
	if (!text.len || (!len && text.len > 1) || len >= SECRET_MAX)
		return cli_error(
			cli, EXIT_USAGE,
			"%s %s: %s: its first line is %s: write the value alone into that line",
			cli->noun, cli->verb->name, path, len ? "too long" : "empty");
	snprintf(ret, SECRET_MAX, "%.*s", (int)len, text.data);
	return 0;
}

/* "key=value" or "key=@FILE" into @params. */
static int take_param(struct cli *cli, const char *arg, json_t *params)
{
	const char *eq = strchr(arg, '=');
	char key[64], value[SECRET_MAX];
	int ret = 0;

	if (!eq || eq == arg || (size_t)(eq - arg) >= sizeof(key))
		return cli_error(cli, EXIT_USAGE, "%s %s: %s: expected KEY=VALUE or KEY=@FILE",
				 cli->noun, cli->verb->name, arg);
	snprintf(key, sizeof(key), "%.*s", (int)(eq - arg), arg);
	if (eq[1] == '@')
		ret = read_secret(cli, eq + 2, value);
	else if ((size_t)snprintf(value, sizeof(value), "%s", eq + 1) >= sizeof(value))
		ret = cli_error(cli, EXIT_USAGE, "%s %s: %s: the value is too long", cli->noun,
				cli->verb->name, key);
	if (ret == 0 && json_object_set_new(params, key, json_string(value)) < 0)
		ret = cli_error(cli, EXIT_USAGE, "%s %s: %s: not UTF-8: save its file as UTF-8",
				cli->noun, cli->verb->name, key);
	return ret;
}

int pairs_take(struct cli *cli, int first, json_t **ret)
{
	json_auto_t *params = json_object();
	int rc = 0;

	for (int i = first; i < cli->n_args && rc == 0; i++)
		rc = take_param(cli, cli->args[i], params);
	if (rc == 0)
		*ret = json_incref(params);
	return rc;
}

void pairs_join(struct buf *out, const json_t *keys)
{
	json_t *key;
	size_t i;

	json_array_foreach(keys, i, key)
		buf_printf(out, "%s%s", i ? " " : "", json_string_value(key) ?: "?");
}
