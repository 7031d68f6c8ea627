// SPDX-License-Identifier: Apache-2.0
// A plan of the cluster: who moves or restarts where and when, and who stays down.
import { planOf, type Plan } from "../api/routes";
import { count } from "../logic/text";
import { duration } from "../logic/time";
import type { Planner } from "./Form";
import { Callout, State } from "./parts";
import { Table } from "./Table";

type Step = Plan["steps"][0];

function Span({ step, totalMs }: { step: Step; totalMs: number }): JSX.Element {
  const [begins, ends] = [step.begins_ms, step.ends_ms];
  if (begins === null || ends === null) return <>not known</>;
  const style = { marginLeft: `${(100 * begins) / totalMs}%`, width: `${(100 * (ends - begins)) / totalMs}%` };
  return (
    <span className="span">
      <span className="bar minor">
        <i style={style} />
      </span>
      {duration(ends)}
    </span>
  );
}

function Range({ lowMs, highMs }: { lowMs: number; highMs: number }): JSX.Element | null {
  return highMs ? <dd className="range">{`${duration(lowMs)} to ${duration(highMs)}`}</dd> : null;
}

export function PlanView({ plan }: { plan: Plan }): JSX.Element {
  const stuck = plan.guests.filter((guest) => guest.left || guest.stays);
  const downMs = new Map(plan.guests.map((guest) => [guest.name, guest.down_ms ?? 0]));
  const most = (key: "down_ms" | "down_low_ms" | "down_high_ms"): number => Math.max(0, ...plan.guests.map((guest) => guest[key] ?? 0));
  const longest = most("down_ms");
  const totalMs = Math.max(1, ...plan.steps.map((step) => step.ends_ms ?? 0));
  return (
    <>
      {!plan.majority && <Callout kind="warning">The hosts that are left have no majority, so they restart nothing.</Callout>}
      {!plan.at_rest && <Callout kind="warning">The cluster would not come to rest after these steps.</Callout>}
      {!plan.steps.length && !stuck.length && <Callout kind="good">No guest moves or stops.</Callout>}
      {plan.steps.length > 0 && (
        <dl className="figures">
          <div>
            <dt>Takes about</dt>
            <dd>{plan.ends_ms === null ? "not known" : duration(plan.ends_ms)}</dd>
            <Range lowMs={plan.ends_low_ms} highMs={plan.ends_high_ms} />
          </div>
          <div>
            <dt>Downtime about</dt>
            <dd>{stuck.some((guest) => guest.left) ? "unlimited" : longest ? duration(longest) : "none"}</dd>
            {!stuck.some((guest) => guest.left) && <Range lowMs={most("down_low_ms")} highMs={most("down_high_ms")} />}
          </div>
          <div>
            <dt>Affects</dt>
            <dd>{count(plan.guests.length, "guest")}</dd>
          </div>
        </dl>
      )}
      <Table
        label="Guests without a host to go to"
        rows={stuck}
        columns={[
          { title: "Guest", cell: (guest) => guest.name },
          { title: "Outcome", cell: (guest) => (guest.left ? <State is="failed">stays down</State> : <State is="warning">stays on {guest.before}</State>) },
          { title: "Why", kind: "text", cell: (guest) => guest.why },
        ]}
      />
      <Table
        label="Steps"
        rows={plan.steps}
        columns={[
          {
            title: "Step",
            kind: "text",
            cell: (step) => (
              <>
                {step.step} <b>{step.subject}</b> {[step.from, step.to].filter(Boolean).join(" → ").replace(/^\S+$/, "on $&")}
                <small>
                  {step.anyway && "happens anyway: "}
                  {step.why}
                </small>
              </>
            ),
          },
          { title: "Downtime", kind: "number", minor: true, cell: (step) => step.to && !!downMs.get(step.subject) && duration(downMs.get(step.subject) ?? 0) },
          { title: "Done after", kind: "number", cell: (step) => <Span step={step} totalMs={totalMs} /> },
        ]}
      />
    </>
  );
}

export const clusterPlanner: Planner<Plan> = {
  request: (one) => (one.body?.with_disks ? undefined : planOf(one)),
  show: (plan) => <PlanView plan={plan} />,
  essence: (plan) => plan.guests.map(({ name, before, after, state }) => [name, before, after, state]),
  predictedMs: (plan) => plan.ends_ms,
};
