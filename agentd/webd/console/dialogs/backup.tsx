// SPDX-License-Identifier: Apache-2.0
// Makes, restores and deletes backups.
import { send } from "../api/client";
import { request, type Guest, type Schemas } from "../api/routes";
import { count, listed, plain } from "../logic/text";
import { moment } from "../logic/time";
import { go } from "../state/place";
import { action, type Action, type Actions } from "../ui/actions";
import { Check, Choices, NameInput, Select, type Option, type Values } from "../ui/fields";
import { Form, type Planner } from "../ui/Form";
import { Sentence } from "../ui/parts";
import { RepositorySelect, WithAnswer } from "./choices";
import { canStart } from "./move";

type Backup = Schemas["Backup"];

export const backupTime = (backup: Backup): string => (backup.time_us ? moment(backup.time_us) : backup.id);

export function backUp(guests: Guest[]): Action | false {
  const names = guests.filter((guest) => !guest.cannot?.backup).map((guest) => guest.name);
  const requestsOf = (values: Values) =>
    names.map((name) => request("backup_create", { name }, { to: values.text("repository"), full: values.flag("full"), compress: values.flag("compress") }));
  return (
    names.length > 0 &&
    action(
      "Back up now",
      "backup_create",
      <Form title={`Back up ${listed(names)}`} verb="Back up" requests={requestsOf}>
        <RepositorySelect now={guests[0]?.backups?.last_in} />
        <Check name="full" label="Full backup" hint="Otherwise it is incremental where that is possible. A running guest keeps running." />
        <Check name="compress" label="Compress with zstd" />
      </Form>,
    )
  );
}

const restorePlanner: Planner<Schemas["RestorePlan"]> = {
  show: ({ plan, messages = [] }) => (
    <>
      <b>Plan</b>
      <ul>
        {[...plan, ...messages].map((line) => (
          <li key={line}>
            <Sentence text={line} />
          </li>
        ))}
      </ul>
    </>
  ),
  essence: ({ plan }) => plan,
};

/** Without a `guest`, none has this name now. */
function Restore({ name, backup, guest }: { name: string; backup: Backup; guest?: Guest }): JSX.Element {
  const isBusy = !!guest && !canStart(guest) && guest.state !== "held";
  const disks = (backup.disks ?? []).map((disk): Option => [plain(disk.name), `Only ${plain(disk.name)} (${plain(disk.volume)})`]);
  const what = `${name} goes back to ${backupTime(backup)}, without what it has written since.`;
  const requestOf = (values: Values) =>
    request("backup_restore", { name }, { id: backup.id, in: backup.repository ?? undefined, as: values.text("name"), only: values.text("only") });
  return (
    <Form
      title={`Restore ${name}`}
      verb="Restore"
      planner={restorePlanner}
      requests={(values) => (values.text("how") === "over" || values.flag("name") ? requestOf(values) : [])}
      loses={(values) => (guest && values.text("how") === "over" ? { what, name } : undefined)}
      after={(_, values) => go(`/guests/${values.text("name") ?? name}`)}
    >
      {(values) => (
        <>
          <Choices legend={`From the backup of ${backupTime(backup)}`}>
            <Check
              type="radio"
              name="how"
              value="over"
              label={guest ? "In its place" : `As ${name}`}
              defaultChecked={!isBusy}
              disabled={isBusy}
              hint={isBusy ? `Shut ${name} down first` : guest && "Replaces its disks"}
            />
            <Check type="radio" name="how" value="beside" label="As a new guest" hint={guest && `${name} stays as it is`} defaultChecked={isBusy} />
          </Choices>
          {values.text("how") === "beside" && <NameInput label="Name of the new guest" defaultValue={`${name}-restored`} />}
          {values.text("how") === "over" && guest && disks.length > 1 && <Select label="Disks" name="only" options={[["", "All"], ...disks]} />}
        </>
      )}
    </Form>
  );
}

export const restore = (name: string, backup: Backup): Action =>
  action(
    "Restore",
    "backup_restore",
    <WithAnswer title={`Restore ${name}`} of={request("guest_list", { name })}>
      {([guest]) => <Restore name={name} backup={backup} guest={guest} />}
    </WithAnswer>,
  );

/** A backup takes the incremental ones up to the guest's next stop with it. */
function Delete({ name, backup, all }: { name: string; backup: Backup; all: Backup[] }): JSX.Element {
  const place = { in: backup.repository ?? undefined };
  const chainOf = (some: Backup[]): Backup[] => some.filter((one) => one.directory === backup.directory && [one.id, one.full].includes(backup.id));
  const full = all.find((one) => one.directory === backup.directory && one.id === backup.full && one.id !== backup.id);
  if (full)
    return (
      <Form title={`Delete a backup of ${name}`} verb="Delete" requests={[]}>
        <p>It is incremental, and is deleted only with the backup of {backupTime(full)}.</p>
      </Form>
    );
  const chain = chainOf(all);
  const isLast = !all.some((one) => one.owner === backup.owner && !one.problem && !chain.includes(one));
  const what = [
    `The backup of ${backupTime(backup)} is lost.`,
    chain.length > 1 && `So ${chain.length > 2 ? "are" : "is"} ${count(chain.length - 1, "incremental backup")}, up to ${chain.map(backupTime).sort().at(-1)}.`,
    isLast && `${name} then has no backup in this repository.`,
  ];
  async function checkChain(): Promise<void> {
    const now = await send(request("backup_list", { guest: name, ...place }));
    if (chainOf(now).length > chain.length) throw new Error("A new backup builds on this one, so nothing was deleted. Open the dialog again.");
  }
  return (
    <Form
      title={`Delete a backup of ${name}`}
      verb="Delete"
      requests={request("backup_delete", { name, id: backup.id, ...place })}
      before={checkChain}
      loses={{ name, what: what.filter(Boolean).join(" ") }}
    />
  );
}

export function backupActions(name: string, backup: Backup): Actions {
  const { id } = backup;
  const place = { in: backup.repository ?? undefined };
  return [
    !!place.in && action("Browse files", "backup_files", `/guests/${name}/files?backup=${id}&in=${place.in}`),
    action(
      "Verify",
      "backup_verify",
      <Form title={`Verify the backup of ${backupTime(backup)}`} verb="Verify" requests={request("backup_verify", { name, id }, place)}>
        <p>All its data is read, and compared with its checksums.</p>
      </Form>,
    ),
    action(
      "Delete",
      "backup_delete",
      <WithAnswer title={`Delete a backup of ${name}`} of={request("backup_list", { guest: name, ...place })}>
        {(all) => <Delete name={name} backup={backup} all={all} />}
      </WithAnswer>,
    ),
  ];
}
