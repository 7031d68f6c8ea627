/* SPDX-License-Identifier: Apache-2.0
 * From an argument vector to a verb's handler; what all handlers need. */
#include "cli.h"

#include "base/mem.h"
#include "base/saved.h"
#include "conditions.h"
#include "failure.h"
#include "phrasebook.h"
#include "several.h"
#include "suggest.h"
#include "cli/task/task.h"
#include "cli/url/url.h"
#include "text.h"
#include "upload.h"
#include "base/meant.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

const struct cli_noun cli_nouns[] = {
	{ "status", "show the state of the cluster", cli_status_verbs },
	{ "top", "show the load of guests and nodes, now or in the past", cli_top_verbs },
	{ "setup", "set up a host, and create or join a cluster", cli_setup_verbs },
	{ "cluster", "create, join, update or restore a cluster", cli_cluster_verbs },
	{ "arm", "resume automatic fencing, recovery and migration", cli_arm_verbs },
	{ "disarm", "suspend automatic fencing, recovery and migration", cli_disarm_verbs },
	{ "node", "manage the hosts of the cluster", cli_node_verbs },
	{ "device", "manage the hosts' PCI devices for guests", cli_device_verbs },
	{ "guest", "manage virtual machines", cli_guest_verbs },
	{ "template", "manage templates for new guests", cli_template_verbs },
	{ "volume", "manage the guests' disks", cli_volume_verbs },
	{ "snapshot", "create, revert and delete snapshots", cli_snapshot_verbs },
	{ "backup", "back up and restore guests", cli_backup_verbs },
	{ "repository", "manage backup repositories", cli_repository_verbs },
	{ "image", "import and export disk images", cli_image_verbs },
	{ "pool", "manage storage pools", cli_pool_verbs },
	{ "network", "manage names for bridges and VLANs", cli_network_verbs },
	{ "guard", "manage watchdog self-fencing", cli_guard_verbs },
	{ "fence", "manage fence devices", cli_fence_verbs },
	{ "alert", "manage the recipients of alerts", cli_alert_verbs },
	{ "ledger", "inspect and export the ledger, the replicated cluster database", cli_ledger_verbs },
	{ "check", "check this node's configuration", cli_check_verbs },
	{ "selftest", "try the nodes, pools, networks and repositories with a test guest", cli_selftest_verbs },
	{ "report", "write an archive for a support request", cli_report_verbs },
	{ "apply", "apply the desired state from a site directory", cli_apply_verbs },
	{ "diff", "compare the cluster with a site directory", cli_diff_verbs },
	{ "policy", "manage the rules for placement and recovery", cli_policy_verbs },
	{ "plan", "preview a drain, a failure, a migration or new rules", cli_plan_verbs },
	{ "capacity", "show which node failures the cluster would survive", cli_capacity_verbs },
	{ "export", "export the cluster's outline or its site directory", cli_export_verbs },
	{ "import", "convert another cluster manager's configuration", cli_import_verbs },
	{ "task", "follow and cancel long operations", cli_task_verbs },
	{ "job", "run scripts on hosts and in guests, by schedule or event", cli_job_verbs },
	{ "usage", "report use, availability and cost by month", cli_usage_verbs },
	{ "discover", "find hardware, and guests of other managers", cli_discover_verbs },
	{ "events", "show the event log", cli_events_verbs },
	{ "audit", "show who requested what, and refusals", cli_audit_verbs },
	{ "user", "manage users and their roles", cli_user_verbs },
	{ "token", "manage credentials for programs", cli_token_verbs },
	{ "allow", "manage the URLs and programs that others than root may name", cli_allow_verbs },
	{ "web", "manage access by HTTPS", cli_web_verbs },
	{ "login", "log in to a cluster from another machine", cli_login_verbs },
	{ "logout", "forget a login", cli_logout_verbs },
	{ "why", "explain the state and placement of a guest or node", cli_why_verbs },
	{ "request", "look up the outcome of a request", cli_request_verbs },
	{ "resource", "internal commands for Pacemaker's resource agents", cli_resource_verbs },
	{ 0 }
};

