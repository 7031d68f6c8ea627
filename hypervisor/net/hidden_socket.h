/* SPDX-License-Identifier: Apache-2.0
 * A listening UNIX socket without a name. Only who holds its handle can connect, as any user.
 * No call blocks. Each returns a new descriptor, or -1. */
#ifndef DOMUS_HYPERVISOR_NET_HIDDEN_SOCKET_H
#define DOMUS_HYPERVISOR_NET_HIDDEN_SOCKET_H

/* Returns the listener. @path exists for a moment, before it listens. */
int hidden_socket_listen(const char *path, int *ret_handle);
/* The connection is in blocking mode. */
int hidden_socket_connect(int handle);

#endif
