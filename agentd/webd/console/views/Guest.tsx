// SPDX-License-Identifier: Apache-2.0
// A guest's page. Its tabs are in guest/.
import { lazy, Suspense, type ComponentType } from "react";
import { request, type GuestDetails, type Operation } from "../api/routes";
import { guestActions } from "../dialogs/guest";
import { stateOf } from "../logic/guest";
import { may } from "../state/session";
import { useQuery } from "../state/store";
import { action, allowed, Button, Menu, type Actions } from "../ui/actions";
import { Empty, HostLink, Loaded, Loading, Page, Section, State } from "../ui/parts";
import { TaskLog, TaskState, taskTitle } from "../ui/tasks";
import { BackupFiles } from "./guest/BackupFiles";
import { GuestBackups } from "./guest/GuestBackups";
import { Hardware } from "./guest/Hardware";
import { Snapshots } from "./guest/Snapshots";
import { Summary } from "./guest/Summary";
import { GuestEvents, Why } from "./guest/Why";

const TABS: [path: string, label: string, needs: Operation, view: ComponentType<{ guest: GuestDetails }>][] = [
  ["", "Summary", "guest_show", Summary],
  ["screen", "Screen", "guest_console", lazy(() => import("./guest/Screen"))],
  ["serial", "Serial console", "guest_console", lazy(() => import("./guest/Serial"))],
  ["hardware", "Hardware", "guest_show", Hardware],
  ["snapshots", "Snapshots", "guest_show", Snapshots],
  ["backups", "Backups", "backup_list", GuestBackups],
  ["events", "Events", "events", GuestEvents],
  ["why", "Why", "guest_show", Why],
];
const AS_BUTTONS = ["Start", "Resume", "Retry", "Migrate", "Shut down"];

export function tabActions({ name }: { name: string }): Actions {
  return TABS.slice(2).map(([path, label, needs]) => action(label, needs, `/guests/${name}/${path}`));
}

/** A task may be about to define it, or may have failed to. */
function Absent({ name }: { name: string }): JSX.Element {
  const tasks = useQuery(request("task_list", { max: 50 }), { everyMs: 1000 });
  const task = tasks.data?.findLast((one) => one.node && one.object?.name === name);
  if (task && task.state !== "done")
    return (
      <Section title={`Task: ${taskTitle(task)}`} tools={<TaskState task={task} />}>
        <TaskLog task={task} />
      </Section>
    );
  return (
    <div className="panel">
      <Loaded answer={tasks}>
        {() => (
          <Empty title={`There is no guest named ${name}`}>
            <a href="/guests">Show all guests</a>
          </Empty>
        )}
      </Loaded>
    </div>
  );
}

export function Guest({ name, tab = "" }: { name: string; tab?: string }): JSX.Element {
  const answer = useQuery(request("guest_show", { name }));
  const guest = answer.data;
  if (tab === "files") return <BackupFiles name={name} />;
  if (!guest) return <Page title={name}>{answer.error?.status === 404 ? <Absent name={name} /> : <Loaded answer={answer}>{() => null}</Loaded>}</Page>;
  const tabs = TABS.filter(([, , needs]) => may(needs));
  const View = tabs.find(([path]) => path === tab)?.[3] ?? Summary;
  const actions = allowed(guestActions(guest));
  const about = (
    <>
      <a href={`/guests/${name}/why`}>
        <State is={stateOf(guest)} />
      </a>
      {guest.node && (
        <span>
          {" "}
          on <HostLink name={guest.node} />
        </span>
      )}
    </>
  );
  const buttons = actions.filter((one) => AS_BUTTONS.includes(one.label)).map((one) => <Button key={one.label} does={one} main={one.label === "Start"} />);
  return (
    <Page
      title={name}
      about={about}
      tools={
        <>
          {buttons}
          <Menu text="More" of={name} actions={actions.filter((one) => !AS_BUTTONS.includes(one.label))} />
        </>
      }
    >
      <nav className="tabs" aria-label={name}>
        {tabs.map(([path, label, , view]) => (
          <a key={path} href={`/guests/${name}${path && `/${path}`}`} aria-current={view === View && "page"}>
            {label}
          </a>
        ))}
      </nav>
      <Suspense fallback={<Loading />}>
        <View guest={guest} />
      </Suspense>
    </Page>
  );
}
