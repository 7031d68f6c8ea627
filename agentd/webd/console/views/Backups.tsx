// SPDX-License-Identifier: Apache-2.0
// Backup jobs, repositories, and how well each guest is covered.
import { request, type Guest, type Schemas } from "../api/routes";
import { backUp } from "../dialogs/backup";
import { jobActions, KEPT, KEPT_KEYS, newJob } from "../dialogs/backupJob";
import { lacksBackup, lastBackupUs } from "../logic/guest";
import { compare, count, matches } from "../logic/text";
import { ago, minute } from "../logic/time";
import { COSTLY, useGuests } from "../state/cluster";
import { useParam } from "../state/place";
import { useQuery } from "../state/store";
import { action, Button, menuColumn } from "../ui/actions";
import { AsRoot, Empty, Loaded, Page, Search, Section, State, Together } from "../ui/parts";
import { Table } from "../ui/Table";
import { BackupTable, ownerOf } from "./guest/GuestBackups";
import { Reach } from "./Storage";

type Job = Schemas["BackupJob"];

function Jobs({ jobs }: { jobs: Job[] }): JSX.Element {
  const kept = (job: Job): string =>
    KEPT_KEYS.filter((key) => job[key])
      .map((key) => `${job[key]} ${KEPT[key].toLowerCase()}`)
      .join(", ");
  return (
    <Table
      label="Jobs"
      rows={jobs}
      empty={
        <Empty title="No backup jobs">
          <p>A job backs guests up on a schedule, and deletes old backups.</p>
        </Empty>
      }
      columns={[
        {
          title: "Name",
          kind: "text",
          cell: (job) => (
            <>
              {job.name}
              {job.damaged && (
                <div>
                  <State is="damaged">{job.damaged}</State>
                </div>
              )}
            </>
          ),
        },
        { title: "Covers", minor: true, cell: (job) => count(job.covers.length, "guest") },
        { title: "Repository", minor: true, cell: (job) => job.repository },
        { title: "Keeps", minor: true, cell: kept },
        { title: "Next run", kind: "number", cell: (job) => (job.disabled ? <State is="disabled" /> : minute(job.next_us)) },
        menuColumn((job) => job.name, jobActions),
      ]}
    />
  );
}

function Freshness({ guest }: { guest: Guest }): JSX.Element {
  const last = lastBackupUs(guest) ? ago(lastBackupUs(guest)) : "never";
  if (guest.backups?.wanted) return <State is="working">backing up</State>;
  if (guest.backups?.failed)
    return (
      <State is="failed">
        {last}
        <small>The last try has failed: {guest.backups.failed}</small>
      </State>
    );
  return <State is={lacksBackup(guest) ? "overdue" : "recent"}>{last}</State>;
}

function Coverage({ guests }: { guests: Guest[] }): JSX.Element {
  const rows = [...guests].sort((a, b) => Number(lacksBackup(b)) - Number(lacksBackup(a)) || compare(a.name, b.name));
  const jobsOf = ({ backups }: Guest): string =>
    [...(backups?.turns?.map((turn) => turn.job) ?? []), ...(backups?.due_us ? ["its own schedule"] : [])].join(", ");
  return (
    <Table
      label="Coverage"
      rows={rows}
      id={(guest) => guest.name}
      empty={<p className="quiet">No guests</p>}
      columns={[
        { title: "Guest", sort: (guest) => guest.name, cell: ({ name }) => <a href={`/guests/${name}/backups`}>{name}</a> },
        { title: "Last backup", kind: "text", sort: lastBackupUs, cell: (guest) => <Freshness guest={guest} /> },
        { title: "Jobs", minor: true, sort: jobsOf, cell: (guest) => jobsOf(guest) || <State is="missing">none</State> },
        menuColumn(
          (guest: Guest) => guest.name,
          (guest) => [backUp([guest]), action("Restore", "backup_restore", `/guests/${guest.name}/backups`)],
        ),
      ]}
    />
  );
}

export function Repository({ name }: { name: string }): JSX.Element {
  const [search, setSearch] = useParam("search");
  return (
    <Page title={`Repository ${name}`} tools={<Search label="Find a guest" value={search} set={setSearch} />}>
      <div className="panel">
        <Loaded answer={useQuery(request("backup_list", { in: name }), { ...COSTLY, gapMs: 10_000 })}>
          {(all) => <BackupTable backups={all.filter((backup) => matches(search, ownerOf(backup)))} />}
        </Loaded>
      </div>
    </Page>
  );
}

export function Backups(): JSX.Element {
  const [repositories, jobs, guests] = [useQuery(request("repository_list")), useQuery(request("backup_job_list")), useGuests()];
  const recent = guests.data && `${guests.data.filter((guest) => !lacksBackup(guest)).length} of ${guests.data.length} have a recent backup`;
  return (
    <Page title="Backups" tools={<Button does={newJob} main />}>
      <Together answers={[repositories, jobs, guests]}>
        <Section title="Repositories" tools={<span className="quiet minor">Open one to restore a deleted guest.</span>}>
          <Loaded answer={repositories}>
            {(all) => (
              <Table
                label="Repositories"
                rows={all}
                columns={[
                  { title: "Name", cell: ({ name }) => <a href={`/backups/${name}`}>{name}</a> },
                  {
                    title: "Directory",
                    kind: "text",
                    cell: (one) => (
                      <>
                        {one.path} {one.read_only && <span className="tag">read-only</span>}
                      </>
                    ),
                  },
                  { title: "State", cell: (one) => <Reach {...one} /> },
                ]}
                empty={
                  <Empty title="No repository yet">
                    <p>Backups go to a directory that all hosts mount, such as a share of a NAS.</p>
                  </Empty>
                }
              />
            )}
          </Loaded>
          <AsRoot to="add a repository" command="domus repository create NAME DIRECTORY" />
        </Section>
        <Section title="Jobs">
          <Loaded answer={jobs}>{(all) => <Jobs jobs={all} />}</Loaded>
        </Section>
        <Section title="Coverage" tools={<span className="quiet">{recent}</span>}>
          <Loaded answer={guests}>{(all) => <Coverage guests={all} />}</Loaded>
        </Section>
      </Together>
    </Page>
  );
}
