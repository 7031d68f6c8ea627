/* SPDX-License-Identifier: Apache-2.0
 * cloud-init's network settings, in version 1: each of its releases and renderers reads that. */
#include "static_ip.h"

#include "base/mem.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#define LIST_MAX 8

struct address {
	int family;
	uint8_t bytes[16];
	unsigned bits;
	char text[INET6_ADDRSTRLEN];
	const struct address *gateway;
};

struct addresses {
	struct address v[LIST_MAX];
	size_t n;
};

static bool parse_address(char *word, bool with_bits, struct address *ret)
{
	const char *host = strsep(&word, "/");

	ret->family = strchr(host, ':') ? AF_INET6 : AF_INET;
	if (inet_pton(ret->family, host, ret->bytes) != 1 || with_bits != (word != NULL))
		return false;
	inet_ntop(ret->family, ret->bytes, ret->text, sizeof(ret->text));
	if (!word)
		return true;
	if (strlen(word) > 3 || word[strspn(word, "0123456789")])
		return false;
	ret->bits = (unsigned)strtoul(word, NULL, 10);
	return ret->bits && ret->bits <= (ret->family == AF_INET ? 32 : 128);
}

static int parse_list(const char *option, const char *list, bool with_bits, struct addresses *ret,
		      struct err *ret_err)
{
	_cleanup_(mem_freep) char *copy = list ? mem_strdup(list) : NULL;

	for (char *rest = copy; rest; ret->n++) {
		rest += strspn(rest, " ");
		if (ret->n == LIST_MAX ||
		    !parse_address(strsep(&rest, ","), with_bits, &ret->v[ret->n]))
			return err_set(
				ret_err, -EINVAL,
				"%s %.80s: give an address such as %s, or up to %d with commas",
				option, list, with_bits ? "192.0.2.7/24" : "192.0.2.1", LIST_MAX);
	}
	return 0;
}

static bool bit_at(const struct address *a, unsigned i)
{
	return a->bytes[i / 8] & 0x80 >> i % 8;
}

/* The first and the last address of an IPv4 network are no host's. */
static bool is_host(const struct address *a)
{
	for (unsigned i = a->bits; i < 31; i++)
		if (bit_at(a, i) != bit_at(a, 31))
			return true;
	return a->family == AF_INET6 || a->bits > 30;
}

static bool reaches(const struct address *own, const struct address *gateway)
{
	if (own->family != gateway->family || !strcmp(own->text, gateway->text))
		return false;
	for (unsigned i = 0; i < own->bits; i++)
		if (bit_at(own, i) != bit_at(gateway, i))
			return !strncmp(gateway->text, "fe80:", 5);
	return true;
}

static int assign_gateway(struct addresses *own, const struct address *gateway, struct err *ret_err)
{
	for (size_t i = 0; i < own->n; i++)
		if (own->v[i].gateway && own->v[i].family == gateway->family)
			return err_set(ret_err, -EINVAL,
				       "--gateway: give at most one for IPv4 and one for IPv6");
	for (size_t i = 0; i < own->n; i++)
		if (reaches(&own->v[i], gateway)) {
			own->v[i].gateway = gateway;
			return 0;
		}
	return err_set(ret_err, -EINVAL, "--gateway %s is not another host in the network of --ip",
		       gateway->text);
}

static void put_subnet(const struct address *own, const struct addresses *dns, struct buf *out)
{
	buf_printf(out, "  - type: static%s\n    address: \"%s/%u\"\n",
		   own->family == AF_INET6 ? "6" : "", own->text, own->bits);
	if (own->gateway)
		buf_printf(out, "    gateway: \"%s\"\n", own->gateway->text);
	for (size_t i = 0; dns && i < dns->n; i++)
		buf_printf(out, "%s    - \"%s\"\n", i ? "" : "    dns_nameservers:\n",
			   dns->v[i].text);
}

int static_ip_write(const struct static_ip *given, const char *mac, struct buf *out,
		    struct err *ret_err)
{
	struct addresses own = { 0 }, gateways = { 0 }, dns = { 0 };

	if (parse_list("--ip", given->addresses, true, &own, ret_err) < 0 ||
	    parse_list("--gateway", given->gateways, false, &gateways, ret_err) < 0 ||
	    parse_list("--dns", given->dns, false, &dns, ret_err) < 0)
		return -EINVAL;
	for (size_t i = 0; i < own.n; i++)
		if (!is_host(&own.v[i]))
			return err_set(ret_err, -EINVAL,
				       "--ip %s/%u is a network or broadcast address",
				       own.v[i].text, own.v[i].bits);
	for (size_t i = 0; i < gateways.n; i++)
		if (assign_gateway(&own, &gateways.v[i], ret_err) < 0)
			return -EINVAL;
	buf_str(out, "version: 1\nconfig:\n- type: physical\n  name: eth0\n");
	buf_printf(out, "  mac_address: \"%s\"\n  subnets:\n", mac);
	for (size_t i = 0; i < own.n; i++)
		put_subnet(&own.v[i], i ? NULL : &dns, out);
	return 0;
}
