/* SPDX-License-Identifier: Apache-2.0
 * Requests of DRBD's generic netlink family. */
#include "drbd_link.h"

#include "base/buf.h"
#include "base/mem.h"

#include <linux/genetlink.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The kernel's interface (linux/drbd_genl.h), which its exported headers lack. */
enum { GET_STATUS = 2, CONNECT = 10, DISCONNECT = 11 };
enum { STATE_CHANGED = 1, NO_ERROR = 101, PROTOCOL_C = 3 };
enum { CONTEXT = 2, NET = 5, HOW_TO_DISCONNECT = 12 };
enum { FORCE = 1 };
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

/* A part of a message. */
struct span {
	const char *data;
	size_t len;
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

/* What follows the first @skip bytes of a reply's body. */
static struct span body_of(const struct message *m, size_t skip)
{
	size_t from = offsetof(struct message, body) + skip, len = m->head.nlmsg_len;

	return (struct span){ m->body + skip, len < from || len > sizeof(*m) ? 0 : len - from };
}

/* The value of an attribute; empty if there is none. */
static struct span find(struct span in, uint16_t type)
{
	struct nlattr head;

	for (size_t at = 0; at + NLA_HDRLEN <= in.len; at += NLA_ALIGN(head.nla_len)) {
		memcpy(&head, in.data + at, sizeof(head));
		if (head.nla_len < NLA_HDRLEN || head.nla_len > in.len - at)
			break;
		if ((head.nla_type & NLA_TYPE_MASK) == type)
			return (struct span){ in.data + at + NLA_HDRLEN,
					      head.nla_len - NLA_HDRLEN };
	}
	return (struct span){ "", 0 };
}

/* 0: DRBD is not loaded. */
static uint16_t find_family(void)
{
	_cleanup_(buf_free) struct buf body = { 0 };
	struct message reply;
	uint16_t family = 0;
	struct span id;

	put_text(&body, CTRL_ATTR_FAMILY_NAME, "drbd");
	if (!ask(GENL_ID_CTRL, CTRL_CMD_GETFAMILY, &body, &reply))
		return 0;
	id = find(body_of(&reply, 0), CTRL_ATTR_FAMILY_ID);
	if (id.len == sizeof(family))
		memcpy(&family, id.data, id.len);
	return family;
}

/* @body begins with a struct drbd_head. */
static int request(uint8_t command, const struct buf *body, struct message *ret,
		   struct err *ret_err)
{
	static const char *const verbs[] = { [GET_STATUS] = "show a device",
					     [CONNECT] = "connect",
					     [DISCONNECT] = "disconnect" };
	uint16_t family = find_family();
	struct drbd_head head;

	if (!family || !ask(family, command, body, ret))
		return err_set(ret_err, -EIO, "the kernel's DRBD 8.4 does not answer");
	memcpy(&head, ret->body, sizeof(head));
	if (head.code != STATE_CHANGED && head.code != NO_ERROR)
		return err_set(ret_err, -EIO, "DRBD refuses to %s, with its error %u",
			       verbs[command], head.code);
	return 0;
}

static void put_head(struct buf *out, uint32_t minor)
{
	buf_add(out, &(struct drbd_head){ .minor = minor }, sizeof(struct drbd_head));
}

/* Appends the two addresses of the device's link as attributes; nothing if it stands alone. */
static int read_addresses(uint32_t port, struct buf *out, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf body = { 0 };
	struct span context, own, peer;
	struct message reply = { 0 };

	put_head(&body, port);
	if (request(GET_STATUS, &body, &reply, ret_err) < 0)
		return -EIO;
	context = find(body_of(&reply, sizeof(struct drbd_head)), CONTEXT);
	own = find(context, OWN_ADDRESS);
	peer = find(context, PEER_ADDRESS);
	if (own.len && peer.len) {
		put(out, OWN_ADDRESS, own.data, own.len);
		put(out, PEER_ADDRESS, peer.data, peer.len);
	}
	return 0;
}

static int disconnect(const struct buf *addresses, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf body = { 0 }, how = { 0 };
	struct message reply;

	if (!addresses->len)
		return 0;
	put(&how, FORCE, &(uint8_t){ 1 }, 1);
	put_head(&body, UINT32_MAX);
	put(&body, CONTEXT | NLA_F_NESTED, buf_cstr(addresses), addresses->len);
	put(&body, HOW_TO_DISCONNECT | NLA_F_NESTED, buf_cstr(&how), how.len);
	return request(DISCONNECT, &body, &reply, ret_err);
}

int drbd_link_cut(uint32_t port, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf addresses = { 0 };

	if (read_addresses(port, &addresses, ret_err) < 0)
		return -EIO;
	return disconnect(&addresses, ret_err);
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

static int connect_at(const struct drbd_link *link, const struct buf *addresses,
		      struct err *ret_err)
{
	_cleanup_(buf_free) struct buf body = { 0 }, context = { 0 };
	struct message reply;

	put_text(&context, RESOURCE, link->resource);
	buf_add(&context, buf_cstr(addresses), addresses->len);
	put_head(&body, UINT32_MAX);
	put(&body, CONTEXT | NLA_F_NESTED, buf_cstr(&context), context.len);
	put_options(&body, link);
	return request(CONNECT, &body, &reply, ret_err);
}

int drbd_link_open(const struct drbd_link *link, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf wanted = { 0 }, present = { 0 };

	if (!put_address(&wanted, OWN_ADDRESS, link->own, link->port) ||
	    !put_address(&wanted, PEER_ADDRESS, link->peer, link->port))
		return err_set(ret_err, -EINVAL, "corosync names no addresses for the two nodes");
	if (read_addresses((uint32_t)strtoul(link->port, NULL, 10), &present, ret_err) < 0)
		return -EIO;
	if (present.len == wanted.len &&
	    memcmp(buf_cstr(&present), buf_cstr(&wanted), wanted.len) == 0)
		return 0;
	if (disconnect(&present, ret_err) < 0)
		return -EIO;
	return connect_at(link, &wanted, ret_err);
}