static __attribute__((format(printf, 3, 0))) void complain(struct cli *cli, enum reply_code code, const char *fmt, va_list ap)
{
	_cleanup_(buf_free) struct buf safe = { 0 };

	text_safe(&safe, cli->place);
	buf_str(&safe, cli->place ? ": " : "");
	text_safe_vprintf(&safe, fmt, ap);
	upload_name_source(cli, &safe);
	fflush(cli->io->out);
	fprintf(cli->io->err, "domus: %s\n", buf_cstr(&safe));
	failure_add(cli->failure, code, buf_cstr(&safe));
}

int cli_error(struct cli *cli, int exit_code, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	complain(cli, reply_code_of_exit(exit_code), fmt, ap);
	va_end(ap);
	return exit_code;
}

int cli_fail(struct cli *cli, enum reply_code code, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	complain(cli, code, fmt, ap);
	va_end(ap);
	return reply_exit_code(code);
}

void cli_say(struct cli *cli, const char *fmt, ...)
{
	_cleanup_(buf_free) struct buf safe = { 0 };
	va_list ap;

	va_start(ap, fmt);
	text_safe_vprintf(&safe, fmt, ap);
	va_end(ap);
	if (!cli_flag(cli, OPT_JSON))
		fprintf(cli->io->out, "%s\n", buf_cstr(&safe));
}

bool cli_flag(const struct cli *cli, enum cli_option o)
{
	return cli->options[o] || (cli->verb && cli->verb->preset & OPT_BIT(o));
}

int cli_add_bandwidth(struct cli *cli, json_t *params)
{
	const char *rate = cli->options[OPT_BANDWIDTH];
	uint64_t n = 0;

	if (!rate)
		return 0;
	if (text_parse_bytes(rate, &n) == 0 && rate[strspn(rate, "0123456789")])
		n >>= 20;
	if (!n || n > 1000000)
		return cli_error(cli, EXIT_USAGE, "%s %s: --bandwidth %s: expected bytes per second, 1M or more", cli->noun, cli->verb->name, rate);
	json_object_set_new(params, "mib_per_s", json_integer((json_int_t)n));
	return 0;
}

json_t *cli_forced(const struct cli *cli, json_t *params)
{
	if (cli_flag(cli, OPT_FORCE))
		json_object_set_new(params, "force", json_true());
	return params;
}

static void print_envelope(struct cli *cli, const struct reply *r, const json_t *result)
{
	json_t *all = json_pack("{s:I, s:b, s:I, s:O, s:I}", "age_ms", (json_int_t)r->age_ms,
				"current", (int)r->current, "index", (json_int_t)r->index,
				"result", result, "term", (json_int_t)r->term);

	/* Nothing but ASCII: what a terminal may take for a command is escaped. */
	json_dumpf(all, cli->io->out, JSON_INDENT(2) | JSON_SORT_KEYS | JSON_ENSURE_ASCII);
	fputc('\n', cli->io->out);
	json_decref(all);
	failure_note_result(cli->failure, cli->io->out);
}

void cli_print_json(struct cli *cli, const struct reply *r, const json_t *result)
{
	if (cli->several)
		several_keep(cli->several, r, result);
	else
		print_envelope(cli, r, result);
}

bool cli_json(struct cli *cli, const struct reply *r)
{
	if (!cli_flag(cli, OPT_JSON))
		return false;
	cli_print_json(cli, r, r->result);
	return true;
}

static void where(const struct cli *cli, char *ret, size_t size)
{
	snprintf(ret, size, "%s%s%s", cli->noun, cli->verb->name[0] ? " " : "", cli->verb->name);
}

static enum reply_code connect_quietly(struct cli *cli, struct err *ret_err)
{
	const char *suffix = cli->options[OPT_SOCKET] ?: cli->io->socket;
	enum reply_code code = cli->connected ? REPLY_OK : cli->io->connect(cli->io->connect_ctx, suffix, &cli->client, ret_err);

	cli->connected = code == REPLY_OK;
	return code;
}

int cli_connect(struct cli *cli)
{
	struct err err = { 0 };
	enum reply_code code = connect_quietly(cli, &err);

	return code == REPLY_OK ? 0 : cli_error(cli, reply_exit_code(code), "%s", err.text);
}

void cli_disconnect(struct cli *cli)
{
	if (cli->connected)
		client_close(&cli->client);
	cli->connected = false;
}

