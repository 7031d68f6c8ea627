/* SPDX-License-Identifier: Apache-2.0
 * The backends `nbd` and `iscsi`: disks that a server of the network has, opened by QEMU itself; no device of this host.
 *
 * A volume is mapped by saying its address: nothing is kept here, so nothing can be taken away either. The server makes, enlarges and
 * deletes its disks; here they are looked at, and copied out. What the server says is not trusted: only proper names are volumes. */
#include "backend.h"
#include "progress.h"
#include "secrets.h"
#include "tool_file.h"

#include "base/mem.h"
#include "base/net_disk.h"
#include "storage/writes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define ANY_TIME (7 * 86400 * US_PER_S)
#define LIST_US  (60 * US_PER_S)
#define CLEAN_US (30 * US_PER_S)
#define LUNS_US	 (20 * US_PER_S)

static const char script[] =
#include <storage/net.inc>
	;

static const struct kind {
	const char *list, *wanted;
} kinds[] = {
	[NET_NBD] = { "list_nbd", "HOST[:PORT] of an NBD server" },
	[NET_ISCSI] = { "list_iscsi", "PORTAL[:PORT]/TARGET, as in 10.0.0.1/iqn.2026-01.org.example:disks" },
};

struct net {
	struct env env;
	const struct children *children;
	const char *secrets; /* see secrets.h */
	const char *luns;    /* the program domus-luns; NULL: there is none */
	char pool[STORAGE_NAME_MAX];
	struct net_disk server;
	VEC(struct net_job *) jobs;
};

struct net_job {
	struct net *net;
	struct storage_work work;
	struct child *child; /* NULL: the answer is known already */
	struct env_timer *soon;
	struct net_disk disk;        /* of a list: the server's */
	char uri[NET_DISK_URI_MAX];  /* as people are told */
	struct storage_salt salt;
	bool cleaning;       /* what a killed export has left; then @result is told */
	bool as_one;	     /* its disks are one mark: the pool's */
	struct err result;
	unsigned per_cent;
	union storage_told fn;
	storage_progress_fn *progress;
	void *arg;
};

static int net_open(enum net_kind kind, const struct pool_conf *conf, const struct storage_site *site, void **ret_ctx, struct err *ret_err)
{
	struct net_disk server;
	struct net *n;

	if (!net_server_in(kind, conf->path, &server))
		return err_set(ret_err, -EINVAL, "pool %s: %s is expected, without a name and password", conf->name, kinds[kind].wanted);
	n = mem_new(struct net);
	n->env = site->env;
	n->children = site->children;
	n->secrets = site->secrets;
	n->server = server;
	STRCPY(n->pool, conf->name);
	*ret_ctx = n;
	return 0;
}

static int nbd_open(void *shared, const struct pool_conf *conf, const struct storage_site *site, void **ret_ctx, struct err *ret_err)
{
	(void)shared;
	return net_open(NET_NBD, conf, site, ret_ctx, ret_err);
}

static int iscsi_open(void *shared, const struct pool_conf *conf, const struct storage_site *site, void **ret_ctx, struct err *ret_err)
{
	int r = net_open(NET_ISCSI, conf, site, ret_ctx, ret_err);

	if (r == 0)
		((struct net *)*ret_ctx)->luns = shared;
	return r;
}

static struct net_job *job_new(struct net *n, enum storage_op op, const struct net_disk *disk, void *arg)
{
	struct net_job *j = mem_new(struct net_job);

	j->net = n;
	j->work.op = op;
	j->disk = *disk;
	net_disk_uri(disk, j->uri);
	j->uri[strcspn(j->uri, "?")] = '\0';
	j->arg = arg;
	j->salt = storage_salt(&n->env);
	vec_push(&n->jobs, j);
	return j;
}

static void job_free(struct net_job *j)
{
	vec_drop(&j->net->jobs, j);
	env_cancel(&j->net->env, &j->soon);
	mem_freep(&j);
}

