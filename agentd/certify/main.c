/* SPDX-License-Identifier: Apache-2.0
 * domus-certify: reads a request of steps.h, and prints the answer or {error}. For a node it finds
 * the host's names, and returns the request's `nodes` with their addresses as numbers. */
#include "certify/steps.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FOUND_MAX 64

static void add_once(json_t *list, const char *text)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!strcmp(json_string_value(json_array_get(list, i)), text))
			return;
	if (json_array_size(list) < FOUND_MAX)
		json_array_append_new(list, json_string(text));
}

/* Link-local addresses come and go with the guests' NICs. */
static void add_address(json_t *list, const struct sockaddr *address)
{
	char text[NI_MAXHOST];

	if (address &&
	    getnameinfo(address, sizeof(struct sockaddr_in6), text, sizeof(text), NULL, 0,
			NI_NUMERICHOST) == 0 &&
	    !strchr(text, '%'))
		add_once(list, text);
}

static json_t *find_names(void)
{
	json_t *found = json_pack("[s]", "localhost");
	struct ifaddrs *all = NULL;
	char host[NI_MAXHOST] = "";
	struct addrinfo *info;

	gethostname(host, sizeof(host));
	add_once(found, host);
	if (getaddrinfo(host, NULL, &(struct addrinfo){ .ai_flags = AI_CANONNAME }, &info) == 0) {
		add_once(found, info->ai_canonname ?: host);
		freeaddrinfo(info);
	}
	getifaddrs(&all);
	for (const struct ifaddrs *a = all; a; a = a->ifa_next)
		add_address(found, a->ifa_addr);
	freeifaddrs(all);
	return found;
}

/* corosync.conf may have names. */
static json_t *resolve(const json_t *hosts)
{
	json_t *addresses = json_array();
	struct addrinfo *all;

	for (size_t i = 0; i < json_array_size(hosts); i++) {
		if (getaddrinfo(json_string_value(json_array_get(hosts, i)), NULL,
				&(struct addrinfo){ 0 }, &all) != 0)
			continue;
		for (const struct addrinfo *a = all; a; a = a->ai_next)
			add_address(addresses, a->ai_addr);
		freeaddrinfo(all);
	}
	return addresses;
}

int main(int argc, char **argv)
{
	json_auto_t *request =
		argc == 1 && !isatty(STDIN_FILENO) ? json_loadf(stdin, 0, NULL) : NULL;
	json_t *nodes = json_object_get(request, "nodes"), *node;
	json_auto_t *answer = NULL;
	struct err err = { 0 };
	size_t i;

	(void)argv;
	if (!request) {
		fputs("only domus-agentd calls domus-certify; see domus-web(7)\n", stderr);
		return 2;
	}
	/* The name server may be a guest that is down. */
	setenv("RES_OPTIONS", "timeout:1 attempts:1", 1);
	if (nodes)
		json_object_set_new(request, "found", find_names());
	json_array_foreach(nodes, i, node)
		json_object_set_new(node, "addresses", resolve(json_object_get(node, "addresses")));
	answer = certify_step(request, &err) ?: json_pack("{s:s}", "error", err.text);
	json_object_set(answer, "nodes", nodes);
	return json_dumpf(answer, stdout, JSON_COMPACT) < 0;
}
