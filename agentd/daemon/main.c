/* SPDX-License-Identifier: Apache-2.0
 * domus-agentd: makes the real surroundings, puts an engine among them, and runs. */
#include "alert/messenger.h"
#include "auditor/auditor.h"
#include "base/child.h"
#include "base/lock.h"
#include "base/log.h"
#include "base/loop.h"
#include "base/mem.h"
#include "base/resident.h"
#include "cluster/corosync.h"
#include "cluster/corosync_end.h"
#include "ctl/ctl.h"
#include "ctl/sum.h"
#include "ring_config.h"
#include "engine/engine.h"
#include "exec/incarnation.h"
#include "bridge_watch.h"
#include "planned_leave.h"
#include "guard/link.h"
#include "host.h"
#include "inventory/inventory.h"
#include "qemu/machine/qemu_argv.h"
#include "qemu/qemu.h"
#include "hypervisor/firmware.h"
#include "hypervisor/slice.h"
#include "hypervisor/xen_names.h"
#include "observer/observer.h"
#include "options.h"
#include "pacemaker/exec.h"
#include "proto/methods.h"
#include "proto/ring_config.h"
#include "recorder/recorder.h"
#include "repository/service.h"
#include "proto/probe.h"
#include "runner/runner.h"
#include "storage/drbd.h"
#include "storage/lvm.h"
#include "store/store.h"
#include "update/updater.h"
#include "xen/xen.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#define LISTEN_US (5 * US_PER_S)

struct agent {
	struct options options;
	int lock_fd;
	struct loop *loop;
	struct env env;
	struct child_runner *children;
	struct store store;
	char dm_helper[PATH_MAX], luns_helper[PATH_MAX], drbd_helper[PATH_MAX], keep_helper[PATH_MAX];
	struct storage_backend lvm, drbd, reserved, iscsi;
	const struct storage_backend *backends[7]; /* ends with NULL */
	struct storage *storage;
	char xen_helper[PATH_MAX];
	struct xen_host xen; /* zero: the node runs QEMU */
	struct driver driver;
	struct fence_runner fence;
	struct corosync *corosync;
	struct corosync_end *corosync_end;
	struct side *side, *desk_side, *repository_side;
	struct side_share share; /* of @side */
	struct service *repositories;
	char history_helper[PATH_MAX], history_file[PATH_MAX];
	struct recorder *recorder;
	struct sniffer *sniffer;
	struct bridge_watch *bridges;
	struct inventory *inventory;
	char task_program[PATH_MAX], task_logs[PATH_MAX];
	struct runner *runner;
	char discover_helper[PATH_MAX], guests_dir[PATH_MAX];
	struct observer *observer;
	char audit_helper[PATH_MAX], audit_directory[PATH_MAX], uploads[PATH_MAX], spool_helper[PATH_MAX];
	struct auditor *auditor;
	char certify_helper[PATH_MAX], login_helper[PATH_MAX], certificate_file[PATH_MAX], browse_helper[PATH_MAX], probe_image[PATH_MAX];
	struct desk *desk;
	struct goodbye *goodbye;
	struct guard_link guard;
	struct engine *engine;
	struct ctl *ctl;
	struct messenger *messenger;
	struct updater *updater;
	struct id incarnation;
	struct env_timer *leaving, *listening;
	bool ends;
	int status;
};

static void log_text(void *ctx, int priority, const char *text)
{
	(void)ctx;
	log_line(priority, "%s", text);
}

static void failed(void *ctx, const struct err *err)
{
	struct agent *a = ctx;

	log_error("%s", err->text);
	a->status = EXIT_FAILURE;
	loop_quit(a->loop);
}

static void ready(void *ctx)
{
	struct agent *a = ctx;

	log_info("domus-agentd is up: %llu MiB and %u CPUs for guests", (unsigned long long)a->options.memory_mib, a->options.cpus);
	corosync_start(a->corosync);
}

static void leave(void *ctx)
{
	corosync_stop(((struct agent *)ctx)->corosync);
}

