// SPDX-License-Identifier: Apache-2.0
// Why a guest is where it is, and its events.
import { request, type GuestDetails } from "../../api/routes";
import { isDown, stateOf } from "../../logic/guest";
import { moment } from "../../logic/time";
import { COSTLY } from "../../state/cluster";
import { may } from "../../state/session";
import { useQuery } from "../../state/store";
import { EventTable } from "../../ui/events";
import { Callout, HostLink, Loaded, Section, Sentence, State, Together } from "../../ui/parts";
import { Table } from "../../ui/Table";

const PLACINGS = ["guest.starting", "migration.started"];

export function Why({ guest }: { guest: GuestDetails }): JSX.Element {
  const { name, node, reasons } = guest;
  const why = useQuery(request("why", { name }), COSTLY);
  const at = reasons.findLastIndex((reason) => PLACINGS.includes(reason.kind) && reason.nodes.at(-1) === node);
  const causes = at < 0 || isDown(guest) ? reasons.filter((reason) => reason.kind === guest.reason_kind).slice(-1) : reasons.slice(Math.max(0, at - 1), at + 1);
  return (
    <Together answers={[may("why") && why]}>
      <Callout kind={isDown(guest) ? "warning" : "note"}>
        <b>
          {name} is {stateOf(guest)}
          {node && ` on ${node}`}.
        </b>
        {causes.map((cause, index) => (
          <div key={index}>
            <span className="quiet">{moment(cause.time_us)}</span> <Sentence text={cause.text} />
          </div>
        ))}
      </Callout>
      {may("why") && (
        <Section
          title="If it were placed now"
          tools={
            <span className="quiet">
              The lowest cost wins. Lines are those of the <a href="/rules">rules</a>.
            </span>
          }
        >
          <Loaded answer={why}>
            {({ candidates = [] }) => (
              <Table
                label="Hosts"
                rows={candidates}
                columns={[
                  { title: "Host", cell: (one) => <HostLink name={one.node} /> },
                  { title: "Cost", kind: "number", cell: (one) => (one.out ? <State is="refused">not possible</State> : one.cost) },
                  { title: "Reasons", kind: "text", cell: (one) => one.why },
                ]}
              />
            )}
          </Loaded>
        </Section>
      )}
      <Section title="Recent decisions">
        <EventTable events={reasons} />
      </Section>
    </Together>
  );
}

export function GuestEvents({ guest }: { guest: GuestDetails }): JSX.Element {
  const answer = useQuery(request("events", { subject: guest.name, max: 200 }));
  return (
    <Section title={`Events under the name ${guest.name}`}>
      <Loaded answer={answer}>{({ events }) => <EventTable events={events} />}</Loaded>
    </Section>
  );
}
