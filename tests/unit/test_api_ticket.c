/* SPDX-License-Identifier: Apache-2.0
 * A console ticket opens one console, once, on the guest's node, while its credential is good. */
#define send libc_send /* api_kit.h has one of that name */
#include <sys/socket.h>
#undef send

#include "web_kit.h"

#include <poll.h>
#include <sys/un.h>

static struct line session;
static struct guest *guest;
static int port;

static int with_guest(void **state)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	web_setup(state);
	session = new_session();
	guest = add_guest(web.m, "web1", 1);
	STRCPY(guest->group, "shop");
	STRCPY(address.sun_path, SAY(web.directory, "/serial"));
	web.f->engine.has_domain = true;
	STRCPY(web.f->engine.domain.name, "web1");
	STRCPY(web.f->engine.domain.serial, address.sun_path);
	port = socket(AF_UNIX, SOCK_STREAM, 0);
	return bind(port, (struct sockaddr *)&address, sizeof(address)) || listen(port, 8);
}

static struct line new_ticket(void)
{
	return TEXT_OF(TRY(session.text, "console.ticket", "{s:s, s:s}", "name", "web1", "open",
			   "serial0"),
		       "ticket");
}

static json_t *redeem(struct line ticket)
{
	assert_true(*ticket.text);
	return TRY(WEBD, "console.redeem", "{s:s}", "ticket", ticket.text);
}

static bool is_cut(void)
{
	return poll(&(struct pollfd){ .fd = web.attached }, 1, 0) == 1;
}

static void test_once_and_on_the_guests_node(void **state)
{
	struct line ticket = new_ticket();
	struct err err;

	guest->owner.node = 2;
	redeem(ticket);
	assert_reply(*state, "{\"here\":false,\"node\":\"n2\"}");
	guest->owner.node = 1;
	redeem(ticket);
	assert_reply(*state, "{\"here\":true,\"node\":\"n1\"}");
	assert_true(web.attached && !is_cut());
	assert_int_equal(apply(&web.f->engine.submitted, &err), -EACCES);
	redeem(ticket);
	assert_unauthenticated(WRONG_TICKET);
	api_gone(web.f->api, CLIENT(web.f));
	assert_true(is_cut());
	assert_int_equal(count_records(ticket.text), 0);
}

static void test_bound_to_time_guest_and_credential(void **state)
{
	struct line ticket = new_ticket();

	(void)state;
	pass_s(30);
	redeem(ticket);
	assert_unauthenticated(WRONG_TICKET);
	ticket = new_ticket();
	guest->uuid.b[1]++;
	redeem(ticket);
	assert_unauthenticated(WRONG_TICKET);
	ticket = new_ticket();
	succeeded(redeem(new_ticket()));
	CALL(session.text, "web.logout", "{}");
	assert_true(is_cut());
	redeem(ticket);
	assert_unauthenticated(WRONG_TICKET);
}

static void test_a_node_that_is_behind_waits(void **state)
{
	struct line ticket = new_ticket();

	web.f->engine.status.current = false;
	redeem(ticket);
	assert_refused(*state, REPLY_NOT_QUORATE, "");
	web.f->engine.status.current = true;
	web.m->tickets.n = 0;
	begin_call(WEBD, "console.redeem", json_pack("{s:s}", "ticket", ticket.text));
	web.m->tickets.n = 1;
	succeeded(settle());
}

static void test_a_serial_port_has_one_holder(void **state)
{
	const char *text = "{\"method\":\"guest.console\",\"params\":{\"name\":\"web1\",\"open\":"
			   "\"serial0\"}}";
	struct peer bob = { .uid = 1000, .account = "bob", .host_role = ROLE_HOSTS };

	api_request(web.f->api, (struct ipc_client *)&bob, &bob, text, strlen(text));
	redeem(new_ticket());
	assert_refused(*state, REPLY_BUSY, "serial0 of web1 is in use by bob");
	close(accept(port, NULL, NULL));
	succeeded(redeem(new_ticket()));
}

static void test_refusals(void **state)
{
	TRY(session.text, "console.ticket", "{s:s, s:s}", "name", "web1", "open", "serial4");
	assert_refused(*state, REPLY_BAD_REQUEST, "serial3");
	TRY(ROOT, "console.ticket", "{s:s, s:s}", "name", "web1", "open", "vnc");
	assert_refused(*state, REPLY_REFUSED, "needs a token");
	for (int i = 0; i < TICKETS_PER_USER; i++)
		assert_true(*new_ticket().text);
	new_ticket();
	assert_refused(*state, REPLY_BUSY, "too many");
	guest->owner.node = 0;
	new_ticket();
	assert_refused(*state, REPLY_REFUSED, "no console now");
}

#define WITH_GUEST(test) cmocka_unit_test_setup_teardown(test, with_guest, web_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_GUEST(test_once_and_on_the_guests_node),
		WITH_GUEST(test_bound_to_time_guest_and_credential),
		WITH_GUEST(test_a_node_that_is_behind_waits),
		WITH_GUEST(test_a_serial_port_has_one_holder),
		WITH_GUEST(test_refusals),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