/* Deferred, since it comes from inside what corosync's library has called. */
static void refused(void *ctx)
{
	struct agent *a = ctx;

	log_error("this node takes no part in the cluster; the agent stays to say why (domus status)");
	env_defer(&a->env, &a->leaving, leave, a);
}

/* Guests go on without an agent; the next one adopts them. */
static void asked_to_end(void *ctx)
{
	struct agent *a = ctx;

	log_info("ending; the guests of this node go on");
	a->ends = true;
	goodbye_agent(a->goodbye);
}

/*
 * Each guest and each client costs some descriptors, so the usual 1024 would be a limit to both that
 * nobody has chosen. Where it cannot be raised we go on with what there is.
 */
static void raise_fd_limit(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) < 0)
		return;
	limit.rlim_cur = limit.rlim_max;
	setrlimit(RLIMIT_NOFILE, &limit);
}

/* An agent that is swapped out or killed stops renewing its node's lease. */
static void stay_resident(void)
{
	if (!resident_lock())
		log_info("going on without locked memory");
	if (!resident_protect())
		log_info("going on without protection from the OOM killer");
}

/* It stands beside this program, installed or just built. */
static void find_helper(const char *name, char ret[static PATH_MAX])
{
	size_t size = strlen(name) + 1;
	ssize_t len = readlink("/proc/self/exe", ret, PATH_MAX - size);

	while (len > 0 && ret[len - 1] != '/')
		len--;
	memcpy(ret + (len > 0 ? len : 0), name, size);
}

static const struct storage_backend *const *list_backends(struct agent *a)
{
	find_helper("domus-dm", a->dm_helper);
	find_helper("domus-luns", a->luns_helper);
	a->lvm = storage_lvm(a->dm_helper);
	a->backends[0] = &storage_dir;
	a->backends[1] = &a->lvm;
	a->reserved = storage_lvm_reserved(a->dm_helper);
	a->backends[2] = &a->reserved;
	a->backends[3] = &storage_nbd;
	a->iscsi = storage_iscsi;
	a->iscsi.shared = a->luns_helper;
	a->backends[4] = &a->iscsi;
	find_helper("domus-drbd", a->drbd_helper);
	a->drbd = storage_drbd(a->drbd_helper);
	a->backends[5] = &a->drbd;
	return a->backends;
}

static void open_guard(struct agent *a)
{
	const char *slice = a->options.cgroup;
	char tools[PATH_MAX];

	snprintf(tools, sizeof(tools), "%s/" SLICE_TOOLS, slice ?: "");
	if (slice && !child_runner_hold_writers(a->children, tools))
		slice = NULL;
	a->guard = guard_link_new(a->options.run_dir, slice);
}

static void open_desk(struct agent *a, const struct children *children)
{
	char program[PATH_MAX];

	find_helper("domus-setup", program);
	a->desk_side = corosync_side_new(a->loop, RING_DESK_GROUP);
	a->desk = desk_new(a->desk_side, children, program);
}

static void open_repositories(struct agent *a, const struct children *children)
{
	find_helper("domus-keep", a->keep_helper);
	a->repository_side = corosync_side_new(a->loop, SERVICE_GROUP);
	a->repositories = service_new(&(struct service_conf){ a->env, *children, a->engine, a->repository_side, a->incarnation, a->keep_helper });
}

static void open_recorder(struct agent *a, const struct children *children)
{
	const struct recorder_conf conf = { .env = a->env, .children = *children, .engine = a->engine, .side = &a->share.branches[SIDE_FOR_HISTORY].side,
					    .program = a->history_helper, .file = a->history_file, .host_root = "",
					    .interval_s = a->options.history_interval_s, .reserve_bytes = RECORDER_RESERVE_BYTES };

	find_helper("domus-history", a->history_helper);
	snprintf(a->history_file, sizeof(a->history_file), "%s/" HISTORY_FILE, a->options.state_dir);
	if (conf.interval_s)
		a->recorder = recorder_new(&conf);
}

