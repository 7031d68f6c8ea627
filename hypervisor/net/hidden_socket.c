/* SPDX-License-Identifier: Apache-2.0
 * A handle is an O_PATH descriptor of the socket's deleted file, which /proc still reaches. */
#include "hidden_socket.h"

#include "base/mem.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define BACKLOG 64

static struct sockaddr_un address_of(int handle)
{
	struct sockaddr_un at = { .sun_family = AF_UNIX };

	snprintf(at.sun_path, sizeof(at.sun_path), "/proc/self/fd/%d", handle);
	return at;
}

int hidden_socket_listen(const char *path, int *ret_handle)
{
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0), handle = -1;
	struct sockaddr_un at = { .sun_family = AF_UNIX };

	unlink(path);
	if (STRCPY(at.sun_path, path) == 0 && bind(fd, (struct sockaddr *)&at, sizeof(at)) == 0)
		handle = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (unlink(path) < 0 || handle < 0 || chmod(address_of(handle).sun_path, 0666) < 0 ||
	    listen(fd, BACKLOG) < 0) {
		close(handle);
		close(fd);
		return -1;
	}
	*ret_handle = handle;
	return fd;
}

int hidden_socket_connect(int handle)
{
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct sockaddr_un at = address_of(handle);

	if (connect(fd, (struct sockaddr *)&at, sizeof(at)) == 0 && fcntl(fd, F_SETFL, 0) == 0)
		return fd;
	close(fd);
	return -1;
}
