/* SPDX-License-Identifier: Apache-2.0
 * The method that marks a guest as being installed, and what guests show of that. */
#include "api_priv.h"

#include "base/mem.h"

void api_guest_install(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUEST_INSTALL);

	STRCPY(c.from, call->params.from);
	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

void api_installation_json(struct jsonw *j, const struct guest *g)
{
	if (g->install.phase == INSTALL_NONE)
		return;
	jsonw_key(j, "installation");
	jsonw_object(j);
	jsonw_kv_u64(j, "attempt", g->install.attempt);
	jsonw_kv_str(j, "phase", install_phase_text(g->install.phase));
	jsonw_object_end(j);
}