static void net_close(void *ctx)
{
	struct net *n = ctx;

	while (n->jobs.n) {
		struct net_job *j = n->jobs.v[n->jobs.n - 1];

		if (j->child)
			n->children->ops->cancel(n->children->ctx, j->child);
		job_free(j);
	}
	vec_free(&n->jobs);
	mem_freep(&n);
}

/* The disk that is called so, with what its server wants of us; -ENOENT when it can have none. */
static int disk_of(const struct net *n, const char *volume, struct net_disk *ret, struct err *ret_err)
{
	*ret = n->server;
	if (!net_disk_choose(ret, volume))
		return err_set(ret_err, -ENOENT, "volume %s/%s: the LUNs of an iSCSI target are called lun0, lun1 and so on", n->pool, volume);
	return secrets_find(n->secrets, n->pool, ret, ret_err);
}

static void tell_done(struct net_job *j, const struct err *err)
{
	struct net_job end = *j;
	struct err why = *err;

	job_free(j);
	end.fn.done(end.arg, &why);
}

/* ---- map and unmap: nothing is done ---- */

static void mapped(void *arg)
{
	struct net_job *j = arg, end = *j;
	char path[NET_DISK_URI_MAX];
	struct err none = { 0 };

	net_disk_uri(&j->disk, path);
	job_free(j);
	end.fn.mapped(end.arg, &none, path);
}

static int net_map(void *ctx, const struct ticket *ticket, storage_mapped_fn *done, void *arg, struct err *ret_err)
{
	struct net *n = ctx;
	struct net_disk disk;
	struct net_job *j;
	int r = disk_of(n, ticket->volume, &disk, ret_err);

	if (r < 0)
		return r;
	j = job_new(n, STORAGE_MAP, &disk, arg);
	j->fn.mapped = done;
	env_defer(&n->env, &j->soon, mapped, j);
	return 0;
}

static void answered(void *arg)
{
	struct net_job *j = arg;

	tell_done(j, &j->result);
}

/* Who has it open keeps it: rule G2. */
static int net_unmap(void *ctx, const struct ticket *ticket, storage_done_fn *done, void *arg, struct err *ret_err)
{
	struct net *n = ctx;
	struct net_job *j = job_new(n, STORAGE_UNMAP, &n->server, arg);

	(void)ticket;
	(void)ret_err;
	j->fn.done = done;
	env_defer(&n->env, &j->soon, answered, j);
	return 0;
}

/* ---- what takes a tool ---- */

/* The tools' last line says what was wrong. */
static const char *last_line(char *text)
{
	size_t len = strlen(text);
	char *line;

	while (len && (unsigned char)text[len - 1] <= ' ')
		text[--len] = '\0';
	line = strrchr(text, '\n');
	return line ? line + 1 : *text ? text : "a tool failed without a word";
}

static void judge(const struct net_job *j, const struct child_end *end, struct err *ret)
{
	_cleanup_(mem_freep) char *said = mem_strdup(tool_file_cause(end->err));
	const char *what = j->work.op == STORAGE_LIST ? "list" : "export";

	*ret = (struct err){ 0 };
	if (end->timed_out)
		err_set(ret, -ETIMEDOUT, "%s %s: no answer in time", what, j->uri);
	else if (end->status == 40)
		err_set(ret, -EEXIST, "export to %s: there is a file of that name already: choose another name", j->work.file);
	else if (end->status != 0)
		err_set(ret, strstr(said, "No space left") ? -ENOSPC : -EIO, "%s %s: %.400s", what, j->uri, last_line(said));
}

typedef VEC(struct volume_info) net_infos;

/* "SIZE NAME" */
static bool info_in(const char *line, size_t len, struct volume_info *ret)
{
	char *name;

	*ret = (struct volume_info){ .size = strtoull(line, &name, 10) };
	if (name == line || *name != ' ' || (size_t)(name + 1 - line) >= len || len - (size_t)(name + 1 - line) >= sizeof(ret->name))
		return false;
	memcpy(ret->name, name + 1, len - (size_t)(name + 1 - line));
	return storage_name_ok(ret->name) && ret->size <= INT64_MAX;
}

