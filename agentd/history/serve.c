/* SPDX-License-Identifier: Apache-2.0
 * One request: its transaction, and the way out of a damaged file. */
#include "serve.h"

#include "verbs.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/statvfs.h>
#include <unistd.h>

static verb_fn *const verbs[HISTORY_VERB_MAX] = {
	[HISTORY_STORE] = verb_store,
	[HISTORY_PULL] = verb_pull,
	[HISTORY_ANSWER] = verb_answer,
	[HISTORY_QUERY] = verb_query,
};

/* The ledger is on the same disk, and needs the last free space more. */
static int check_space(const char *path, const struct history_head *head, struct err *ret_err)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(path);
	struct statvfs fs;

	if (head->verb != HISTORY_STORE || statvfs(dirname(copy), &fs) < 0 ||
	    fs.f_bavail * fs.f_frsize >= head->reserve_bytes)
		return 0;
	return err_set(ret_err, -ENOSPC, "its file system has less than %" PRIu64 " MiB free",
		       head->reserve_bytes >> 20);
}

/*
 * 1 if frames are lost, 0, or a negative errno. A loss starts an exchange, so an exchange reports no
 * bad frame: it would start the next one for ever if no node has that frame.
 */
static int transact(const char *path, const struct history_head *head, struct wire body,
		    struct buf *out, struct err *ret_err)
{
	bool exchanges = head->verb == HISTORY_PULL || head->verb == HISTORY_ANSWER;
	struct database db;

	buf_clear(out);
	database_open(&db, path, &head->time);
	verbs[head->verb](&db, &body, out);
	if (body.failed)
		err_set(&db.err, -EBADMSG, "the request is malformed");
	if (database_close(&db) == 0)
		return db.created || (db.bad_frame && !exchanges);
	*ret_err = db.err;
	return db.err.code;
}

static void set_aside(const char *path, struct err *damage)
{
	_cleanup_(buf_free) struct buf aside = { 0 }, journal = { 0 };

	buf_printf(&aside, "%s.damaged", path);
	buf_printf(&journal, "%s-journal", path);
	unlink(journal.data);
	if (rename(path, aside.data) == 0)
		err_prefix(damage, "renamed to *.damaged, and begun anew");
}

int history_serve(const char *path, const void *request, size_t len, struct buf *out,
		  struct err *ret_err)
{
	struct wire w = wire_reader(request, len);
	struct history_head head;
	int r;

	if (history_head_in(&w, &head))
		r = check_space(path, &head, ret_err) ?: transact(path, &head, w, out, ret_err);
	else
		r = err_set(ret_err, -EBADMSG, "the request is malformed");
	if (r == -EUCLEAN) {
		set_aside(path, ret_err);
		r = transact(path, &head, w, out, ret_err);
	}
	if (ret_err->code)
		err_prefix(ret_err, path);
	return r < 0 ? 1 : r ? HISTORY_EXIT_LOST : 0;
}
