/* SPDX-License-Identifier: Apache-2.0
 * The end of an installation: waits for the new system's address and guest agent, and tells how to log in.
 * The guest is installed by then, so nothing here can fail the command. */
#include "install.h"

#include "base/mono.h"
#include "cli/show.h"

#include <sys/param.h>
#include <unistd.h>

#define ADDRESS_S 45 /* a boot and DHCP take a third of that */
#define FETCH_S 90 /* from the address on: cloud-init's last stage, package lists and the package */
#define START_S 10 /* likewise, for an agent that is installed */
#define ASK_US  (250 * US_PER_MS)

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

static bool has_address(const json_t *guest)
{
	return *show_address(guest);
}

static bool has_agent(const json_t *guest)
{
	return cli_bool(guest, "ready");
}

static bool may_wait(const struct install *in, const struct reply *r, int64_t until_us)
{
	return r->now_us < until_us && !scratch_signal(&in->scratch) &&
	       !strcmp(cli_str(r->result, "desired"), "running");
}

static void await(struct install *in, struct reply *shown, bool (*has)(const json_t *guest),
		  const char *what, int64_t seconds)
{
	int64_t limit_s = MIN(seconds, in->timeout_s ?: seconds);
	int64_t until_us = shown->now_us + limit_s * US_PER_S;
	struct reply next = { 0 };

	if (has(shown->result) || !may_wait(in, shown, until_us))
		return;
	install_say(in, "waiting up to %d s for its %s; Ctrl-C ends only the wait", (int)limit_s,
		    what);
	while (!has(shown->result) && may_wait(in, shown, until_us) && usleep(ASK_US) == 0 &&
	       cli_try(in->cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", in->name), &next)) {
		reply_clear(shown);
		*shown = next;
		next = (struct reply){ 0 };
	}
	reply_clear(&next);
}

void install_await_address(struct install *in, struct reply *shown)
{
	if (expects_address(in, shown->result))
		await(in, shown, has_address, "address", ADDRESS_S);
}

/* Windows gets its agent minutes after the command has ended. */
static bool agent_is_due(const struct install *in)
{
	return !cli_flag(in->cli, OPT_NO_WAIT) && !install_is_windows(in);
}

static bool installs_agent(const struct install *in)
{
	return in->source.option == OPT_IMAGE ||
	       (has_login(in) && (!install_is_windows(in) || in->drivers.given));
}

static void warn_of_agent(struct install *in)
{
	const char *remedy = "install qemu-guest-agent in it";

	if (in->source.option == OPT_IMAGE)
		remedy = "if it cannot fetch qemu-guest-agent, it tries again at each boot";
	else if (install_is_windows(in))
		remedy = "install the guest tools of virtio-win in it";
	cli_error(in->cli, 0,
		  "warning: %s has no guest agent yet, which jobs and consistent backups need; %s. "
		  "To do without, run `domus guest set %s guest_agent=off`",
		  in->name, remedy, in->name);
}

/* A guest without an address fetches nothing, and one that has the package has had its time. */
void install_await_agent(struct install *in, struct reply *shown)
{
	if (!cli_bool(in->spec, "guest_agent") || (installs_agent(in) && !agent_is_due(in)))
		return;
	if (installs_agent(in) && has_address(shown->result))
		await(in, shown, has_agent, "guest agent",
		      in->source.option == OPT_IMAGE ? FETCH_S : START_S);
	if (!has_agent(shown->result))
		warn_of_agent(in);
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
