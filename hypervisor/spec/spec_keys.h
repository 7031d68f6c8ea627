/* SPDX-License-Identifier: Apache-2.0
 * The keys of a definition as tables, from which it is read, written and set. */
#ifndef DOMUS_SPEC_KEYS_H
#define DOMUS_SPEC_KEYS_H

#include "spec.h"

#include <jansson.h>

#define SPEC_NO_SLOT UINT32_MAX /* only while a text is being read */

#define SPEC_PINNED "a guest with \"pci_devices\" has no balloon, since they pin all its memory"

struct spec_key;

/* How the values of one kind are read into a member and written from it. */
struct spec_type {
	json_type json; /* JSON_TRUE stands for both truth values */
	/* -EINVAL names the key and what is allowed; the caller puts the place in front. */
	int (*read)(const struct spec_key *key, json_t *value, void *field, struct err *ret_err);
	/* A new reference; NULL: the member has its default and the key is left out. */
	json_t *(*write)(const struct spec_key *key, const void *field);
};

struct spec_key {
	const char *name; /* NULL ends a table */
	const struct spec_type *type;
	size_t offset, size;
	bool required;
	bool always;       /* written also when it is zero */
	bool first;        /* agents of level 4 know it */
	bool exact;        /* never suggested: similar words are common names of facts */
	uint32_t min, max; /* of a number; of a list its most elements */
	const char *const
		*words; /* of a choice, in the order of its enum; "": not given; NULL ends them */
};

extern const struct spec_key spec_keys[], spec_disk_keys[], spec_volume_keys[], spec_nic_keys[];

/* spec_value.c */
extern const struct spec_type spec_number, spec_flag, spec_unless, spec_choice, spec_word,
	spec_uuid, spec_text, spec_path, spec_cpu, spec_machine, spec_mac;
/* spec_net.c */
extern const struct spec_type spec_ips, spec_trunk;
/* spec_vhost.c */
extern const struct spec_type spec_flag_or_auto;
/* spec_list.c */
extern const struct spec_type spec_disks, spec_cdroms, spec_state, spec_nics, spec_boot,
	spec_resources, spec_pci_devices;

const struct spec_key *spec_key_find(const struct spec_key *keys, const char *name);
/* The known key that a person may have meant by @name, or NULL. */
const char *spec_key_near(const struct spec_key *keys, const char *name);
/* Both return -EINVAL. */
int spec_key_unknown(const struct spec_key *keys, const char *name, struct err *ret_err);
int spec_key_wants(const struct spec_key *key, const char *wanted, struct err *ret_err);

/* Fills @base from @object. After a failure @base owns what was read so far. */
int spec_object_read(const struct spec_key *keys, json_t *object, void *base, struct err *ret_err);
/* A new object. */
json_t *spec_object_write(const struct spec_key *keys, const void *base);

/* spec_check.c: -EINVAL if keys contradict each other. */
int spec_check(const struct guest_spec *spec, struct err *ret_err);

#endif
