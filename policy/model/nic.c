/* SPDX-License-Identifier: Apache-2.0
 * The MAC addresses of guests, read from their specifications.
 *
 * Records of level 4 hold the addresses nowhere else. A specification is canonical JSON
 * (spec_print), and a quote inside of a text is escaped, so a search for the keys needs no parser. */
#include "policy/nic.h"

#include "policy/lookup.h"

#include <string.h>

/* Copies the text behind the next @opening. Returns the end of that text, or NULL. */
static const char *read_text(const char *from, const char *opening, char ret[static MODEL_NAME_MAX])
{
	const char *text = from ? strstr(from, opening) : NULL;
	size_t len;

	if (!text)
		return NULL;
	text += strlen(opening);
	len = strcspn(text, "\"");
	if (len >= MODEL_NAME_MAX)
		return NULL;
	memcpy(ret, text, len);
	ret[len] = '\0';
	return text + len;
}

bool nic_next(const struct guest *g, struct nic *nic)
{
	const char *rest = read_text(nic->rest ?: g->spec, "\"bridge\":\"", nic->bridge);

	nic->rest = read_text(rest, ",\"mac\":\"", nic->mac);
	return nic->rest != NULL;
}

static bool has_nic(const struct guest *g, const struct nic *wanted)
{
	struct nic nic = { 0 };

	while (g && nic_next(g, &nic))
		if (!strcmp(nic.bridge, wanted->bridge) && !strcmp(nic.mac, wanted->mac))
			return true;
	return false;
}

int nic_check(const struct model *m, const struct guest *def, struct err *ret_err)
{
	struct nic nic = { 0 };

	while (nic_next(def, &nic)) {
		const struct guest *other = lookup_nic(m, &nic, def->name);

		if (other && !has_nic(model_guest(m, def->name), &nic))
			return err_set(ret_err, -EEXIST,
				       "%s: guest %s has the MAC address %s on %s already: "
				       "give another, or leave \"mac\" out",
				       def->name, other->name, nic.mac, nic.bridge);
	}
	return 0;
}
