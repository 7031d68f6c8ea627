/* SPDX-License-Identifier: Apache-2.0
 * Runs the host's update program. The ledger only chooses among fixed words for its arguments. */
#include "updater.h"

#include "findings.h"
#include "policy/update.h"

#include <stdlib.h>
#include <sys/stat.h>

#define IDLE_US   (500 * US_PER_MS)
#define BUSY_US   (100 * US_PER_MS)
#define SIGNALLED 128 /* a shell adds a signal's number to this */

static const char *const verbs[HOST_STEP_MAX] = {
	[HOST_LOOKING] = "look",
	[HOST_INSTALLING] = "install",
	[HOST_REBOOTING] = "reboot",
};

struct updater {
	struct updater_conf conf;
	struct env env;
	struct children children;
	struct engine *engine;
	struct env_timer *timer;
	struct child *child;
	enum host_step step;   /* of the present job */
	struct command report; /* its epoch names that job; 0: there is none */
	enum { REPORT_NONE, REPORT_OWED, REPORT_PROPOSED } reporting;
};

static void fail(struct updater *up, const char *why)
{
	STRCPY(up->report.text,
	       SAY("'", verbs[up->step], "' failed (see ", up->conf.folder, "/log there): ", why));
	up->reporting = REPORT_OWED;
}

/* The line goes into the ledger, which takes no broken UTF-8. */
static struct line last_words(const struct child_end *end)
{
	struct line said = { "" };

	for (size_t i = 0; i < end->err_len && i + 1 < sizeof(said.text) && end->err[i] != '\n';
	     i++)
		said.text[i] = end->err[i] >= ' ' && end->err[i] <= '~' ? end->err[i] : '?';
	if (!said.text[0])
		STRCPY(said.text,
		       SAY("exit status ", NUM(end->signo ? SIGNALLED + end->signo : end->status)));
	return said;
}

static void take_output(struct updater *up, const struct child_end *end)
{
	struct findings f = findings_read(end->out);
	bool looks = up->step == HOST_LOOKING;

	if (looks && (end->out_len >= FINDINGS_BYTES_MAX || strlen(end->out) != end->out_len)) {
		fail(up, "its output is too long, or no text");
	} else if (looks && f.bad_line) {
		fail(up, SAY("line ", NUM(f.bad_line),
			     " of its output is not as domus-update(7) says"));
	} else {
		up->report.ok = true;
		up->report.size = f.needs;
		STRCPY(up->report.text, f.packages.text);
		up->reporting = REPORT_OWED;
	}
}

/* Only the next life proves a reboot. A shutdown may kill the program that has asked for it. */
static void ended(void *ctx, const struct child_end *end)
{
	struct updater *up = ctx;

	up->child = NULL;
	if (up->step == HOST_REBOOTING && (end->status <= 0 || end->status > SIGNALLED))
		return;
	if (end->status)
		fail(up, last_words(end).text);
	else
		take_output(up, end);
}

/* A site's program that cannot be run is a failure, and no reason to run apt. */
static const char *program(const struct updater_conf *conf)
{
	struct stat st;

	return lstat(conf->site, &st) < 0 && errno == ENOENT ? conf->usual : conf->site;
}

static void begin_job(struct updater *up, const struct model *m, const struct update_host *h)
{
	const char *scope = m->update.wish.only_domus ? "domus" : "all";
	const char *guests = update_empties(m, h) ? "empty" : "keep";
	const struct number job = number_text(h->index);
	const char *const argv[] = { up->conf.runner,
				     up->conf.folder,
				     job.text,
				     program(&up->conf),
				     verbs[h->step],
				     h->step == HOST_REBOOTING ? NULL : scope,
				     h->step == HOST_INSTALLING ? guests : NULL,
				     NULL };
	const struct child_spec spec = { .argv = argv, .out_max = FINDINGS_BYTES_MAX };
	struct err err;

	up->step = h->step;
	up->report =
		(struct command){ .kind = CMD_REPORT_UPDATE, .node = h->node, .epoch = h->index };
	if (up->children.ops->spawn(up->children.ctx, &spec, ended, up, &up->child, &err) < 0)
		fail(up, err.text);
}

static void forget_job(struct updater *up)
{
	if (up->child)
		up->children.ops->cancel(up->children.ctx, TAKE_PTR(up->child));
	engine_abandon(up->engine, up);
	up->reporting = REPORT_NONE;
	up->report.epoch = 0;
}

/* A report that has counted ends the job. Any other one is sent again. */
static void reported(void *ctx, const struct err *err, uint64_t index)
{
	(void)err, (void)index;
	((struct updater *)ctx)->reporting = REPORT_OWED;
}

/* An order to install or reboot is for one life: the next life must not reboot again. */
static const struct update_host *own_job(const struct updater *up, const struct model *m,
					 uint32_t node)
{
	const struct update_host *h = update_host(&m->update, node);
	const struct node *n = model_node(m, node);

	if (m->update.state != UPDATE_RUNNING || !h || !n || !verbs[h->step] ||
	    !id_equal(&n->incarnation, &up->conf.incarnation))
		return NULL;
	return h->step == HOST_LOOKING || n->born < h->index ? h : NULL;
}

static void look(void *ctx)
{
	struct updater *up = ctx;
	const struct model *m = engine_model(up->engine);
	const struct update_host *h;
	struct engine_status s;
	struct command_id id;
	struct err err;

	env_timer(&up->env, &up->timer, m->update.state == UPDATE_RUNNING ? BUSY_US : IDLE_US, look,
		  up);
	engine_status(up->engine, &s);
	if (!s.current)
		return;
	h = own_job(up, m, s.node);
	if (up->report.epoch && (!h || h->index != up->report.epoch))
		forget_job(up);
	if (h && !up->report.epoch)
		begin_job(up, m, h);
	if (up->reporting == REPORT_OWED &&
	    engine_submit(up->engine, &up->report, reported, up, &id, &err) == 0)
		up->reporting = REPORT_PROPOSED;
}

struct updater *updater_new(const struct updater_conf *conf, const struct env *env,
			    const struct children *children, struct engine *engine)
{
	struct updater *up = mem_new(struct updater);

	*up = (struct updater){
		.conf = *conf, .env = *env, .children = *children, .engine = engine
	};
	env_timer(env, &up->timer, IDLE_US, look, up);
	return up;
}

void updater_free(struct updater *up)
{
	if (!up)
		return;
	env_cancel(&up->env, &up->timer);
	forget_job(up);
	free(up);
}
