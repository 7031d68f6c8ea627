// SPDX-License-Identifier: Apache-2.0
// Times and durations as text, in the browser's time zone.

export const pause = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

export function duration(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  if (ms < 120_000) return `${(ms / 1000).toFixed(ms < 10_000 ? 1 : 0)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : `${Math.round(ms / 86_400_000)} days`;
}

/** 2026-03-01 14:05:09, as the command line prints it. */
export function moment(us: number): string {
  const local = us / 1000 - new Date(us / 1000).getTimezoneOffset() * 60_000;
  return new Date(local).toJSON()?.slice(0, 19).replace("T", " ") ?? "";
}

export const clock = (us: number): string => moment(us).slice(11);
export const minute = (us: number): string => moment(us).slice(0, 16);

export function ago(us: number): string {
  const ms = Date.now() - us / 1000;
  return ms < 120_000 ? "just now" : `${duration(ms)} ago`;
}
