// SPDX-License-Identifier: Apache-2.0
// A guest's first serial port, by xterm 3 or 5.
import { useCallback, useEffect, useRef } from "react";
import { Terminal } from "xterm";
import "xterm-style";
import type { GuestDetails } from "../../api/routes";
import { ConsoleFrame } from "./ConsoleFrame";
import { useConsole } from "./useConsole";

/** A serial line cannot tell its size, so programs assume this one. */
const OPTIONS = { cols: 80, rows: 24, scrollback: 5000, screenReaderMode: true, fontFamily: "monospace", fontSize: 15, rendererType: "dom" };

export default function Serial({ guest }: { guest: GuestDetails }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const terminal = useRef<Terminal>();
  const socket = useRef<WebSocket>();
  useEffect(() => {
    const made = (terminal.current = new Terminal(OPTIONS));
    const type = (text: string): void => void (socket.current?.readyState === WebSocket.OPEN && socket.current.send(new TextEncoder().encode(text)));
    made.open(box.current as HTMLElement);
    // For screen readers: xterm 5 measures its font in the body, and xterm 3 has rows without a list.
    document.querySelector("body > div:not(#root)")?.setAttribute("aria-hidden", "true");
    box.current?.querySelector(".xterm-accessibility-tree")?.setAttribute("role", "list");
    made.on?.("data", type);
    made.onData?.(type);
    made.write("\x1b[3mEarlier output is not kept.\r\nPress Enter for a prompt.\x1b[0m\r\n");
    made.focus();
    return () => made.dispose();
  }, []);
  const link = useConsole(
    guest,
    "serial0",
    useCallback((url, onopen, onclose) => {
      const decoder = new TextDecoder();
      const onmessage = ({ data }: MessageEvent<ArrayBuffer>): void => terminal.current?.write(decoder.decode(data, { stream: true }));
      const made = (socket.current = Object.assign(new WebSocket(url), { binaryType: "arraybuffer" as const, onopen, onclose, onmessage }));
      return () => made.close();
    }, []),
  );
  return <ConsoleFrame link={link} kind="serial" box={box} />;
}
