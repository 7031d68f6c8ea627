/* SPDX-License-Identifier: Apache-2.0
 * domus plan history: the recorded steps, each with its predicted and its actual time. */
#include "plan.h"

#include "base/mono.h"
#include "cli/text.h"

static json_int_t link_mib_per_s(const struct timed_step *s)
{
	return s->link_ms ? (json_int_t)s->sent_mib * 1000 / s->link_ms : 0;
}

static json_t *step_json(const struct timed_step *s)
{
	json_t *step = json_pack("{s:s, s:s, s:I, s:I, s:I, s:b}", "step", timed_kind_text(s->kind),
				 "subject", s->subject, "time_us", (json_int_t)s->time_us, "ms",
				 (json_int_t)s->ms, "predicted_ms", (json_int_t)s->predicted_ms,
				 "guessed", s->guessed);

	if (s->kind == TIMED_MIGRATE)
		json_object_update_new(
			step, json_pack("{s:I, s:I, s:I, s:o?}", "downtime_ms",
					(json_int_t)s->downtime_ms, "predicted_downtime_ms",
					(json_int_t)s->predicted_downtime_ms, "sent_mib",
					(json_int_t)s->sent_mib, "link_mib_per_s",
					s->link_ms ? json_integer(link_mib_per_s(s)) : NULL));
	return step;
}

static void cell_ms(struct text_table *t, uint32_t ms, const char *note)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	text_duration(&text, ms * US_PER_MS);
	text_cellf(t, "%s%s", buf_cstr(&text), note);
}

static void add_row(struct text_table *t, const struct timed_step *s)
{
	_cleanup_(buf_free) struct buf when = { 0 }, details = { 0 };

	text_time(&when, s->time_us);
	text_cell(t, buf_cstr(&when));
	text_cell(t, timed_kind_text(s->kind));
	text_cell(t, s->subject);
	cell_ms(t, s->predicted_ms, s->guessed ? " (guess)" : "");
	cell_ms(t, s->ms, "");
	if (s->kind == TIMED_MIGRATE)
		buf_printf(&details, "downtime %u ms (predicted %u), %u MiB", s->downtime_ms,
			   s->predicted_downtime_ms, s->sent_mib);
	if (s->link_ms)
		buf_printf(&details, ", link %lld MiB/s", link_mib_per_s(s));
	text_cell(t, buf_cstr(&details));
}

static void print_table(struct cli *cli, const struct model *m)
{
	struct text_table t = text_table((const char *const[]){
		"ENDED", "STEP", "WHAT", "PREDICTED", "ACTUAL", "DETAILS", NULL });
	const struct timed_step *s;

	vec_each(s, &m->timed)
		add_row(&t, s);
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

int plan_history_run(struct cli *cli)
{
	_cleanup_(model_freep) struct model *m = NULL;
	json_auto_t *steps = json_array();
	struct reply stamp = { 0 };
	const struct timed_step *s;
	int ret = plan_model_about(cli, "", &m, &stamp);

	if (ret)
		return ret;
	vec_each(s, &m->timed)
		json_array_append_new(steps, step_json(s));
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &stamp, steps);
	else if (m->timed.n)
		print_table(cli, m);
	else
		cli_say(cli, "nothing is recorded yet, so the times in plans are guesses");
	return 0;
}
