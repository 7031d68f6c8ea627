// SPDX-License-Identifier: Apache-2.0
// What can be done to one guest, or to several.
import { request, type Guest, type GuestDetails, type Operation, type Request } from "../api/routes";
import { isUp } from "../logic/guest";
import { count, listed } from "../logic/text";
import { minute } from "../logic/time";
import { go, place } from "../state/place";
import { may } from "../state/session";
import { useQuery } from "../state/store";
import { action, type Action, type Actions } from "../ui/actions";
import { Check, Input, NameInput, Select, type Values } from "../ui/fields";
import { Form } from "../ui/Form";
import { backUp } from "./backup";
import { volumeName, WithAnswer } from "./choices";
import { canMigrate, canStart, Move } from "./move";

interface Power {
  verb: string;
  applies: (guest: Guest) => boolean;
  request: (name: string) => Request;
  says: string;
  /** Then `says` is what is lost. */
  destroys?: boolean;
}

const isRunning = (guest: Guest): boolean => guest.state === "running";
const UNSAVED = "What the system has not yet written to its disks is lost.";

const POWER: Power[] = [
  { verb: "Start", applies: canStart, request: (name) => request("guest_start", { name }), says: "Domus chooses the host." },
  { verb: "Migrate", applies: canMigrate, request: (name) => request("guest_migrate", { name }), says: "Each moves live to the best other host." },
  {
    verb: "Resume",
    applies: (guest) => ["paused", "io-error"].includes(guest.state),
    request: (name) => request("guest_resume", { name }),
    says: "The system goes on where it stopped.",
  },
  {
    verb: "Retry",
    applies: (guest) => guest.state === "held",
    request: (name) => request("guest_clear", { name }),
    says: "Domus forgets the failures, and tries to start it again.",
  },
  {
    verb: "Shut down",
    applies: (guest) => guest.desired !== "stopped",
    request: (name) => request("guest_stop", { name }),
    says: "The system is asked to shut down. If it does not within its timeout, it is powered off.",
  },
  {
    verb: "Reboot",
    applies: isRunning,
    request: (name) => request("guest_reboot", { name }),
    says: "The system shuts down and starts again, with its pending changes.",
  },
  { verb: "Pause", applies: isRunning, request: (name) => request("guest_pause", { name }), says: "The system stands still, and keeps its memory." },
  {
    verb: "Power off",
    applies: (guest) => guest.state !== "stopped",
    request: (name) => request("guest_stop", { name }, { now: true }),
    says: `This is like pulling the plug. ${UNSAVED}`,
    destroys: true,
  },
  {
    verb: "Reset",
    applies: (guest) => isRunning(guest) && !guest.cannot?.reset,
    request: (name) => request("guest_reset", { name }),
    says: `This is like the reset button. ${UNSAVED}`,
    destroys: true,
  },
];

function power(one: Power, guests: Guest[]): Action | false {
  const fitting = guests.filter(one.applies);
  const names = fitting.map((guest) => guest.name);
  const [first, second] = fitting;
  if (!first) return false;
  const name = second ? count(names.length, "guest") : first.name;
  const { operation } = one.request(name);
  if (!second && may("guest_migrate") && ["guest_start", "guest_migrate"].includes(operation)) return action(one.verb, operation, <Move guest={first} />);
  return action(
    one.verb,
    operation,
    <Form title={`${one.verb} ${name}`} verb={one.verb} requests={names.map(one.request)} loses={one.destroys ? { what: one.says, name } : undefined}>
      {second && (
        <p>
          <b>{listed(names, 30)}</b>
        </p>
      )}
      {!one.destroys && <p>{one.says}</p>}
    </Form>,
  );
}

/** The page of a guest that has another name now, or none. */
function leave(name: string, to: string): void {
  if (`${place.value.pathname}/`.startsWith(`/guests/${name}/`)) go(to, "replaceState");
}

function Delete({ guest }: { guest: GuestDetails }): JSX.Element {
  const { name, revision } = guest;
  const volumes = listed(guest.volumes.filter((volume) => !volume.readonly).map(volumeName), 16);
  const memories = (guest.memories ?? []).filter((one) => one.snapshot).map((one) => `the memory of the snapshot ${one.snapshot}`);
  const always = listed(["its definition", ...(guest.saved ? ["its saved memory"] : []), ...memories], 16);
  const lost = (values: Values): string =>
    values.flag("disks")
      ? `This is lost: ${always}; all data and snapshots of ${volumes}, unless shared; any cloud-init seed, UEFI and TPM state. Backups stay.`
      : `This is lost: ${always}. Its disks and backups stay.`;
  return (
    <Form
      title={`Delete ${name}`}
      verb="Delete"
      after={() => leave(name, "/guests")}
      loses={(values) => ({ name, what: lost(values) })}
      requests={(values) => ({ ...request("guest_delete", { name, disks: values.flag("disks") }), revision })}
    >
      {volumes && <Check name="disks" label="Also delete its disks" hint={volumes} />}
    </Form>
  );
}

function SourceSelect({ guest: { node, snapshots = [] } }: { guest: GuestDetails }): JSX.Element {
  const hint = !!node && "The guest goes on running. Without a guest agent, the copy boots as after a power cut.";
  return <Select label="From" name="snapshot" hint={hint} options={[["", "Its present state"], ...snapshots.map((one) => one.name)]} />;
}

