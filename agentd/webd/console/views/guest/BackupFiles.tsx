// SPDX-License-Identifier: Apache-2.0
// Single files of a backup. Their names are the guest's.
import { request, urlOf, type Schemas } from "../../api/routes";
import { bytes, compare } from "../../logic/text";
import { minute } from "../../logic/time";
import { useFetched } from "../../state/fetched";
import { useParam } from "../../state/place";
import { Empty, Loaded, Page, Search } from "../../ui/parts";
import { Table } from "../../ui/Table";

type Entry = Schemas["BackupFile"];

export function BackupFiles({ name }: { name: string }): JSX.Element {
  const [[id], [repository], [path], [filesystem, setFilesystem]] = [useParam("backup"), useParam("in"), useParam("path"), useParam("filesystem")];
  const backup = { name, id, in: repository, filesystem: filesystem || undefined };
  const answer = useFetched(request("backup_files", { ...backup, path: path || "/" }), { delayMs: filesystem ? 1500 : 0 });
  const linkTo = (directory: string): string => `?${new URLSearchParams({ backup: id, in: repository, path: directory, filesystem })}`;
  const parts = path.split("/");
  const order = (a: Entry, b: Entry): number => Number(b.type === "directory") - Number(a.type === "directory") || compare(a.name, b.name);
  function linkOf(entry: Entry): JSX.Element | string {
    const whole = `${path}/${entry.name}`;
    if (entry.type === "directory") return <a href={linkTo(whole)}>{entry.name}/</a>;
    return entry.type === "file" ? (
      <a href={urlOf(request("backup_download", { ...backup, path: whole }))} download>
        {entry.name}
      </a>
    ) : (
      entry.name
    );
  }
  return (
    <Page
      title={`Files of ${name}`}
      about={
        <span>
          in the <a href={`/guests/${name}/backups`}>backup</a> {id}
        </span>
      }
    >
      <div className="panel">
        <div className="filters">
          <nav className="path" aria-label="Path">
            {parts.map((part, at) => (
              <a key={at} href={linkTo(parts.slice(0, at + 1).join("/"))}>
                {part || "Top"}
              </a>
            ))}
          </nav>
          <div className="tools">
            <Search label="File system, as /dev/sdb1" value={filesystem} set={setFilesystem} />
          </div>
        </div>
        <p className="quiet">A click downloads a file. Opening a backup can take a minute; it then stays open for a while.</p>
        <Loaded answer={answer}>
          {(entries) => (
            <Table
              label="Files"
              rows={[...entries].sort(order)}
              empty={<Empty title="This directory is empty" />}
              columns={[
                { title: "Name", kind: "text", sort: (entry) => entry.name, cell: linkOf },
                { title: "Size", kind: "number", sort: (entry) => entry.size, cell: (entry) => (entry.type === "file" ? bytes(entry.size) : entry.type) },
                { title: "Changed", kind: "number", minor: true, sort: (entry) => entry.time_us, cell: (entry) => minute(entry.time_us) },
              ]}
            />
          )}
        </Loaded>
      </div>
    </Page>
  );
}