static void open_inventory(struct agent *a)
{
	a->sniffer = sniffer_new();
	a->inventory = inventory_new(&(struct inventory_conf){ a->env, a->engine, &a->share.branches[SIDE_FOR_INFO].side, a->sniffer });
}

static void open_runner(struct agent *a, const struct children *children)
{
	find_helper("domus", a->task_program);
	if (access(a->task_program, X_OK) < 0)
		find_helper("../bin/domus", a->task_program);
	snprintf(a->task_logs, sizeof(a->task_logs), "%s/tasks", a->options.state_dir);
	snprintf(a->uploads, sizeof(a->uploads), "%s/uploads", a->options.state_dir);
	snprintf(a->guests_dir, sizeof(a->guests_dir), "%s/guests", a->options.run_dir);
	find_helper("domus-discover", a->discover_helper);
	a->runner = runner_new(&(struct runner_conf){ a->env, *children, a->engine, &a->share.branches[SIDE_FOR_LOGS].side, a->incarnation,
						      a->task_program, a->task_logs, a->options.socket, a->uploads, a->discover_helper, a->guests_dir,
						      QEMU_PORT_SOCKET, sum_of_text });
}

static void open_auditor(struct agent *a, const struct children *children)
{
	find_helper("domus-audit", a->audit_helper);
	snprintf(a->audit_directory, sizeof(a->audit_directory), "%s/audit", a->options.state_dir);
	a->auditor = auditor_new(&(struct auditor_conf){ a->env, *children, a->engine, &a->share.branches[SIDE_FOR_AUDIT].side, a->audit_helper,
							 a->audit_directory });
}

static int open_ctl(struct agent *a, struct err *ret_err)
{
	const struct ctl_services services = { &a->share.branches[SIDE_FOR_METER].side, a->repositories, a->recorder, a->inventory, a->runner,
					       a->auditor, a->loop, a->uploads, a->spool_helper, a->options.web_user, child_runner_children(a->children),
					       { a->certify_helper, a->login_helper, a->certificate_file, a->browse_helper, a->probe_image } };

	find_helper(PROBE_IMAGE, a->probe_image);
	find_helper("domus-certify", a->certify_helper);
	find_helper("domus-login", a->login_helper);
	snprintf(a->certificate_file, sizeof(a->certificate_file), "%s/certificate.json", a->options.state_dir);
	find_helper("domus-browse", a->browse_helper);
	find_helper("domus-spool", a->spool_helper);
	return ctl_new(&a->env, a->engine, &services, a->options.socket, &a->ctl, ret_err);
}

/* Also if that cannot be told. */
static bool has_domains(const struct agent *a)
{
	struct guest_process guest;

	return xen_by_hand_find(a->options.run_dir, NULL, &guest, NULL) != -ESRCH;
}

/*
 * Guests that run decide before all else: the other driver would report them as ended. So the installation of domus-xen waits for
 * the last guest of QEMU, and its removal keeps the agent from starting.
 */
static bool runs_xen(struct agent *a)
{
	char guests[PATH_MAX];

	find_helper(XEN_PROGRAM, a->xen_helper);
	if (a->options.xen_program)
		STRCPY(a->xen_helper, a->options.xen_program);
	if (has_domains(a))
		return true;
	snprintf(guests, sizeof(guests), "%s/guests", a->options.run_dir);
	return (a->options.xen_program || xen_is_dom0()) && access(a->xen_helper, X_OK) == 0 && by_hand_any(guests) <= 0;
}

/* dom0 sees only its own memory and CPUs. */
static int ask_xen(struct agent *a, struct err *ret_err)
{
	int r = xen_ask_host(a->xen_helper, a->options.run_dir, &a->xen, ret_err);

	if (r == 0 && !a->options.has_memory)
		a->options.memory_mib = a->xen.memory_mib;
	a->options.cpus = a->xen.cpus;
	return r;
}

