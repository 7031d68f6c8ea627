// SPDX-License-Identifier: Apache-2.0
// Switches hosts off on a map, and shows what the cluster would do. It changes nothing.
import { request, type Cluster, type Host, type Plan } from "../api/routes";
import { compare, count, listed, plain } from "../logic/text";
import { duration } from "../logic/time";
import { COSTLY, useCluster } from "../state/cluster";
import { useParam } from "../state/place";
import { useQuery, type Answer } from "../state/store";
import { Icon, type IconName } from "../ui/Icon";
import { Loaded, Page, Section } from "../ui/parts";
import { PlanView } from "../ui/PlanView";

const SHOWN = 12;

interface Fate {
  name: string;
  icon: IconName;
  text: string;
}

/** Hosts that share a fact's value, such as "rack a". */
function groupsOf(hosts: Host[]): [string, string[]][] {
  const groups = new Map<string, string[]>();
  for (const { name, facts } of hosts) {
    for (const label of Object.entries(facts).map(([fact, value]) => `${fact} ${plain(value)}`)) groups.set(label, [...(groups.get(label) ?? []), name]);
  }
  return [...groups]
    .filter(([label, names]) => label.startsWith("rack ") || (names.length > 1 && names.length < hosts.length))
    .sort(([a], [b]) => compare(a, b));
}

/** What changes comes first. */
function fatesOn(host: string, cluster: Cluster, plan?: Plan): Fate[] {
  const changed = plan?.guests.filter((guest) => guest.left || guest.before !== guest.after) ?? [];
  const leaving = changed.filter((guest) => guest.before === host);
  const after = (ms: number | null): string => (ms ? `, down ${duration(ms)}` : "");
  return [
    ...leaving.filter((guest) => guest.left).map(({ name }): Fate => ({ name, icon: "bad", text: "stays down" })),
    ...leaving.filter((guest) => !guest.left).map(({ name, after }): Fate => ({ name, icon: "off", text: after ? `to ${after}` : "stops" })),
    ...changed
      .filter((guest) => !guest.left && guest.after === host)
      .map(({ name, before, down_ms }): Fate => ({ name, icon: "good", text: before ? `from ${before}${after(down_ms)}` : "starts" })),
    ...cluster.guests
      .filter((guest) => guest.node === host && !leaving.some((one) => one.name === guest.name))
      .map(({ name }): Fate => ({ name, icon: "running", text: "" })),
  ];
}

function verdictOf({ data: plan, error }: Answer<Plan>): [IconName, string] {
  if (!plan) return error ? ["warning", error.message] : ["busy", "Simulating…"];
  const others = plan.guests.filter((guest) => !guest.after || !["running", "paused"].includes(guest.state)).map((guest) => guest.name);
  const down = plan.guests.filter((guest) => guest.left).map((guest) => guest.name);
  if (!plan.majority) return ["bad", `The cluster would lose its majority${down.length ? `, and ${listed(down)} would stay down` : ""}.`];
  if (down.length) return ["bad", `${listed(down)} would stay down.`];
  if (others.length) return ["warning", `Domus would not restart ${listed(others)}.`];
  if (!plan.guests.length) return ["good", "No guest would be affected."];
  if (plan.ends_ms === null) return ["warning", "The guests would restart, but it is not known when. See the steps below."];
  return ["good", `${count(plan.guests.length, "guest")} would run again after about ${duration(plan.ends_ms)}.`];
}

function Card({ name, fates, isOff, toggle }: { name: string; fates: Fate[]; isOff: boolean; toggle: () => void }): JSX.Element {
  return (
    <section className={`panel host ${isOff ? "dark" : ""}`} aria-label={name}>
      <header>
        <h2>{name}</h2>
        <label className="tools">
          {isOff ? "off" : "on"}
          <input type="checkbox" role="switch" aria-label={name} checked={!isOff} onChange={toggle} />
        </label>
      </header>
      <ul className="guests fates">
        {fates.slice(0, SHOWN).map((one) => (
          <li key={one.name}>
            <Icon name={one.icon} />
            <b>{one.name}</b>
            <span>{one.text}</span>
          </li>
        ))}
      </ul>
      {fates.length > SHOWN && <p className="quiet">and {fates.length - SHOWN} more</p>}
    </section>
  );
}

function Simulation({ cluster }: { cluster: Cluster }): JSX.Element {
  const [list, setList] = useParam("off");
  const hosts = cluster.nodes.filter((host) => !["lost", "fenced"].includes(host.state));
  const off = hosts.map((host) => host.name).filter((name) => list.split(",").includes(name));
  const answer = useQuery(off.length > 0 && request("plan_fail", {}, { nodes: off.join(",") }), COSTLY);
  const plan = answer.data;
  const areOff = (names: string[]): boolean => names.every((name) => off.includes(name));
  const toggle = (names: string[]): void => setList([...off.filter((name) => !names.includes(name)), ...(areOff(names) ? [] : names)].join(","));
  const [kind, verdict] = off.length ? verdictOf(answer) : (["note", "Switch a host off to see what its failure would do."] as const);
  const groups = groupsOf(hosts);
  return (
    <>
      <div className={`headline ${kind}`}>
        <Icon name={kind} />
        <p role="status">{verdict}</p>
        {list && (
          <a className="button" href="/what-if">
            All on
          </a>
        )}
      </div>
      {groups.length > 0 && (
        <div className="chips">
          <span className="quiet">Switch off together:</span>
          {groups.map(([label, names]) => (
            <button key={label} aria-pressed={areOff(names)} title={listed(names, 16)} onClick={() => toggle(names)}>
              {label}
            </button>
          ))}
        </div>
      )}
      <div className="cards">
        {hosts.map(({ name }) => (
          <Card key={name} name={name} fates={fatesOn(name, cluster, plan)} isOff={areOff([name])} toggle={() => toggle([name])} />
        ))}
      </div>
      {off.length > 0 && (
        <Section title="What Domus would do">
          <Loaded answer={answer}>{(data) => <PlanView plan={data} />}</Loaded>
        </Section>
      )}
    </>
  );
}

export function WhatIf(): JSX.Element {
  return (
    <Page title="What if" about={<span className="quiet">A simulation. Nothing here changes the cluster.</span>}>
      <Loaded answer={useCluster()}>{(cluster) => <Simulation cluster={cluster} />}</Loaded>
    </Page>
  );
}
