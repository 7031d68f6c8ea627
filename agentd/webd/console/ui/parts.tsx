// SPDX-License-Identifier: Apache-2.0
// The small components that all views are made of.
import { useEffect, useId, useState, type ReactNode } from "react";
import { useCell } from "../state/cell";
import { may } from "../state/session";
import type { Answer } from "../state/store";
import { connection } from "../state/stream";
import { Icon, type IconName } from "./Icon";

const STATES: Partial<Record<IconName, string[]>> = {
  running: ["running"],
  good: ["online", "done", "ready", "ok", "answers", "armed", "enabled", "restarted", "back", "recent", "passed"],
  busy: ["starting", "stopping", "migrating", "recovering", "working"],
  paused: ["paused", "saved", "maintenance"],
  off: ["stopped", "cancelled", "off", "disabled"],
  warning: ["away", "fenced", "waiting", "warning", "overdue", "missing", "expired"],
  bad: ["lost", "held", "io-error", "frozen", "failed", "error", "crashed", "damaged", "denied", "refused", "silent", "unfit"],
};

export function iconOf(state: string): IconName {
  return (Object.keys(STATES) as IconName[]).find((icon) => STATES[icon]?.includes(state)) ?? "note";
}

/** Shape, colour and word. */
export function State({ is, children }: { is: string; children?: ReactNode }): JSX.Element {
  return (
    <span className="state">
      <Icon name={iconOf(is)} />
      <span>{children ?? is}</span>
    </span>
  );
}

/** The cluster's sentences have commands in backquotes. */
export function Sentence({ text }: { text: string }): JSX.Element {
  return (
    <>
      {text
        .replace(/(\d) (%|ms|s|[KMGT]iB)(?!\w)/g, "$1\u00a0$2")
        .split(/`([^`]+)`/)
        .map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))}
    </>
  );
}

export function Callout({ kind = "note", children }: { kind?: IconName; children: ReactNode }): JSX.Element {
  return (
    <div className={`callout ${kind}`} role={kind === "bad" ? "alert" : undefined}>
      <Icon name={kind} />
      <div>{typeof children === "string" ? <Sentence text={children} /> : children}</div>
    </div>
  );
}

interface Framed {
  title: string;
  tools?: ReactNode;
  children: ReactNode;
}

export function Page({ title, about, tools, children }: Framed & { about?: ReactNode }): JSX.Element {
  useEffect(() => void (document.title = `${title} · Domus`), [title]);
  return (
    <>
      <div className="page-head">
        <h1>{title}</h1>
        <div className="about">{about}</div>
        <div className="tools">{tools}</div>
      </div>
      {children}
    </>
  );
}

export function Section({ title, tools, children }: Framed): JSX.Element {
  const id = useId();
  return (
    <section className="panel" aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
        <div className="tools">{tools}</div>
      </header>
      {children}
    </section>
  );
}

export function Empty({ title, children }: { title: string; children?: ReactNode }): JSX.Element {
  return (
    <div className="empty">
      <strong>{title}</strong>
      {children}
    </div>
  );
}

export function Loading(): JSX.Element {
  return (
    <div className="loading" role="status" aria-busy="true" aria-label="Loading">
      <i />
      <i />
      <i />
    </div>
  );
}

export function Loaded<T>({ answer, children }: { answer: Answer<T>; children: (data: T) => ReactNode }): JSX.Element {
  const isLive = useCell(connection).state === "live";
  const old = isLive && answer.error && <Callout kind="warning">{`This is not up to date. ${answer.error.message}`}</Callout>;
  if (answer.data !== undefined)
    return (
      <>
        {old}
        {children(answer.data)}
      </>
    );
  return answer.error ? <Callout kind="bad">{answer.error.message}</Callout> : <Loading />;
}

/** Shows several sections at once, so that none pushes another down when its data arrives. */
export function Together({ answers, children }: { answers: (Answer<unknown> | false)[]; children: ReactNode }): JSX.Element {
  return answers.every((answer) => !answer || answer.data || answer.error) ? <>{children}</> : <Loading />;
}

/** Rows without a value are left out. */
export function Facts({ rows }: { rows: Record<string, ReactNode> }): JSX.Element {
  const given = Object.entries(rows).filter(([, value]) => value);
  return (
    <dl className="facts">
      {given.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function Gauge({ label, share = 0, children }: { label: string; share?: number; children: ReactNode }): JSX.Element {
  const width = `${100 * Math.min(share || 0, 1)}%`;
  return (
    <div className="gauge">
      <span>{label}</span>
      <span>{children}</span>
      <div className="bar">
        <i className={share >= 0.9 ? "high" : ""} style={{ width }} />
      </div>
    </div>
  );
}

export function Copyable({ text }: { text: string }): JSX.Element {
  const [copied, setCopied] = useState<string>();
  const copy = (): void =>
    void navigator.clipboard.writeText(text).then(
      () => setCopied(text),
      () => setCopied(undefined),
    );
  return (
    <div className="copyable">
      <code>{text}</code>
      <button type="button" onClick={copy}>
        {copied === text ? "Copied" : "Copy"}
      </button>
    </div>
  );
}

export function AsRoot({ to, on = "a host", command }: { to: string; on?: string; command: string }): JSX.Element | null {
  return may("guest_define") ? (
    <div className="as-root">
      <span>
        To {to}, run as root on {on}:
      </span>
      <Copyable text={command} />
    </div>
  ) : null;
}

export function Search({ label, value, set }: { label: string; value: string; set: (value: string) => void }): JSX.Element {
  return <input type="search" aria-label={label} placeholder={label} value={value} onChange={(event) => set(event.target.value)} />;
}

/** `all` names the empty value. */
export function Filter(props: { label: string; all: string; options: string[]; value: string; set: (value: string) => void }): JSX.Element {
  return (
    <select aria-label={props.label} value={props.value} onChange={(event) => props.set(event.target.value)}>
      <option value="">{props.all}</option>
      {[...new Set([...props.options, props.value])].filter(Boolean).map((option) => (
        <option key={option}>{option}</option>
      ))}
    </select>
  );
}

export const GuestLink = ({ name }: { name: string }): JSX.Element => <a href={`/guests/${name}`}>{name}</a>;
export const HostLink = ({ name }: { name: string | null }): JSX.Element => (name && may("node_show") ? <a href={`/hosts/${name}`}>{name}</a> : <>{name}</>);