static struct driver open_driver(struct agent *a, const struct children *children, struct err *ret_err)
{
	const struct options *o = &a->options;
	char launcher[PATH_MAX];
	const struct qemu_conf qemu = { .launcher = launcher, .cgroup = o->cgroup, .run_dir = o->run_dir, .accel = o->accel, .console_group = PROTO_GROUP,
					.site_dir = o->secrets_dir };
	const struct xen_conf xen = { a->xen_helper, a->keep_helper, o->run_dir, o->cgroup, PROTO_GROUP, a->xen.offers };

	find_helper("domus-launch", launcher);
	if (a->xen.cpus)
		return xen_driver_new(&xen, &a->env, a->loop, children, &engine_driver_events, a->engine, ret_err);
	return qemu_driver_new(&qemu, &a->env, a->loop, children, &engine_driver_events, a->engine, ret_err);
}

static int open_parts(struct agent *a, struct err *ret_err)
{
	struct engine_conf conf = { .version = DOMUS_VERSION, .ha = ha_conf_default };
	struct children children = child_runner_children(a->children);

	if (mkdir(a->options.run_dir, 0755) < 0 && errno != EEXIST)
		return err_set(ret_err, -errno, "%s: the run directory cannot be made", a->options.run_dir);
	/* Two agents with one life and one set of guests would undo each other's work, whatever their ledgers. */
	a->lock_fd = lock_take(a->options.run_dir, "agent.lock", ret_err);
	if (a->lock_fd < 0)
		return a->lock_fd;
	if (store_open(a->options.state_dir, &a->env, a->loop, &a->store, ret_err) < 0 ||
	    incarnation_read(a->options.run_dir, has_domains(a), &a->env, &conf.incarnation, ret_err) < 0)
		return ret_err->code;
	if (runs_xen(a) && ask_xen(a, ret_err) < 0)
		return ret_err->code;
	conf.memory_mib = a->options.memory_mib;
	conf.cpus = a->options.cpus;
	a->incarnation = conf.incarnation;
	open_guard(a);
	a->engine = engine_new(&conf);
	a->side = corosync_side_new(a->loop, SIDE_GROUP);
	side_share_init(&a->share, a->side);
	open_recorder(a, &children);
	open_inventory(a);
	open_runner(a, &children);
	open_auditor(a, &children);
	open_desk(a, &children);
	open_repositories(a, &children);
	a->storage = storage_new(&a->env, &children, list_backends(a));
	storage_set_secrets(a->storage, a->options.secrets_dir);
	a->fence = pcmk_runner_new(a->options.fence_dir);
	a->driver = open_driver(a, &children, ret_err);
	return a->driver.ops ? 0 : ret_err->code;
}

static void look_at_host(void *ctx, struct host_facts *ret)
{
	struct agent *a = ctx;

	host_look(a->options.state_dir, a->options.accel == ACCEL_TCG, ret);
	ret->old_secure_boot = !a->xen.cpus && firmware_lacks_2023(a->options.secrets_dir);
	ret->dom0 = xen_is_dom0();
	ret->xen = a->xen.cpus > 0;
	ret->dom0_fixed = a->xen.dom0_fixed;
	if (ret->dom0)
		host_look_at_xen(ret);
}

/*
 * Any local user can take the socket's name while no agent is here. That must not keep the guests' agent away, nor, in the end, have this node
 * fenced.
 */
static void listen_again(void *ctx)
{
	struct agent *a = ctx;
	struct err err;

	if (open_ctl(a, &err) < 0)
		env_timer(&a->env, &a->listening, LISTEN_US, listen_again, a);
	else
		log_info("the local API can be used now");
}

static void corosync_ending(void *ctx)
{
	goodbye_say(((struct agent *)ctx)->goodbye);
}

static void goodbye_said(void *ctx)
{
	struct agent *a = ctx;

	if (a->ends)
		loop_quit(a->loop);
	else
		corosync_end_allow(a->corosync_end);
}

