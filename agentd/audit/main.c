/* SPDX-License-Identifier: Apache-2.0
 * domus-audit DIRECTORY [QUERY]: stores the records on its standard input, and then answers the
 * query, which is JSON. It exits with 1 if a record was not stored. */
#include "audit/index.h"

#include "base/mem.h"

#include <jansson.h>
#include <unistd.h>

static void answer(const char *directory, const char *text)
{
	json_auto_t *query = json_loads(text, 0, NULL);
	_cleanup_(buf_free) struct buf out = { 0 };
	const struct audit_query q = {
		.since_us = json_integer_value(json_object_get(query, "since_us")),
		.until_us = json_integer_value(json_object_get(query, "until_us")),
		.user = json_string_value(json_object_get(query, "user")),
		.name = json_string_value(json_object_get(query, "name")),
		.node = json_string_value(json_object_get(query, "node")),
		.refused = json_is_true(json_object_get(query, "refused")),
	};

	if (audit_find(directory, &q, &out))
		fputs(out.data, stdout);
}

int main(int argc, char **argv)
{
	_cleanup_(buf_free) struct buf lines = { 0 };
	struct err err = { 0 };
	char chunk[65536];
	ssize_t n;

	if (argc < 2 || argc > 3 || argv[1][0] != '/') {
		fputs("only domus-agentd calls domus-audit; see domus-users(7)\n", stderr);
		return 2;
	}
	while ((n = read(STDIN_FILENO, chunk, sizeof(chunk))) > 0)
		buf_add(&lines, chunk, (size_t)n);
	if (audit_store(argv[1], buf_cstr(&lines), &err) < 0)
		fputs(err.text, stderr);
	if (argc == 3)
		answer(argv[1], argv[2]);
	else
		audit_index_catch_up(argv[1]);
	return err.code != 0;
}
