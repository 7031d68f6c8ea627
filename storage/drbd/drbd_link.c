/* SPDX-License-Identifier: Apache-2.0
 * One request of DRBD's generic netlink family. */
#include "drbd_link.h"

#include "base/buf.h"
#include "base/mem.h"

#include <linux/genetlink.h>
#include <netdb.h>
#include <string.h>
#include <unistd.h>

/* The kernel's interface (linux/drbd_genl.h), which its exported headers lack. */
enum { CONNECT = 10, STATE_CHANGED = 1, PROTOCOL_C = 3 };
enum { CONTEXT = 2, NET = 5 };
enum { RESOURCE = 2, OWN_ADDRESS = 3, PEER_ADDRESS = 4 };
enum {
	SECRET = 1,
	HMAC = 2,
	PROTOCOL = 6,
	CONNECT_S = 7,
	PING_S = 9,
	PING_TENTHS = 10,
	TWO_PRIMARIES = 24,
	DISCARD_MY_DATA = 25
};
struct drbd_head {
	uint32_t minor, code;
};

struct message {
	struct nlmsghdr head;
	struct genlmsghdr generic;
	char body[8192];
};

static void put(struct buf *out, uint16_t type, const void *data, size_t len)
{
	buf_add(out, &(struct nlattr){ (uint16_t)(NLA_HDRLEN + len), type }, NLA_HDRLEN);
	buf_add(out, data, len);
	buf_add(out, "\0\0\0", NLA_ALIGN(len) - len);
}

static void put_text(struct buf *out, uint16_t type, const char *text)
{
	put(out, type, text, strlen(text) + 1);
}

static void put_number(struct buf *out, uint16_t type, uint32_t number)
{
	put(out, type, &number, sizeof(number));
}

static bool put_address(struct buf *out, uint16_t type, const char *host, const char *port)
{
	struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV }, *found;

	if (getaddrinfo(host, port, &hints, &found))
		return false;
	put(out, type, found->ai_addr, found->ai_addrlen);
	freeaddrinfo(found);
	return true;
}

static bool ask(uint16_t family, uint8_t command, const struct buf *body, struct message *ret)
{
	size_t len = offsetof(struct message, body) + body->len;
	struct message m = {
		{ .nlmsg_len = (uint32_t)len, .nlmsg_type = family, .nlmsg_flags = NLM_F_REQUEST },
		{ .cmd = command, .version = 1 },
		""
	};
	int fd = len <= sizeof(m) ? socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_GENERIC)
				  : -1;
	bool answered;

	if (fd < 0)
		return false;
	memcpy(m.body, buf_cstr(body), body->len);
	memset(ret, 0, sizeof(*ret));
	answered = send(fd, &m, len, 0) > 0 && recv(fd, ret, sizeof(*ret), 0) > 0;
	close(fd);
	return answered && ret->head.nlmsg_type == family;
}

/* 0: DRBD is not loaded. */
static uint16_t find_family(void)
{
	_cleanup_(buf_free) struct buf body = { 0 };
	struct message reply;
	struct {
		struct nlattr head;
		uint16_t value;
	} item;

	put_text(&body, CTRL_ATTR_FAMILY_NAME, "drbd");
	if (!ask(GENL_ID_CTRL, CTRL_CMD_GETFAMILY, &body, &reply))
		return 0;
	for (size_t at = 0; at + sizeof(item) <= sizeof(reply.body);
	     at += NLA_ALIGN(item.head.nla_len)) {
		memcpy(&item, reply.body + at, sizeof(item));
		if (item.head.nla_type == CTRL_ATTR_FAMILY_ID)
			return item.value;
		if (!item.head.nla_len)
			break;
	}
	return 0;
}

static void put_options(struct buf *out, const struct drbd_link *link)
{
	_cleanup_(buf_free) struct buf net = { 0 };

	put_text(&net, SECRET, link->secret);
	put_text(&net, HMAC, "sha256");
	put_number(&net, PROTOCOL, PROTOCOL_C);
	put_number(&net, CONNECT_S, 3);
	put_number(&net, PING_S, 3);
	put_number(&net, PING_TENTHS, 30);            /* a busy host misses the usual half second */
	put(&net, TWO_PRIMARIES, &(uint8_t){ 1 }, 1); /* both ends of a migration open the disk */
	put(&net, DISCARD_MY_DATA, &(uint8_t){ link->yields }, 1);
	put(out, NET | NLA_F_NESTED, buf_cstr(&net), net.len);
}

int drbd_link_open(const struct drbd_link *link, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf body = { 0 }, context = { 0 };
	struct drbd_head head = { .minor = UINT32_MAX };
	uint16_t family = find_family();
	struct message reply;

	put_text(&context, RESOURCE, link->resource);
	if (!put_address(&context, OWN_ADDRESS, link->own, link->port) ||
	    !put_address(&context, PEER_ADDRESS, link->peer, link->port))
		return err_set(ret_err, -EINVAL, "corosync names no addresses for the two nodes");
	buf_add(&body, &head, sizeof(head));
	put(&body, CONTEXT | NLA_F_NESTED, buf_cstr(&context), context.len);
	put_options(&body, link);
	if (!family || !ask(family, CONNECT, &body, &reply))
		return err_set(ret_err, -EIO, "the kernel's DRBD 8.4 does not answer");
	memcpy(&head, reply.body, sizeof(head));
	if (head.code != STATE_CHANGED)
		return err_set(ret_err, -EIO, "DRBD refuses to connect, with its error %u",
			       head.code);
	return 0;
}
