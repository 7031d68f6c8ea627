// SPDX-License-Identifier: Apache-2.0
// What can be done to a host, and to all of them.
import { request, type Host, type Schemas } from "../api/routes";
import { count } from "../logic/text";
import { go } from "../state/place";
import { action, type Action, type Actions } from "../ui/actions";
import { Check, Select, type Values } from "../ui/fields";
import { Form } from "../ui/Form";
import { open } from "../ui/Modal";
import { AsRoot, Callout } from "../ui/parts";
import { clusterPlanner } from "../ui/PlanView";
import { Table } from "../ui/Table";
import { WithDisks } from "./move";

export function UpdateView({ update }: { update: Schemas["Update"] }): JSX.Element {
  const stepsOf = (host: Schemas["Update"]["hosts"][0]): string =>
    [host.empties && `move ${host.guests ? count(host.guests, "guest") : "its guests"} away`, host.installs && "install", host.reboots && "reboot"]
      .filter(Boolean)
      .join(", ");
  return (
    <>
      <Callout kind={["stopped", "refused"].includes(update.state) ? "warning" : "note"}>{update.text}</Callout>
      <Table
        label="Hosts of the update"
        rows={update.hosts}
        columns={[
          { title: "Host", cell: (host) => host.node },
          {
            title: "Steps",
            kind: "text",
            cell: (host) => (
              <>
                {stepsOf(host) || "nothing to do"}
                <small>{host.packages}</small>
              </>
            ),
          },
          !update.dry_run && { title: "Now", cell: (host) => host.step },
        ]}
      />
    </>
  );
}

/** Its plan is a dry run, which asks each host's package manager. That takes a while, so it has a dialog of its own. */
export function update(node?: string): Action {
  const hosts = node ?? "all hosts";
  const requestOf = (values: Values, dry_run?: true) =>
    request("cluster_update", {}, { nodes: node ? [node] : undefined, only_domus: values.flag("only"), reboot: values.text("reboot"), dry_run });
  const ask = (plan: unknown, values: Values): void =>
    open(
      <Form title={`Update ${hosts}`} verb="Update" requests={requestOf(values)} after={() => go("/hosts")}>
        <UpdateView update={plan as Schemas["Update"]} />
      </Form>,
    );
  return action(
    node ? "Update" : "Update all hosts",
    "cluster_update",
    <Form title={`Plan the update of ${hosts}`} verb="Show the plan" waits requests={(values) => requestOf(values, true)} after={ask}>
      <p>One host at a time installs its packages. Its guests move away first where that is needed.</p>
      <Select
        label="Reboot"
        name="reboot"
        options={[
          ["", "If the packages need it"],
          ["always", "Always"],
          ["never", "Never"],
        ]}
      />
      <Check name="only" label="Only Domus's own packages" />
    </Form>,
  );
}

export function activate(node: string): Action {
  return action(
    "End maintenance",
    "node_activate",
    <Form title={`End the maintenance of ${node}`} verb="End maintenance" requests={request("node_activate", { node })}>
      <p>{node} takes guests again. Those that were drained from it come back only if a rule says so.</p>
    </Form>,
  );
}

function drain(node: string): Action {
  return action(
    "Drain",
    "node_drain",
    <Form
      title={`Drain ${node}`}
      verb="Drain"
      planner={clusterPlanner}
      requests={(values) => request("node_drain", { node }, { with_disks: values.flag("disks") })}
    >
      <p>Its guests migrate away, and it takes none until you end its maintenance.</p>
      <WithDisks />
    </Form>,
  );
}

function shutDown(node: string): Action {
  return action(
    "Prepare shutdown",
    "node_shutdown",
    <Form
      title={`Prepare the shutdown of ${node}`}
      verb="Prepare shutdown"
      planner={clusterPlanner}
      requests={(values) => request("node_shutdown", { node }, { stop: values.flag("stop") })}
    >
      <p>Its guests leave, so that it can be powered off or rebooted.</p>
      <Check name="stop" label="Shut its guests down instead of migrating them" />
      <AsRoot to="power it off afterwards" on={node} command="poweroff" />
    </Form>,
  );
}

function fence(node: string): Action {
  const what = `The power of ${node} is cut. What it and its guests have not yet written to their disks is lost.`;
  return action(
    "Fence",
    "node_fence",
    <Form title={`Fence ${node}`} verb="Fence" planner={clusterPlanner} requests={request("node_fence", { node })} loses={{ what, name: node }} />,
  );
}

function confirmOff(node: string): Action {
  const what = `Its guests then start elsewhere. If ${node} still runs, two copies write to each of their disks, and the data on them is lost.`;
  return action(
    "Confirm it is off",
    "node_confirm_off",
    <Form title={`Confirm that ${node} is off`} verb="It is off" requests={request("node_confirm_off", { node })} loses={{ what, name: node }}>
      <p>Do this only if you have seen that {node} has no power. A host that does not answer may still be running.</p>
    </Form>,
  );
}

export function hostActions({ name, state, drain: isDrained, shutdown, fence_agent }: Host): Actions {
  const isHere = ["online", "maintenance"].includes(state);
  return [
    state === "online" && drain(name),
    (isDrained || !!shutdown) && activate(name),
    state === "lost" && confirmOff(name),
    isHere && shutDown(name),
    isHere && update(name),
    isHere && action("What if it fails", "plan_fail", `/what-if?off=${name}`),
    !!fence_agent && state !== "fenced" && fence(name),
  ];
}

export const arm = action(
  "Arm the cluster",
  "arm",
  <Form title="Arm the cluster" verb="Arm" requests={request("arm")}>
    <p>Domus fences, restarts and migrates by itself again.</p>
  </Form>,
);

export const disarm = action(
  "Disarm the cluster",
  "disarm",
  <Form title="Disarm the cluster" verb="Disarm" requests={request("disarm")}>
    <Callout kind="warning">Until you arm it again, a failed host is not fenced, and its guests are not restarted.</Callout>
  </Form>,
);

export function switchGuard(isOn: boolean): Action {
  return isOn
    ? action(
        "Turn the guard off",
        "guard_off",
        <Form title="Turn the guard off" verb="Turn off" requests={request("guard_off")}>
          <Callout kind="warning">
            The guests of a lost host then restart only if a fence device has cut its power, or a person confirms that it is off.
          </Callout>
        </Form>,
      )
    : action(
        "Turn the guard on",
        "guard_on",
        <Form title="Turn the guard on" verb="Turn on" requests={(values) => request("guard_on", {}, { softdog: values.flag("softdog") })}>
          <p>A host that loses the cluster then stops its guests, backed by its watchdog. So they can restart elsewhere without a fence device.</p>
          <Check name="softdog" label="Accept the kernel's software watchdog" hint="It does not fire if the kernel itself hangs." />
        </Form>,
      );
}
