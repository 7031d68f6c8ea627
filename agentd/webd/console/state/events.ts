// SPDX-License-Identifier: Apache-2.0
// The recent events, which grow at both ends: with the stream, and on request into the past.
import { useEffect, useMemo, useState } from "react";
import { asProblem, send } from "../api/client";
import { request, type ClusterEvent } from "../api/routes";
import { Cell, useCell } from "./cell";
import type { Answer } from "./store";
import { connection, lastEvent } from "./stream";

const PAGE = 200;
const SPAN = 2000;
/** As many as the cluster keeps. */
const KEPT = 10_000;

async function fetchRange(after: number, until: number): Promise<ClusterEvent[]> {
  const { events, last } = await send(request("events", { after, max: PAGE }));
  return events.length === PAGE && last < until ? [...events, ...(await fetchRange(last, until))] : events.filter((event) => event.seq <= until);
}

/** It has the events after `from`, up to `to`. */
class History extends Cell<Answer<ClusterEvent[]>> {
  from = 0;
  private to = 0;
  private queue = Promise.resolve();

  private async load(span: number): Promise<void> {
    const to = Math.max(this.to, lastEvent.value);
    if (!this.value.data) this.from = this.to = to;
    const from = Math.min(this.from, Math.max(0, to - span));
    if (!to || (from === this.from && to === this.to)) return;
    const older = from < this.from ? await fetchRange(from, this.from) : [];
    const newer = to > this.to ? await fetchRange(this.to, to) : [];
    [this.from, this.to] = [from, to];
    this.set({ data: [...older, ...(this.value.data ?? []), ...newer].slice(-KEPT) });
  }

  extend(span: number): void {
    this.queue = this.queue.then(() => this.load(span)).catch((error) => this.set({ ...this.value, error: asProblem(error) }));
  }
}

/** `loadOlder` is there while there may be older ones. */
export function useEvents(): Answer<ClusterEvent[]> & { loadOlder?: () => void } {
  const history = useMemo(() => new History({}), []);
  const [span, setSpan] = useState(SPAN);
  const [last, { state }] = [useCell(lastEvent), useCell(connection)];
  useEffect(() => history.extend(span), [history, span, last, state]);
  return { ...useCell(history), loadOlder: history.from > 0 && span < KEPT ? () => setSpan(span + SPAN) : undefined };
}
