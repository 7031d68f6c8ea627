/* SPDX-License-Identifier: Apache-2.0
 * The description of a machine that comes with its disk image (.ovf): elements by their names without prefix, no entities, no
 * schema. */
#include "ovf.h"

#include <ctype.h>
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/* CIM's numbers of what a machine consists of. */
enum { OF_PROCESSORS = 3, OF_MEMORY = 4, OF_NETWORK = 10 };

struct span {
	const char *at, *end;
};

/* Whether the tag at @at, behind its '<', is called @name, whatever stands before a colon. */
static bool is_called(const char *at, const char *end, const char *name)
{
	size_t len = 0;
	const char *colon;

	while (at + len < end && !isspace((unsigned char)at[len]) && at[len] != '>' && at[len] != '/')
		len++;
	colon = memchr(at, ':', len);
	if (colon) {
		len -= (size_t)(colon + 1 - at);
		at = colon + 1;
	}
	return len == strlen(name) && !memcmp(at, name, len);
}

/* What stands between the next <name> and </name> of @in, of which that is cut off; false: there is none. */
static bool next_element(struct span *in, const char *name, struct span *ret)
{
	const char *open = NULL, *p = in->at;

	while ((p = memchr(p, '<', (size_t)(in->end - p)))) {
		bool closes = ++p < in->end && *p == '/';

		if (!open && !closes && is_called(p, in->end, name)) {
			open = memchr(p, '>', (size_t)(in->end - p));
			if (!open)
				return false;
			p = open++;
		} else if (open && closes && is_called(p + 1, in->end, name)) {
			*ret = (struct span){ open, p - 1 };
			in->at = p;
			return ret->end >= ret->at;
		}
	}
	return false;
}

static void text_of(struct span in, const char *name, char *ret, size_t size)
{
	struct span text = { in.at, in.at };
	size_t len;

	next_element(&in, name, &text);
	while (text.at < text.end && isspace((unsigned char)*text.at))
		text.at++;
	len = (size_t)(text.end - text.at) < size - 1 ? (size_t)(text.end - text.at) : size - 1;
	memcpy(ret, text.at, len);
	ret[len] = '\0';
}

static uint64_t number_of(struct span in, const char *name)
{
	char text[24];

	text_of(in, name, text, sizeof(text));
	return isdigit((unsigned char)*text) ? strtoull(text, NULL, 10) : 0;
}

/* "byte * 2^20", or the words that older tools write. */
static uint64_t in_mib(uint64_t quantity, const char *units)
{
	bool large = strstr(units, "2^30") || strstr(units, "GigaBytes"), small = strstr(units, "2^10") || strstr(units, "KiloBytes");

	if (quantity > UINT32_MAX)
		return 0;
	return large ? quantity << 10 : small ? quantity >> 10 : quantity;
}

static void take_item(struct span item, struct ovf *ret)
{
	uint64_t quantity = number_of(item, "VirtualQuantity");
	char units[64];

	switch (number_of(item, "ResourceType")) {
	case OF_PROCESSORS: ret->vcpus = quantity; break;
	case OF_MEMORY:
		text_of(item, "AllocationUnits", units, sizeof(units));
		ret->memory_mib = in_mib(quantity, units);
		break;
	case OF_NETWORK: ret->nics += ret->nics < 8; break;
	default: break;
	}
}

/* As a guest may be called: other characters become dashes. */
static void take_name(struct span machine, char *ret, size_t size)
{
	text_of(machine, "Name", ret, size);
	for (char *p = ret; *p; p++)
		if (!isalnum((unsigned char)*p) && *p != '.' && *p != '_')
			*p = '-';
	if (!isalnum((unsigned char)*ret))
		*ret = '\0';
}

int ovf_parse(const char *text, size_t len, struct ovf *ret, struct err *ret_err)
{
	struct span all = { text, text + len }, machine, items, item;
	struct ovf found = { 0 };

	if (len > OVF_MAX || !next_element(&all, "VirtualSystem", &machine))
		return err_set(ret_err, -EBADMSG, "no virtual machine is described there");
	take_name(machine, found.name, sizeof(found.name));
	items = machine;
	while (next_element(&items, "Item", &item))
		take_item(item, &found);
	if (!found.memory_mib || !found.vcpus || found.vcpus > 255)
		return err_set(ret_err, -EBADMSG, "it does not say how much memory and how many processors the machine has");
	*ret = found;
	return 0;
}
