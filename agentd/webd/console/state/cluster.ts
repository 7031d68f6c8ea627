// SPDX-License-Identifier: Apache-2.0
// The queries that several views share.
import { useMemo } from "react";
import { request, type Cluster, type Guest, type Host, type Schemas, type Task } from "../api/routes";
import { useQuery, type Answer, type Pace } from "./store";

export const COSTLY: Pace = { gapMs: 2000, everyMs: 60_000 };
const MEASURED_MS = 5000;
/** A measurement visits every running guest, so many are measured less often. */
const MEASURED_MS_PER_GUEST = 30;

export const useCluster = (): Answer<Cluster> => useQuery(request("status"));
export const useHosts = (): Host[] => useCluster().data?.nodes ?? [];
/** Unlike the status, it has their addresses, and is open to users who are limited to groups. */
export const useGuests = (): Answer<Guest[]> => useQuery(request("guest_list"));

export type Usages = Map<string, Schemas["Usage"] | null | undefined>;

/** Apart from the status, since it waits for every host. */
export function useUsage(list: "guest_list" | "node_list"): Usages {
  const everyMs = Math.max(MEASURED_MS, MEASURED_MS_PER_GUEST * useHosts().reduce((sum, host) => sum + host.guests, 0));
  const { data } = useQuery(request(list, list === "guest_list" ? { usage: true, desired: "running" } : { usage: true }), { gapMs: everyMs, everyMs });
  return useMemo(() => new Map(data?.map((one) => [one.name, one.usage])), [data]);
}

/** Progress has no events. */
export function useRunningTasks(): Task[] {
  const running = request("task_list", { max: 1, state: "running" });
  const tasks = useQuery(running).data ?? [];
  useQuery(running, { gapMs: 250, everyMs: tasks.length ? 1000 : 5000 });
  return tasks;
}

/** How much of a migrating guest's memory has arrived, in per cent. */
export function useMigrated(name: string | undefined | false): number | undefined {
  const progress = useQuery(!!name && request("guest_migration", { name }), { gapMs: 500, everyMs: 1000 }).data?.progress;
  return progress?.total_bytes ? Math.floor(100 * (1 - progress.remaining_bytes / progress.total_bytes)) : undefined;
}
