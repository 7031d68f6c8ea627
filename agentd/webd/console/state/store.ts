// SPDX-License-Identifier: Apache-2.0
// The answers that the views show. Each event makes them old, and those on the screen are fetched again.
import { useEffect, useRef } from "react";
import { asProblem, send, type Problem } from "../api/client";
import type { Operation, Request, Result } from "../api/routes";
import { Cell, useCell } from "./cell";
import { may } from "./session";

const KEPT_ANSWERS = 60;
const TIMEOUT_MS = 60_000;
const BURST_GAP_MS = 50;
/** Some things change without an event, such as a guest's address and a pool's free space. */
const IDLE_MS = 15_000;

/** The cluster records these reads. So they follow only the kinds of events that change them, and are never polled. */
const RECORDED: Partial<Record<Operation, string[]>> = { user_list: ["user."], backup_list: ["backup.", "repository."], upload_list: [], audit: [] };

/** With neither, it is loading. With both, the data is from before the failure. */
export interface Answer<T> {
  data?: T;
  error?: Problem;
}

export interface Pace {
  /** The least time between two fetches, for what is costly. */
  gapMs?: number;
  /** The most. */
  everyMs?: number;
}

class Entry extends Cell<Answer<unknown>> {
  pace: Pace = {};
  private isOld = true;
  private running?: AbortController;
  private timer?: number;
  private endedAt = -Infinity;
  private tookMs = 0;

  constructor(private readonly request?: Request) {
    super({});
  }

  private get kinds(): string[] | undefined {
    return this.request && RECORDED[this.request.operation];
  }

  expire(kind?: string): void {
    this.isOld ||= !kind || !this.kinds || this.kinds.some((start) => kind.startsWith(start));
    this.schedule();
  }

  /** A request that is under way may hang on a dead connection, or be older than the user's own change. */
  restart(): void {
    this.running?.abort();
    this.running = undefined;
    this.endedAt = -Infinity;
    this.expire();
  }

  /** In a storm of events it rests for as long as it has worked. */
  schedule(): void {
    const waitMs = this.isOld ? Math.max(this.pace.gapMs ?? BURST_GAP_MS, Math.min(this.tookMs, 1000)) : (this.pace.everyMs ?? IDLE_MS);
    clearTimeout(this.timer);
    if (!this.listeners.size || this.running || (this.kinds && !this.isOld && !this.value.error)) return;
    this.timer = setTimeout(() => void this.fetch(), Math.max(0, this.endedAt + waitMs - performance.now()));
  }

  private async fetch(): Promise<void> {
    if (!this.request || !this.listeners.size || (document.hidden && this.value.data)) return;
    const began = performance.now();
    const running = (this.running = new AbortController());
    const timeout = setTimeout(() => running.abort(), TIMEOUT_MS);
    this.isOld = false;
    const answer = await send(this.request, { signal: running.signal }).then(
      (data) => ({ data }),
      (error) => this.failed(asProblem(error)),
    );
    clearTimeout(timeout);
    if (this.running !== running) return;
    this.running = undefined;
    this.endedAt = performance.now();
    this.tookMs = this.endedAt - began;
    this.set(answer);
    this.schedule();
  }

  /** An outage keeps the data; a refusal does not. */
  private failed(error: Problem): Answer<unknown> {
    return { error, data: error.status === 0 || error.status >= 429 ? this.value.data : undefined };
  }
}

const entries = new Map<string, Entry>();
const NOTHING = new Entry();

function entryOf(request: Request): Entry {
  const key = JSON.stringify(request);
  const entry = entries.get(key) ?? new Entry(request);
  entries.delete(key);
  entries.set(key, entry);
  for (const [oldKey, old] of entries) if (entries.size > KEPT_ANSWERS && !old.listeners.size && old !== entry) entries.delete(oldKey);
  return entry;
}

export const expireAll = (kind?: string): void => entries.forEach((entry) => entry.expire(kind));
export const reloadAll = (): void => entries.forEach((entry) => entry.restart());
export const forgetAll = (): void => entries.clear();

/** Follows a request that only reads. Nothing is sent without one, or if the user may not send it. */
export function useQuery<O extends Operation>(request: Request<O> | undefined | false, { gapMs, everyMs }: Pace = {}): Answer<Result<O>> {
  const entry = request && (may(request.operation) || request.params.plan) ? entryOf(request) : NOTHING;
  const answer = useCell(entry);
  useEffect(() => {
    if (gapMs || everyMs) entry.pace = { gapMs, everyMs };
    entry.schedule();
  }, [entry, gapMs, everyMs]);
  useEffect(() => () => void (entry.listeners.size || entry.restart()), [entry]);
  return answer as Answer<Result<O>>;
}

/** Keeps the last answer while that of a changed request loads, so that nothing jumps. */
export function useSteady<T>(answer: Answer<T>): Answer<T> {
  const last = useRef(answer);
  if (answer.data || answer.error) last.current = answer;
  return last.current;
}
