/* SPDX-License-Identifier: Apache-2.0
 * One dialogue with qemu-guest-agent, without I/O: it asks for addresses, host name, operating
 * system and file systems, one question at a time. The guest may answer anything. */
#ifndef DOMUS_QEMU_QGA_H
#define DOMUS_QEMU_QGA_H

#include "base/buf.h"
#include "hypervisor/guest_info.h"

/* What a dialogue may cost the agent's loop. 300 interfaces of containers take 128 KiB. */
#define QGA_BYTES_MAX ((size_t)192 * 1024)
#define QGA_LINES_MAX 16

struct qga {
	struct guest_info info; /* what has been answered so far */
	bool heard;             /* any byte has come */
	bool in_sync;           /* an agent has answered the greeting */
	/* Private: */
	uint32_t id;
	size_t answered, bytes, lines;
	struct buf line;
};

/*
 * Appends the greeting to @out. @id tells its answer from late ones to earlier dialogues. @resets
 * ends a half question, of which the agent complains in its log.
 */
void qga_begin(struct qga *q, uint32_t id, bool resets, struct buf *out);
/* Takes the guest's bytes, and appends the next question to @out. False: the dialogue is over. */
bool qga_feed(struct qga *q, const char *data, size_t len, struct buf *out);
void qga_clear(struct qga *q);

#endif
