/* SPDX-License-Identifier: Apache-2.0
 * domus-xen-fake: domus-xen on the host of fake.h. More verbs are for tests:
 *
 *	show RUN_DIR                        the host as JSON
 *	guest RUN_DIR NAME poweroff|reboot|crash|destroy
 *	xl RUN_DIR NAME UUID MIB CFG        starts a domain as xl would
 *	hang RUN_DIR PLACE                  see fake.h; "" ends it */
#include "xenfake/fake.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

static int show(const struct fake *f)
{
	json_t *domains = json_object();
	json_auto_t *all =
		json_pack("{s:o, s:i, s:i, s:i}", "domains", domains, "valves", fake_valves(f),
			  "writing", fake_writing(f), "late_writes", f->world->late_writes);

	for (const struct fake_domain *d = f->world->domains; d < f->world->domains + FAKE_MAX; d++)
		if (d->row.id && !d->row.dying)
			json_object_set_new(
				domains, d->name,
				json_pack("{s:i, s:b, s:I, s:i, s:i, s:i, s:i}", "id", d->row.id,
					  "runs", !d->pauses && !d->row.shutdown, "memory",
					  (json_int_t)d->memory, "memory_mib", d->memory_mib,
					  "vcpus", d->vcpus, "disks", d->disks, "nics", d->nics));
	return json_dumpf(all, stdout, 0) < 0;
}

static int act(struct fake_domain *d, const char *what)
{
	if (d && !strcmp(what, "destroy"))
		d->row.dying = true;
	else if (d)
		d->row.shutdown = !strcmp(what, "poweroff") ? SHUT_POWEROFF
				  : !strcmp(what, "reboot") ? SHUT_REBOOT
							    : SHUT_CRASH;
	return !d;
}

int main(int argc, char **argv)
{
	struct fake fake;
	struct id uuid;

	if (argc < 3)
		return 2;
	fake_open(&fake, argv[2]);
	if (!strcmp(argv[1], "show"))
		return show(&fake);
	if (!strcmp(argv[1], "guest") && argc == 5)
		return act(fake_domain(&fake, argv[3]), argv[4]);
	if (!strcmp(argv[1], "xl") && argc == 7 && id_parse(argv[4], &uuid) == 0)
		return STRCPY(fake_start_by_xl(&fake, argv[3], &uuid,
					       (uint32_t)strtoul(argv[5], NULL, 10))
				      ->cfg,
			      argv[6]) < 0;
	if (!strcmp(argv[1], "hang") && argc == 4)
		return STRCPY(fake.world->hangs, argv[3]) < 0;
	return helper_main(&(struct host){ &fake_ops, &fake }, argc, argv);
}
