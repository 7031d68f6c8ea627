// SPDX-License-Identifier: Apache-2.0
// The backups of one guest, or of all.
import { request, type GuestDetails, type Schemas } from "../../api/routes";
import { backUp, backupActions, backupTime, restore } from "../../dialogs/backup";
import { bytes, compare } from "../../logic/text";
import { COSTLY } from "../../state/cluster";
import { useQuery } from "../../state/store";
import { Button, Menu } from "../../ui/actions";
import { Callout, Empty, Loaded, Section, State } from "../../ui/parts";
import { Table } from "../../ui/Table";

type Backup = Schemas["Backup"];

export const ownerOf = (backup: Backup): string => backup.owner ?? backup.guest ?? backup.directory;

function Kind({ backup: { problem, parent, ours, owner } }: { backup: Backup }): JSX.Element {
  return problem ? (
    <State is="damaged">{problem}</State>
  ) : (
    <>
      {parent ? "incremental" : "full"}
      {ours === false ? ", of another cluster" : !owner && ", of a guest that was deleted"}
    </>
  );
}

export function BackupTable({ backups, of }: { backups: Backup[]; of?: string }): JSX.Element {
  const sizeOf = (backup: Backup): number => backup.disks?.reduce((sum, disk) => sum + Number(disk.file_bytes ?? 0), 0) ?? 0;
  return (
    <Table
      label="Backups"
      rows={[...backups].sort((a, b) => compare(b.id, a.id))}
      empty={<Empty title="No backups" />}
      columns={[
        !of && { title: "Guest", sort: ownerOf, cell: ownerOf },
        { title: "Made", cell: backupTime },
        { title: "Kind", kind: "text", minor: !backups.some((backup) => backup.problem), cell: (backup) => <Kind backup={backup} /> },
        { title: "Repository", minor: true, cell: (backup) => backup.repository },
        { title: "Size", kind: "number", minor: true, sort: sizeOf, cell: (backup) => bytes(sizeOf(backup)) },
        {
          title: "Actions",
          kind: "control",
          cell: (backup) => (
            <div className="tools">
              <Button does={restore(of ?? ownerOf(backup), backup)} />
              <Menu of={`the backup of ${backupTime(backup)}`} actions={backupActions(of ?? ownerOf(backup), backup)} />
            </div>
          ),
        },
      ]}
    />
  );
}

/** The list of a name also has the backups of a guest that was renamed since. */
export function GuestBackups({ guest }: { guest: GuestDetails }): JSX.Element {
  const repositories = useQuery(request("repository_list"));
  const hasNone = repositories.data?.length === 0;
  const backups = useQuery(!hasNone && request("backup_list", { guest: guest.name }), COSTLY);
  return (
    <Section
      title="Backups"
      tools={
        <>
          {!!guest.backups?.wanted && <State is="working">backing up</State>}
          <Button does={!hasNone && backUp([guest])} />
        </>
      }
    >
      {guest.backups?.failed && <Callout kind="warning">{`The last backup has failed: ${guest.backups.failed}`}</Callout>}
      {hasNone ? (
        <Empty title="No repository yet">
          <a href="/backups">Set up backups</a>
        </Empty>
      ) : (
        <Loaded answer={backups}>{(all) => <BackupTable backups={all.filter((backup) => ownerOf(backup) === guest.name)} of={guest.name} />}</Loaded>
      )}
    </Section>
  );
}
