/* SPDX-License-Identifier: Apache-2.0
 * The end of an installation: waits until the new system has an address, and tells how to log in.
 * The guest is installed by then, so nothing here can fail the command. */
#include "install.h"

#include "base/mono.h"
#include "cli/show.h"

#include <unistd.h>

#define ADDRESS_S 45 /* a boot and DHCP take a third of that */
#define ASK_US    (250 * US_PER_MS)

static bool has_login(const struct install *in)
{
	return in->login.hash[0] || in->login.keys.n;
}

/* An older agent has no key "info". Nobody can log in to a cloud image that was given no user. */
static bool expects_address(const struct install *in, const json_t *guest)
{
	return !cli_flag(in->cli, OPT_NO_WAIT) && json_object_get(guest, "info") &&
	       json_array_size(json_object_get(in->spec, "nics")) &&
	       (has_login(in) || in->answers.len || in->source.option != OPT_IMAGE);
}

static bool still_waits(const struct install *in, const struct reply *r, int64_t until_us)
{
	return !*show_address(r->result) && r->now_us < until_us && !scratch_signal(&in->scratch) &&
	       !strcmp(cli_str(r->result, "desired"), "running");
}

void install_await_address(struct install *in, struct reply *shown)
{
	int64_t until_us = shown->now_us + ADDRESS_S * US_PER_S;
	struct reply next = { 0 };

	if (!expects_address(in, shown->result))
		return;
	install_say(in, "waiting up to %d s for its address; Ctrl-C ends only the wait", ADDRESS_S);
	while (still_waits(in, shown, until_us) && usleep(ASK_US) == 0 &&
	       cli_try(in->cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", in->name), &next)) {
		reply_clear(shown);
		*shown = next;
		next = (struct reply){ 0 };
	}
	reply_clear(&next);
}

void install_tell_login(struct install *in, const json_t *guest)
{
	const char *address = show_address(guest);

	if (!*address && expects_address(in, guest))
		install_say(in, "%s has no address yet; `domus guest show %s` will have it",
			    in->name, in->name);
	if (has_login(in))
		install_say(in, "log in as %s@%s", in->login.user,
			    *address ? address : in->login.hostname);
	else if (*address)
		install_say(in, "its address is %s", address);
}
