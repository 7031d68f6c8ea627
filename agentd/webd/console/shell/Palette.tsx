// SPDX-License-Identifier: Apache-2.0
// Ctrl-K: finds any view, object or action.
import { useEffect, useState, type KeyboardEvent } from "react";
import { request } from "../api/routes";
import { newToken, newUser, revoke, userActions } from "../dialogs/access";
import { jobActions, newJob } from "../dialogs/backupJob";
import { volumeName } from "../dialogs/choices";
import { guestActions } from "../dialogs/guest";
import { arm, disarm, hostActions, update } from "../dialogs/host";
import { newGuest } from "../dialogs/newGuest";
import { importImage, newVolume, volumeActions } from "../dialogs/storage";
import { matches } from "../logic/text";
import { useCluster, useGuests, useHosts } from "../state/cluster";
import { go } from "../state/place";
import { useQuery } from "../state/store";
import { allowed, type Action, type Actions } from "../ui/actions";
import { close, Modal, open } from "../ui/Modal";
import { newRecipient } from "../views/Alerts";
import { tabActions } from "../views/Guest";
import { allowedViews } from "./views";

const SHOWN = 30;

interface Item {
  label: string;
  kind: string;
  opens: Action["opens"];
  actions?: () => Actions;
}

function items<T extends { name: string }>(kind: string, all: T[] | undefined, url: (one: T) => string, actions?: (one: T) => Actions): Item[] {
  return (all ?? []).map((one) => ({ label: one.name, kind, opens: url(one), actions: actions && (() => actions(one)) }));
}

function useItems(): Item[] {
  const general = [newGuest(), newVolume, importImage, newJob, newUser, newToken, newRecipient, update(), useCluster().data?.disarmed ? arm : disarm];
  return [
    ...allowedViews()
      .flat()
      .map(({ label, path }) => ({ label, kind: "view", opens: `/${path}` })),
    ...allowed(general).map((one) => ({ ...one, kind: "action" })),
    ...items("host", useHosts(), ({ name }) => `/hosts/${name}`, hostActions),
    ...(useGuests().data ?? []).flatMap((guest) =>
      items(
        ["guest", ...(guest.info?.addresses.slice(0, 2) ?? [])].join(", "),
        [guest],
        ({ name }) => `/guests/${name}`,
        () => [...guestActions(guest), ...tabActions(guest)],
      ),
    ),
    ...items("pool", useQuery(request("pool_list")).data, ({ name }) => `/storage/${name}`),
    ...items(
      "template",
      useQuery(request("template_list")).data,
      () => "/templates",
      ({ name }) => [newGuest(name)],
    ),
    ...items("repository", useQuery(request("repository_list")).data, ({ name }) => `/backups/${name}`),
    ...items("backup job", useQuery(request("backup_job_list")).data, () => "/backups", jobActions),
    ...items("user", useQuery(request("user_list")).data, () => "/users", userActions),
    ...items(
      "token",
      useQuery(request("token_list")).data,
      () => "/users",
      (token) => [revoke(token)],
    ),
    ...items("volume", useQuery(request("volume_list")).data, (volume) => `/storage?search=${volumeName(volume)}`, volumeActions),
  ];
}

/** Objects come before their actions, and those that the search names exactly before the others. */
function find(all: Item[], search: string): Item[] {
  const words = search.toLowerCase().split(/\s+/);
  const isNamed = (item: Item): number => Number(words.includes(item.label.toLowerCase()));
  const ranked = [...all].sort((a, b) => isNamed(b) - isNamed(a));
  const found = ranked.filter((item) => matches(search, item.label, item.kind));
  for (const { label, kind, actions } of ranked) {
    if (found.length >= SHOWN || !search) break;
    const own = allowed(actions?.() ?? []).map((one) => ({ label: `${label}: ${one.label}`, kind, opens: one.opens }));
    found.push(...own.filter((item) => matches(search, item.label)));
  }
  return found.slice(0, SHOWN);
}

function choose({ opens }: Item): void {
  close();
  if (typeof opens === "string") go(opens);
  else open(opens);
}

export function Palette(): JSX.Element {
  const [{ search, at }, setState] = useState({ search: "", at: 0 });
  const found = find(useItems(), search);
  useEffect(() => void document.getElementById(`found${at}`)?.scrollIntoView({ block: "nearest" }), [at]);
  function press(event: KeyboardEvent): void {
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key];
    if (step === undefined || !found[at]) return;
    event.preventDefault();
    if (step) setState({ search, at: (at + step + found.length) % found.length });
    else choose(found[at]);
  }
  return (
    <Modal label="Search" kind="palette">
      <input
        role="combobox"
        aria-label="Search"
        aria-expanded={found.length > 0}
        aria-controls="found"
        aria-activedescendant={found[at] && `found${at}`}
        placeholder="A name, an address, or an action such as: migrate web1"
        spellCheck={false}
        value={search}
        onChange={(event) => setState({ search: event.target.value, at: 0 })}
        onKeyDown={press}
      />
      <ul id="found" role="listbox" aria-label="Results" hidden={!found.length}>
        {found.map((item, index) => (
          <li key={index} id={`found${index}`} role="option" aria-selected={index === at} onClick={() => choose(item)}>
            {item.label} <small>{item.kind}</small>
          </li>
        ))}
      </ul>
      {!found.length && (
        <p className="quiet" role="status">
          Nothing matches.
        </p>
      )}
    </Modal>
  );
}
