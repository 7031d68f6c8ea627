// SPDX-License-Identifier: Apache-2.0
// Actions as data: buttons, menus and Ctrl-K offer the same ones, to those whose role allows them.
import type { CSSProperties, KeyboardEvent, ReactNode } from "react";
import type { Operation } from "../api/routes";
import { may } from "../state/session";
import { Icon } from "./Icon";
import { close, Modal, open } from "./Modal";
import type { Column } from "./Table";

export interface Action {
  label: string;
  needs: Operation;
  /** A URL, or a dialog. */
  opens: string | ReactNode;
}

export type Actions = (Action | false | undefined)[];

export const action = (label: string, needs: Operation, opens: Action["opens"]): Action => ({ label, needs, opens });
export const allowed = (actions: Actions): Action[] => actions.filter((one) => !!one).filter((one) => may(one.needs));

export function Button({ does, main, role }: { does: Actions[0]; main?: boolean; role?: string }): JSX.Element | null {
  if (!does || !may(does.needs)) return null;
  const shared = { className: main ? "button main" : "button", role, children: does.label };
  const show = (): void => {
    close();
    open(does.opens);
  };
  return typeof does.opens === "string" ? <a {...shared} href={does.opens} onClick={close} /> : <button {...shared} type="button" onClick={show} />;
}

function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const items = [...event.currentTarget.children] as HTMLElement[];
  const at = items.indexOf(event.target as HTMLElement);
  const byLetter = [...items, ...items].findIndex((item, index) => index > at && item.textContent?.[0]?.toLowerCase() === event.key);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[event.key] ?? (byLetter < 0 || event.ctrlKey ? undefined : byLetter);
  if (to === undefined) return;
  event.preventDefault();
  items.at(to % items.length)?.focus();
}

const ITEM_PX = 30;
const WIDTH_PX = 220;

function below(button: Element, items: number): CSSProperties {
  const { bottom, right } = button.getBoundingClientRect();
  return { top: Math.max(8, Math.min(bottom + 4, innerHeight - items * ITEM_PX - 20)), left: Math.max(8, right - WIDTH_PX), width: WIDTH_PX };
}

/** With a `text` it is a plain button, else three dots. */
export function Menu({ of, actions, text }: { of: string; actions: Actions; text?: string }): JSX.Element | null {
  const items = allowed(actions);
  const label = `${text ?? "Actions"} for ${of}`;
  const show = (button: Element): void =>
    open(
      <Modal label={label} kind="menu" style={below(button, items.length)}>
        <div role="menu" onKeyDown={moveFocus}>
          {items.map((item) => (
            <Button key={item.label} does={item} role="menuitem" />
          ))}
        </div>
      </Modal>,
    );
  if (!items.length) return null;
  return (
    <button className={text ? "" : "plain"} aria-label={label} aria-haspopup="menu" onClick={(event) => show(event.currentTarget)}>
      {text}
      <Icon name="more" />
    </button>
  );
}

export function menuColumn<T>(name: (row: T) => string, actions: (row: T) => Actions): Column<T> {
  return { title: "Actions", kind: "control", cell: (row) => <Menu of={name(row)} actions={actions(row)} /> };
}
