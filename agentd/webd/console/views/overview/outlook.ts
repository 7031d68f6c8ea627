// SPDX-License-Identifier: Apache-2.0
// What a host's failure would do. `capacity` tries only hosts that take guests, and asks only whether their guests would fit elsewhere.
import type { Cluster, Host, Schemas } from "../../api/routes";
import { listed } from "../../logic/text";

export interface Outlook {
  state: "ok" | "warning" | "unknown";
  text: string;
}

/** By host. Those that are down have none. */
export type Outlooks = Map<string, Outlook>;

const isHere = (host: Host): boolean => ["online", "maintenance", "arbiter"].includes(host.state);
const risk = (what: string): Outlook => ({ state: "warning", text: `If it fails, ${what}` });

function shareOfVotesWithout(host: Host, { voters, nodes }: Cluster): number {
  const votesOf = (some: Cluster["voters"]): number => some.reduce((sum, voter) => sum + voter.votes, 0);
  return votesOf(voters.filter(({ name }) => nodes.some((node) => node.name === name && node !== host && isHere(node)))) / votesOf(voters);
}

function outlookOf(host: Host, cluster: Cluster, capacity: Schemas["Capacity"]): Outlook {
  const fatal = capacity.fatal.find((one) => one.without === host.name);
  const guests = cluster.guests.filter((guest) => guest.node === host.name);
  const down = new Set([...(fatal?.down ?? []), ...guests.filter((guest) => guest.manager === "nobody").map((guest) => guest.name)]);
  const share = shareOfVotesWithout(host, cluster);
  if (!share) return risk("no host is left");
  if (share < 0.5 || fatal?.missing === "majority") return risk("the cluster loses its majority");
  if (down.size) return risk(`${listed([...down], 2)} would stay down`);
  if (guests.length && capacity.unfenced.includes(host.name)) return risk("its guests wait for a person");
  if (guests.some((guest) => guest.manager !== "domus")) return { state: "unknown", text: "If it fails, Pacemaker decides" };
  const isKnown = guests.length ? host.state === "online" && !host.drain && !host.shutdown : share > 0.5;
  return isKnown ? { state: "ok", text: "The cluster survives its loss" } : { state: "unknown", text: "What if it fails?" };
}

export function outlooksOf(cluster: Cluster, capacity?: Schemas["Capacity"]): Outlooks {
  return new Map(capacity && !cluster.disarmed ? cluster.nodes.filter(isHere).map((host) => [host.name, outlookOf(host, cluster, capacity)]) : []);
}
