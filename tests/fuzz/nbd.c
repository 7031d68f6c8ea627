/* SPDX-License-Identifier: Apache-2.0
 * What a QEMU may send to the writer of a backup. */
#include "fuzz.h"

#include "backup_writer/nbd_sink.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#define BLOCKS   3
#define METADATA 5 /* clusters: the header, two tables and two of refcounts */

void fuzz_nbd(const char *text, size_t len)
{
	struct disk_writer_options o = {
		.file.fd = memfd_create("disk", 0),
		.file.size = (BLOCKS - 1) * (uint64_t)QCOW2_BLOCK + 512,
		.source = len % (DISK_EXTENTS + 1),
		.sums = block_sums_new(BLOCKS),
		.log = fopen("/dev/null", "w"),
	};
	struct disk_writer *w = disk_writer_new(&o);
	int pair[2];

	if (!o.log || socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair) < 0 ||
	    write(pair[0], text, len) < 0)
		abort();
	if (nbd_sink_serve(pair[1], w, o.file.size) == 0)
		disk_writer_finish(w);
	if (lseek(o.file.fd, 0, SEEK_END) > (BLOCKS + METADATA) * (off_t)QCOW2_BLOCK)
		abort();
	disk_writer_free(w);
	block_sums_free(o.sums);
	fclose(o.log);
	close(o.file.fd);
	close(pair[0]);
	close(pair[1]);
}
