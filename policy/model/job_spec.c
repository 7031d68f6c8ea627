/* SPDX-License-Identifier: Apache-2.0
 * A job's settings from text, and back. */
#include "policy/job_spec.h"

#include "policy/records.h"

#define PARAM_PREFIX "param."
#define WEEK_S       (7 * 86400)

enum setting_type { SETTING_TEXT, SETTING_NUMBER, SETTING_TIME, SETTING_BOOL };

#define SETTING(type, key, min, max) \
	{ #key, offsetof(struct job_spec, key), SETTING_##type, min, max }
#define TEXT(key) SETTING(TEXT, key, 0, sizeof(((struct job_spec *)0)->key))
#define BOOL(key) SETTING(BOOL, key, 0, 1)

static const struct setting {
	const char *key;
	size_t offset;
	enum setting_type type;
	uint32_t min, max; /* of a text: its array's size */
} settings[] = {
	TEXT(node),
	TEXT(nodes),
	TEXT(guests),
	TEXT(template),
	SETTING(NUMBER, instances, 1, 100),
	BOOL(thin),
	BOOL(refresh),
	SETTING(NUMBER, snapshots, 1, MODEL_SNAPSHOTS_MAX - 4),
	TEXT(check),
	TEXT(user),
	TEXT(role),
	BOOL(operators),
	SETTING(NUMBER, parallel, 1, 64),
	SETTING(TIME, timeout, 1, WEEK_S),
	SETTING(NUMBER, retries, 0, 10),
	SETTING(NUMBER, failures, 0, JOB_PARTS_MAX),
	BOOL(idempotent),
	TEXT(window),
	TEXT(at),
	SETTING(TIME, every, 60, 86400),
	TEXT(days),
	TEXT(zone),
	SETTING(TIME, late, 60, 4 * WEEK_S),
	TEXT(event),
	TEXT(match),
	TEXT(watch),
	TEXT(when),
	BOOL(only_subject),
	SETTING(TIME, batch, 1, 86400),
	SETTING(NUMBER, per_hour, 1, 3600),
	BOOL(paused),
};

static const struct job_spec defaults = {
	.role = "viewer",
	.instances = 1,
	.parallel = 1,
	.per_hour = 30,
	.timeout = 3600,
	.late = 3600,
	.zone = "UTC",
	.tz = "UTC0",
};

struct job_spec *job_spec_copy(const struct job_spec *spec)
{
	struct job_spec *copy = mem_dup(spec, sizeof(*spec));

	record_own(&job_spec_record, copy);
	return copy;
}

struct job_spec *job_spec_new(void)
{
	return job_spec_copy(&defaults);
}

void job_spec_freep(struct job_spec **spec)
{
	if (*spec)
		record_clear(&job_spec_record, *spec);
	mem_freep(spec);
}

bool job_has_program(const struct job_spec *spec)
{
	return spec->program && spec->program[0];
}

static bool parse_bool(const char *text, bool *ret)
{
	*ret = job_matches("yes,true,on", text);
	return *ret || job_matches("no,false,off", text);
}

static int set_number(const struct setting *s, const char *value, uint32_t *member,
		      struct err *ret_err)
{
	bool is_time = s->type == SETTING_TIME;
	uint32_t n = 0;

	if ((is_time ? duration_parse(value, &n) : !*(digits_parse(value, &n) ?: "?")) &&
	    n >= s->min && n <= s->max) {
		*member = n;
		return 0;
	}
	if (is_time)
		return err_set(ret_err, -EINVAL, "%s: expected a time from %s to %s, such as 10min",
			       s->key, duration_line(s->min).text, duration_line(s->max).text);
	return err_set(ret_err, -EINVAL, "%s: expected a number from %u to %u", s->key, s->min,
		       s->max);
}

/* An empty set would otherwise turn a job for guests into one for a host. */
static int set_member(const struct setting *s, const char *value, void *member, struct err *ret_err)
{
	if (s->type == SETTING_BOOL)
		return parse_bool(value, member)
			       ? 0
			       : err_set(ret_err, -EINVAL, "%s: expected yes or no", s->key);
	if (s->type != SETTING_TEXT)
		return set_number(s, value, member, ret_err);
	if (!*value || mem_strcpy(member, s->max, value) < 0)
		return err_set(ret_err, -EINVAL, "%s: expected a text of 1 to %u bytes", s->key,
			       s->max - 1);
	return 0;
}

/* A number has no leading zero, which a shell would read as octal. */
static bool fits_type(enum job_type type, const char *value)
{
	const char *digits = value + (*value == '-');
	size_t len = strspn(digits, "0123456789");

	if (type == JOB_NUMBER)
		return len && len <= 18 && !digits[len] && (len == 1 || *digits != '0');
	if (type == JOB_BOOL)
		return parse_bool(value, &(bool){ false });
	return type == JOB_TEXT || name_is_fine(value);
}

int job_param_set(struct job_spec *spec, const char *name, const char *value, struct err *ret_err)
{
	struct job_param *p;
	bool flag;

	vec_each(p, &spec->params) {
		if (strcmp(p->name, name) != 0)
			continue;
		if (!fits_type(p->type, value) || STRCPY(p->value, value) < 0)
			return err_set(ret_err, -EINVAL, "parameter %s: expected a %s%s", name,
				       job_type_text(p->type),
				       p->type == JOB_TEXT ? " of up to 255 bytes" : "");
		if (p->type == JOB_BOOL && parse_bool(value, &flag))
			STRCPY(p->value, flag ? "true" : "false");
		p->has_value = true;
		return 0;
	}
	return err_set(ret_err, -EINVAL, "this job has no parameter %s", name);
}

static int declare(struct job_spec *spec, const char *name, const char *form, struct err *ret_err)
{
	_cleanup_(mem_freep) char *type = mem_strndup(form, strcspn(form, ":"));
	struct job_param p = { .type = job_type_parse(type) };
	const char *value = strchr(form, ':');
	size_t i = spec->params.n;

	if (!*name || name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_")] ||
	    STRCPY(p.name, name) < 0)
		return err_set(ret_err, -EINVAL,
			       "a parameter's name has up to 31 small letters, digits and '_'");
	if (p.type < 0)
		return err_set(
			ret_err, -EINVAL,
			PARAM_PREFIX
			"%s: expected text, number, bool, guest or node, perhaps with :DEFAULT",
			name);
	if (i == JOB_PARAMS_MAX)
		return err_set(ret_err, -EINVAL, "a job has up to %d parameters", JOB_PARAMS_MAX);
	for (vec_add(&spec->params); i > 0 && strcmp(spec->params.v[i - 1].name, name) > 0; i--)
		spec->params.v[i] = spec->params.v[i - 1];
	spec->params.v[i] = p;
	return value ? job_param_set(spec, name, value + 1, ret_err) : 0;
}

int job_spec_set(struct job_spec *spec, const char *key, const char *value, struct err *ret_err)
{
	if (!strncmp(key, PARAM_PREFIX, strlen(PARAM_PREFIX)))
		return declare(spec, key + strlen(PARAM_PREFIX), value, ret_err);
	for (size_t i = 0; i < ARRAY_SIZE(settings); i++)
		if (!strcmp(settings[i].key, key))
			return set_member(&settings[i], value, (char *)spec + settings[i].offset,
					  ret_err);
	return err_set(ret_err, -EINVAL, "a job has no setting %s; see domus-job(7)", key);
}

static struct line value_of(const struct job_spec *spec, const struct setting *s)
{
	const void *member = (const char *)spec + s->offset;

	if (s->type == SETTING_TEXT)
		return LINE(member);
	if (s->type == SETTING_BOOL)
		return LINE(*(const bool *)member ? "yes" : "no");
	return s->type == SETTING_TIME ? duration_line(*(const uint32_t *)member)
				       : LINE(NUM(*(const uint32_t *)member));
}

void job_spec_json(const struct job_spec *spec, struct jsonw *j)
{
	const struct job_param *p;

	jsonw_object(j);
	for (const struct setting *s = settings; s < settings + ARRAY_SIZE(settings); s++)
		if (strcmp(value_of(spec, s).text, value_of(&defaults, s).text) != 0)
			jsonw_kv_str(j, s->key, value_of(spec, s).text);
	vec_each(p, &spec->params) {
		_cleanup_(buf_free) struct buf form = { 0 };

		buf_str(&form, SAY(job_type_text(p->type), p->has_value ? ":" : ""));
		buf_str(&form, p->value);
		jsonw_kv_str(j, SAY(PARAM_PREFIX, p->name), form.data);
	}
	jsonw_object_end(j);
}
