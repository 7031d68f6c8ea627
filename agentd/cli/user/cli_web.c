/* SPDX-License-Identifier: Apache-2.0
 * domus web. */
#include "listeners.h"

#include "cli/show.h"
#include "cli/text.h"

#include "base/mem.h"
#include "policy/text.h"
#include "policy/web.h"

#include <stdlib.h>
#include <string.h>

#define LISTEN_MS 3000 /* domus-webd asks its agent once a second */
#define PEM_MAX   ((size_t)48 * 1024)

static const char *host_of(const json_t *web)
{
	const json_t *self = cli_member(json_object_get(web, "nodes"), "name",
					cli_str(web, "node")),
		     *name;
	size_t i;

	json_array_foreach(json_object_get(web, "names"), i, name)
		if (json_is_string(name) && *json_string_value(name) != '*')
			return json_string_value(name);
	return json_string_value(json_array_get(json_object_get(self, "addresses"), 0))
		       ?: cli_str(web, "node");
}

/* Asks for web.show, and adds `address`. */
static int fetch(struct cli *cli, struct reply *ret)
{
	int rc = cli_call(cli, METHOD_WEB_SHOW, NULL, ret);
	const char *host = host_of(ret->result);

	json_object_set_new(ret->result, "address",
			    json_sprintf(strchr(host, ':') ? "https://[%s]:%d" : "https://%s:%d",
					 host, (int)cli_int(ret->result, "port")));
	return rc;
}

/* Asks for web.link, and adds `link`. */
static int fetch_link(struct cli *cli, const json_t *web, const char *user, struct reply *ret)
{
	int rc = cli_call(cli, METHOD_WEB_LINK, json_pack("{s:s*}", "name", user), ret);

	json_object_set_new(ret->result, "link",
			    json_sprintf("%s/login#%s", cli_str(web, "address"),
					 cli_str(ret->result, "secret")));
	return rc;
}

static struct line terms_of(const json_t *link)
{
	return LINE("this link logs in as ", cli_str(link, "user"), ", once, within ",
		    NUM(LINK_LIFE_US / US_PER_S / 60), " min");
}

static void show_words(struct cli *cli, const json_t *web, const char *key)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const json_t *word;
	size_t i;

	json_array_foreach(json_object_get(web, key), i, word)
		buf_printf(&text, "%s%s", i ? ", " : "", json_string_value(word) ?: "");
	if (text.len)
		show_line(cli, key, text.data);
}

static void show_certificate(struct cli *cli, const json_t *web)
{
	bool is_own = json_is_object(json_object_get(web, "own"));
	const json_t *served = json_object_get(web, is_own ? "own" : "certificate");
	_cleanup_(buf_free) struct buf until = { 0 };

	if (!json_is_object(served))
		return;
	text_time(&until, cli_int(served, "expires_us"));
	show_linef(cli, "certificate", "%s, until %s",
		   is_own ? "your own"
			  : SAY("of ", cli_str(web, "node"), ", by the cluster's authority"),
		   buf_cstr(&until));
	show_line(cli, "SHA-256", cli_str(served, "fingerprint"));
}

static void list_nodes(const json_t *web, bool listens, struct buf *out)
{
	const json_t *node;
	size_t i;

	json_array_foreach(json_object_get(web, "nodes"), i, node)
		if (cli_bool(node, "listens") == listens)
			buf_printf(out, "%s%s", out->len ? ", " : "", cli_str(node, "name"));
}

static void show_web(struct cli *cli, const json_t *web)
{
	_cleanup_(buf_free) struct buf up = { 0 }, down = { 0 };

	list_nodes(web, true, &up);
	list_nodes(web, false, &down);
	show_line(cli, "address", cli_str(web, "address"));
	show_words(cli, web, "names");
	show_words(cli, web, "proxies");
	show_certificate(cli, web);
	show_line(cli, "listens on", buf_cstr(&up));
	if (down.len)
		cli_say(cli,
			"nothing listens on %s; install domus-web there, or check `systemctl "
			"status domus-webd` and the firewall",
			down.data);
	show_alarms(cli, json_object_get(web, "alarms"));
}

static void probe(json_t *web, int patience_ms)
{
	listeners_probe(json_object_get(web, "nodes"), (unsigned)cli_int(web, "port"), patience_ms);
}

static int run_status(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = fetch(cli, &r);

	probe(r.result, 0);
	if (ret || cli_json(cli, &r))
		return ret;
	cli_warn_old(cli, &r);
	if (cli_bool(r.result, "on"))
		show_web(cli, r.result);
	else
		cli_say(cli, WEB_IS_OFF);
	return 0;
}

static json_t *as_port(const char *value)
{
	long port = value[strspn(value, "0123456789")] ? 0 : strtol(value, NULL, 10);

	return port > 0 && port <= UINT16_MAX ? json_integer(port) : NULL;
}

