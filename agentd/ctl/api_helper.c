/* SPDX-License-Identifier: Apache-2.0
 * Calls that wait for a helper program. */
#include "api_priv.h"

#include "base/mem.h"

#include <jansson.h>
#include <stdlib.h>

#define RUNS_PER_ROLE 4 /* a password's hash takes 16 MiB; so strangers cannot keep an admin out */

struct helper_run {
	struct json_helper helper;
	struct call *call;
	api_helper_fn *then;
};

static void forget(void *ctx, struct call *call)
{
	struct api *api = ctx;

	call->abandon = NULL;
	for (size_t i = api->helper_runs.n; i-- > 0;) {
		if (api->helper_runs.v[i]->call != call)
			continue;
		json_helper_cancel(&api->helper_runs.v[i]->helper);
		free(api->helper_runs.v[i]);
		vec_remove(&api->helper_runs, i);
	}
}

static void done(void *ctx, json_t *answer, const struct err *err)
{
	struct helper_run run = *(struct helper_run *)ctx;

	forget(call_ctx(run.call), run.call);
	if (answer)
		run.then(call_ctx(run.call), run.call, answer);
	else
		call_fail_err(run.call, err);
}

static int check_room(const struct api *api, enum role role, struct err *ret_err)
{
	size_t n = 0;

	for (size_t i = 0; i < api->helper_runs.n; i++)
		n += api->helper_runs.v[i]->call->peer.role == role;
	return n < RUNS_PER_ROLE ? 0
				 : err_set(ret_err, -EBUSY,
					   "too many requests are being checked now; try again");
}

bool api_run_helper(struct api *api, struct call *call, const char *program, json_t *request,
		    api_helper_fn *then)
{
	_cleanup_(mem_freep) struct helper_run *run = mem_new(struct helper_run);
	struct err err;
	int rc;

	*run = (struct helper_run){ .call = call, .then = then };
	json_object_set_new(request, "now_s", json_integer(env_wall(&api->env).us / US_PER_S));
	rc = check_room(api, call->peer.role, &err)
		     ?: json_helper_start(&run->helper, &api->services.children, program, request,
					  done, run, &err);
	json_decref(request);
	if (rc < 0) {
		call_fail_err(call, &err);
		return false;
	}
	vec_push(&api->helper_runs, TAKE_PTR(run));
	call->abandon = forget;
	return true;
}