/* @ret is the caller's to free. False when the list was cut off. */
static bool list_in(const char *text, net_infos *ret)
{
	struct volume_info info;

	while (*text && strcmp(text, "end\n") != 0) {
		size_t len = strcspn(text, "\n");

		if (info_in(text, len, &info))
			vec_push(ret, info);
		text += len + (text[len] != '\0');
	}
	if (ret->n)
		qsort(ret->v, ret->n, sizeof(*ret->v), volume_info_order);
	return *text;
}

static void tell_list(struct net_job *j, struct err *err, const char *out)
{
	struct net_job end = *j;
	net_infos infos = { 0 };

	if (!err->code && !list_in(out, &infos))
		err_set(err, -EOVERFLOW, "list %s: it has too many disks", j->uri);
	job_free(j);
	end.fn.list(end.arg, err, infos.v, err->code ? 0 : infos.n);
	vec_free(&infos);
}

typedef VEC(struct storage_mark) net_marks;

/* As many disks as there is room for; two pools that have one of them in common are found out by that. */
static void add_mark(net_marks *marks, bool as_one, const char *identity, size_t len)
{
	struct storage_mark *m = as_one && marks->n ? &marks->v[0] : vec_add(marks);
	size_t used = strlen(m->identity);

	if (used + len + 2 <= sizeof(m->identity))
		snprintf(m->identity + used, sizeof(m->identity) - used, "%s%.*s", used ? "," : "", (int)len, identity);
}

/* Where nothing tells the disks from others they have no marks: that keeps nobody from using them. */
static void luns_told(void *arg, const struct child_end *end)
{
	struct net_job *j = arg, gone = *j;
	const struct err none = { 0 };
	net_marks marks = { 0 };

	for (const char *p = end->status == 0 ? end->out : ""; *p; p += strcspn(p, "\n"), p += *p == '\n')
		if (strspn(p, "0123456789abcdef") == 16 && p[16] == '\n')
			add_mark(&marks, j->as_one, p, 16);
	job_free(j);
	gone.fn.marks(gone.arg, &none, marks.v, marks.n);
	vec_free(&marks);
}

static int iscsi_identify(void *ctx, const char *ours, const char *instead, storage_marks_fn *done, void *arg, struct err *ret_err)
{
	struct net *n = ctx;
	struct net_disk server = n->server;
	char uri[NET_DISK_URI_MAX];
	const struct child_spec spec = { .argv = (const char *[]){ n->luns, uri, NULL }, .deadline_us = LUNS_US };
	struct net_job *j;
	int r = n->luns ? secrets_find(n->secrets, n->pool, &server, ret_err) : err_set(ret_err, -ENOTSUP, "pool %s: there is no domus-luns", n->pool);

	(void)instead;
	if (r < 0)
		return r;
	net_disk_uri(&server, uri);
	j = job_new(n, STORAGE_IDENTIFY, &server, arg);
	j->fn.marks = done;
	j->as_one = ours != NULL;
	r = n->children->ops->spawn(n->children->ctx, &spec, luns_told, j, &j->child, ret_err);
	if (r < 0)
		job_free(j);
	return r;
}

static int run(struct net_job *j, const char *step, int64_t deadline_us, struct err *ret_err);

/* What was killed could not tidy up after itself. True when a child does it now. */
static bool clean_up(struct net_job *j, const struct err *why)
{
	j->result = *why;
	if (j->work.op != STORAGE_EXPORT)
		return false;
	j->cleaning = true;
	return run(j, "unexport", CLEAN_US, NULL) == 0;
}

static void child_ended(void *arg, const struct child_end *end)
{
	struct net_job *j = arg;
	struct err err;

	j->child = NULL;
	if (j->cleaning) {
		tell_done(j, &j->result);
		return;
	}
	judge(j, end, &err);
	if (j->work.op == STORAGE_LIST)
		tell_list(j, &err, end->out);
	else if (end->status >= 0 || !clean_up(j, &err))
		tell_done(j, &err);
}

