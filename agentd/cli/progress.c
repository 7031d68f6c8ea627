/* SPDX-License-Identifier: Apache-2.0
 * A progress bar, with rate and time left. */
#include "progress.h"

#include "cli.h"
#include "text.h"

#include "base/mem.h"
#include "base/mono.h"

#include <string.h>

#define WIDTH 10

static void note(struct progress *p, const char *name, struct progress_sample now)
{
	if (strcmp(p->name, name) != 0 || now.per_cent < p->last.per_cent) {
		*p = (struct progress){ .first = now, .last = now };
		STRCPY(p->name, name);
	}
	if (now.per_cent > p->last.per_cent)
		p->last = now;
}

void progress_out(struct progress *p, const json_t *volume, int64_t now_us, struct buf *out)
{
	int64_t per_cent = cli_int(volume, "per_cent"), steps, us, left_us;
	double bytes = (double)(cli_int(volume, "size") ?: cli_int(volume, "work_bytes"));

	if (!json_is_object(volume) || per_cent < 0 || per_cent > 100)
		return;
	note(p, cli_str(volume, "name"), (struct progress_sample){ per_cent, now_us });
	if (!per_cent)
		return;
	buf_str(out, " [");
	for (int64_t i = 0; i < WIDTH; i++)
		buf_char(out, i < per_cent * WIDTH / 100 ? '#' : '.');
	buf_char(out, ']');
	steps = p->last.per_cent - p->first.per_cent;
	us = p->last.us - p->first.us;
	if (!steps || us <= 0)
		return;
	left_us = us / steps * (100 - per_cent);
	if (bytes > 0)
		buf_printf(out, " %.0f MiB/s,",
			   bytes / (1 << 20) * (double)steps / 100 * US_PER_S / (double)us);
	buf_char(out, ' ');
	text_duration(out, (left_us / US_PER_S + 1) * US_PER_S);
	buf_str(out, " left");
}
