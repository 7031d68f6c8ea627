// SPDX-License-Identifier: Apache-2.0
// What became of the user's own requests.
import { Cell } from "./cell";

const SHOWN = 4;
const KEPT_PREDICTIONS = 200;

export interface Notice {
  key: string;
  title: string;
  /** The command's warnings. */
  messages: string[];
  task?: number;
  /** The cluster has taken the request, and is still at work. */
  isPending?: boolean;
  hasFailed?: boolean;
}

export const notices = new Cell<Notice[]>([]);

export const notify = (notice: Omit<Notice, "key">): void => notices.set([...notices.value, { ...notice, key: crypto.randomUUID() }].slice(-SHOWN));
export const dismiss = (notice: Notice): void => notices.set(notices.value.filter((one) => one !== notice));

/** By a task's start, since ids begin again in a new cluster. The ledger does not know which plan the user saw. */
function predictions(): [beganUs: number, ms: number][] {
  return JSON.parse(localStorage.getItem("predictions") ?? "[]") as [number, number][];
}

export function keepPrediction(beganUs: number, ms: number): void {
  localStorage.setItem("predictions", JSON.stringify([...predictions(), [beganUs, ms]].slice(-KEPT_PREDICTIONS)));
}

export const predictedMs = (beganUs: number): number | undefined => new Map(predictions()).get(beganUs);