bool cli_try(struct cli *cli, enum method method, json_t *params, struct reply *ret)
{
	struct err err = { 0 };

	*ret = (struct reply){ .code = connect_quietly(cli, &err) };
	if (ret->code == REPLY_OK)
		return conditions_call(cli, method, params, ret) == REPLY_OK;
	STRCPY(ret->error, err.text);
	json_decref(params);
	return false;
}

/* What only reads is told that it must miss nothing, if that is wanted. */
static json_t *with_current(const struct cli *cli, enum method method, json_t *params)
{
	if (!cli_flag(cli, OPT_CURRENT) || method_role(method) != ROLE_READ)
		return params;
	if (!params)
		params = json_object();
	json_object_set_new(params, "current", json_true());
	return params;
}

/* After a failure the caller has nothing to free. */
int cli_tell_refusal(struct cli *cli, struct reply *r)
{
	char verb[64];

	json_decref(TAKE_PTR(r->root));
	where(cli, verb, sizeof(verb));
	if (cli->failure && cli->failure->code == REPLY_OK && r->code == REPLY_UNKNOWN)
		STRCPY(cli->failure->request, r->request);
	return cli_fail(cli, r->code, "%s: %s", verb, r->error);
}

static int call(struct cli *cli, enum method method, json_t *params, bool optional, struct reply *ret)
{
	int r = cli_connect(cli);

	params = with_current(cli, method, params);
	*ret = (struct reply){ 0 };
	if (r) {
		json_decref(params);
		return r;
	}
	if (conditions_call(cli, method, params, ret) == REPLY_OK)
		return conditions_end_repeated(cli, ret);
	if (optional && ret->code == REPLY_BAD_REQUEST) {
		reply_clear(ret);
		return call(cli, method, NULL, false, ret);
	}
	return cli_tell_refusal(cli, ret);
}

int cli_call(struct cli *cli, enum method method, json_t *params, struct reply *ret)
{
	return call(cli, method, params, false, ret);
}

int cli_call_filtered(struct cli *cli, enum method method, json_t *filter, struct reply *ret)
{
	return call(cli, method, filter, filter != NULL, ret);
}

int cli_call_compatible(struct cli *cli, enum method method, json_t *given, const char *key, struct reply *ret)
{
	json_auto_t *params = given;
	int r = cli_connect(cli);

	*ret = (struct reply){ 0 };
	if (r || conditions_call(cli, method, json_copy(params), ret) == REPLY_OK)
		return r ?: conditions_end_repeated(cli, ret);
	if (ret->code != REPLY_BAD_REQUEST || json_object_del(params, key) < 0)
		return cli_tell_refusal(cli, ret);
	reply_clear(ret);
	return cli_call(cli, method, json_incref(params), ret);
}

int cli_call_optional(struct cli *cli, enum method method, json_t *params, const char *key)
{
	_cleanup_(reply_clear) struct reply reply = { 0 };

	return cli_call_compatible(cli, method, params, key, &reply);
}

int cli_order(struct cli *cli, enum method method, json_t *params, const char *done)
{
	struct reply reply;
	int r = cli_call(cli, method, params, &reply);

	if (r == 0 && !cli_json(cli, &reply) && done)
		fprintf(cli->io->out, "%s\n", done);
	reply_clear(&reply);
	return r;
}

void cli_warn_old(struct cli *cli, const struct reply *r)
{
	if (r->current || cli->warned || cli->leaves)
		return;
	cli->warned = true;
	if (r->index == 0) {
		cli_error(cli, 0, "this node is in no cluster yet; see `domus status`");
		return;
	}
	cli_error(cli, 0,
		  "not current: this node has no quorum or has not caught up, so its data may be stale (ledger entry %llu)",
		  (unsigned long long)r->index);
}

void cli_watch_current(struct cli *cli, const struct reply *r)
{
	if (r->current && cli->warned && !cli->leaves) {
		cli->warned = false;
		cli_error(cli, 0, "up to date again (ledger entry %llu)", (unsigned long long)r->index);
	}
	cli_warn_old(cli, r);
}

bool cli_read_line(struct cli *cli, char *ret, size_t size)
{
	if (!fgets(ret, (int)size, cli->io->in))
		return false;
	ret[strcspn(ret, "\r\n")] = '\0';
	return true;
}

void cli_ask_secret(struct cli *cli, const char *prompt, char *ret, size_t size)
{
	if (cli->io->ask_secret)
		cli->io->ask_secret(cli->io, prompt, ret, size);
	else
		mem_strcpy(ret, size, getpass(prompt) ?: "");
}

