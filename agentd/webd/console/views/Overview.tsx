// SPDX-License-Identifier: Apache-2.0
// The first view: one sentence, and the hosts with their guests.
import { useEffect, useState } from "react";
import { request, type Cluster, type Guest } from "../api/routes";
import { newGuest } from "../dialogs/newGuest";
import { isUp } from "../logic/guest";
import { compare, count, matches } from "../logic/text";
import { useCell } from "../state/cell";
import { COSTLY, useCluster, useUsage } from "../state/cluster";
import { useFetched } from "../state/fetched";
import { useParam } from "../state/place";
import { may } from "../state/session";
import { useQuery } from "../state/store";
import { connection } from "../state/stream";
import { Button } from "../ui/actions";
import { EventTable } from "../ui/events";
import { Icon } from "../ui/Icon";
import { AsRoot, Empty, Loaded, Page, Search, Section, Sentence } from "../ui/parts";
import { concernsOf, type Concern } from "./overview/concerns";
import { GuestList, HostCard, type Board } from "./overview/HostCard";
import { outlooksOf, type Outlooks } from "./overview/outlook";

function Line({ concern, main }: { concern: Concern; main?: boolean }): JSX.Element {
  return (
    <>
      <Icon name={concern.kind} />
      <p role={main ? "status" : undefined}>
        <Sentence text={concern.text} />
      </p>
      <Button does={concern.help} />
    </>
  );
}

function calmOf({ guests, nodes }: Cluster): Concern {
  const up = guests.filter(isUp).length;
  return { kind: "good", text: `All is well: ${count(up, "guest")} ${up === 1 ? "runs" : "run"} on ${count(nodes.length, "host")}.` };
}

export function FirstGuest(): JSX.Element {
  const pools = useQuery(request("pool_list")).data;
  if (!may("guest_install"))
    return (
      <Empty title="No guests">
        <p>There is none that you may see.</p>
      </Empty>
    );
  return (
    <Empty title="No guests yet">
      <p>Install one from an ISO or a cloud image, or import one from another product.</p>
      {pools?.length === 0 ? (
        <AsRoot to="create the pool for its disk" command="domus pool create default /srv/domus" />
      ) : (
        <Button does={{ ...newGuest(), label: "Create the first guest" }} main />
      )}
    </Empty>
  );
}

/** A drag also ends when its guest's row has gone meanwhile, which the browser tells nobody. */
function useBoard(outlooks: Outlooks): Board {
  const [grabbed, setGrabbed] = useState<{ name: string; round: number }>();
  const [dragged, drag] = useState<Guest>();
  const candidates = useFetched(grabbed && request("why", { name: grabbed.name }), grabbed).data?.candidates;
  useEffect(() => {
    const listening = new AbortController();
    addEventListener("dragend", () => drag(undefined), listening);
    addEventListener("pointermove", (event) => event.buttons || drag(undefined), listening);
    return () => listening.abort();
  }, []);
  const grab = ({ name }: Guest): void => setGrabbed({ name, round: Date.now() });
  return { usage: useUsage("guest_list"), hostUsage: useUsage("node_list"), outlooks, dragged, candidates, grab, drag };
}

function Recent(): JSX.Element {
  return (
    <Section title="Latest events" tools={<a href="/timeline">All events</a>}>
      <Loaded answer={useQuery(request("events", { max: 5 }), { gapMs: 500 })}>{({ events }) => <EventTable events={events} subjects />}</Loaded>
    </Section>
  );
}

function Hosts({ cluster, search }: { cluster: Cluster; search: string }): JSX.Element {
  const { data: capacity, error } = useQuery(request("capacity", { fact: "node", losses: 1 }), COSTLY);
  const isOld = !!useCell(connection).oldSinceUs;
  const board = useBoard(outlooksOf(cluster, isOld || error ? undefined : capacity));
  const unknown: Concern = { kind: "warning", text: "The cluster's present state is not known here." };
  const [first = calmOf(cluster), ...others] = isOld ? [unknown] : concernsOf(cluster, board.outlooks, error);
  const guests = cluster.guests.filter((guest) => matches(search, guest.name)).sort((a, b) => compare(a.name, b.name));
  const idle = guests.filter((guest) => !guest.node);
  return (
    <>
      <div className={`headline ${first.kind}`}>
        <Line concern={first} main />
        {others.length > 0 && <a href="#more">{others.length} more</a>}
      </div>
      {!cluster.guests.length && (
        <div className="panel">
          <FirstGuest />
        </div>
      )}
      <div className="cards">
        {cluster.nodes.map((host) => (
          <HostCard key={host.name} host={host} board={board} guests={guests.filter(({ node, move }) => [node, move?.from, move?.to].includes(host.name))} />
        ))}
      </div>
      {idle.length > 0 && (
        <Section title="Not running">
          <GuestList guests={idle} board={board} />
        </Section>
      )}
      {others.length > 0 && (
        <Section title="Also needs attention">
          <ul id="more" className="concerns">
            {others.map((one) => (
              <li key={one.text}>
                <Line concern={one} />
              </li>
            ))}
          </ul>
        </Section>
      )}
      {(capacity || error) && <Recent />}
    </>
  );
}

export function Overview(): JSX.Element {
  const [search, setSearch] = useParam("search");
  const hint = may("guest_migrate") && <span className="quiet minor">Drag a guest to another host to see what that would do.</span>;
  return (
    <Page
      title="Overview"
      about={hint}
      tools={
        <>
          <Search label="Find a guest" value={search} set={setSearch} />
          <Button does={newGuest()} main />
        </>
      }
    >
      <Loaded answer={useCluster()}>{(cluster) => <Hosts cluster={cluster} search={search} />}</Loaded>
    </Page>
  );
}
