// SPDX-License-Identifier: Apache-2.0
// The event stream. It feeds the store, and tells whether what the console shows is up to date.
import { send } from "../api/client";
import { request, socketUrlOf, type Schemas } from "../api/routes";
import { Cell } from "./cell";
import { endSession, session } from "./session";
import { expireAll, reloadAll } from "./store";

/** The server sends a status every five seconds. */
const SILENCE_MS = 8000;
const RETRY_MS = 1000;

interface Connection {
  state: "connecting" | "live" | "minority" | "lost";
  /** When it was last known to be live. */
  oldSinceUs?: number;
}

export const connection = new Cell<Connection>({ state: "connecting" });
export const lastEvent = new Cell(0);

/** Also finds an ended session, since a browser hides why a WebSocket was refused. */
async function checkCaller(): Promise<void> {
  const caller = await send(request("user_whoami"), { signal: AbortSignal.timeout(SILENCE_MS) }).catch(() => undefined);
  if (caller && session.value?.caller && JSON.stringify(caller) !== JSON.stringify(session.value.caller)) session.set({ caller });
}

class Stream {
  private socket?: WebSocket;
  private timer?: number;
  private heardUs = Date.now() * 1000;

  open(): void {
    this.socket = new WebSocket(socketUrlOf(request("events_stream")));
    this.socket.onmessage = ({ data }: MessageEvent<string>) => this.take(JSON.parse(data) as Schemas["StreamMessage"]);
    this.socket.onclose = () => this.lose();
    this.expect();
  }

  close(): void {
    clearTimeout(this.timer);
    if (this.socket) this.socket.onclose = this.socket.onmessage = null;
    this.socket?.close();
  }

  private expect(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.lose(), SILENCE_MS);
  }

  private lose(): void {
    this.close();
    this.enter("lost");
    this.timer = setTimeout(() => this.open(), RETRY_MS);
    void checkCaller();
  }

  private enter(state: Connection["state"]): void {
    const before = connection.value;
    if (before.state === state) return;
    connection.set({ state, oldSinceUs: state === "live" ? undefined : (before.oldSinceUs ?? this.heardUs) });
    (before.state === "connecting" || state === "lost" ? expireAll : reloadAll)();
  }

  private take(message: Schemas["StreamMessage"]): void {
    this.heardUs = Date.now() * 1000;
    this.expect();
    if (message.type === "end") return endSession();
    if (message.type === "status") this.enter(message.data.current ? "live" : "minority");
    if (message.id === lastEvent.value) return;
    // The id of a status moves with the events that this user may not see, such as a change of their own groups.
    if (message.type === "status" || message.data.kind.startsWith("user.")) void checkCaller();
    lastEvent.set(message.id);
    expireAll(message.type === "message" ? message.data.kind : undefined);
  }
}

/** Returns what ends it. */
export function followEvents(): () => void {
  const stream = new Stream();
  connection.set({ state: "connecting" });
  stream.open();
  document.onvisibilitychange = () => expireAll();
  return () => stream.close();
}
