/* SPDX-License-Identifier: Apache-2.0
 * Guests as Redfish's ComputerSystems, so that a cluster inside guests can fence them. A fence agent
 * takes Off as proof: it is read with a majority, never from the cache, and any doubt is On.
 * The exchange's `values` are {login, name}: the user name of Basic, and the guest in the path. */
#include "serve.h"

#include "rest/decode.h"

#define ROOT    "/redfish/v1"
#define SYSTEMS ROOT "/Systems"
#define RESET   "/Actions/ComputerSystem.Reset"

static const struct {
	const char *type;
	enum method method;
	const char *params;
} resets[] = {
	{ "On", METHOD_GUEST_START, "{}" },
	{ "ForceOff", METHOD_GUEST_STOP, "{\"now\":true, \"discard_memory\":true}" },
	{ "GracefulShutdown", METHOD_GUEST_STOP, "{}" },
	{ "GracefulRestart", METHOD_GUEST_REBOOT, "{}" },
	{ "ForceRestart", METHOD_GUEST_REBOOT, "{\"now\":true}" },
};

/* Takes over @resource. */
static void answer(struct exchange *x, unsigned status, json_t *resource)
{
	respond_json(x, status, resource);
	respond_header(x, "OData-Version", "4.0");
	json_decref(resource);
}

static void refuse(struct exchange *x, json_t *refusal)
{
	answer(x, respond_status_of(refusal),
	       json_pack("{s:{s:s, s:s}}", "error", "code", "Base.1.0.GeneralError", "message",
			 jsonr_str(refusal, "error")));
	if (x->status == MHD_HTTP_UNAUTHORIZED)
		respond_header(x, "WWW-Authenticate", "Basic realm=\"domus\"");
}

/* Without systems_uri, fence_redfish fences the last system of the list. So a login can name one guest. */
static bool may_see(const struct exchange *x, const char *guest)
{
	const char *login = jsonr_str(x->values, "login");

	return !strcmp(login, guest) || !strcmp(login, "*");
}

static void refuse_login(struct exchange *x)
{
	respond_problem(x, MHD_HTTP_FORBIDDEN,
			"the user name must be the guest's name, or * for all guests");
}

static void list_systems(struct exchange *x, json_t *reply)
{
	json_t *members = json_array(), *guest;
	size_t i;

	json_array_foreach(json_object_get(reply, "result"), i, guest)
		if (may_see(x, jsonr_str(guest, "name")))
			json_array_append_new(members, json_pack("{s:s+}", "@odata.id", SYSTEMS "/",
								 jsonr_str(guest, "name")));
	if (!json_array_size(members) && !may_see(x, "*")) {
		json_decref(members);
		refuse_login(x);
		return;
	}
	answer(x, MHD_HTTP_OK,
	       json_pack("{s:s, s:s, s:s, s:i, s:o}", "@odata.id", SYSTEMS, "@odata.type",
			 "#ComputerSystemCollection.ComputerSystemCollection", "Name", "Guests",
			 "Members@odata.count", (int)json_array_size(members), "Members", members));
}

/* A stopped guest's process has ended, or its node is proven off. Saved memory would let it go on. */
static bool is_off(const json_t *guest)
{
	return !strcmp(jsonr_str(guest, "state"), "stopped") &&
	       !strcmp(jsonr_str(guest, "desired"), "stopped") && !json_object_get(guest, "saved");
}

static void show_system(struct exchange *x, json_t *reply)
{
	const json_t *guest = json_object_get(reply, "result");
	const char *name = jsonr_str(guest, "name");
	json_t *types = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(resets); i++)
		json_array_append_new(types, json_string(resets[i].type));
	answer(x, MHD_HTTP_OK,
	       json_pack("{s:s+, s:s, s:s, s:s, s:s, s:s, s:s, s:{s:{s:s++, s:o}}}", "@odata.id",
			 SYSTEMS "/", name, "@odata.type", "#ComputerSystem.v1_1_0.ComputerSystem",
			 "Id", name, "Name", name, "UUID", jsonr_str(guest, "uuid"), "SystemType",
			 "Virtual", "PowerState", is_off(guest) ? "Off" : "On", "Actions",
			 "#ComputerSystem.Reset", "target", SYSTEMS "/", name, RESET,
			 "ResetType@Redfish.AllowableValues", types));
}

