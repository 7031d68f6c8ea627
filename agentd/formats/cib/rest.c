/* SPDX-License-Identifier: Apache-2.0
 * Lists all that no part has taken: by id and name, never with a value. */
#include "import_priv.h"

/* These elements say nothing but what their children say. */
static const char containers[] =
	"crm_config nodes node resources primitive template group clone "
	"master operations constraints rsc_location rsc_colocation "
	"rsc_order rsc_defaults op_defaults tags fencing-topology alerts acls";
static const char sets[] = "cluster_property_set instance_attributes meta_attributes utilization";

static const struct {
	const char *names, *reason;
} reasons[] = {
	{ "op", "Domus watches guests and devices itself, with its own timeouts" },
	{ "tag", "no translated constraint uses the tag" },
	{ "fencing-level", "Domus takes a level that names one node, and only translated devices "
			   "that no earlier level has" },
	{ "alert", "alert programs of Domus get other input; see `domus alert set`" },
	{ "bundle", "Domus runs only guests" },
	{ "stonith-enabled", "Domus always waits for the proof that a lost node is off" },
	{ "stonith-action", "Domus switches a node off: see --power-on of domus fence set" },
	{ "no-quorum-policy", "without a majority Domus starts nothing" },
	{ "maintenance-mode", "domus disarm keeps the cluster from acting" },
	{ "cluster-name", "domus cluster init takes the name" },
	{ "dc-version cluster-infrastructure have-watchdog last-lrm-refresh",
	  "Pacemaker keeps that note for itself" },
	{ "hypervisor migration_transport migrate_options",
	  "Domus drives QEMU and its migrations itself" },
	{ "monitor_scripts", "Domus runs no such scripts: see READINESS in domus-guest(5)" },
	{ "pcmk_delay_base pcmk_delay_max",
	  "only Pacemaker reads it; see delay of domus fence tune" },
	{ "failure-timeout", "no translated migration-threshold goes with it" },
	{ "priority resource-stickiness target-role migration-threshold allow-migrate is-managed "
	  "config xmfile shutdown_timeout",
	  "the value is in force for no guest" },
};

static const char *reason_for(const struct import *im, const xmlNode *e, const char *name)
{
	if (xml_is(e->parent, "utilization"))
		return im->counts_utilization
			       ? "the value is no guest's own"
			       : "the default placement-strategy ignores utilization";
	if (value_in((const char *)e->name, sets))
		return "the set depends on a rule, and settings of Domus hold always";
	for (size_t i = 0; i < ARRAY_SIZE(reasons); i++)
		if (value_in(name, reasons[i].names))
			return reasons[i].reason;
	return xml_is(e, "nvpair")
		       ? "Domus has no such setting, or another value overrides this one"
		       : "Domus has no equivalent";
}

void rest_list_attributes(struct import *im, const xmlNode *e, const char *known)
{
	for (const xmlAttr *a = e->properties; a; a = a->next) {
		const char *name = (const char *)a->name;

		if (strcmp(name, "id") && !value_in(name, known))
			report_difference(im, e, "%s is left out: Domus has no equivalent", name);
	}
}

void rest_list(struct import *im, xmlNode *parent)
{
	for (XML_EACH(e, parent, NULL)) {
		const char *kind = (const char *)e->name;
		const char *name = xml_is(e, "nvpair") ? xml_attr(e, "name") : kind;

		if (cib_is_taken(e))
			continue;
		if (xml_is(e, "template"))
			report_difference(im, e,
					  "Domus has no templates: each user of the template gets "
					  "its values");
		if (value_in(kind, containers) || (value_in(kind, sets) && !xml_child(e, "rule")))
			rest_list(im, e);
		else
			report_difference(im, e, "%s is left out: %s", name,
					  reason_for(im, e, name));
	}
}