bool cli_agrees(struct cli *cli, const char *question)
{
	char answer[16];

	if (!cli->io->in_tty || cli_flag(cli, OPT_YES))
		return true;
	fflush(cli->io->out);
	fprintf(cli->io->err, "%s [y/N] ", question);
	return cli_read_line(cli, answer, sizeof(answer)) && (answer[0] == 'y' || answer[0] == 'Y');
}

int cli_read_bytes(struct cli *cli, const char *path, size_t max, struct buf *out)
{
	bool from_in = strcmp(path, "-") == 0;
	int denied = cli_check_path(cli, path);
	FILE *f = from_in || denied ? cli->io->in : fopen(path, "re");
	char chunk[65536], verb[64];
	bool failed;
	size_t n;

	if (denied)
		return denied;
	where(cli, verb, sizeof(verb));
	if (!f)
		return cli_error(cli, EXIT_USAGE, "%s: %s: %s", verb, path, strerror(errno));
	while (out->len <= max && (n = fread(chunk, 1, sizeof(chunk), f)) > 0)
		buf_add(out, chunk, n);
	failed = ferror(f);
	if (!from_in)
		fclose(f);
	if (failed)
		return cli_error(cli, EXIT_USAGE, "%s: %s: cannot be read", verb, path);
	if (out->len > max)
		return cli_error(cli, EXIT_USAGE, "%s: %s is too long: the limit is %zu %s", verb, path, max % 1024 ? max : max / 1024,
				 max % 1024 ? "bytes" : "KiB");
	return 0;
}

int cli_read_file(struct cli *cli, const char *path, size_t max, struct buf *out)
{
	int ret = cli_read_bytes(cli, path, max, out);
	struct err err;
	char verb[64];

	if (ret)
		return ret;
	where(cli, verb, sizeof(verb));
	if (saved_clean(out, &err) < 0)
		return cli_error(cli, EXIT_USAGE, "%s: %s: %s", verb, path, err.text);
	return 0;
}

/* Two requests, then this: at most 400 in a second, of PROTO_RATE_PER_S. */
void cli_breathe(void)
{
	const struct timespec pause = { .tv_nsec = 5000000 };

	nanosleep(&pause, NULL);
}

const char *cli_str(const json_t *object, const char *key)
{
	const char *s = json_string_value(json_object_get(object, key));

	return s ? s : "";
}

int64_t cli_int(const json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

bool cli_bool(const json_t *object, const char *key)
{
	return json_is_true(json_object_get(object, key));
}

json_t *cli_member(const json_t *list, const char *key, const char *value)
{
	json_t *member;
	size_t i;

	json_array_foreach(list, i, member)
		if (!strcmp(cli_str(member, key), value))
			return member;
	return NULL;
}

static int usage_error(struct cli *cli, const char *what, const char *arg)
{
	return cli_error(cli, EXIT_USAGE, "%s \"%s\"; see `domus help`", what, arg);
}

static int unknown_option(struct cli *cli, const char *arg)
{
	struct meant meant = meant_begin(arg, strcspn(arg, "="));

	for (int o = 0; o < OPT_MAX; o++)
		meant_try(&meant, cli_options[o].name);
	if (!meant.best || meant.distance > 1)
		return usage_error(cli, "unknown option", arg);
	return cli_error(cli, EXIT_USAGE, "unknown option \"%s\": did you mean %s?", arg, meant.best);
}

/* Takes the option at @argv[*i]. 0, or the exit code. */
static int take_option(struct cli *cli, int argc, char **argv, int *i)
{
	const char *arg = strcmp(argv[*i], "-h") ? argv[*i] : "--help";
	size_t len = strcspn(arg, "=");

	for (int o = 0; o < OPT_MAX; o++) {
		const struct cli_option_info *info = &cli_options[o];

		if (strlen(info->name) != len || strncmp(info->name, arg, len) != 0)
			continue;
		if (info->argument && !arg[len] && *i + 1 == argc)
			return cli_error(cli, EXIT_USAGE, "%s: %s is missing", arg, info->argument);
		if (!info->argument && arg[len])
			return cli_error(cli, EXIT_USAGE, "%s takes no argument", info->name);
		if (!info->argument)
			cli->options[o] = "";
		else
			cli->options[o] = arg[len] ? arg + len + 1 : argv[++*i];
		return 0;
	}
	if (phrasebook_option(arg))
		return cli_error(cli, EXIT_USAGE, "unknown option \"%s\": %s", arg, phrasebook_option(arg));
	return unknown_option(cli, arg);
}

/*
 * JSON cannot say what is not UTF-8: refused here, so that no handler drops or changes it. The
 * argument is not repeated: it may be a secret.
 */
static int check_texts(struct cli *cli, int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		json_t *text = json_string(argv[i]);

		if (!text)
			return cli_error(cli, EXIT_USAGE,
					 "argument %d is not valid UTF-8", i);
		json_decref(text);
	}
	return 0;
}

