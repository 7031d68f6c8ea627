/* SPDX-License-Identifier: Apache-2.0
 * The offer to turn the web on. It opens a port on every host, so the default is no. */
#include "setup.h"

#include <pwd.h>
#include <stdio.h>
#include <unistd.h>

/* The package domus-web creates that account. */
static bool may_ask(const struct setup *s)
{
	return !s->options[OPTION_YES] && !s->options[OPTION_DRY_RUN] && isatty(STDIN_FILENO) &&
	       getpwnam("domus-web");
}

static bool ask(void)
{
	char line[64];

	fputs("Should the cluster serve HTTPS, at port 8443 of each host? [y/N] ", stdout);
	fflush(stdout);
	return fgets(line, sizeof(line), stdin) && matches(SYSTEM_YES, line);
}

static bool is_on(void)
{
	json_auto_t *web = look_ask_agent("web", "status");

	return json_is_true(json_object_get(web, "on"));
}

void plan_web(struct setup *s)
{
	bool founds = !s->is_member && g_str_equal(s->wishes.role, "first");

	if (s->options[OPTION_WEB] && s->is_member && is_on())
		return;
	if (s->options[OPTION_WEB] || (founds && may_ask(s) && ask())) {
		report_add(s->proposal, "web", "on, at each host with the package domus-web");
		steps_run(&s->phases[PHASE_CLUSTER].forth, "domus", "web", "on");
	} else if (founds) {
		report_add(s->proposal, "web", "off [--web]");
	}
}