static bool take_setting(const char *word, json_t *params)
{
	_cleanup_(mem_freep) char *key = mem_strndup(word, strcspn(word, "="));
	const char *value = strchr(word, '=');

	if (!value++ || !*value)
		return false;
	if (!strcmp(word, "authority=new"))
		return json_object_set_new(params, "new_authority", json_true()) == 0;
	if (!strcmp(key, "port"))
		return json_object_set_new(params, key, as_port(value)) == 0;
	return (!strcmp(key, "names") || !strcmp(key, "proxies")) &&
	       json_object_set_new(params, key, json_string(value)) == 0;
}

static int turn_on(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	json_auto_t *params = json_object();

	for (int i = 0; i < cli->n_args; i++)
		if (!take_setting(cli->args[i], params))
			return cli_error(
				cli, EXIT_USAGE,
				"web on: cannot read \"%s\"; give port=1..65535, "
				"names=NAME,...|none, proxies=ADDRESS,...|none or authority=new",
				cli->args[i]);
	return cli_call(cli, METHOD_WEB_ON, json_incref(params), &r);
}

static int run_on(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply web = { 0 }, link = { 0 };
	int ret = turn_on(cli) ?: fetch(cli, &web) ?: fetch_link(cli, web.result, NULL, &link);

	if (ret)
		return ret;
	probe(web.result, cli_flag(cli, OPT_NO_WAIT) ? 0 : LISTEN_MS);
	json_object_set(web.result, "login", link.result);
	if (cli_json(cli, &web))
		return 0;
	cli_say(cli, "turned the web on");
	show_web(cli, web.result);
	cli_say(cli, "%s:", terms_of(link.result).text);
	cli_say(cli, "%s", cli_str(link.result, "link"));
	return 0;
}

static int run_off(struct cli *cli)
{
	return cli_order(cli, METHOD_WEB_OFF, NULL, "turned the web off, and ended its sessions");
}

/* The standard output has the link alone. */
static int run_login(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply web = { 0 }, link = { 0 };
	int ret = fetch(cli, &web)
			  ?: fetch_link(cli, web.result, cli->n_args ? cli->args[0] : NULL, &link);

	if (ret || cli_json(cli, &link))
		return ret;
	cli_say(cli, "%s", cli_str(link.result, "link"));
	return cli_error(cli, 0, "%s", terms_of(link.result).text);
}

/* PEM is ASCII. Around it may be comments in any encoding, and the marks of files that were joined. */
static int add_pem(struct cli *cli, const char *path, json_t *params, const char *key)
{
	_cleanup_(buf_free) struct buf text = { 0 }, ascii = { 0 };
	int ret = cli_read_file(cli, path, PEM_MAX, &text);

	for (size_t i = 0; i < text.len; i++)
		if (text.data[i] == '\n' || (text.data[i] >= ' ' && text.data[i] <= '~'))
			buf_char(&ascii, text.data[i]);
	json_object_set_new(params, key, json_string(buf_cstr(&ascii)));
	return ret;
}

static int run_certificate(struct cli *cli)
{
	json_auto_t *params = json_object();

	if (cli->n_args == 1 && strcmp(cli->args[0], "none") != 0)
		return cli_error(
			cli, EXIT_USAGE,
			"web certificate: give the certificate's file and the key's file, or none");
	if (cli->n_args == 1)
		return cli_order(cli, METHOD_WEB_CERTIFICATE, NULL,
				 "the nodes use certificates of the cluster's authority");
	return add_pem(cli, cli->args[0], params, "certificate") ?: add_pem(cli, cli->args[1], params, "key")
		?: cli_order(cli, METHOD_WEB_CERTIFICATE, json_incref(params), "installed the certificate for all nodes");
}

static int run_authority(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_WEB_SHOW, NULL, &r);
	const json_t *authority = json_object_get(r.result, "authority");

	if (ret)
		return ret;
	cli_warn_old(cli, &r);
	if (!json_is_object(authority))
		return cli_error(
			cli, EXIT_REFUSED,
			"the cluster has no certificate authority; `domus web on` creates it");
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, authority);
	else
		fputs(cli_str(authority, "pem"), cli->io->out);
	return 0;
}

const struct cli_verb cli_web_verbs[] = {
	{ "status", "", 0, 0, OPT(CURRENT),
	  "show its address and certificate, and where it listens", run_status, 0 },
	{ "on", "[port=8443] [names=NAME,...] [proxies=ADDRESS,...] [authority=new]", 0, 4,
	  OPT(NO_WAIT), "serve HTTPS on all nodes, and print a login link (man 7 domus-web)",
	  run_on, 0 },
	{ "off", "", 0, 0, 0, "close the port, and end all sessions", run_off, 0 },
	{ "login", "[USER]", 0, 1, 0, "print a one-time login link; by default for an admin",
	  run_login, 0 },
	{ "certificate", "CERT KEY | none", 1, 2, 0,
	  "install your own certificate from PEM files, or remove it", run_certificate, 0 },
	{ "authority", "", 0, 0, 0, "print the certificate of the cluster's authority, for clients",
	  run_authority, 0 },
	{ 0 }
};
