/* SPDX-License-Identifier: Apache-2.0
 * The NBD server through which QEMU writes a backup. It is no general server: see answer_read. */
#ifndef DOMUS_STORAGE_BACKUP_WRITER_NBD_SINK_H
#define DOMUS_STORAGE_BACKUP_WRITER_NBD_SINK_H

#include "disk_writer.h"

/*
 * Serves a disk of @size bytes on the socket @fd, and blocks until the client or a shutdown ends the
 * connection. The writer's failures go to the client.
 *
 * Returns 0, or -EPROTO for a malformed request. The end may come within a request, since the guest's
 * writes cause copies until then. So only the client knows whether it has sent all that it had to.
 */
int nbd_sink_serve(int fd, struct disk_writer *w, uint64_t size);

#endif
