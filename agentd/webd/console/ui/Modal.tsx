// SPDX-License-Identifier: Apache-2.0
// The one dialog or menu that is open. The browser traps the focus, and gives it back.
import { Fragment, useLayoutEffect, useRef, type CSSProperties, type ReactNode } from "react";
import { Cell, useCell } from "../state/cell";
import { Icon } from "./Icon";

export const overlay = new Cell<{ key: string; content: ReactNode } | undefined>(undefined);

export const open = (content: ReactNode): void => overlay.set({ key: crypto.randomUUID(), content });

/** React would undo the browser's return of the focus if the dialog closed while it renders. */
export function close(): void {
  document.querySelector("dialog")?.close();
  overlay.set(undefined);
}

/** For the user's Escape, Cancel or Back. */
export function leave(): void {
  if (!document.querySelector("dialog progress") || confirm("Stop the upload? It goes on if you choose the same file again.")) close();
}

export function Overlay(): JSX.Element {
  const shown = useCell(overlay);
  return <Fragment key={shown?.key}>{shown?.content}</Fragment>;
}

/** A click beside a dialog does not close it, since that would lose what was typed. The Enter that opened it, if held, confirms nothing. */
export function Modal(props: { label: string; kind: "dialog" | "menu" | "palette"; style?: CSSProperties; children: ReactNode }): JSX.Element {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>("input:not([type=radio], [type=checkbox]), input:checked, textarea, select, button.main")?.focus();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={ref}
      className={props.kind}
      style={props.style}
      aria-label={props.label}
      onKeyDown={(event) => event.repeat && event.key === "Enter" && event.preventDefault()}
      onCancel={(event) => {
        if (event.target !== ref.current) return;
        event.preventDefault();
        (event.cancelable ? leave : close)();
      }}
      onClick={(event) => props.kind !== "dialog" && event.target === ref.current && close()}
    >
      {props.children}
    </dialog>
  );
}

export function Dialog({ title, children }: { title: string; children: ReactNode }): JSX.Element {
  return (
    <Modal label={title} kind="dialog">
      <div className="dialog-head">
        <h2>{title}</h2>
        <button className="plain" aria-label="Close" onClick={leave}>
          <Icon name="close" />
        </button>
      </div>
      {children}
    </Modal>
  );
}