function SourceOf({ name }: { name?: string }): JSX.Element | null {
  const guest = useQuery(!!name && request("guest_show", { name })).data;
  return guest ? <SourceSelect key={guest.name} guest={guest} /> : null;
}

function Clone({ guest }: { guest: GuestDetails }): JSX.Element {
  const { name } = guest;
  return (
    <Form
      title={`Clone ${name}`}
      verb="Clone"
      after={(_, values) => go(`/guests/${values.needed("name")}`)}
      requests={(values) => request("guest_clone", { name }, { to: values.needed("name"), thin: values.flag("thin"), snapshot: values.text("snapshot") })}
    >
      <NameInput label="Name of the clone" />
      <SourceSelect guest={guest} />
      {!guest.node && <Check name="thin" label="Linked clone" hint={`It takes no time and no space, but ${name} cannot start until the clone is deleted.`} />}
    </Form>
  );
}

export function CreateTemplate({ guests, template }: { guests: string[]; template?: string }): JSX.Element {
  const requestOf = (values: Values) =>
    request(
      "template_create",
      { template: values.needed("name") },
      { guest: values.needed("guest"), note: values.text("note"), snapshot: values.text("snapshot") },
    );
  return (
    <Form title="Create a template" verb="Create" requests={requestOf}>
      {(values) => (
        <>
          <NameInput defaultValue={template} hint="The name of an existing template adds a version to it." />
          <Select label="Copy of the guest" name="guest" required options={guests} />
          <SourceOf name={values.text("guest")} />
          <Input label="Note" name="note" />
        </>
      )}
    </Form>
  );
}

function Rename({ guest: { name, revision } }: { guest: GuestDetails }): JSX.Element {
  return (
    <Form
      title={`Rename ${name}`}
      verb="Rename"
      requests={(values) => ({ ...request("guest_rename", { name }, { to: values.needed("name"), force: values.flag("force") }), revision })}
      after={(_, values) => leave(name, `/guests/${values.needed("name")}`)}
    >
      <NameInput label="New name" defaultValue={name} />
      <Check name="force" label="Force" hint="Even if a rule treats the new name differently. Rules and backup jobs keep the old name." />
    </Form>
  );
}

function SetGroup({ guests }: { guests: Guest[] }): JSX.Element {
  const requestsOf = (group = "none") => guests.map(({ name }) => ({ ...request("guest_group", { name }, { group }), words: [name, group] }));
  return (
    <Form title={`Set the group of ${listed(guests.map((guest) => guest.name))}`} verb="Save" requests={(values) => requestsOf(values.text("name"))}>
      <NameInput label="Group" required={false} defaultValue={guests[0]?.group} hint="Users who are limited to this group see these guests. Empty: none." />
    </Form>
  );
}

function SetExpiry({ guest: { name, expires_us: old } }: { guest: Guest }): JSX.Element {
  function requestOf({ needed }: Values): Request {
    const ms = Date.parse(needed("date")) || 0;
    return { ...request("guest_expire", { name }, { expires_us: ms * 1000 }), words: [name, ms ? new Date(ms).toISOString().replace(".000", "") : "never"] };
  }
  return (
    <Form title={`Set the expiry of ${name}`} verb="Save" requests={requestOf}>
      <Input
        label="Stop it at"
        name="date"
        type="datetime-local"
        defaultValue={old && minute(old)}
        hint="Alerts warn before, and its data is kept. Empty: never."
      />
    </Form>
  );
}

/** It is offered for a running guest too, so that nobody has to search for it. */
function whenStopped(name: string, verb: string, needs: Operation, dialog: (guest: GuestDetails) => JSX.Element): Action {
  const title = `${verb}: ${name}`;
  const refusal = (
    <Form title={title} verb={verb} requests={[]}>
      <p>This needs a stopped guest. Shut {name} down first.</p>
    </Form>
  );
  return action(
    verb,
    needs,
    <WithAnswer title={title} of={request("guest_show", { name })}>
      {(guest) => (canStart(guest) ? dialog(guest) : refusal)}
    </WithAnswer>,
  );
}

export function bulkActions(guests: Guest[]): Actions {
  return [...POWER.map((one) => power(one, guests)), guests.length > 0 && action("Set group", "guest_group", <SetGroup guests={guests} />), backUp(guests)];
}

export function guestActions(guest: Guest): Actions {
  const { name } = guest;
  return [
    isUp(guest) && action("Open screen", "guest_console", `/guests/${name}/screen`),
    (!!guest.move || guest.wants_move) &&
      action(
        "Cancel migration",
        "guest_stay",
        <Form title={`Cancel the migration of ${name}`} verb="Keep it here" requests={request("guest_stay", { name })}>
          <p>It stays on {guest.node}.</p>
        </Form>,
      ),
    ...bulkActions([guest]),
    action("Restore", "backup_restore", `/guests/${name}/backups`),
    action(
      "Clone",
      "guest_clone",
      <WithAnswer title={`Clone ${name}`} of={request("guest_show", { name })}>
        {(details) => <Clone guest={details} />}
      </WithAnswer>,
    ),
    action("Create template", "template_create", <CreateTemplate guests={[name]} />),
    action("Set expiry", "guest_expire", <SetExpiry guest={guest} />),
    whenStopped(name, "Rename", "guest_rename", (details) => <Rename guest={details} />),
    whenStopped(name, "Delete", "guest_delete", (details) => <Delete guest={details} />),
  ];
}
