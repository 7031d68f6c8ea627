// SPDX-License-Identifier: Apache-2.0
// All guests, with search, filters, and actions on several at once.
import { useState } from "react";
import type { Guest } from "../api/routes";
import { bulkActions, guestActions } from "../dialogs/guest";
import { newGuest } from "../dialogs/newGuest";
import { isDown, lastBackupUs, stateOf } from "../logic/guest";
import { compare, count, matches, mib, percent } from "../logic/text";
import { ago } from "../logic/time";
import { useGuests, useUsage, type Usages } from "../state/cluster";
import { useParam } from "../state/place";
import { may } from "../state/session";
import { Button, Menu, menuColumn } from "../ui/actions";
import { Empty, Filter, GuestLink, HostLink, Loaded, Page, Search, State } from "../ui/parts";
import { Table, type Column } from "../ui/Table";
import { FirstGuest } from "./Overview";
import { cpuOf } from "./overview/HostCard";

export function guestColumns(usage: Usages): Column<Guest>[] {
  const cpu = (guest: Guest): number => (guest.node ? cpuOf(usage.get(guest.name), guest.vcpus) : undefined) ?? -1;
  const address = (guest: Guest): string => guest.info?.addresses[0] ?? "";
  return [
    {
      title: "Name",
      sort: (guest) => guest.name,
      cell: (guest) => (
        <>
          <GuestLink name={guest.name} /> {guest.hypervisor && <span className="tag">Xen</span>}
        </>
      ),
    },
    {
      title: "State",
      sort: stateOf,
      cell: (guest) => (
        <a href={`/guests/${guest.name}/why`} title={guest.reason}>
          <State is={stateOf(guest)} />
        </a>
      ),
    },
    { title: "Host", sort: (guest) => guest.node ?? "", cell: (guest) => <HostLink name={guest.node} /> },
    { title: "IP address", minor: true, sort: address, cell: address },
    { title: "Group", minor: true, sort: (guest) => guest.group ?? "", cell: (guest) => guest.group },
    { title: "CPU load", kind: "number", minor: true, sort: cpu, cell: (guest) => cpu(guest) >= 0 && percent(cpu(guest)) },
    { title: "vCPUs", kind: "number", minor: true, sort: (guest) => guest.vcpus, cell: (guest) => guest.vcpus },
    { title: "Memory", kind: "number", minor: true, sort: (guest) => guest.memory_mib, cell: (guest) => mib(guest.memory_mib) },
    { title: "Last backup", kind: "number", minor: true, sort: lastBackupUs, cell: (guest) => (lastBackupUs(guest) ? ago(lastBackupUs(guest)) : "never") },
    menuColumn((guest) => guest.name, guestActions),
  ];
}

/** Only those that the filters show count as selected. */
function useSelection(shown: Guest[]): [Guest[], Column<Guest>] {
  const [names, setNames] = useState(new Set<string>());
  const selected = shown.filter((guest) => names.has(guest.name));
  const select = (guests: Guest[]): void => setNames(new Set(guests.map((guest) => guest.name)));
  const toggle = (guest: Guest): void => select(names.has(guest.name) ? selected.filter((one) => one !== guest) : [...selected, guest]);
  const isAll = selected.length === shown.length;
  return [
    selected,
    {
      title: "Selected",
      kind: "control",
      head: <input type="checkbox" aria-label="Select all" checked={isAll} onChange={() => select(isAll ? [] : shown)} />,
      cell: (guest) => <input type="checkbox" aria-label={`Select ${guest.name}`} checked={names.has(guest.name)} onChange={() => toggle(guest)} />,
    },
  ];
}

function List({ guests }: { guests: Guest[] }): JSX.Element {
  const [search, setSearch] = useParam("search");
  const [state, setState] = useParam("state");
  const [host, setHost] = useParam("host");
  const shown = guests
    .filter((guest) => matches(search, guest.name, guest.group, guest.info?.hostname, guest.info?.os, ...(guest.info?.addresses ?? [])))
    .filter((guest) => (!state || stateOf(guest) === state || (state === "down" && isDown(guest))) && (!host || guest.node === host))
    .sort((a, b) => compare(a.name, b.name));
  const [selected, boxes] = useSelection(shown);
  return (
    <>
      <div className="filters">
        <Search label="Name, address or group" value={search} set={setSearch} />
        <Filter label="State" all="All states" options={guests.map(stateOf).sort()} value={state} set={setState} />
        <Filter label="Host" all="All hosts" options={guests.map((guest) => guest.node ?? "").sort(compare)} value={host} set={setHost} />
        <div className="tools">
          <span className="quiet" role="status">
            {selected.length ? `${selected.length} of ${shown.length} selected` : count(shown.length, "guest")}
          </span>
          <Menu text="Actions" of="the selected guests" actions={bulkActions(selected)} />
        </div>
      </div>
      <Table
        label="Guests"
        rows={shown}
        id={(guest) => guest.name}
        columns={[may("guest_start") && boxes, ...guestColumns(useUsage("guest_list"))]}
        empty={
          <Empty title="No guest matches">
            <a href="/guests">Show all</a>
          </Empty>
        }
      />
    </>
  );
}

export function Guests(): JSX.Element {
  return (
    <Page title="Guests" tools={<Button does={newGuest()} main />}>
      <div className="panel">
        <Loaded answer={useGuests()}>{(guests) => (guests.length ? <List guests={guests} /> : <FirstGuest />)}</Loaded>
      </div>
    </Page>
  );
}
