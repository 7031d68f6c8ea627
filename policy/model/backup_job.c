/* SPDX-License-Identifier: Apache-2.0
 * Backup jobs: which guests they cover, and when they run. */
#include "policy/backup_job.h"

#include "base/mono.h"
#include "policy/repository.h"
#include "policy/rule.h"
#include "policy/text.h"
#include "policy/zone.h"

#define DAY_MIN       1440
#define DAY_S         INT64_C(86400)
#define EVERY_MIN_MIN 15
#define TIME_LEN      5 /* 02:30 */
#define COUNT_MAX     1000

struct backup_job *backup_job_named(const struct model *m, const char *name)
{
	struct backup_job *job;

	vec_each(job, &m->backup_jobs)
		if (!strcmp(job->name, name))
			return job;
	return NULL;
}

const char *backup_job_path(const struct model *m, const char *name)
{
	const struct backup_job *job = backup_job_named(m, name);
	const struct repository *r = job ? repository_named(m, job->repository) : NULL;

	return r ? r->path : "";
}

/* Moves *@at behind the next item of a list with commas. False at the end. */
static bool next_term(const char **at, struct line *ret)
{
	size_t len;

	*at += strspn(*at, ", ");
	len = strcspn(*at, ",");
	*ret = (struct line){ "" };
	memcpy(ret->text, *at, len);
	*at += len;
	while (len && ret->text[len - 1] == ' ')
		ret->text[--len] = '\0';
	return len != 0;
}

/* Splits @term at its '='. */
static int term_as_set(struct line *term, struct set *ret, struct err *ret_err)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-*?";
	char *value = strchr(term->text, '=');

	*ret = (struct set){ .kind = value ? SET_FACT : SET_NAME };
	if (value)
		*value++ = '\0';
	if (STRCPY(ret->text, term->text) < 0 || term->text[strspn(term->text, letters)])
		return err_set(ret_err, -EINVAL, "\"%s\" is no pattern of names, and no FACT=VALUE",
			       term->text);
	return value ? fact_parse(term->text, value, &ret->value, ret_err) : 0;
}

static bool matches_any(const char *terms, const struct guest *g)
{
	struct line term;
	struct set set;

	while (next_term(&terms, &term)) {
		const struct fact *f;

		if (term_as_set(&term, &set, NULL) < 0)
			continue;
		f = set.kind == SET_FACT ? fact_find(&g->facts, set.text) : NULL;
		set.op = f && f->type == FACT_LIST ? OP_HAS : OP_EQ;
		if (set_holds(&set, g))
			return true;
	}
	return false;
}

bool backup_job_covers(const struct backup_job *job, const struct guest *g)
{
	return matches_any(job->guests, g) && !matches_any(job->except, g);
}

static int check_terms(const char *terms, struct err *ret_err)
{
	struct line term;
	struct set set;

	while (next_term(&terms, &term))
		if (term_as_set(&term, &set, ret_err) < 0)
			return -EINVAL;
	return 0;
}

/* The minute of the day; -1: @t is not HH:MM. */
static int minute_of(const char *t)
{
	static const char digits[] = "0123456789";
	int minute;

	if (strlen(t) != TIME_LEN || strspn(t, digits) != 2 || t[2] != ':' ||
	    strspn(t + 3, digits) != 2 || t[3] > '5')
		return -1;
	minute = ((t[0] - '0') * 10 + t[1] - '0') * 60 + (t[3] - '0') * 10 + t[4] - '0';
	return minute < DAY_MIN ? minute : -1;
}

static int check_times(const struct backup_job *job, struct err *ret_err)
{
	const char *at = job->at;
	struct line term;
	struct zone zone;
	size_t n = 0;

	for (; next_term(&at, &term); n++)
		if (minute_of(term.text) < 0)
			return err_set(ret_err, -EINVAL, "at: \"%s\" is no time such as 02:30",
				       term.text);
	if (!n || (job->every_min && n > 1))
		return err_set(ret_err, -EINVAL, "at: give one time, or several without every=");
	if (job->every_min && (job->every_min < EVERY_MIN_MIN || DAY_MIN % job->every_min))
		return err_set(ret_err, -EINVAL,
			       "every: it must divide a day, and be at least %d min",
			       EVERY_MIN_MIN);
	if (zone_parse(job->tz, &zone) < 0)
		return err_set(ret_err, -EINVAL, "zone: the rules of %s cannot be read", job->zone);
	return 0;
}

static int check_counts(const struct backup_job *job, struct err *ret_err)
{
	const uint32_t counts[] = { job->keep_last, job->hourly, job->daily, job->weekly,
				    job->monthly };
	bool any = false;

	for (size_t i = 0; i < ARRAY_SIZE(counts); i++) {
		if (counts[i] > COUNT_MAX)
			return err_set(ret_err, -EINVAL, "a count is at most %d", COUNT_MAX);
		any |= counts[i] != 0;
	}
	return any ? 0 : err_set(ret_err, -EINVAL, "name what to keep, such as daily=7 weekly=4");
}

int backup_job_check(const struct backup_job *job, struct err *ret_err)
{
	if (!job->guests[strspn(job->guests, ", ")])
		return err_set(ret_err, -EINVAL, "name its guests, such as guests='*'");
	return check_terms(job->guests, ret_err)   ?:
	       check_terms(job->except, ret_err)   ?:
	       check_times(job, ret_err)           ?: check_counts(job, ret_err);
}

/* When the zone's clocks show @local_s, which counts as UTC does. */
static int64_t moment_of(const struct zone *zone, int64_t local_s)
{
	int64_t in_summer = local_s - zone->summer_s;

	return zone->turns && zone_offset(zone, in_summer) == zone->summer_s
		       ? in_summer
		       : local_s - zone->standard_s;
}

static int64_t next_at(const struct zone *zone, int64_t minute, int64_t step_min, int64_t after_s)
{
	int64_t local_s = (after_s / DAY_S - 2) * DAY_S + minute * 60;

	while (moment_of(zone, local_s) <= after_s)
		local_s += step_min * 60;
	return moment_of(zone, local_s);
}

int64_t backup_job_next(const struct backup_job *job, int64_t after_us)
{
	int64_t first_s = INT64_MAX / US_PER_S;
	struct zone zone = { 0 };
	const char *at = job->at;
	struct line term;

	zone_parse(job->tz, &zone);
	while (next_term(&at, &term)) {
		int64_t s = next_at(&zone, minute_of(term.text), job->every_min ?: DAY_MIN,
				    after_us / US_PER_S);

		first_s = s < first_s ? s : first_s;
	}
	return first_s * US_PER_S;
}
