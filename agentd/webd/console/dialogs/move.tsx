// SPDX-License-Identifier: Apache-2.0
// Migrates a guest, or starts it: each host with its cost, then the plan.
import { request, type Guest, type Schemas } from "../api/routes";
import { useFetched } from "../state/fetched";
import { useQuery } from "../state/store";
import { Check, Choices, type Values } from "../ui/fields";
import { Form } from "../ui/Form";
import { Loaded, Sentence } from "../ui/parts";
import { clusterPlanner } from "../ui/PlanView";

export type Candidate = NonNullable<Schemas["Why"]["candidates"]>[0];

export const canMigrate = (guest: Guest): boolean => guest.state === "running" && !guest.cannot?.migrate;
export const canStart = (guest: Guest): boolean => guest.state === "stopped" && guest.desired === "stopped";

export function bestOf(candidates: Candidate[], guest: Guest): string | undefined {
  return candidates.filter((one) => !one.out && one.node !== guest.node).sort((a, b) => Number(a.cost) - Number(b.cost))[0]?.node;
}

export function Rating({ of, best }: { of: Candidate; best?: string }): JSX.Element {
  const rule = useQuery(request("policy_show")).data?.text.split("\n")[(of.rule_line ?? 0) - 1];
  if (rule)
    return (
      <>
        Not allowed by line {of.rule_line} of the rules: <code>{rule.trim()}</code>
      </>
    );
  return (
    <>
      {of.out ? "Not possible" : `${of.node === best ? "Best fit, cost" : "Cost"} ${of.cost}`}: <Sentence text={of.why} />
    </>
  );
}

/** A host that is out can be chosen, since it may take the guest with its disks. */
function Hosts({ guest, candidates, to }: { guest: Guest; candidates: Candidate[]; to?: string }): JSX.Element {
  const best = bestOf(candidates, guest);
  const chosen = to ?? (guest.node ? best : undefined);
  return (
    <Choices legend="Host (its cost adds up load and rules; the lowest fits best)">
      {(!guest.node || !best) && <Check type="radio" name="host" value="" label="Any" hint="Domus chooses" defaultChecked={!chosen} autoFocus={!chosen} />}
      {candidates
        .filter((one) => one.node !== guest.node)
        .map((one) => (
          <Check
            key={one.node}
            type="radio"
            name="host"
            value={one.node}
            label={one.node}
            defaultChecked={one.node === chosen}
            autoFocus={one.node === chosen}
            hint={<Rating of={one} best={best} />}
          />
        ))}
    </Choices>
  );
}

export function WithDisks(): JSX.Element {
  return <Check name="disks" label="Also move disks that are on local storage" hint="They are copied, and then removed here. There is no plan for that." />;
}

export function Move({ guest, to }: { guest: Guest; to?: string }): JSX.Element {
  const { name } = guest;
  const why = useFetched(request("why", { name }));
  const verb = guest.node ? "Migrate" : "Start";
  const requestOf = (values: Values) =>
    guest.node
      ? request("guest_migrate", { name }, { to: values.text("host"), with_disks: values.flag("disks") })
      : request("guest_start", { name }, { on: values.text("host") });
  const title = guest.node ? `Migrate ${name} from ${guest.node}` : `Start ${name}`;
  return (
    <Form title={title} verb={verb} planner={clusterPlanner} requests={(values) => (values.flag("host") ? requestOf(values) : [])}>
      <Loaded answer={why}>{({ candidates = [] }) => <Hosts guest={guest} candidates={candidates} to={to} />}</Loaded>
      {guest.node && !guest.cannot?.migrate_disks && <WithDisks />}
    </Form>
  );
}
