// SPDX-License-Identifier: Apache-2.0
// What needs a person, the most urgent first, each with the action that helps.
import type { Cluster, Guest, Host } from "../../api/routes";
import { activate, arm } from "../../dialogs/host";
import { isDown, lacksBackup, lastBackupUs, stateOf } from "../../logic/guest";
import { count, listed, signer } from "../../logic/text";
import { action, type Action } from "../../ui/actions";
import type { Outlooks } from "./outlook";

export interface Concern {
  kind: "bad" | "warning" | "note" | "good";
  text: string;
  help?: Action;
}

const namesOf = (some: { name: string }[]): string => listed(some.map((one) => one.name));

function ofHost({ name, state }: Host): Concern[] {
  const page = action(`Open ${name}`, "node_show", `/hosts/${name}`);
  const concerns: Record<string, Concern> = {
    lost: { kind: "bad", text: `${name} is lost. Its guests cannot restart until it is proven off.`, help: page },
    fenced: {
      kind: "warning",
      text: `${name} is fenced, and its guests have left it. Check its power and its network.`,
      help: action("What happened?", "events", "/timeline"),
    },
    away: { kind: "warning", text: `The agent of ${name} is not running.`, help: page },
    maintenance: { kind: "note", text: `${name} is in maintenance, and takes no guests.`, help: activate(name) },
  };
  return concerns[state] ? [concerns[state]] : [];
}

function ofGuests(guests: Guest[]): Concern[] {
  const [first, second] = guests;
  if (!first) return [];
  if (second) return [{ kind: "bad", text: `${namesOf(guests)} should run, and do not.`, help: action("Show them", "guest_list", "/guests?state=down") }];
  return [{ kind: "bad", text: `${first.name} is ${stateOf(first)}: ${first.reason}`, help: action("Why?", "guest_show", `/guests/${first.name}/why`) }];
}

/** A stopped guest that was never backed up, such as a template's source, is no concern. */
const unprotected = (guests: Guest[]): Guest[] => guests.filter((guest) => lacksBackup(guest) && (guest.desired !== "stopped" || guest.backups?.overdue));

export function concernsOf(cluster: Cluster, outlooks: Outlooks, failure?: Error): Concern[] {
  const risky = cluster.nodes.length > 1 ? cluster.nodes.filter((host) => outlooks.get(host.name)?.state === "warning") : [];
  const bare = unprotected(cluster.guests);
  const idle = cluster.guests.filter(lacksBackup).length - bare.length;
  const unscheduled = cluster.guests.filter((guest) => lastBackupUs(guest) && !bare.includes(guest) && cluster.without_backups?.includes(guest.name));
  const toBackups = action("Go to backups", "backup_job_list", "/backups");
  const all: (Concern | false)[] = [
    ...cluster.nodes.flatMap(ofHost),
    ...ofGuests(cluster.guests.filter(isDown)),
    !!cluster.disarmed && { kind: "warning", text: `${signer(cluster.disarmed)} has disarmed the cluster, so nothing fails over.`, help: arm },
    ...cluster.alarms.map((text): Concern => ({ kind: "warning", text, help: action("Show alarms", "alert_list", "/alerts") })),
    risky.length > 0 && {
      kind: "warning",
      text: `The cluster would not recover by itself if ${risky.length > 1 ? "one of " : ""}${namesOf(risky)} failed now.`,
      help: action("See why", "plan_fail", `/what-if?off=${risky[0]?.name}`),
    },
    !!failure && { kind: "warning", text: `It is not known which failures the cluster survives. ${failure.message}` },
    bare.length > 0 && {
      kind: "warning",
      text: `${namesOf(bare)} ${bare.length > 1 ? "have" : "has"} no recent backup${idle ? `; nor ${idle > 1 ? "have" : "has"} ${count(idle, "stopped guest")}` : ""}.`,
      help: toBackups,
    },
    unscheduled.length > 0 && { kind: "note", text: `No backup job covers ${namesOf(unscheduled)}.`, help: toBackups },
  ];
  return (["bad", "warning", "note"] as const).flatMap((kind) => all.filter((one) => !!one).filter((one) => one.kind === kind));
}
