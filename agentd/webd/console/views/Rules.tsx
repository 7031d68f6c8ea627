// SPDX-License-Identifier: Apache-2.0
// The rule editor: errors by line, and what would move, while one types.
import { send } from "../api/client";
import { planOf, request, type Plan, type Schemas } from "../api/routes";
import { signer } from "../logic/text";
import { minute } from "../logic/time";
import { Cell, useCell } from "../state/cell";
import { useCluster } from "../state/cluster";
import { TYPING_MS, useFetched } from "../state/fetched";
import { useQuery, useSteady } from "../state/store";
import { action, Button } from "../ui/actions";
import { Form } from "../ui/Form";
import { Callout, Loaded, Page, Section, State } from "../ui/parts";
import { clusterPlanner, PlanView } from "../ui/PlanView";

type Problems = Schemas["PolicyCheck"]["problems"];

interface Draft {
  text: string;
  /** The index of the rules that it began with. */
  base: number;
}

const EXAMPLES = {
  "apart web1 web2": "never on one host",
  "together app1 cache1": "always on one host",
  "apart db* on rack weight 50": "if possible not in one rack",
  "prefer db1 on node n3 weight 50": "there, if possible",
  "forbid mail on node n1": "never there",
  "order db1 then app1": "app1 starts after db1",
  "reserve capacity for 1 node failure": "keep room for a failover",
};

/** It outlasts a visit to another view, a reload and an expired login. */
const draft = new Cell<Draft | undefined>(JSON.parse(sessionStorage.getItem("rules") ?? "null") ?? undefined);
draft.subscribe(() => sessionStorage.setItem("rules", JSON.stringify(draft.value ?? null)));

function Apply({ text, base }: Draft): JSX.Element {
  const diff = useFetched(request("policy_diff", {}, { rules: text }));
  async function checkBase(): Promise<void> {
    const now = await send(request("policy_show", { current: true }));
    if (now.index !== base) throw new Error(`${signer(now)} has changed the rules meanwhile, so nothing was applied.`);
  }
  return (
    <Form
      title="Apply the rules"
      verb="Apply"
      requests={request("policy_apply", {}, { rules: text })}
      planner={clusterPlanner}
      before={checkBase}
      after={() => draft.set(undefined)}
    >
      <Loaded answer={diff}>
        {({ added, removed }) => (
          <pre>{[...removed.map((line) => `- ${line}`), ...added.map((line) => `+ ${line}`)].join("\n") || "Only comments or layout change."}</pre>
        )}
      </Loaded>
    </Form>
  );
}

function Text({ text, problems, change }: { text: string; problems: Problems; change: (text: string) => void }): JSX.Element {
  const lines = text.split("\n");
  const severityOf = (line: number): string | undefined => problems.find((problem) => problem.line === line)?.severity;
  return (
    <div className="editor">
      <ol aria-hidden="true">
        {lines.map((_, index) => (
          <li key={index} className={severityOf(index + 1)}>
            {index + 1}
          </li>
        ))}
      </ol>
      <textarea
        aria-label="Rules"
        aria-describedby="problems"
        wrap="off"
        spellCheck={false}
        autoCapitalize="none"
        rows={Math.max(10, lines.length + 1)}
        placeholder="# Without rules, a guest goes to the host with the most room."
        value={text}
        onChange={(event) => change(event.target.value)}
      />
    </div>
  );
}

function Findings({ problems }: { problems: Problems }): JSX.Element {
  return (
    <ul className="concerns">
      {problems.map(({ severity, line, text, hint }, index) => (
        <li key={index}>
          <State is={severity}>
            <b>
              {line ? `Line ${line}` : "Rules"}, {severity}:
            </b>{" "}
            {text}
            <small>{hint}</small>
          </State>
        </li>
      ))}
      {!problems.length && (
        <li>
          <State is="ok">No errors</State>
        </li>
      )}
    </ul>
  );
}

function Editor({ policy }: { policy: Schemas["Policy"] }): JSX.Element {
  const { text, base } = useCell(draft) ?? { text: policy.text, base: policy.index };
  const pace = { delayMs: TYPING_MS, round: useCluster().data?.applied };
  const check = useSteady(useFetched(request("policy_check", {}, { rules: text }), pace));
  const isSound = check.data?.errors === 0;
  const plan = useSteady(useFetched(isSound && planOf(request("policy_apply", {}, { rules: text })), pace));
  const isChanged = text !== policy.text;
  const apply = isSound && base === policy.index && action("Apply", "policy_apply", <Apply text={text} base={base} />);
  const tools = isChanged && (
    <>
      <button onClick={() => draft.set(undefined)}>Discard</button>
      <Button does={apply} main />
    </>
  );
  return (
    <div className="columns">
      <Section title={isChanged ? "Draft" : "In force"} tools={tools}>
        <Text text={text} problems={check.data?.problems ?? []} change={(typed) => draft.set(typed === policy.text ? undefined : { text: typed, base })} />
        <div id="problems" aria-live="polite">
          <Loaded answer={check}>{({ problems }) => <Findings problems={problems} />}</Loaded>
        </div>
        {isChanged && base !== policy.index && (
          <Callout kind="warning">
            {signer(policy)} has changed the rules since you began. They are now:<pre>{policy.text}</pre>
            <button onClick={() => draft.set({ text, base: policy.index })}>Go on with my draft</button>
          </Callout>
        )}
      </Section>
      <Section title="What would move">
        {check.data?.errors ? (
          <p className="quiet">Fix the errors to see the plan.</p>
        ) : (
          <Loaded answer={plan}>{(data) => <PlanView plan={data as Plan} />}</Loaded>
        )}
      </Section>
    </div>
  );
}

export function Rules(): JSX.Element {
  const answer = useQuery(request("policy_show"));
  return (
    <Page
      title="Rules"
      about={
        !!answer.data?.index && (
          <span className="quiet">
            Set by {signer(answer.data)}, {minute(answer.data.time_us)}
          </span>
        )
      }
    >
      <Loaded answer={answer}>
        {(policy) => (
          <>
            <Editor policy={policy} />
            <Section
              title="Examples"
              tools={
                <span className="quiet">
                  All statements: <code>man 5 domus-rules</code>
                </span>
              }
            >
              <ul className="concerns">
                {Object.entries(EXAMPLES).map(([rule, meaning]) => (
                  <li key={rule}>
                    <code>{rule}</code>
                    <span className="quiet">{meaning}</span>
                  </li>
                ))}
              </ul>
            </Section>
          </>
        )}
      </Loaded>
    </Page>
  );
}
