/* SPDX-License-Identifier: Apache-2.0
 * domus-https URL AUTHORITY: its standard input is a socket on which it acts as an agent's stream
 * socket does, descriptors included, and it passes each request on to domus-webd. */
#include "https/https.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct session {
	struct https https;
	char temporary[64]; /* the upload that goes with this connection, or "" */
	bool console_broke; /* the last one; replies to guest.console say so */
};

/* Takes over @reply. */
static void answer(json_t *reply)
{
	_cleanup_(mem_freep) char *text = json_dumps(reply, JSON_COMPACT);

	dprintf(STDIN_FILENO, "%s\n", text ?: "{}");
	json_decref(reply);
}

/* Returns our end. */
static int answer_with_socket(void)
{
	char text[] = "{\"ok\":true,\"result\":{}}\n";
	union {
		struct cmsghdr head;
		char space[CMSG_SPACE(sizeof(int))];
	} control = { .head = { CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS } };
	struct iovec all = { text, strlen(text) };
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) < 0)
		exit(1);
	memcpy(CMSG_DATA(&control.head), &pair[1], sizeof(int));
	sendmsg(STDIN_FILENO,
		&(struct msghdr){ .msg_iov = &all,
				  .msg_iovlen = 1,
				  .msg_control = &control,
				  .msg_controllen = sizeof(control) },
		0);
	close(pair[1]);
	return pair[0];
}

static void delete_temporary(struct session *s)
{
	if (s->temporary[0])
		json_decref(https_send(&s->https, &(struct https_request){ "DELETE", "/uploads/",
									   .name = s->temporary }));
	s->temporary[0] = '\0';
}

static void serve_upload(struct session *s, const json_t *params)
{
	json_auto_t *reply = NULL;
	int fd = answer_with_socket();

	if (json_is_true(json_object_get(params, "temporary"))) {
		delete_temporary(s);
		STRCPY(s->temporary, jsonr_str(params, "name"));
	}
	reply = https_upload(&s->https, jsonr_str(params, "name"), jsonr_u64(params, "size"), fd);
	json_dumpfd(json_object_get(reply, "result") ?: reply, fd, JSON_COMPACT);
	close(fd);
}

static void serve_console(struct session *s, const json_t *params)
{
	struct https *h = &s->https;
	json_auto_t *reply = https_call(h, METHOD_CONSOLE_TICKET, params);
	const char *ticket = jsonr_str(json_object_get(reply, "result"), "ticket");
	CURL *curl = curl_easy_init();
	json_t *refusal = *ticket ? https_console_open(h, curl, ticket) : TAKE_PTR(reply);
	int fd;

	if (refusal) {
		answer(refusal);
	} else {
		fd = answer_with_socket();
		s->console_broke = !https_console_relay(curl, fd);
		close(fd);
	}
	curl_easy_cleanup(curl);
}

/* From here every guest is within reach. The refusal of an unknown certificate describes it. */
static json_t *call(struct session *s, enum method method, const json_t *params)
{
	struct https *h = &s->https;
	json_t *reply = https_call(h, method, params);
	json_auto_t *seen =
		json_is_true(json_object_get(reply, "untrusted")) ? https_look(h) : NULL;

	json_object_set(reply, "certificate", json_object_get(seen, "result"));
	if (method != METHOD_GUEST_CONSOLE)
		return reply;
	json_object_set_new(reply, "console_broke", json_boolean(s->console_broke));
	json_object_update_new(
		json_object_get(reply, "result"),
		json_pack("{s:b, s:s, s:s}", "here", 1, "path", h->url, "vnc", h->url));
	return reply;
}

static void serve(struct session *s, const char *line)
{
	json_auto_t *request = json_loads(line, 0, NULL);
	enum method method = method_parse(jsonr_str(request, "method"));
	const json_t *params = json_object_get(request, "params");

	header_secret(jsonr_str(request, "token"), s->https.token);
	if (method == METHOD_INVALID)
		answer(translate_refusal(REPLY_BAD_REQUEST,
					 "domus-https does not know this method"));
	else if (method == METHOD_UPLOAD_WRITE)
		serve_upload(s, params);
	else if (method == METHOD_GUEST_CONSOLE && *jsonr_str(params, "open"))
		serve_console(s, params);
	else
		answer(call(s, method, params));
}

int main(int argc, char **argv)
{
	_cleanup_(mem_freep) char *line = NULL;
	struct session s = { 0 };
	size_t size = 0;

	if (argc != 3) {
		fputs("domus-https: only domus runs this program; see --url in domus(8)\n", stderr);
		return 2;
	}
	signal(SIGPIPE, SIG_IGN);
	s.https = (struct https){ .url = argv[1], .authority = argv[2], .curl = curl_easy_init() };
	while (getline(&line, &size, stdin) > 0)
		serve(&s, line);
	delete_temporary(&s);
	curl_easy_cleanup(s.https.curl);
	return 0;
}
