/* SPDX-License-Identifier: Apache-2.0
 * domus-sim: sends a simulated cluster through trouble, and says whether it kept its promises. */
#include "explore/apart.h"
#include "explore/case.h"
#include "explore/shrink.h"
#include "world/fail.h"

#include <getopt.h>
#include <malloc.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char help[] =
	"usage: domus-sim --seed N | --script FILE [OPTION...]\n"
	"Sends a simulated cluster through random trouble and says whether it kept its promises: exit status 0, or else 1.\n"
	"The same options give the same trace, to the letter; its hash stands at the end.\n"
	"  --seed N      what the trouble is drawn from\n"
	"  --script FILE the trouble itself, as --shrink prints it, or a case\n"
	"  --nodes N     1 to 8; default 3\n"
	"  --guests N    1 to 200; default 4\n"
	"  --log N       entries after which logs are cut, 0: late; default: drawn from the seed\n"
	"  --hours H     of virtual time; default: one run of trouble\n"
	"  --shrink      of what fails, print the shortest script that still does\n"
	"  --story       instead of the trace only what a person would tell\n"
	"  --quiet       without the trace\n"
	"  --trace FILE  write there what the ledgers did, for tests/model/replay.py\n"
	"  --points      the crash points that there were: send, write, guest, volume, fence\n"
	"  --crash N:WHEN[:power]  at the Nth of them an agent is killed, or its node loses power: before, after, or torn (a write)\n"
	"\n"
	"       domus-sim --seed N --seeds K\n"
	"Plays K seeds, from N on, up to the first that fails: three nodes, but five at each fourth seed,\n"
	"or as many as --nodes says.\n"
	"\n"
	"       domus-sim --case FILE [--update | --must]\n"
	"Plays a case, and compares what came of it with the story at its end; --update writes that anew. With --must only the\n"
	"promises and the case's claims count.\n";

struct options {
	struct script script;
	double hours;
	uint64_t seeds;			/* so many, each with the cluster that belongs to it; 0: one, as it is told */
	const char *file, *a_case;	/* of a script, of a case; or NULL */
	const char *ledgers;		/* where what the ledgers did is written; or NULL */
	bool seeded, nodes_set, log_set, shrink, story, quiet, update, must, points;
};

void world_fail(const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	fputc('\n', stderr);
	exit(1);
}

/* A failed assertion of the product is a failure like any other: how it ended is all that is left to say. */
static void aborted(int number)
{
	static const char text[] = "it ended by an assertion, or worse: see it in a debugger\n";
	static const char endless[] = "it has no end\n";
	ssize_t n = number == SIGXCPU ? write(STDERR_FILENO, endless, sizeof(endless) - 1) : write(STDERR_FILENO, text, sizeof(text) - 1);

	(void)n;
	_exit(1);
}

static bool number(const char *text, uint64_t least, uint64_t most, uint64_t *ret)
{
	char *end;

	*ret = strtoull(text, &end, 10);
	return end != text && !*end && *text != '-' && *ret >= least && *ret <= most;
}

/* "N:WHEN" or "N:WHEN:power" */
static bool read_plan(const char *text, struct world_plan *ret)
{
	char when[8], power[8];
	int n = sscanf(text, "%zu:%7[a-z]:%7[a-z]", &ret->at, when, power);

	if (n < 2 || !ret->at)
		return false;
	ret->when = world_crash_parse(when);
	ret->power = n > 2;
	return ret->when != WORLD_CRASH_INVALID && (n == 2 || !strcmp(power, "power"));
}

static bool set(struct options *o, int option)
{
	uint64_t value;
	char *end;

	switch (option) {
	case 's': o->seeded = true; return number(optarg, 0, UINT64_MAX, &o->script.seed);
	case 'n':
		if (!number(optarg, 1, WORLD_NODES_MAX, &value))
			return false;
		o->script.shape.nodes = (uint32_t)value;
		o->nodes_set = true;
		return true;
	case 'g':
		if (!number(optarg, 1, 200, &value))
			return false;
		o->script.shape.guests = (uint32_t)value;
		return true;
	case 'l': o->log_set = true; return number(optarg, 0, UINT64_MAX, &o->script.shape.log_entries);
	case 'h': o->hours = strtod(optarg, &end); return !*end && o->hours >= 0;
	case 'k': o->shrink = true; return true;
	case 'q': o->quiet = true; return true;
	case 't': o->story = true; return true;
	case 'c': o->a_case = optarg; return true;
	case 'f': o->file = optarg; return true;
	case 'u': o->update = true; return true;
	case 'j': o->must = true; return true;
	case 'e': o->ledgers = optarg; return true;
	case 'm': return number(optarg, 1, UINT32_MAX, &o->seeds);
	case 'p': o->points = true; return true;
	case 'x': return read_plan(optarg, &o->script.plan);
	default: return false;
	}
}

