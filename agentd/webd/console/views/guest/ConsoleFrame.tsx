// SPDX-License-Identifier: Apache-2.0
// What is around a screen and a serial console.
import { useRef, type KeyboardEvent, type ReactNode, type RefObject } from "react";
import { State } from "../../ui/parts";
import type { Link } from "./useConsole";

/** The guest gets every key, Tab too, but for the one that leaves it. */
export function ConsoleFrame(props: { link: Link; kind: string; box: RefObject<HTMLDivElement>; children?: ReactNode }): JSX.Element {
  const { link } = props;
  const frame = useRef<HTMLDivElement>(null);
  const exit = useRef<HTMLButtonElement>(null);
  function leave(event: KeyboardEvent): void {
    if (event.key !== "Escape" || !event.shiftKey) return;
    event.preventDefault();
    event.stopPropagation();
    exit.current?.focus();
  }
  return (
    <div ref={frame} className="panel console">
      <div className="filters">
        <span role="status">
          <State is={link.state}>{link.text}</State>
        </span>
        {link.retry && <button onClick={link.retry}>Try again</button>}
        <div className="tools">
          <span className="quiet minor">
            <kbd>Shift Esc</kbd> releases the keyboard
          </span>
          {props.children}
          <button ref={exit} onClick={() => void (document.fullscreenElement ? document.exitFullscreen() : frame.current?.requestFullscreen())}>
            Full screen
          </button>
        </div>
      </div>
      <div ref={props.box} className={props.kind} onKeyDownCapture={leave} />
    </div>
  );
}
