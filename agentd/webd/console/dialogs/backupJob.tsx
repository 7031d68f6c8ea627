// SPDX-License-Identifier: Apache-2.0
// Creates, changes and runs backup jobs.
import { send } from "../api/client";
import { settings } from "../api/command";
import { request, type Request, type Schemas } from "../api/routes";
import { listed } from "../logic/text";
import { action, type Actions } from "../ui/actions";
import { Check, Input, More, NameInput, NumberInput, Row, type Values } from "../ui/fields";
import { Form } from "../ui/Form";
import { RepositorySelect } from "./choices";

type Job = Schemas["BackupJob"];

export const KEPT = { keep_last: "Newest", hourly: "Hourly", daily: "Daily", weekly: "Weekly", monthly: "Monthly" } as const;
export const KEPT_KEYS = Object.keys(KEPT) as (keyof typeof KEPT)[];

function jobRequest({ text, number, needed, flag }: Values): Request {
  const shared = {
    guests: needed("guests"),
    except: needed("except"),
    at: needed("at").replaceAll(" ", ""),
    zone: needed("zone"),
    hourly: number("hourly") ?? 0,
    daily: number("daily") ?? 0,
    weekly: number("weekly") ?? 0,
    monthly: number("monthly") ?? 0,
  };
  const [keep_last = 0, every_min = 0, mib_per_s = 0, verify_days = 0] = ["keep_last", "every_min", "mib_per_s", "verify_days"].map(number);
  const renamed = {
    last: keep_last,
    every: every_min ? `${every_min}min` : "off",
    bandwidth: mib_per_s ? `${mib_per_s}M` : "off",
    verify: verify_days ? `${verify_days}d` : "off",
    compress: flag("compress") ? "yes" : "no",
    enabled: flag("enabled") ? "yes" : "no",
  };
  const flags = { compress: flag("compress"), disabled: !flag("enabled") };
  const body = { ...shared, ...flags, repository: needed("repository"), keep_last, every_min, mib_per_s, verify_days };
  const words = [needed("name"), ...settings({ ...shared, ...renamed }), `--to=${text("repository") ?? ""}`];
  return { ...request("backup_job_set", { name: needed("name") }, body), words };
}

/** A job is replaced whole, so one that has changed meanwhile, or exists already, must not be. */
function JobForm({ job }: { job?: Job }): JSX.Element {
  const keepsLess = (values: Values): boolean => KEPT_KEYS.some((key) => !!values.flag(key) && (values.number(key) ?? 0) < (job?.[key] ?? 0));
  const essence = (one?: Job): string => JSON.stringify(one && { ...one, covers: 0, next_us: 0, verify_us: 0, damaged: 0 });
  async function checkUnchanged(values: Values): Promise<void> {
    const [now] = await send(request("backup_job_list", { name: values.needed("name") }));
    if (essence(now) !== essence(job))
      throw new Error(job ? "This job has changed since the dialog was opened. Open it again." : "A job has this name already.");
  }
  return (
    <Form
      title={job ? `Edit the job ${job.name}` : "New backup job"}
      verb="Save"
      requests={jobRequest}
      before={checkUnchanged}
      loses={(values) => (job && keepsLess(values) ? { name: job.name, what: "The backups beyond the new counts are deleted at its next run." } : undefined)}
    >
      <Row>
        <NameInput defaultValue={job?.name} placeholder="nightly" readOnly={!!job} />
        <RepositorySelect now={job?.repository} />
      </Row>
      <Row>
        <Input label="Guests" name="guests" required defaultValue={job?.guests ?? "*"} hint="Names, patterns or FACT=VALUE, by commas" />
        <Input label="Except" name="except" defaultValue={job?.except} />
      </Row>
      <Row>
        <Input label="At" name="at" required defaultValue={job?.at ?? "02:30"} hint={job ? undefined : "A new job also runs at once."} />
        <Input label="Time zone" name="zone" required defaultValue={job?.zone ?? Intl.DateTimeFormat().resolvedOptions().timeZone} />
      </Row>
      <fieldset className="row tight">
        <legend>Backups to keep</legend>
        {KEPT_KEYS.map((key) => (
          <NumberInput key={key} label={KEPT[key]} name={key} defaultValue={job?.[key] ?? (key === "daily" ? 7 : 0)} />
        ))}
      </fieldset>
      <Check
        name="enabled"
        label="Enabled"
        hint={job?.disabled && "It then runs at once, and deletes the backups beyond its counts."}
        defaultChecked={!job?.disabled}
      />
      <More>
        <Row>
          <NumberInput label="Repeat every (min)" name="every_min" defaultValue={job?.every_min || ""} />
          <NumberInput label="Limit (MiB/s)" name="mib_per_s" defaultValue={job?.mib_per_s || ""} />
          <NumberInput label="Verify every (days)" name="verify_days" defaultValue={job?.verify_days || ""} />
        </Row>
        <Check name="compress" label="Compress with zstd" defaultChecked={job?.compress} />
      </More>
    </Form>
  );
}

export const newJob = action("New backup job", "backup_job_set", <JobForm />);

export function jobActions(job: Job): Actions {
  const { name } = job;
  const guests =
    listed(
      job.covers.map((one) => one.name),
      10,
    ) || "no guest";
  return [
    action(
      "Run now",
      "backup_job_run",
      <Form title={`Run the job ${name}`} verb="Run" requests={request("backup_job_run", { name })}>
        <p>It backs up {guests}, and then deletes the backups beyond its counts.</p>
      </Form>,
    ),
    action("Edit", "backup_job_set", <JobForm job={job} />),
    action(
      "Verify",
      "backup_job_verify",
      <Form title={`Begin to verify the backups of ${name}`} verb="Verify" requests={request("backup_job_verify", { name })}>
        <p>Damage raises an alarm.</p>
      </Form>,
    ),
    action(
      "Delete",
      "backup_job_delete",
      <Form
        title={`Delete the job ${name}`}
        verb="Delete"
        requests={request("backup_job_delete", { name })}
        loses={{ name, what: `It no longer backs up ${guests}. The backups that it has made stay.` }}
      />,
    ),
  ];
}