/* After "--" nothing is an option. */
int cli_take_args(struct cli *cli, int argc, char **argv)
{
	bool only_args = false;
	int r = check_texts(cli, argc, argv);

	cli->args = mem_alloc0(sizeof(char *) * (size_t)(argc + 1));
	for (int i = 1; i < argc && r == 0; i++) {
		if (!only_args && strcmp(argv[i], "--") == 0)
			only_args = true;
		else if (!only_args && argv[i][0] == '-' && argv[i][1])
			r = take_option(cli, argc, argv, &i);
		else
			cli->args[cli->n_args++] = argv[i];
	}
	return r;
}

static const struct cli_noun *noun_find(const char *name)
{
	for (const struct cli_noun *n = cli_nouns; n->name; n++)
		if (strcmp(n->name, name) == 0)
			return n;
	return NULL;
}

static const struct cli_verb *verb_find(const struct cli_noun *noun, const char *name)
{
	for (const struct cli_verb *v = noun->verbs; v->name; v++)
		if (strcmp(v->name, name) == 0)
			return v;
	return suggest_alias(noun, name);
}

/* A command that was copied from a formatted text looks right, and is not. A value behind "=" may be a secret. */
static void name_signs(struct cli *cli)
{
	for (int i = 0; i < cli->n_args; i++) {
		const struct saved_sign *sign = saved_sign_in(cli->args[i], strlen(cli->args[i]));

		if (sign)
			cli_error(cli, 0, "\"%.*s\" holds %s: %s", (int)strcspn(cli->args[i], "="), cli->args[i], sign->name, sign->remedy);
	}
}

/* The number of arguments, and options that this verb does not know. */
static int check_args(struct cli *cli)
{
	cli_option_set allowed = cli->verb->options | OPT(JSON) | OPT(SOCKET) | OPT(HELP);
	char verb[64];

	where(cli, verb, sizeof(verb));
	for (int o = 0; o < OPT_MAX; o++)
		if (cli->options[o] && !(allowed & OPT_BIT(o)))
			return cli_error(cli, EXIT_USAGE, "%s has no option %s; see `domus %s --help`",
					 verb, cli_options[o].name, verb);
	if (cli->n_args < cli->verb->min || (cli->verb->max >= 0 && cli->n_args > cli->verb->max))
		return cli_error(cli, EXIT_USAGE, "usage: domus %s%s%s", verb,
				 cli->verb->args[0] ? " " : "", cli->verb->args);
	return conditions_check(cli);
}

/* @skip: the arguments before the subcommand. */
static int run_subcommand(struct cli *cli, const struct cli_noun *noun, int skip)
{
	int r;

	cli->noun = noun->name;
	cli->verb = verb_find(noun, "");
	if (!cli->verb && cli->n_args > skip)
		cli->verb = verb_find(noun, cli->args[skip++]);
	if (!cli->verb && cli->n_args > 1)
		return suggest_subcommand(cli, noun, cli->args[1]);
	if (cli->verb && cli->options[OPT_HELP]) {
		cli_help_verb(cli->io->out, noun, cli->verb);
		return 0;
	}
	if (!cli->verb) {
		cli_help_noun(cli->options[OPT_HELP] ? cli->io->out : cli->io->err, noun);
		return cli->options[OPT_HELP] ? 0 : EXIT_USAGE;
	}
	cli->args += skip;
	cli->n_args -= skip;
	suggest_inner_alias(cli);
	r = check_args(cli) ?: url_check(cli);
	if (r == 0 && cli->io->is_outermost && (r = task_submit(cli)) != TASK_RUN_HERE)
		return r;
	if (r == 0 || r == TASK_RUN_HERE)
		r = cli->verb->max == CLI_GUESTS ? several_run(cli) : cli->verb->run(cli);
	if (r == CONDITIONS_REPEATED)
		return 0;
	if (r == EXIT_USAGE)
		name_signs(cli);
	if (r == reply_exit_code(REPLY_NOT_FOUND))
		suggest_name(cli);
	return r;
}

