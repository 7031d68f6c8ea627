// SPDX-License-Identifier: Apache-2.0
// What needs a person, the most urgent first, each with the action that helps.
import type { Cluster, Guest, Host, Schemas } from "../../api/routes";
import { activate, arm } from "../../dialogs/host";
import { isDown, lacksBackup, lastBackupUs, stateOf } from "../../logic/guest";
import { count, listed, signer } from "../../logic/text";
import { action, type Action } from "../../ui/actions";

export interface Concern {
  kind: "bad" | "warning" | "note" | "good";
  text: string;
  help?: Action;
}

const namesOf = (some: { name: string }[]): string => listed(some.map((one) => one.name));

/** What a host's failure would do; empty if all its guests would restart. */
export function riskOf(host: Host, capacity: Schemas["Capacity"]): string {
  const fatal = capacity.fatal.find((one) => one.without === host.name);
  if (fatal) return fatal.missing === "majority" ? "the cluster loses its majority" : `${listed(fatal.down, 2)} would stay down`;
  return capacity.unfenced.includes(host.name) && host.guests ? "its guests wait for a person" : "";
}

function ofHost({ name, state }: Host): Concern[] {
  const page = action(`Open ${name}`, "node_show", `/hosts/${name}`);
  const concerns: Record<string, Concern> = {
    lost: { kind: "bad", text: `${name} is lost. Its guests restart as soon as it is proven off.`, help: page },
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

export function concernsOf(cluster: Cluster, capacity?: Schemas["Capacity"]): Concern[] {
  const risky = capacity && cluster.nodes.length > 1 ? cluster.nodes.filter((host) => riskOf(host, capacity)) : [];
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
      text: `Guests would stay down if ${risky.length > 1 ? "one of " : ""}${namesOf(risky)} failed now.`,
      help: action("See why", "plan_fail", `/what-if?off=${risky[0]?.name}`),
    },
    bare.length > 0 && {
      kind: "warning",
      text: `${namesOf(bare)} ${bare.length > 1 ? "have" : "has"} no recent backup${idle ? `; nor ${idle > 1 ? "have" : "has"} ${count(idle, "stopped guest")}` : ""}.`,
      help: toBackups,
    },
    unscheduled.length > 0 && { kind: "note", text: `No backup job covers ${namesOf(unscheduled)}.`, help: toBackups },
  ];
  return (["bad", "warning", "note"] as const).flatMap((kind) => all.filter((one) => !!one).filter((one) => one.kind === kind));
}
