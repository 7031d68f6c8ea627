// SPDX-License-Identifier: Apache-2.0
// What follows from a guest's record.
import type { Guest, GuestDetails, Schemas } from "../api/routes";
import { plain } from "./text";

export function stateOf(guest: Guest): string {
  if (guest.state !== "stopped") return guest.state;
  if (guest.desired === "running") return "waiting";
  return guest.saved ? "saved" : "stopped";
}

export const isDown = (guest: Guest): boolean => ["waiting", "lost", "held", "recovering", "io-error", "frozen"].includes(stateOf(guest));
export const isUp = (guest: Guest): boolean => ["running", "paused", "migrating"].includes(guest.state);

/** A backup's id is its time in UTC. 0: there is none. */
export function lastBackupUs(guest: Guest): number {
  return Date.parse(guest.backups?.last.replace(/^(....)(..)(..)-(..)(..)(..).*/, "$1-$2-$3T$4:$5:$6Z") ?? "") * 1000 || 0;
}

export const isScheduled = (guest: Guest): boolean => !!(guest.backups?.turns?.length || guest.backups?.due_us);

/** Its schedule says what is recent; without one, two days are. */
export function lacksBackup(guest: Guest): boolean {
  const last = lastBackupUs(guest);
  return !last || (isScheduled(guest) ? !!guest.backups?.overdue : Date.now() - last / 1000 > 2 * 86_400_000);
}

export interface Device {
  id: string;
  keys: Record<string, unknown>;
}

const PREFIXES = { disks: "disk", nics: "net", cdroms: "cdrom" };

export function devices(spec: Schemas["Definition"], kind: keyof typeof PREFIXES): Device[] {
  return (spec[kind] ?? []).map((keys, index) => ({ id: `${PREFIXES[kind]}${plain(keys.slot ?? index)}`, keys }));
}

/** Addresses are the cluster's own business. */
function flatten(spec: Schemas["Definition"]): Map<string, string> {
  const shown = (keys: object): string => plain(Object.fromEntries(Object.entries(keys).filter(([key]) => !["slot", "port", "address"].includes(key))));
  return new Map([
    ...Object.entries(spec)
      .filter(([key]) => !(key in PREFIXES) && key !== "ports")
      .map(([key, value]) => [key, plain(value)] as const),
    ...(["disks", "nics", "cdroms"] as const).flatMap((kind) => devices(spec, kind)).map(({ id, keys }) => [id, shown(keys) || "empty"] as const),
  ]);
}

export function pendingChanges({ spec, next_spec }: GuestDetails): { key: string; now?: string; next?: string }[] {
  const [now, next] = [flatten(spec), flatten(next_spec ?? spec)];
  return [...new Set([...now.keys(), ...next.keys()])].map((key) => ({ key, now: now.get(key), next: next.get(key) })).filter((one) => one.now !== one.next);
}
