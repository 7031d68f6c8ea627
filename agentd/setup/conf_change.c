/* SPDX-License-Identifier: Apache-2.0
 * A change of the ring as it travels between hosts. */
#include "conf.h"

json_t *conf_change_out(const struct conf_change *change)
{
	json_t *links = json_array();

	for (int i = 0; change->add && i < CONF_LINKS_MAX; i++)
		json_array_append_new(links, json_pack("s?", change->node.links[i]));
	return json_pack("{s:b, s:s, s:I, s:o, s:I, s:I, s:I}", "add", change->add, "name",
			 change->node.name, "id", (json_int_t)change->node.id, "links", links,
			 "token_ms", (json_int_t)change->token_ms, "version",
			 (json_int_t)change->version, "reloader", (json_int_t)change->reloader);
}

int conf_change_in(const json_t *json, struct conf_change *ret, struct err *ret_err)
{
	struct conf_change c = {
		.add = json_is_true(json_object_get(json, "add")),
		.node = { .name = text_at(json, "name"), .id = number_at(json, "id") },
		.token_ms = number_at(json, "token_ms"),
		.version = number_at(json, "version"),
		.reloader = number_at(json, "reloader"),
	};
	bool has_token = json_is_integer(json_object_get(json, "token_ms")); /* 0 changes nothing */
	bool fine =
		c.node.id ? matches(CONF_NAME, c.node.name) : !c.add && !*c.node.name && has_token;

	fine &= !c.token_ms || (c.token_ms >= CONF_TOKEN_MIN_MS && c.token_ms <= CONF_TOKEN_MAX_MS);
	for (size_t i = 0; i < CONF_LINKS_MAX; i++) {
		const char *link =
			json_string_value(json_array_get(json_object_get(json, "links"), i));

		fine &= !link || g_hostname_is_ip_address(link);
		c.node.links[i] = g_intern_string(link);
	}
	if (!fine)
		return err_set(ret_err, -EBADMSG, "the change of the ring makes no sense");
	*ret = c;
	return 0;
}
