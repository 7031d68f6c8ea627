// SPDX-License-Identifier: Apache-2.0
// Keeps a guest's screen or serial port connected: through migrations, reboots and lost connections.
import { useEffect, useState } from "react";
import { asProblem, send } from "../../api/client";
import { request, socketUrlOf, type GuestDetails } from "../../api/routes";
import { useCell } from "../../state/cell";
import { connection } from "../../state/stream";

const FIRST_RETRY_MS = 300;
/** Each ticket is an entry in the ledger, so a console that keeps failing waits for the user. */
const RETRIES = 5;
const STABLE_MS = 5000;

/** Returns what disconnects. */
export type Connect = (url: string, opened: () => void, closed: () => void) => () => void;

export interface Link {
  state: "ok" | "working" | "off" | "failed";
  text: string;
  retry?: () => void;
}

function keepConnected(name: string, open: string, connect: Connect, report: (link: Link) => void): () => void {
  let isWanted = true;
  let timer: number | undefined;
  let disconnect: (() => void) | undefined;

  function fail(failures: number, text: string): void {
    disconnect = undefined;
    if (!isWanted) return;
    if (failures > RETRIES) return report({ state: "failed", text, retry: () => void attempt(0) });
    report({ state: "working", text: "Connecting again…" });
    timer = setTimeout(() => void attempt(failures + 1), FIRST_RETRY_MS * 1.5 ** failures);
  }

  async function attempt(failures: number): Promise<void> {
    report({ state: "working", text: "Connecting…" });
    const answer = await send(request("guest_console", { name }, { open })).catch(asProblem);
    const began = Date.now();
    const refusal = open === "vnc" ? "Its host refuses the connection." : "Its host refuses the connection. A serial port takes only one user at a time.";
    let wasOpen = false;
    if (!("ticket" in answer)) return fail(failures, answer.message);
    if (!isWanted) return;
    disconnect = connect(
      socketUrlOf(request("console", { ticket: answer.ticket })),
      () => {
        wasOpen = true;
        report({ state: "ok", text: `Connected to ${answer.node}` });
      },
      () => fail(wasOpen && Date.now() - began > STABLE_MS ? 0 : failures, refusal),
    );
  }

  void attempt(0);
  return () => {
    isWanted = false;
    clearTimeout(timer);
    disconnect?.();
  };
}

export function useConsole({ name, node, state }: GuestDetails, open: string, connect: Connect): Link {
  const [link, setLink] = useState<Link>({ state: "working", text: "Connecting…" });
  const hasProcess = ["running", "paused", "migrating", "stopping", "io-error"].includes(state);
  const isLost = useCell(connection).state === "lost";
  useEffect(() => (hasProcess && !isLost ? keepConnected(name, open, connect, setLink) : undefined), [name, node, open, connect, hasProcess, isLost]);
  if (isLost) return { state: "off", text: "No connection" };
  return hasProcess ? link : { state: "off", text: `${name} is ${state}. This connects when it runs.` };
}
