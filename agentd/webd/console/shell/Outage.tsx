// SPDX-License-Identifier: Apache-2.0
// Says that the data is old, and offers the other hosts. Their addresses were fetched while all was well.
import { request } from "../api/routes";
import { clock } from "../logic/time";
import { useCell } from "../state/cell";
import { place } from "../state/place";
import { useQuery } from "../state/store";
import { connection } from "../state/stream";
import { Icon } from "../ui/Icon";

export function Outage(): JSX.Element | null {
  const web = useQuery(request("web_status"), { gapMs: 60_000, everyMs: 600_000 }).data;
  const { state, oldSinceUs } = useCell(connection);
  const { pathname, search } = useCell(place);
  const here = web?.node ?? "This host";
  const others = web?.nodes.filter((node) => node.name !== here && node.addresses.length) ?? [];
  const urlOf = ([address = ""]: string[]): string => `https://${address.includes(":") ? `[${address}]` : address}:${web?.port}${pathname}${search}`;
  if (!oldSinceUs) return null;
  return (
    <div className="outage" role="alert">
      <Icon name="warning" />
      <p>
        <b>{state === "lost" ? `${here} does not answer.` : `${here} has no contact with the cluster's majority.`}</b> What you see is old, from{" "}
        {clock(oldSinceUs)} or before. This page recovers by itself.
      </p>
      {others.map((node) => (
        <a key={node.name} className="button" href={urlOf(node.addresses)}>
          Open {node.name}
        </a>
      ))}
    </div>
  );
}
