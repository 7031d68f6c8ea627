// SPDX-License-Identifier: Apache-2.0
// What is around every view: navigation, search, the connection's state, notices and dialogs.
import { Component, useEffect, useRef, useState, type ReactNode } from "react";
import { asProblem, send } from "../api/client";
import { request, type Schemas } from "../api/routes";
import { useCell } from "../state/cell";
import { useCluster } from "../state/cluster";
import { notify } from "../state/notices";
import { place } from "../state/place";
import { connection, followEvents } from "../state/stream";
import { Icon } from "../ui/Icon";
import { open, Overlay, overlay } from "../ui/Modal";
import { Empty, Filter, Page, State } from "../ui/parts";
import { Notices } from "./Notices";
import { Outage } from "./Outage";
import { Palette } from "./Palette";
import { allowedViews, type View } from "./views";

/** After an update of Domus, an open page cannot load its parts any more. */
class Boundary extends Component<{ children: ReactNode }, { failure?: string }> {
  state: { failure?: string } = {};

  static getDerivedStateFromError = (error: unknown): { failure: string } => ({ failure: asProblem(error).message });

  componentDidCatch = (error: Error): void => reportError(error);

  render(): ReactNode {
    if (!this.state.failure) return this.props.children;
    return (
      <Empty title="This cannot be shown">
        <p>{this.state.failure}</p>
        <button onClick={() => location.reload()}>Reload the page</button>
      </Empty>
    );
  }
}

/** A reload forgets all that this user has seen or typed. */
function logOut(): void {
  sessionStorage.clear();
  send(request("logout")).then(
    () => location.assign("/"),
    (error) => notify({ title: "Log out", hasFailed: true, messages: [asProblem(error).message] }),
  );
}

function Theme(): JSX.Element {
  const [theme, setTheme] = useState(localStorage.getItem("theme") ?? "");
  useEffect(() => localStorage.setItem("theme", (document.documentElement.style.colorScheme = theme)), [theme]);
  return <Filter label="Theme" all="System theme" options={["light", "dark"]} value={theme} set={setTheme} />;
}

function Sidebar({ caller, view }: { caller: Schemas["Caller"]; view?: View }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const cluster = useCluster().data;
  const { state, oldSinceUs } = useCell(connection);
  return (
    <header className={`sidebar ${isOpen ? "open" : ""}`}>
      <a className="skip button" href="#main">
        Skip to the content
      </a>
      <a className="brand" href="/">
        <Icon name="home" />
        Domus <small>{cluster?.cluster}</small>
      </a>
      <button className="search" onClick={() => open(<Palette />)}>
        <Icon name="search" />
        Search<kbd className="minor">Ctrl K</kbd>
      </button>
      <button className="toggle" aria-label="Menu" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <Icon name="menu" />
      </button>
      <nav aria-label="Views" onClick={() => setOpen(false)}>
        {allowedViews().map((group, index) => (
          <div key={index}>
            {group.map((one) => (
              <a key={one.path} href={`/${one.path}`} aria-current={one === view && "page"}>
                {one.label}
              </a>
            ))}
          </div>
        ))}
      </nav>
      <div className="account">
        {oldSinceUs ? (
          <State is="warning">Old data</State>
        ) : (
          <State is={state === "live" ? "ok" : "working"}>{state === "live" ? `Live${cluster ? ` from ${cluster.node}` : ""}` : "Connecting"}</State>
        )}
        <a href="/users">
          {caller.name} {caller.role !== caller.name && <span className="tag">{caller.role}</span>}
        </a>
        <Theme />
        <button onClick={logOut}>Log out</button>
      </div>
    </header>
  );
}

function openPalette(event: KeyboardEvent): void {
  if (event.key !== "k" || !(event.ctrlKey || event.metaKey) || event.defaultPrevented) return;
  event.preventDefault();
  if (!overlay.value) open(<Palette />);
}

const NOT_FOUND = (
  <Page title="No such page">
    <Empty title="It does not exist, or your role does not allow it">
      <a href="/">Go to the start</a>
    </Empty>
  </Page>
);

export function Shell({ caller }: { caller: Schemas["Caller"] }): JSX.Element {
  const [, path, name, tab] = useCell(place).pathname.split("/");
  const view = allowedViews()
    .flat()
    .find((one) => !path || one.path === path);
  const isOld = !!useCell(connection).oldSinceUs;
  const main = useRef<HTMLElement>(null);
  useEffect(followEvents, []);
  useEffect(() => {
    addEventListener("keydown", openPalette);
    return () => removeEventListener("keydown", openPalette);
  }, []);
  useEffect(() => {
    if (!main.current?.contains(document.activeElement)) main.current?.focus();
    scrollTo(0, 0);
  }, [path, name]);
  return (
    <div className="shell">
      <Sidebar caller={caller} view={view} />
      <main id="main" ref={main} tabIndex={-1} className={isOld ? "old" : ""}>
        <Outage />
        <Boundary key={`${path}/${name}`}>{!view ? NOT_FOUND : name && view.One ? <view.One name={name} tab={tab} /> : <view.All />}</Boundary>
      </main>
      <Notices />
      <Boundary>
        <Overlay />
      </Boundary>
    </div>
  );
}
