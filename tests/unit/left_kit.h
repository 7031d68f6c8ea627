/* SPDX-License-Identifier: Apache-2.0
 * A TCP server on this machine that accepts and does not read, and processes that write to it and end: what they wrote
 * stays in the kernel. */
#ifndef DOMUS_TESTS_LEFT_KIT_H
#define DOMUS_TESTS_LEFT_KIT_H

#include "kit/kit.h"

#include "net/tcp_left.h"

#include <arpa/inet.h>
#include <linux/capability.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

struct deaf_server {
	int listens;
	struct tcp_peer peer;
};

static inline struct deaf_server deaf_server_new(int family)
{
	struct sockaddr_in ipv4 = { .sin_family = AF_INET,
				    .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	struct sockaddr_in6 ipv6 = { .sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT };
	struct deaf_server s = { .listens = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0) };
	bool old = family == AF_INET;
	socklen_t len = old ? sizeof(ipv4) : sizeof(ipv6);
	struct sockaddr *address = old ? (void *)&ipv4 : (void *)&ipv6;
	int few = 4096;
	char text[TCP_PEER_TEXT];

	assert_int_equal(setsockopt(s.listens, SOL_SOCKET, SO_RCVBUF, &few, sizeof(few)), 0);
	assert_int_equal(bind(s.listens, address, len), 0);
	assert_int_equal(listen(s.listens, 8), 0);
	assert_int_equal(getsockname(s.listens, address, &len), 0);
	snprintf(text, sizeof(text), "%s:%u", old ? "127.0.0.1" : "[::1]",
		 ntohs(old ? ipv4.sin_port : ipv6.sin6_port));
	assert_true(tcp_peer_in(text, &s.peer));
	return s;
}

/* Connects and writes more than the server takes. */
static inline int write_to(const struct deaf_server *s)
{
	struct sockaddr_in ipv4 = { .sin_family = AF_INET,
				    .sin_port = htons(s->peer.port),
				    .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	struct sockaddr_in6 ipv6 = { .sin6_family = AF_INET6,
				     .sin6_port = htons(s->peer.port),
				     .sin6_addr = s->peer.address };
	bool old = IN6_IS_ADDR_V4MAPPED(&s->peer.address);
	int fd = socket(old ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
	char much[4096] = { 0 };

	if (connect(fd, old ? (void *)&ipv4 : (void *)&ipv6, old ? sizeof(ipv4) : sizeof(ipv6)) < 0)
		return -1;
	while (send(fd, much, sizeof(much), MSG_DONTWAIT) > 0)
		;
	return fd;
}

/* Returns when a process has written, and has ended. */
static inline void write_and_end(const struct deaf_server *s)
{
	pid_t pid = fork();
	int status;

	if (pid == 0)
		_exit(write_to(s) < 0);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_int_equal(status, 0);
}

/* Takes all that comes, until the other end has nothing more to say; how much that was. */
static inline size_t take_all(const struct deaf_server *s)
{
	int fd = accept4(s->listens, NULL, NULL, SOCK_CLOEXEC);
	char much[65536];
	size_t all = 0;
	ssize_t n;

	while ((n = recv(fd, much, sizeof(much), 0)) > 0)
		all += (size_t)n;
	close(fd);
	return all;
}

/* With or without the right to end other processes' connections: a kernel that cannot end any refuses as well. */
static inline void let_destroy(bool may)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct data[2];

	assert_int_equal(syscall(SYS_capget, &header, data), 0);
	if (may)
		data[0].effective |= 1u << CAP_NET_ADMIN;
	else
		data[0].effective &= ~(1u << CAP_NET_ADMIN);
	assert_int_equal(syscall(SYS_capset, &header, data), 0);
}

#endif
