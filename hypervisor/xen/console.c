/* SPDX-License-Identifier: Apache-2.0
 * Serves a domain's console, a pty of xenconsoled, at a UNIX socket: one client at a time, as QEMU does. */
#include "xen_priv.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <termios.h>
#include <unistd.h>

enum { CLIENT, PTY, SIDES };

/* A descriptor, and what was read from it and not yet written to the other side. */
struct side {
	int fd; /* -1: closed */
	struct loop_fd *watch;
	char data[4096];
	size_t len;
};

struct console {
	struct loop *loop;
	struct sockaddr_un address;
	char pty[64], screen[108];
	struct side listener, sides[SIDES];
};

static void side_close(struct side *s)
{
	loop_fd_remove(TAKE_PTR(s->watch));
	if (s->fd >= 0)
		close(s->fd);
	s->fd = -1;
	s->len = 0;
}

static void set_events(struct console *c)
{
	for (int i = 0; i < SIDES; i++)
		if (c->sides[i].watch)
			loop_fd_events(c->sides[i].watch, (c->sides[i].len ? 0 : POLLIN) |
								  (c->sides[!i].len ? POLLOUT : 0));
	loop_fd_events(c->listener.watch, c->sides[CLIENT].fd < 0 ? POLLIN : 0);
}

static void pass_on(struct side *from, const struct side *to)
{
	ssize_t n = from->len && to->fd >= 0 ? write(to->fd, from->data, from->len) : 0;

	if (n <= 0)
		return;
	from->len -= (size_t)n;
	memmove(from->data, from->data + n, from->len);
}

/* A client stays while its guest reboots, and gets the next pty. */
static void side_ready(void *ctx, int fd, uint32_t revents)
{
	struct console *c = ctx;
	int i = fd == c->sides[PTY].fd ? PTY : CLIENT;
	struct side *s = &c->sides[i];
	bool ended = s->len && revents & (POLLHUP | POLLERR);

	if (!s->len) {
		ssize_t n = read(fd, s->data, sizeof(s->data));

		ended = n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR);
		s->len = n > 0 ? (size_t)n : 0;
	}
	pass_on(s, &c->sides[!i]);
	pass_on(&c->sides[!i], s);
	if (ended) {
		side_close(s);
		side_close(&c->sides[PTY]);
	}
	set_events(c);
}

static void side_open(struct console *c, int i, int fd)
{
	c->sides[i].fd = fd;
	if (fd >= 0)
		c->sides[i].watch = loop_fd_add(c->loop, fd, POLLIN, side_ready, c);
}

static void open_pty(struct console *c)
{
	struct termios raw;

	if (c->sides[CLIENT].fd < 0 || c->sides[PTY].fd >= 0)
		return;
	side_open(c, PTY, open(c->pty, O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC));
	if (tcgetattr(c->sides[PTY].fd, &raw) == 0) {
		cfmakeraw(&raw);
		tcsetattr(c->sides[PTY].fd, TCSANOW, &raw);
	}
	set_events(c);
}

static void client_comes(void *ctx, int fd, uint32_t revents)
{
	struct console *c = ctx;

	(void)revents;
	side_open(c, CLIENT, accept4(fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC));
	open_pty(c);
}

/* NULL after a failure, which costs the guest nothing but its console. */
static struct console *console_new(const struct domain *d)
{
	struct console *c = mem_new(struct console);
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	char uuid[ID_TEXT_SIZE], *path = c->address.sun_path;

	*c = (struct console){ .loop = d->x->loop,
			       .address.sun_family = AF_UNIX,
			       .listener.fd = fd,
			       .sides = { { .fd = -1 }, { .fd = -1 } } };
	snprintf(path, sizeof(c->address.sun_path), "%s/%s.serial", d->x->consoles_dir,
		 id_text(&d->info.uuid, uuid));
	unlink(path);
	if (bind(fd, (struct sockaddr *)&c->address, sizeof(c->address)) < 0 ||
	    chown(path, (uid_t)-1, d->x->console_gid) < 0 || chmod(path, 0660) < 0 ||
	    listen(fd, 1) < 0) {
		console_free(c);
		return NULL;
	}
	c->listener.watch = loop_fd_add(c->loop, fd, POLLIN, client_comes, c);
	return c;
}

/* The device model serves this socket itself. */
static void find_screen(struct domain *d)
{
	char uuid[ID_TEXT_SIZE], *path = d->console->screen;

	snprintf(path, sizeof(d->console->screen), "%s/%s." XEN_SCREEN, d->x->consoles_dir,
		 id_text(&d->info.uuid, uuid));
	if (chown(path, (uid_t)-1, d->x->console_gid) == 0 && chmod(path, 0660) == 0)
		STRCPY(d->info.vnc, path);
}

void console_follow(struct domain *d, const char *pty)
{
	if (!d->console && *pty)
		d->console = console_new(d);
	if (!d->console)
		return;
	STRCPY(d->info.serial, d->console->address.sun_path);
	find_screen(d);
	if (strcmp(d->console->pty, pty) != 0)
		side_close(&d->console->sides[PTY]);
	STRCPY(d->console->pty, pty);
	open_pty(d->console);
}

void console_free(struct console *c)
{
	if (!c)
		return;
	unlink(c->address.sun_path);
	side_close(&c->listener);
	for (int i = 0; i < SIDES; i++)
		side_close(&c->sides[i]);
	free(c);
}
