/* SPDX-License-Identifier: Apache-2.0
 * Asks a fence device: metadata, for fence_sbd its own settings, then status. Each answer leads to the next question. */
#include "trial.h"

#include "base/mem.h"
#include "metadata.h"
#include "stonith.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PACEMAKER_OFF_S 150 /* stonith_admin gives up after 120 s and a fifth */
#define SBD_PROGRAM     "/usr/sbin/sbd"
#define SBD_DEVICES_MAX 3 /* sbd itself takes no more */

struct fence_trial {
	struct fence_runner runner;
	struct fence_request request;
	struct fence_metadata metadata;
	struct fence_finding finding, worst;
	bool of_pacemaker;
	char *listed;            /* what stonith_admin says of the node's devices */
	stonith_devices devices; /* those that are still to be tried */
	fence_tried_fn *done;
	void *ctx;
};

static void trial_free(struct fence_trial *t)
{
	stonith_devices_free(&t->devices);
	free(t->listed);
	explicit_bzero(t, sizeof(*t));
	free(t);
}

static void try_next_device(struct fence_trial *t);

/* Pacemaker may use any of its devices, so the worst finding counts. */
static void finish(struct fence_trial *t)
{
	fence_tried_fn *done = t->done;
	void *ctx = t->ctx;
	struct fence_finding finding;

	if (t->finding.verdict > t->worst.verdict || (!t->worst.verdict && !t->worst.off))
		t->worst = t->finding;
	if (t->devices.n) {
		try_next_device(t);
		return;
	}
	finding = t->worst;
	if (t->of_pacemaker)
		finding.off_s = PACEMAKER_OFF_S;
	trial_free(t);
	done(ctx, &finding);
}

static void conclude(struct fence_trial *t, enum fence_verdict verdict, const char *what,
		     const char *why)
{
	struct err said;

	err_set(&said, 0, "%s: %s%s%s", t->request.agent, what, *why ? ": " : "", why);
	t->finding.verdict = verdict;
	STRCPY(t->finding.why, said.text);
	finish(t);
}

static int ask(struct fence_trial *t, const char *action, const char *const *argv,
	       fence_called_fn *answered, struct err *ret_err)
{
	const struct fence_call c = {
		.agent = t->request.agent,
		.action = action,
		.argv = argv,
		/* Metadata must not depend on a device that may not answer. */
		.params = t->request.params,
		.n_params = strcmp(action, "metadata") ? t->request.n_params : 0,
		.output = strcmp(action, "status") != 0,
		.timeout_us = t->request.timeout_us,
	};

	return t->runner.ops->call(t->runner.runner, &c, answered, t, ret_err);
}

/* The next question; if it cannot even be put, the trial is over. */
static void go_on(struct fence_trial *t, const char *action, const char *const *argv,
		  fence_called_fn *answered)
{
	struct err err = { 0 };

	if (ask(t, action, argv, answered, &err) < 0)
		conclude(t, FENCE_VERDICT_SILENT, "cannot be asked", err.text);
}

static void on_status(void *ctx, int exit_status, const char *why)
{
	struct fence_trial *t = ctx;

	t->finding.off = exit_status == FENCE_STATUS_OFF;
	if (exit_status == FENCE_STATUS_ON || t->finding.off)
		finish(t);
	else
		conclude(t, FENCE_VERDICT_SILENT, "its device gives no status", why);
}

static const char *param(const struct fence_trial *t, const char *key, const char *otherwise)
{
	for (size_t i = 0; i < t->request.n_params; i++)
		if (!strcmp(t->request.params[i].key, key))
			return t->request.params[i].value;
	return otherwise;
}

/* The highest "Timeout (msgwait)" of all devices; 0: none is told. */
static uint32_t msgwait_in(const char *dump)
{
	static const char word[] = "(msgwait)";
	uint32_t most = 0;

	for (const char *at = dump; (at = strstr(at, word)); at++) {
		unsigned long value = strtoul(
			at + sizeof(word) - 1 + strspn(at + sizeof(word) - 1, " :"), NULL, 10);

		if (value <= FENCE_OFF_MAX_S && value > most)
			most = (uint32_t)value;
	}
	return most;
}

/*
 * fence_sbd leaves a message on a disk; the node reads it and dies within msgwait. Its status says "off" as soon as the
 * message is there. Only a power_timeout above msgwait makes its `off` last until the node is dead.
 */
static void on_sbd(void *ctx, int exit_status, const char *text)
{
	struct fence_trial *t = ctx;
	uint32_t msgwait = exit_status == 0 ? msgwait_in(text) : 0, given;
	char why[120];

	given = fence_seconds(&(struct fence_metadata){ 0 }, FENCE_POWER, t->request.params,
			      t->request.n_params);
	if (!msgwait) {
		conclude(t, FENCE_VERDICT_SILENT,
			 "sbd does not say how long its device gives a node to die (msgwait)",
			 exit_status ? text : "");
	} else if (given <= msgwait) {
		snprintf(why, sizeof(why),
			 "give power_timeout=%u or more: a node may live for %u s after the "
			 "message (msgwait)",
			 msgwait + 10, msgwait);
		conclude(t, FENCE_VERDICT_UNFIT, "its `off` ends before the node does", why);
	} else {
		go_on(t, "status", NULL, on_status);
	}
}

