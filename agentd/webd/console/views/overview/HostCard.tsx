// SPDX-License-Identifier: Apache-2.0
// A host with its guests. While a guest is dragged, it shows what that guest would cost here.
import { useState, type DragEvent } from "react";
import type { Guest, Host, Schemas } from "../../api/routes";
import { guestActions } from "../../dialogs/guest";
import { hostActions } from "../../dialogs/host";
import { bestOf, canMigrate, canStart, Move, Rating, type Candidate } from "../../dialogs/move";
import { isDown, stateOf } from "../../logic/guest";
import { mib, percent } from "../../logic/text";
import { useMigrated, type Usages } from "../../state/cluster";
import { may } from "../../state/session";
import { Menu } from "../../ui/actions";
import { Icon } from "../../ui/Icon";
import { open } from "../../ui/Modal";
import { Gauge, HostLink, iconOf, State } from "../../ui/parts";
import type { Outlooks } from "./outlook";

const SHOWN = 12;

/** What all cards share. */
export interface Board {
  usage: Usages;
  hostUsage: Usages;
  outlooks: Outlooks;
  dragged?: Guest;
  candidates?: Candidate[];
  /** `grab` comes before a drag, and begins to fetch its costs. */
  grab: (guest: Guest) => void;
  drag: (guest?: Guest) => void;
}

export function cpuOf(usage: Schemas["Usage"] | null | undefined, cpus: number): number | undefined {
  return usage?.cpu_us_per_s === undefined ? undefined : Math.min(usage.cpu_us_per_s / 1e6 / cpus, 1);
}

function GuestRow({ guest, on, board }: { guest: Guest; on?: string; board: Board }): JSX.Element {
  const { name, move } = guest;
  const state = stateOf(guest);
  const cpu = cpuOf(board.usage.get(name), guest.vcpus);
  const moved = useMigrated(!!move && name);
  const isDraggable = may("guest_migrate") && (canMigrate(guest) || canStart(guest));
  const load =
    state === "running" ? (
      <>
        <span className="spoken">running, CPU </span>
        {cpu !== undefined && percent(cpu)}
      </>
    ) : (
      state
    );
  function begin(event: DragEvent): void {
    event.dataTransfer.setData("application/x-domus-guest", name);
    board.drag(guest);
  }
  return (
    <li draggable={isDraggable} className={move ? "moving" : ""} onPointerDown={() => isDraggable && board.grab(guest)} onDragStart={begin}>
      <Icon name={iconOf(state)} />
      <a href={`/guests/${name}`} draggable={false}>
        {name}
      </a>
      <span>{move ? (move.to === on ? `from ${move.from}` : `to ${move.to}`) : load}</span>
      <span>{mib(guest.memory_mib)}</span>
      <Menu of={name} actions={guestActions(guest)} />
      {move && <progress aria-label={`Migration of ${name}`} max={100} value={moved} />}
    </li>
  );
}

/** Of many, those that are down or moving are always shown. */
export function GuestList({ guests, on, board }: { guests: Guest[]; on?: string; board: Board }): JSX.Element {
  const [isWhole, setWhole] = useState(false);
  const urgency = (guest: Guest): number => Number(isDown(guest) || !!guest.move);
  const shown = isWhole || guests.length <= SHOWN ? guests : [...guests].sort((a, b) => urgency(b) - urgency(a)).slice(0, SHOWN);
  return (
    <>
      <ul className="guests">
        {shown.map((guest) => (
          <GuestRow key={guest.name} guest={guest} on={on} board={board} />
        ))}
      </ul>
      {guests.length > SHOWN && (
        <button className="rest" onClick={() => setWhole(!isWhole)}>
          {isWhole ? "Show fewer" : `Show all ${guests.length}`}
        </button>
      )}
    </>
  );
}

export function HostGauges({ host, usage }: { host: Host; usage?: Schemas["Usage"] | null }): JSX.Element {
  const cpu = cpuOf(usage, host.cpus);
  return (
    <div className="gauges">
      <Gauge label="Memory" share={host.memory_used_mib / host.memory_mib}>
        {mib(host.memory_used_mib)} of {mib(host.memory_mib)}
      </Gauge>
      <Gauge label="CPU" share={cpu}>
        {cpu === undefined ? "–" : percent(cpu)}
      </Gauge>
    </div>
  );
}

function Outlook({ host, board: { dragged, candidates, outlooks } }: { host: Host; board: Board }): JSX.Element | null {
  const rating = candidates?.find((one) => one.node === host.name);
  if (dragged?.node === host.name) return <>{dragged.name} is here now</>;
  if (dragged && candidates && rating)
    return (
      <State is={rating.out ? "refused" : "ok"}>
        <Rating of={rating} best={bestOf(candidates, dragged)} />
      </State>
    );
  const outlook = outlooks.get(host.name);
  if (dragged || !outlook) return null;
  return (
    <a href={`/what-if?off=${host.name}`}>
      <State is={outlook.state}>{outlook.text}</State>
    </a>
  );
}

export function HostCard({ host, guests, board }: { host: Host; guests: Guest[]; board: Board }): JSX.Element {
  const { name } = host;
  const guest = board.dragged?.node === name ? undefined : board.dragged;
  const rating = guest && board.candidates?.find((one) => one.node === name);
  function drop(event: DragEvent): void {
    event.preventDefault();
    board.drag();
    if (guest) open(<Move guest={guest} to={name} />);
  }
  return (
    <section
      className={`panel host ${rating && !rating.out ? "target" : ""}`}
      aria-label={name}
      onDragOver={(event) => guest && event.preventDefault()}
      onDrop={drop}
    >
      <header>
        <h2>
          <HostLink name={name} />
        </h2>
        {host.hypervisor === "xen" && <span className="tag">Xen</span>}
        <div className="tools">
          <State is={host.state} />
          <Menu of={name} actions={hostActions(host)} />
        </div>
      </header>
      <HostGauges host={host} usage={board.hostUsage.get(name)} />
      <div className="outlook">
        <Outlook host={host} board={board} />
      </div>
      {guests.length ? <GuestList guests={guests} on={name} board={board} /> : <p className="quiet">No guests</p>}
    </section>
  );
}
