// SPDX-License-Identifier: Apache-2.0
// A guest's screen, by noVNC.
import RFB from "novnc";
import { useCallback, useRef, useState, type FormEvent } from "react";
import type { GuestDetails } from "../../api/routes";
import { pause } from "../../logic/time";
import { notify } from "../../state/notices";
import { TextArea } from "../../ui/fields";
import { close, Dialog, open, overlay } from "../../ui/Modal";
import { Callout, Empty } from "../../ui/parts";
import { ConsoleFrame } from "./ConsoleFrame";
import { useConsole } from "./useConsole";

const SHIFT = 0xffe1;
const CONTROLS: Record<string, number> = { "\n": 0xff0d, "\t": 0xff09 };
const SHIFTED = /[A-Z~!@#$%^&*()_+{}|:"<>?]/;
/** QEMU passes a key's event on every 10 ms, and a character has up to four. */
const CHARACTER_MS = 40;

function press(rfb: RFB, character: string): void {
  if (SHIFTED.test(character)) rfb.sendKey(SHIFT, null, true);
  rfb.sendKey(CONTROLS[character] ?? character.charCodeAt(0), null);
  if (SHIFTED.test(character)) rfb.sendKey(SHIFT, null, false);
}

/** A text with a hole in it could be another command. So it stops where the connection does, and when the dialog is closed. */
function Paste({ connected }: { connected: () => RFB | undefined }): JSX.Element {
  const [{ isBusy, failure }, setState] = useState<{ isBusy?: boolean; failure?: string }>({});
  async function type(event: FormEvent<HTMLFormElement>): Promise<void> {
    event.preventDefault();
    const text = String(new FormData(event.currentTarget).get("text")).replaceAll("\r\n", "\n");
    const [rfb, shown, strange] = [connected(), overlay.value, /[^\n\t -~]/u.exec(text)?.[0]];
    if (strange) return setState({ failure: `A US keyboard has no "${strange}", so nothing was typed.` });
    setState({ isBusy: true });
    for (const character of text) {
      if (!rfb || connected() !== rfb) return setState({ failure: "The connection has ended before all was typed." });
      press(rfb, character);
      await pause(CHARACTER_MS);
      if (overlay.value !== shown) return;
    }
    close();
    rfb?.focus();
  }
  return (
    <Dialog title="Paste">
      <form onSubmit={(event) => void type(event)}>
        <div className="stack">
          <TextArea label="Text" name="text" rows={5} required hint="It is typed key by key, as on a US keyboard." />
        </div>
        <div className="dialog-foot">
          {failure && <Callout kind="bad">{failure}</Callout>}
          <button type="button" onClick={close}>
            Cancel
          </button>
          <button className="main" disabled={isBusy}>
            {isBusy ? "Typing…" : "Type it"}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

function Viewer({ guest }: { guest: GuestDetails }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const current = useRef<RFB>();
  const link = useConsole(
    guest,
    "vnc",
    useCallback((url, opened, closed) => {
      const rfb = Object.assign(new RFB(box.current as HTMLElement, url), { scaleViewport: true, background: "black" });
      rfb.addEventListener("connect", () => {
        current.current = rfb;
        box.current
          ?.querySelectorAll("canvas")
          .forEach((canvas) => Object.assign(canvas, { tabIndex: 0, role: "application", ariaLabel: "The guest's screen" }));
        rfb.focus();
        opened();
      });
      rfb.addEventListener("disconnect", () => {
        if (current.current === rfb) current.current = undefined;
        closed();
      });
      return () => {
        current.current = undefined;
        rfb.disconnect();
      };
    }, []),
  );
  function sendCtrlAltDel(): void {
    current.current?.sendCtrlAltDel();
    notify({ title: `Send Ctrl-Alt-Del to ${guest.name}`, messages: [] });
    current.current?.focus();
  }
  return (
    <ConsoleFrame link={link} kind="screen" box={box}>
      <button disabled={link.state !== "ok"} onClick={() => open(<Paste connected={() => current.current} />)}>
        Paste
      </button>
      <button disabled={link.state !== "ok"} onClick={sendCtrlAltDel}>
        Ctrl-Alt-Del
      </button>
    </ConsoleFrame>
  );
}

export default function Screen({ guest }: { guest: GuestDetails }): JSX.Element {
  const { name, spec } = guest;
  if (spec.vnc !== false && (!guest.hypervisor || spec.type === "hvm")) return <Viewer guest={guest} />;
  return (
    <div className="panel">
      <Empty title={`${name} has no screen`}>
        <a href={`/guests/${name}/serial`}>Open its serial console</a>
      </Empty>
    </div>
  );
}