/* "sbd -d DISK -d DISK dump" */
static void ask_sbd(struct fence_trial *t)
{
	const char *argv[2 + 2 * SBD_DEVICES_MAX + 1] = { param(t, "sbd_path", SBD_PROGRAM) };
	char devices[FENCE_VALUE_MAX], *rest = devices, *device;
	size_t n = 1;

	STRCPY(devices, param(t, "devices", ""));
	while ((device = strsep(&rest, ", ")) && n + 2 < ARRAY_SIZE(argv)) {
		if (!*device)
			continue;
		argv[n++] = "-d";
		argv[n++] = device;
	}
	if (n == 1) {
		conclude(t, FENCE_VERDICT_UNFIT, "it needs devices=DISK", "");
		return;
	}
	argv[n] = "dump";
	go_on(t, "dump", argv, on_sbd);
}

static void on_metadata(void *ctx, int exit_status, const char *text)
{
	struct fence_trial *t = ctx;
	struct err err;

	if (!strcmp(t->request.agent, "fence_pcmk")) {
		conclude(t, FENCE_VERDICT_UNFIT,
			 "it asks Pacemaker, so each side could wait for the other",
			 "where Pacemaker has the devices: domus fence set NODE pacemaker");
	} else if (exit_status) {
		conclude(t, FENCE_VERDICT_SILENT, "it cannot be run", text);
	} else if (fence_metadata_in(text, strlen(text), &t->metadata, &err) < 0) {
		conclude(t, FENCE_VERDICT_SILENT, err.text, "");
	} else if (t->request.fabric && !t->metadata.cuts_storage) {
		conclude(t, FENCE_VERDICT_UNFIT, "it is no fabric agent",
			 "give it a level from 1 to 9");
	} else if (t->metadata.cuts_storage && !t->request.fabric) {
		conclude(t, FENCE_VERDICT_UNFIT,
			 "it cuts a node from its storage or network, and the node runs on",
			 "take an agent that switches the power");
	} else if (!t->metadata.has_status) {
		conclude(t, FENCE_VERDICT_UNFIT,
			 "it has no action `status`, so nobody can check that a node is off", "");
	} else {
		t->finding.off_s =
			fence_off_seconds(&t->metadata, t->request.params, t->request.n_params);
		if (!strcmp(t->request.agent, "fence_sbd"))
			ask_sbd(t);
		else
			go_on(t, "status", NULL, on_status);
	}
}

static void try_next_device(struct fence_trial *t)
{
	int64_t timeout_us = t->request.timeout_us;
	struct err err;

	t->request = t->devices.v[--t->devices.n];
	t->request.timeout_us = timeout_us;
	t->finding = (struct fence_finding){ 0 };
	if (fence_request_check(&t->request, &err) < 0)
		conclude(t, FENCE_VERDICT_SILENT, "cannot be asked", err.text);
	else
		go_on(t, "metadata", NULL, on_metadata);
}

static void on_resources(void *ctx, int exit_status, const char *text)
{
	struct fence_trial *t = ctx;
	struct err err;
	int rc = exit_status
			 ? err_set(&err, -EIO, "%s", text)
			 : stonith_devices_in(text, t->listed, t->request.node, &t->devices, &err);

	if (rc == 0) {
		try_next_device(t);
		return;
	}
	stonith_devices_free(&t->devices);
	conclude(t, rc == -EPERM ? FENCE_VERDICT_UNFIT : FENCE_VERDICT_SILENT, err.text, "");
}

static void on_listed(void *ctx, int exit_status, const char *text)
{
	static const char *const argv[] = { "/usr/sbin/cibadmin", "--query", "--scope=resources",
					    NULL };
	struct fence_trial *t = ctx;

	t->listed = mem_strdup(text);
	if (exit_status)
		conclude(t, FENCE_VERDICT_SILENT, "its fencer does not answer on this node", text);
	else
		go_on(t, "query", argv, on_resources);
}

static void on_outlets(void *ctx, int exit_status, const char *text)
{
	struct fence_trial *t = ctx;

	if (exit_status) {
		conclude(t, FENCE_VERDICT_SILENT, "its device lists no outlets", text);
		return;
	}
	t->finding.outlets = text;
	finish(t);
}

static int begin(struct fence_trial *t, struct err *ret_err)
{
	const char *const argv[] = { FENCE_STONITH_ADMIN, "--list", t->request.node, NULL };

	if (t->request.lists)
		return ask(t, "list", NULL, on_outlets, ret_err);
	t->of_pacemaker = !strcmp(t->request.agent, FENCE_PACEMAKER);
	if (t->of_pacemaker)
		return ask(t, "list", argv, on_listed, ret_err);
	return ask(t, "metadata", NULL, on_metadata, ret_err);
}

struct fence_trial *fence_try(const struct fence_runner *runner,
			      const struct fence_request *request, fence_tried_fn *done, void *ctx,
			      struct err *ret_err)
{
	struct fence_trial *t;

	if (fence_request_check(request, ret_err) < 0)
		return NULL;
	t = mem_new(struct fence_trial);
	t->runner = *runner;
	t->request = *request;
	t->done = done;
	t->ctx = ctx;
	if (begin(t, ret_err) < 0)
		trial_free(TAKE_PTR(t));
	return t;
}

void fence_try_cancel(struct fence_trial *t)
{
	if (!t)
		return;
	t->runner.ops->cancel(t->runner.runner, t);
	trial_free(t);
}
