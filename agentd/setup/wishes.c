/* SPDX-License-Identifier: Apache-2.0
 * The choices that go from host to host. */
#include "setup.h"

static const char *checked(const json_t *json, const char *key, const char *pattern)
{
	return matches(pattern, text_at(json, key)) ? text_at(json, key) : "";
}

struct wishes wishes_in(const json_t *json)
{
	return (struct wishes){
		.bridge = checked(json, "bridge", NET_NAME),
		.port = checked(json, "port", NET_NAME),
		.guard = checked(json, "guard", "on|soft|off"),
		.export = checked(json, "export", SETUP_EXPORT),
		.mount = checked(json, "mount", SETUP_PATH),
		.role = checked(json, "role", "first|member|arbiter"),
	};
}

json_t *wishes_out(const struct wishes *w)
{
	return json_pack("{s:s, s:s, s:s, s:s, s:s, s:s}", "bridge", w->bridge, "port", w->port,
			 "guard", w->guard, "export", w->export, "mount", w->mount, "role",
			 w->role);
}

struct wishes wishes_read(void)
{
	json_auto_t *json = json_loads(system_read(SETUP_WISHES_PATH), 0, NULL);

	return wishes_in(json);
}

int wishes_write(const struct wishes *w, struct err *ret_err)
{
	json_auto_t *json = wishes_out(w);
	g_autofree char *text = json_dumps(json, JSON_INDENT(2));

	return system_write(SETUP_WISHES_PATH, text, strlen(text), 0600, ret_err);
}