static int refuse_noun(struct cli *cli, const char *word)
{
	struct meant meant = meant_begin(word, strlen(word));

	for (const struct cli_noun *noun = cli_nouns; noun->name; noun++)
		meant_try(&meant, noun->name);
	if (meant.best)
		return cli_error(cli, EXIT_USAGE, "unknown command \"%s\": did you mean \"%s\"?", word, meant.best);
	return usage_error(cli, "unknown command", word);
}

/* "help", "help NOUN", or --help alone. */
static int run_help(struct cli *cli)
{
	const char *word = cli->n_args > 1 ? cli->args[1] : NULL;
	const struct cli_noun *noun = word ? noun_find(word) : NULL;

	if (word && phrasebook_print(cli->io->out, word))
		return 0;
	if (word && !noun && strcmp(word, "help") != 0 && strcmp(word, "all") != 0)
		return refuse_noun(cli, word);
	if (word && strcmp(word, "all") == 0)
		cli_help_all(cli->io->out);
	else if (noun)
		cli_help_noun(cli->io->out, noun);
	else
		cli_help(cli->io->out);
	return 0;
}

static int run(struct cli *cli)
{
	const char *word = cli->n_args ? cli->args[0] : NULL;
	const struct cli_noun *noun = word ? noun_find(word) : NULL;

	if (noun)
		return run_subcommand(cli, noun, 1);
	if (word && strcmp(word, "ls") == 0)
		return run_subcommand(cli, noun_find("guest"), 0);
	if (!word ? cli->options[OPT_HELP] != NULL : strcmp(word, "help") == 0)
		return run_help(cli);
	if (word)
		return refuse_noun(cli, word);
	cli_help(cli->io->err);
	return EXIT_USAGE;
}

/* Comes before the options, which are the other program's too. 0: the verb is not foreign. */
static int answer_foreign_verb(struct cli *cli, int argc, char **argv)
{
	const struct cli_noun *noun = argc > 1 ? noun_find(argv[1]) : NULL;
	int at = noun ? 2 : 1;
	const char *ours;

	if (at >= argc || (noun && (noun->verbs != cli_guest_verbs || verb_find(noun, argv[at]))))
		return 0;
	ours = phrasebook_find(argv[at]);
	return ours ? cli_error(cli, EXIT_USAGE, "unknown command \"%s\"; in Domus that is `domus %s`", argv[at], ours) : 0;
}

/* The options may not all have been read. */
static bool wants_json(int argc, char **argv)
{
	for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++)
		if (!strcmp(argv[i], "--json"))
			return true;
	return false;
}

int cli_main(int argc, char **argv, const struct cli_io *io)
{
	struct failure failure = { .out = io->out };
	struct cli cli = { .io = io, .failure = &failure, .words = argv + 1, .n_words = argc - 1 };
	_cleanup_(mem_freep) char **args = NULL;
	int r;

	if (argc == 2 && (strcmp(argv[1], "--version") == 0 || strcmp(argv[1], "version") == 0)) {
		fprintf(io->out, "domus %s\n", DOMUS_VERSION);
		return 0;
	}
	if (argc > 1 && strcmp(argv[1], "setup") == 0 && !io->worker && !io->url)
		return cli_setup_exec(&(struct cli){ .io = io }, argv + 1);
	r = answer_foreign_verb(&cli, argc, argv) ?: cli_take_args(&cli, argc, argv);
	args = cli.args;
	if (r == 0)
		r = run(&cli);
	cli_disconnect(&cli);
	if (r)
		task_note_failure(&cli, buf_cstr(&failure.message));
	if (r && wants_json(argc, argv))
		failure_print(&failure);
	/* A result that could not be written is none. */
	if (fflush(io->out) != 0 && r == 0)
		r = cli_error(&cli, reply_exit_code(REPLY_FAILED), "cannot write the output");
	buf_free(&failure.message);
	return r;
}