static void open_updater(struct agent *a, const struct children *children)
{
	struct updater_conf conf = { .incarnation = a->incarnation };

	find_helper("domus-update-job", conf.runner);
	find_helper("domus-update-apt", conf.usual);
	snprintf(conf.site, sizeof(conf.site), "%s/update", a->options.secrets_dir);
	snprintf(conf.folder, sizeof(conf.folder), "%s/update", a->options.run_dir);
	a->updater = updater_new(&conf, &a->env, children, a->engine);
}

static int run(struct agent *a, struct err *ret_err)
{
	struct children children = child_runner_children(a->children);
	static const struct engine_news news = { .ready = ready, .refused = refused, .failed = failed };
	struct engine_parts parts = { .env = a->env, .store = a->store, .storage = a->storage, .driver = a->driver,
				      .fence = a->fence, .guard = a->guard, .log = log_text, .host = look_at_host, .host_ctx = a };

	int r = open_ctl(a, ret_err);

	if (r < 0 && r != -EADDRINUSE)
		return r;
	if (r < 0) {
		log_error("%s: nobody can ask this agent anything before that process has ended", ret_err->text);
		env_timer(&a->env, &a->listening, LISTEN_US, listen_again, a);
	}
	a->corosync = corosync_new(a->loop, &engine_order_events, a->engine);
	parts.order = corosync_order(a->corosync);
	a->goodbye = goodbye_new(&a->env, &children, a->engine, goodbye_said, a);
	a->corosync_end = corosync_end_new(a->loop, corosync_ending, a);
	engine_start(a->engine, &parts, &news, a);
	a->bridges = bridge_watch_new(a->loop, engine_driver_events.host_changed, a->engine);
	a->messenger = messenger_new(&a->env, &children, a->engine);
	open_updater(a, &children);
	a->observer = observer_new(&(struct observer_conf){ a->env, children, a->engine, a->task_program, a->discover_helper, a->options.secrets_dir,
							    a->options.state_dir, a->options.socket, a->options.history_interval_s });
	loop_run(a->loop);
	return 0;
}

/* The surroundings go first, so that nothing comes up any more; then those who listened. */
static void close_parts(struct agent *a)
{
	observer_free(a->observer);
	updater_free(a->updater);
	messenger_free(a->messenger);
	ctl_free(a->ctl);
	runner_free(a->runner);
	auditor_free(a->auditor);
	inventory_free(a->inventory);
	sniffer_free(a->sniffer);
	bridge_watch_free(a->bridges);
	recorder_free(a->recorder);
	service_free(a->repositories);
	corosync_side_free(a->repository_side);
	corosync_side_free(a->side);
	desk_free(a->desk);
	corosync_side_free(a->desk_side);
	env_cancel(&a->env, &a->leaving);
	env_cancel(&a->env, &a->listening);
	corosync_end_free(a->corosync_end);
	goodbye_free(a->goodbye);
	corosync_free(a->corosync);
	store_close(&a->store);
	if (a->driver.ops)
		a->driver.ops->free(a->driver.drv);
	pcmk_runner_free(&a->fence);
	storage_free(a->storage);
	engine_free(a->engine);
	guard_link_free(&a->guard);
	child_runner_free(a->children);
	loop_free(a->loop);
	if (a->lock_fd >= 0)
		close(a->lock_fd);
}

int main(int argc, char **argv)
{
	struct agent a = { .lock_fd = -1, .status = EXIT_SUCCESS };
	struct err err = { 0 };

	if (options_read(argc, argv, &a.options, &a.status) <= 0)
		return a.status;
	log_open("domus-agentd", a.options.debug);
	raise_fd_limit();
	stay_resident();
	a.loop = loop_new();
	a.env = loop_env(a.loop);
	a.children = child_runner_new(a.loop);
	loop_signal(a.loop, SIGTERM, asked_to_end, &a);
	loop_signal(a.loop, SIGINT, asked_to_end, &a);
	if (open_parts(&a, &err) < 0 || run(&a, &err) < 0)
		failed(&a, &err);
	close_parts(&a);
	log_close();
	return a.status;
}
