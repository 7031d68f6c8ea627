/* SPDX-License-Identifier: Apache-2.0
 * What the kernel says of DRBD's devices. */
#include "storage/drbd.h"

#include <stdio.h>
#include <string.h>

void drbd_read(struct buf *out)
{
	FILE *file = fopen("/proc/drbd", "re");
	char piece[4096];
	size_t len;

	if (!file)
		return;
	while ((len = fread(piece, 1, sizeof(piece), file)))
		buf_add(out, piece, len);
	fclose(file);
}

static enum drbd_disk disk_in(const char *word)
{
	static const struct {
		const char *word;
		enum drbd_disk disk;
	} disks[] = {
		{ "Diskless", DRBD_FAILED },     { "Failed", DRBD_FAILED },
		{ "Inconsistent", DRBD_BEHIND }, { "Outdated", DRBD_BEHIND },
		{ "Consistent", DRBD_WHOLE },    { "UpToDate", DRBD_CURRENT },
	};

	for (size_t i = 0; i < ARRAY_SIZE(disks); i++)
		if (!strcmp(word, disks[i].word))
			return disks[i].disk;
	return DRBD_UNKNOWN;
}

/* "17000: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----"; a blank may stand for the C. */
struct drbd_state drbd_state_in(const char *text, uint32_t port)
{
	char head[24], link[24], role[24], peer_role[24], own[24], peer[24], flag;
	int len = snprintf(head, sizeof(head), "\n%u: cs:", port);
	const char *line = strstr(text, head);
	struct drbd_state s = { 0 };

	if (!line || sscanf(line + len, "%23s ro:%23[^/]/%23s ds:%23[^/]/%23s%*3c%c", link, role,
			    peer_role, own, peer, &flag) != 6)
		return s;
	s.seeks = strcmp(link, "StandAlone") != 0;
	s.connected = strcmp(peer_role, "Unknown") != 0;
	s.primary = !strcmp(role, "Primary");
	s.held = flag == 's';
	s.own = disk_in(own);
	s.peer = disk_in(peer);
	s.equal = !strcmp(link, "Connected") && s.own == DRBD_CURRENT && s.peer == DRBD_CURRENT;
	return s;
}
