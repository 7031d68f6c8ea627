// SPDX-License-Identifier: Apache-2.0
// Who did what, from where, and with which outcome.
import { request } from "../api/routes";
import { plain } from "../logic/text";
import { moment } from "../logic/time";
import { COSTLY } from "../state/cluster";
import { useParam } from "../state/place";
import { useQuery, useSteady } from "../state/store";
import { Empty, Filter, Loaded, Page, Search, State } from "../ui/parts";
import { Table } from "../ui/Table";

export function Audit(): JSX.Element {
  const [user, setUser] = useParam("user");
  const [name, setName] = useParam("name");
  const [outcome, setOutcome] = useParam("outcome");
  const [until, setUntil] = useParam("until");
  const users = useQuery(request("user_list")).data?.map((one) => one.name) ?? [];
  const filters = { user: user || undefined, name: name.trim() || undefined, refused: !!outcome || undefined, until_us: Number(until) || undefined };
  const answer = useSteady(useQuery(request("audit", filters), COSTLY));
  return (
    <Page title="Audit">
      <div className="panel">
        <div className="filters">
          <Search label="An object's whole name" value={name} set={setName} />
          <Filter label="Outcome" all="All outcomes" options={["refused"]} value={outcome} set={setOutcome} />
          <Filter label="User" all="All users" options={["root", ...users]} value={user} set={setUser} />
          <div className="tools">
            <button disabled={!until} onClick={() => setUntil("")}>
              Newest
            </button>
            <button disabled={!answer.data?.more} onClick={() => setUntil(String(answer.data?.records.at(-1)?.time_us))}>
              Older
            </button>
          </div>
        </div>
        <Loaded answer={answer}>
          {({ records }) => (
            <Table
              label="Records"
              rows={records}
              empty={<Empty title="No such records" />}
              columns={[
                {
                  title: "Who",
                  cell: (one) => (
                    <>
                      {one.user ?? one.account}
                      {one.sudo_user && ` (${one.sudo_user})`}
                      <small>{moment(one.time_us)}</small>
                    </>
                  ),
                },
                {
                  title: "Request",
                  kind: "text",
                  cell: (one) => (
                    <>
                      {one.method}
                      <small>{plain(one.params)}</small>
                    </>
                  ),
                },
                {
                  title: "From",
                  minor: true,
                  cell: (one) => (
                    <>
                      {one.from ? `${one.from} to ${one.node}` : one.node}
                      <small>{one.credential}</small>
                    </>
                  ),
                },
                { title: "Outcome", cell: (one) => <State is={one.outcome === "ok" ? "ok" : "refused"}>{one.outcome}</State> },
              ]}
            />
          )}
        </Loaded>
      </div>
    </Page>
  );
}