static bool read_options(int argc, char **argv, struct options *o)
{
	static const struct option table[] = {
		{ "seed", required_argument, NULL, 's' },   { "nodes", required_argument, NULL, 'n' },
		{ "guests", required_argument, NULL, 'g' }, { "hours", required_argument, NULL, 'h' },
		{ "shrink", no_argument, NULL, 'k' },	    { "quiet", no_argument, NULL, 'q' },
		{ "story", no_argument, NULL, 't' },	    { "case", required_argument, NULL, 'c' },
		{ "update", no_argument, NULL, 'u' },	    { "script", required_argument, NULL, 'f' },
		{ "log", required_argument, NULL, 'l' },    { "trace", required_argument, NULL, 'e' },
		{ "must", no_argument, NULL, 'j' },	    { "points", no_argument, NULL, 'p' },
		{ "crash", required_argument, NULL, 'x' },   { "seeds", required_argument, NULL, 'm' },
		{ NULL, 0, NULL, 0 },
	};
	int option;

	*o = (struct options){ .script = { .shape = { .nodes = 3, .guests = 4 } } };
	while ((option = getopt_long(argc, argv, "", table, NULL)) != -1)
		if (!set(o, option))
			return false;
	if (!o->log_set)
		o->script.shape.log_entries = script_log_entries(o->script.seed);
	o->script.shape.version = script_version(o->script.seed);
	o->script.shape.tight = script_tight(o->script.seed);
	o->script.shape.ruled = script_ruled(o->script.seed);
	o->script.shape.shares = script_shares(o->script.seed);
	o->script.shape.guarded = script_guarded(o->script.seed);
	return o->seeded + !!o->a_case + !!o->file == 1 && optind == argc && !(o->ledgers && (o->shrink || o->a_case));
}

static void print_outcome(const struct script *s, const struct outcome *out)
{
	printf("seed %llu: %s\n", (unsigned long long)s->seed, out->failed ? out->what : "all promises kept");
	if (out->given_up)
		printf("clusters given up after a lie that nobody can make good: %zu\n", out->given_up);
	printf("trace %016llx, %.3f s simulated, %zu troubles\n", (unsigned long long)out->hash, (double)out->simulated_us / US_PER_S,
	       out->done);
}

static int64_t virtual_us(const struct options *o)
{
	return (int64_t)(o->hours * 3600 * US_PER_S);
}

static bool write_ledgers(const char *path, const struct buf *ledgers)
{
	FILE *f = fopen(path, "we");
	bool well = f && fputs(buf_cstr(ledgers), f) >= 0;

	well = f && fclose(f) == 0 && well;
	if (!well)
		fprintf(stderr, "cannot write %s\n", path);
	return well;
}

static bool run(struct options *o)
{
	struct record record = { .with_ledgers = o->ledgers }, *to = o->quiet && !o->ledgers && !o->points ? NULL : &record;
	struct outcome out;
	bool well = true;

	if (o->file)
		play_script(&o->script, to, &out);
	else
		play_seed(&o->script, virtual_us(o), to, &out);
	if (!o->quiet)
		fputs(buf_cstr(o->story ? &record.story : &record.trace), stdout);
	if (o->ledgers)
		well = write_ledgers(o->ledgers, &record.ledgers);
	if (o->points)
		printf("points %s\n", buf_cstr(&record.points));
	print_outcome(&o->script, &out);
	record_free(&record);
	return well && !out.failed;
}

/* The line before a seed tells which one it was that ended all. */
static bool run_many(const struct options *o)
{
	for (uint64_t i = 0; i < o->seeds; i++) {
		struct options one = *o;
		bool kept;

		one.quiet = true;
		one.script.seed += i;
		if (!o->nodes_set)
			one.script.shape.nodes = one.script.seed % 4 ? 3 : 5;
		one.script.shape.log_entries = script_log_entries(one.script.seed);
		one.script.shape.version = script_version(one.script.seed);
		one.script.shape.tight = script_tight(one.script.seed);
		one.script.shape.ruled = script_ruled(one.script.seed);
		one.script.shape.shares = script_shares(one.script.seed);
		one.script.shape.guarded = script_guarded(one.script.seed);
		printf("--seed %llu --nodes %u\n", (unsigned long long)one.script.seed, one.script.shape.nodes);
		fflush(stdout);
		kept = run(&one);
		fflush(stdout);
		script_free(&one.script);
		if (!kept)
			return false;
	}
	return true;
}

static bool fails(void *ctx, const struct script *script)
{
	struct outcome out;

	apart_script(script, &out);
	fprintf(stderr, "%4zu troubles: %s\n", script->troubles.n, out.failed ? out.what : "kept");
	*(struct outcome *)ctx = out;
	return out.failed;
}

static bool run_and_shrink(struct options *o)
{
	struct buf text = { 0 };
	struct outcome out;

	if (o->file)
		apart_script(&o->script, &out);
	else
		apart_seed(&o->script, virtual_us(o), &out);
	if (!out.failed) {
		print_outcome(&o->script, &out);
		return true;
	}
	shrink(&o->script, fails, &out);
	script_print(&o->script, &text);
	apart_script(&o->script, &out);
	printf("# %s\n%s", out.what, buf_cstr(&text));
	buf_free(&text);
	return false;
}

static bool run_case(const struct options *o)
{
	struct err err = { 0 };
	int rc = case_play(o->a_case, o->update, &err);

	if (rc < 0 && !(o->must && rc == -ESTALE)) {
		fprintf(stderr, "%s\n", err.text);
		return false;
	}
	return true;
}

int main(int argc, char **argv)
{
	struct err err = { 0 };
	struct world_plan plan;
	struct options o;
	bool well;

	if (!read_options(argc, argv, &o)) {
		fputs(help, stderr);
		return 1;
	}
	/* Snapshots of whole states come and go all the time: not each from the kernel anew. */
	mallopt(M_MMAP_THRESHOLD, 64 << 20);
	mallopt(M_TRIM_THRESHOLD, 256 << 20);
	signal(SIGABRT, aborted);
	signal(SIGSEGV, aborted);
	signal(SIGXCPU, aborted);
	plan = o.script.plan;
	if (o.file && script_read(o.file, &o.script, &err) < 0) {
		fprintf(stderr, "%s\n", err.text);
		return 1;
	}
	o.script.plan = plan;
	well = o.a_case ? run_case(&o) : o.seeds ? run_many(&o) : o.shrink ? run_and_shrink(&o) : run(&o);
	script_free(&o.script);
	return well ? 0 : 1;
}