static void reset_is_committed(struct exchange *x, json_t *reply)
{
	(void)reply;
	respond(x, MHD_HTTP_NO_CONTENT, NULL,
		MHD_create_response_from_buffer(0, NULL, MHD_RESPMEM_PERSISTENT));
}

static void reset(struct exchange *x, const char *guest)
{
	json_auto_t *body = decode_body(&x->body, NULL);

	for (size_t i = 0;
	     i < ARRAY_SIZE(resets) && json_object_size(body) == 1 && !strchr(x->target, '?');
	     i++) {
		json_t *params;

		if (strcmp(resets[i].type, jsonr_str(body, "ResetType")) != 0)
			continue;
		params = json_loads(resets[i].params, 0, NULL);
		json_object_set_new(params, "name", json_string(guest));
		exchange_ask(x, resets[i].method, params, reset_is_committed);
		return;
	}
	respond_problem(x, MHD_HTTP_BAD_REQUEST,
			"give only ResetType: On, ForceOff, GracefulShutdown, GracefulRestart or "
			"ForceRestart");
}

/* A path may end with a slash. */
static bool asks_for(struct exchange *x, const char *verb, const char *pattern)
{
	size_t len = strlen(x->path);
	_cleanup_(mem_freep) char *path = mem_strndup(x->path, len - (x->path[len - 1] == '/'));

	return !strcmp(x->verb, verb) && route_matches(pattern, path, x->values);
}

static void serve_systems(struct exchange *x)
{
	bool shows = asks_for(x, "GET", SYSTEMS "/{name}"),
	     acts = asks_for(x, "POST", SYSTEMS "/{name}" RESET);
	const char *guest = jsonr_str(x->values, "name");

	if (asks_for(x, "GET", SYSTEMS))
		exchange_read(x, METHOD_GUEST_LIST, NULL, list_systems);
	else if (!shows && !acts)
		respond_problem(x, MHD_HTTP_NOT_FOUND, "there is no such resource");
	else if (!may_see(x, guest))
		refuse_login(x);
	else if (acts)
		reset(x, guest);
	else
		exchange_ask(x, METHOD_GUEST_SHOW,
			     json_pack("{s:s, s:b}", "name", guest, "current", 1), show_system);
}

static bool take_credential(struct exchange *x)
{
	char *password = NULL, *login = MHD_basic_auth_get_username_password(x->http, &password);
	bool has_token = header_secret(password, x->caller.token) ||
			 header_bearer(exchange_header(x, "Authorization"), x->caller.token);

	json_object_set_new(x->values, "login", json_string(login ?: "*"));
	MHD_free(login);
	MHD_free(password);
	return has_token;
}

void serve_redfish(struct exchange *x)
{
	x->refused = refuse;
	if (asks_for(x, "GET", "/redfish"))
		answer(x, MHD_HTTP_OK, json_pack("{s:s}", "v1", ROOT "/"));
	else if (asks_for(x, "GET", ROOT))
		answer(x, MHD_HTTP_OK,
		       json_pack("{s:s, s:s, s:s, s:s, s:s, s:{s:s}}", "@odata.id", ROOT "/",
				 "@odata.type", "#ServiceRoot.v1_1_0.ServiceRoot", "Id",
				 "RootService", "Name", "Domus", "RedfishVersion", "1.1.0",
				 "Systems", "@odata.id", SYSTEMS));
	else if (take_credential(x))
		serve_identify(x, serve_systems);
	else
		respond_problem(
			x, MHD_HTTP_UNAUTHORIZED,
			"give a guest's name as the user name, and a token as the password");
}
