/* SPDX-License-Identifier: Apache-2.0
 * The guest's agent freezes and thaws its file systems. The guest may answer anything, or nothing.
 * A file in the run folder says that a thaw is owed. */
#include "worker.h"

#include "qemu/machine/qemu_argv.h"

#include <sys/stat.h>

#define GREET_MS    2000
#define FREEZE_MS   30000
#define HOLD_MS     10000 /* Windows thaws by itself after that time */
#define RETRY_MS    200
#define ANSWER_MAX  512 /* bytes of a line, which also bounds its depth */
#define SKIPPED_MAX 8   /* lines that answer earlier questions */

/* The number that the next line returns, or -1. */
static json_int_t read_number(struct keep *k, int fd, int64_t until)
{
	json_auto_t *answer = NULL;
	char line[ANSWER_MAX];
	json_int_t number;
	size_t n = 0;

	while (n < sizeof(line) && keep_wait(k, fd, until - keep_now_ms()) > 0 &&
	       read(fd, line + n, 1) == 1 && line[n] != '\n')
		n++;
	answer = json_loadb(line, n, 0, NULL);
	return json_unpack(answer, "{s:I}", "return", &number) == 0 ? number : -1;
}

/* The byte 0xff ends a half question. @then is sent at once, so that a late agent still gets it. */
static int greet(struct keep *k, int64_t ms, const char *then)
{
	int fd = keep_connect(FMT("%s" QEMU_PORT_SOCKET, jsonr_str(k->order, "stem")));
	long long until = keep_now_ms() + ms;

	if (fd < 0)
		return -1;
	dprintf(fd, "\xff{\"execute\":\"guest-sync\",\"arguments\":{\"id\":%lld}}\n%s", until,
		then);
	for (int i = 0; i < SKIPPED_MAX; i++)
		if (read_number(k, fd, until) == until)
			return fd;
	close(fd);
	return -1;
}

static struct words mark(const struct keep *k)
{
	return keep_words("%s" QEMU_HOME "/frozen", jsonr_str(k->order, "stem"));
}

bool guest_freeze(struct keep *k)
{
	int fd = HAS(k->order, "freeze") ? greet(k, GREET_MS, "") : -1;
	bool frozen = false;

	if (fd < 0)
		return false;
	if (mknod(mark(k).text, S_IFREG | 0600, 0) == 0 || errno == EEXIST) {
		dprintf(fd, "{\"execute\":\"guest-fsfreeze-freeze\"}\n");
		frozen = read_number(k, fd, keep_now_ms() + FREEZE_MS) >= 0;
	}
	close(fd);
	return frozen;
}

static bool is_paused(struct keep *k)
{
	json_auto_t *status =
		k->monitor >= 0 || monitor_open(k) ? monitor_ask(k, "query-status", "{}") : NULL;

	return !strcmp(jsonr_str(status, "status"), "paused");
}

/* A clone pauses the frozen guest, and that lasts for as long as domus-agentd is away. */
static int send_thaw(struct keep *k)
{
	for (;;) {
		int fd = greet(k, FREEZE_MS, "{\"execute\":\"guest-fsfreeze-thaw\"}\n");

		if (fd >= 0 || !HAS(k->order, "hold") || !is_paused(k))
			return fd;
		keep_wait(k, -1, RETRY_MS);
	}
}

bool guest_thaw(struct keep *k)
{
	bool cleans = k->cleans, thawed;
	int fd;

	if (access(mark(k).text, F_OK) < 0)
		return true;
	k->cleans = true;
	fd = send_thaw(k);
	thawed = fd >= 0 && read_number(k, fd, keep_now_ms() + FREEZE_MS) >= 0;
	unlink(mark(k).text);
	close(fd);
	k->cleans = cleans;
	return thawed;
}

bool keep_hold(struct keep *k)
{
	bool frozen = guest_freeze(k), thawed;

	if (frozen) {
		dprintf(STDOUT_FILENO, "frozen\n");
		keep_wait(k, -1, HOLD_MS);
	}
	thawed = guest_thaw(k);
	k->err = (struct err){ 0 }; /* a closed line is the usual end */
	return thawed || !frozen || keep_fail(k, THAW_UNCONFIRMED);
}
