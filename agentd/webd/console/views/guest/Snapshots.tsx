// SPDX-License-Identifier: Apache-2.0
// A guest's snapshots.
import { request, type GuestDetails } from "../../api/routes";
import { volumeName } from "../../dialogs/choices";
import { listed } from "../../logic/text";
import { moment } from "../../logic/time";
import { useQuery } from "../../state/store";
import { action, Button, menuColumn, type Action, type Actions } from "../../ui/actions";
import { Check, NameInput } from "../../ui/fields";
import { Form } from "../../ui/Form";
import { Callout, Empty, Section } from "../../ui/parts";
import { Table } from "../../ui/Table";

function take({ name, state }: GuestDetails): Action {
  return action(
    "Take snapshot",
    "snapshot_create",
    <Form
      title={`Take a snapshot of ${name}`}
      verb="Take snapshot"
      waits
      requests={({ flag, needed }) => request(flag("memory") ? "snapshot_create_with_memory" : "snapshot_create", { name }, { snapshot: needed("name") })}
    >
      <NameInput placeholder="before-update" />
      {state === "running" && <Check name="memory" label="With its memory" hint="The guest stands still while that is written." />}
    </Form>,
  );
}

function lostByRevert({ name, saved, volumes, snapshots }: GuestDetails, snapshot: string): string {
  const held = snapshots?.find((one) => one.name === snapshot)?.volumes.map(volumeName) ?? [];
  const later = volumes
    .filter((volume) => !volume.readonly)
    .map(volumeName)
    .filter((volume) => !held.includes(volume));
  const hardware = `Its hardware and settings go back too${later.length ? `, which can detach ${listed(later, 16)}` : ""}.`;
  return `All that ${name} has written to its disks since this snapshot is lost${saved ? ", and its saved memory" : ""}. ${hardware}`;
}

function snapshotActions(guest: GuestDetails, snapshot: string): Actions {
  const { name, node } = guest;
  return [
    action(
      "Revert",
      "snapshot_revert",
      <Form
        title={`Revert ${name} to ${snapshot}`}
        verb="Revert"
        waits
        requests={node ? [] : request("snapshot_revert", { name, snapshot })}
        loses={node ? undefined : { name, what: lostByRevert(guest, snapshot) }}
      >
        {node && <Callout>{`Shut ${name} down first.`}</Callout>}
      </Form>,
    ),
    action(
      "Delete",
      "snapshot_delete",
      <Form
        title={`Delete the snapshot ${snapshot}`}
        verb="Delete"
        waits
        requests={request("snapshot_delete", { name, snapshot })}
        loses={{ name: snapshot, what: `${name} can no longer go back to it. Its present data stays.` }}
      />,
    ),
  ];
}

export function Snapshots({ guest }: { guest: GuestDetails }): JSX.Element {
  const volumes = useQuery(request("volume_list", { guest: guest.name })).data ?? [];
  const times = new Map(volumes.flatMap((volume) => volume.snapshots).map((one) => [one.name, moment(one.time_us)]));
  const memory = (snapshot: string): string[] => (guest.memories?.some((one) => one.snapshot === snapshot) ? ["memory"] : []);
  const limit = guest.cannot?.snapshot;
  return (
    <Section title="Snapshots" tools={<Button does={!limit && take(guest)} />}>
      {limit && <Callout>{`No snapshot can be taken now: ${limit}`}</Callout>}
      <Table
        label="Snapshots"
        rows={guest.snapshots ?? []}
        id={(one) => one.name}
        columns={[
          { title: "Name", cell: (one) => one.name },
          { title: "Holds", kind: "text", minor: true, cell: (one) => [...one.volumes.map(volumeName), ...memory(one.name)].join(", ") },
          { title: "Taken", kind: "number", cell: (one) => times.get(one.name) },
          menuColumn(
            (one: { name: string }) => one.name,
            (one) => snapshotActions(guest, one.name),
          ),
        ]}
        empty={
          <Empty title="No snapshots">
            <p>A snapshot is a quick way back before a risky change. It is on the same storage, so it is no backup.</p>
          </Empty>
        }
      />
    </Section>
  );
}