static void child_said(void *arg, const char *text, size_t len)
{
	struct net_job *j = arg;
	int now = progress_in(text, len);

	if (!j->progress || now <= (int)j->per_cent)
		return;
	j->per_cent = (unsigned)now;
	j->progress(j->arg, &(struct storage_progress){ .per_cent = j->per_cent });
}

static int run(struct net_job *j, const char *step, int64_t deadline_us, struct err *ret_err)
{
	const struct net *n = j->net;
	bool list = j->work.op == STORAGE_LIST;
	char port[12];
	struct tool_file disk;
	const char *argv[] = { "/bin/sh", "-c", script, step, list ? n->server.host : disk.name, list ? port : j->work.file,
			       list ? disk.name : j->work.format, disk.object, j->salt.text, NULL };
	const struct child_spec spec = { .argv = argv, .said = child_said, .writes = storage_op_writes(j->work.op), .deadline_us = deadline_us };

	tool_file_of_disk(&j->disk, &disk);
	snprintf(port, sizeof(port), "%u", n->server.port);
	return n->children->ops->spawn(n->children->ctx, &spec, child_ended, j, &j->child, ret_err);
}

/* Starts a new job, or takes it back. */
static int start(struct net_job *j, const char *step, int64_t deadline_us, struct err *ret_err)
{
	int r = run(j, step, deadline_us, ret_err);

	if (r < 0)
		job_free(j);
	return r;
}

/* The server's own address is that of a disk without the disk. */
static int net_list(void *ctx, storage_list_fn *done, void *arg, struct err *ret_err)
{
	struct net *n = ctx;
	struct net_disk server = n->server;
	struct net_job *j;
	int r = secrets_find(n->secrets, n->pool, &server, ret_err);

	if (r < 0)
		return r;
	j = job_new(n, STORAGE_LIST, &server, arg);
	*strrchr(j->uri, '/') = '\0';
	j->fn.list = done;
	return start(j, kinds[n->server.kind].list, LIST_US, ret_err);
}

static int net_work(void *ctx, const struct storage_work *w, storage_progress_fn *progress, storage_done_fn *done, void *arg, struct err *ret_err)
{
	struct net *n = ctx;
	struct net_disk disk;
	struct net_job *j;
	int r;

	if (w->op != STORAGE_EXPORT)
		return err_set(ret_err, -EOPNOTSUPP, "volume %s/%s: it is its server that makes, changes and deletes it", n->pool, w->volume);
	r = disk_of(n, w->volume, &disk, ret_err);
	if (r < 0)
		return r;
	j = job_new(n, w->op, &disk, arg);
	j->work = *w;
	j->fn.done = done;
	j->progress = progress;
	return start(j, "export", ANY_TIME, ret_err);
}

static void net_cancel(void *ctx, const void *arg)
{
	struct net *n = ctx;
	struct net_job *const *at, *j = NULL;
	struct err why;

	vec_each(at, &n->jobs)
		if ((*at)->arg == arg && (*at)->work.op == STORAGE_EXPORT)
			j = *at;
	if (!j || j->cleaning || !j->child)
		return;
	n->children->ops->cancel(n->children->ctx, TAKE_PTR(j->child));
	err_set(&why, -ECANCELED, "export %s: cancelled", j->uri);
	if (!clean_up(j, &why))
		env_defer(&n->env, &j->soon, answered, j);
}

/* Nobody but the server knows. */
static int net_space(void *ctx, storage_space_fn *done, void *arg, struct err *ret_err)
{
	const struct net *n = ctx;

	(void)done;
	(void)arg;
	return err_set(ret_err, -EOPNOTSUPP, "pool %s: its server does not say how much space it has", n->pool);
}

#define NET_BACKEND(kind, ...) \
	{ \
		.name = #kind, .open = kind##_open, .close = net_close, .work = net_work, .cancel = net_cancel, .list = net_list, \
		.space = net_space, .map = net_map, .unmap = net_unmap, __VA_ARGS__ \
	}

const struct storage_backend storage_nbd = NET_BACKEND(nbd);
const struct storage_backend storage_iscsi = NET_BACKEND(iscsi, .identify = iscsi_identify);
