// SPDX-License-Identifier: Apache-2.0
// The dialog of every change: fields, the plan, what is lost, the equivalent command, and one button.
import { useLayoutEffect, useRef, useState, type FormEvent, type ReactNode } from "react";
import { asProblem, send } from "../api/client";
import { commandOf } from "../api/command";
import { planOf, type Request } from "../api/routes";
import { Submitter, type Outcome } from "../api/submit";
import { useCell } from "../state/cell";
import { TYPING_MS, useFetched } from "../state/fetched";
import { keepPrediction, notify } from "../state/notices";
import { reloadAll } from "../state/store";
import { connection } from "../state/stream";
import { Input, Reread, Values } from "./fields";
import { close, Dialog, leave, open, overlay } from "./Modal";
import { Callout, Copyable, Loaded } from "./parts";

export interface Planner<P> {
  /** Default: the form's own request with plan=true. */
  request?: (one: Request) => Request | undefined;
  show: (plan: P) => ReactNode;
  /** What the user agrees to. It is planned again at the click, and a difference stops the request. */
  essence?: (plan: P) => unknown;
  predictedMs?: (plan: P) => number | null;
}

type OfValues<T> = T | ((values: Values) => T);

interface Props<P> {
  title: string;
  verb: string;
  /** None: the form is not ready. */
  requests: OfValues<Request | Request[]>;
  planner?: Planner<P>;
  /** What cannot be undone, and the name to type for it. */
  loses?: OfValues<{ what: ReactNode; name: string } | undefined>;
  waits?: boolean;
  /** Throws to stop the requests. */
  before?: (values: Values) => Promise<void>;
  after?: (outcome: unknown, values: Values) => void;
  children?: OfValues<ReactNode>;
}

const CONFIRM = "confirm-name";
const of = <T,>(given: OfValues<T>, values: Values): T => (given instanceof Function ? given(values) : given);

function useValues() {
  const form = useRef<HTMLFormElement>(null);
  const [text, setText] = useState("[{}, false]");
  function reread(): void {
    if (form.current) setText(JSON.stringify([Object.fromEntries(new FormData(form.current)), !form.current.querySelector(":invalid")]));
  }
  useLayoutEffect(reread);
  const [all, isValid] = JSON.parse(text) as [Record<string, string>, boolean];
  return { form, reread, values: new Values(all), isValid };
}

function usePlan<P>(planner: Planner<P> | undefined, one: Request | undefined, isTyping: boolean) {
  const [round, setRound] = useState(0);
  const request = planner && one && (planner.request ?? planOf)({ ...one, revision: undefined });
  const isLive = useCell(connection).state === "live";
  const { data, error } = useFetched(isLive && request, { round, delayMs: isTyping ? TYPING_MS : 0 });
  const again = (): void => setRound(round + 1);
  async function confirm(): Promise<void> {
    if (!request || !planner.essence) return;
    const now = (await send(request)) as P;
    if (JSON.stringify(planner.essence(now)) === JSON.stringify(planner.essence(data as P))) return;
    again();
    throw new Error("The cluster has changed, and the plan with it. Nothing was done. Read the new plan, and confirm again.");
  }
  return { isAsked: !!request, answer: { data: data as P | undefined, error }, again, confirm };
}

function announce(title: string, outcomes: Outcome[], predictedMs?: number | null): void {
  const task = outcomes.length === 1 ? outcomes[0]?.task : undefined;
  if (task && predictedMs) keepPrediction(task.began_us, predictedMs);
  notify({ title, task: task?.id, isPending: outcomes.some((one) => "task" in one), messages: outcomes.flatMap((one) => one.messages ?? []) });
}

export function Form<P = never>(props: Props<P>): JSX.Element {
  const { title, planner } = props;
  const { form, reread, values, isValid } = useValues();
  const [isTyping, setTyping] = useState(false);
  const [submitter] = useState(() => new Submitter(!!props.waits));
  const [{ isBusy, failure }, setAttempt] = useState<{ isBusy?: boolean; failure?: string }>({});
  const isOld = !!useCell(connection).oldSinceUs;
  const requests = [of(props.requests, values)].flat();
  const plan = usePlan(planner, isValid ? requests[0] : undefined, isTyping);
  const loses = of(props.loses, values);
  const commands = requests.map(commandOf).filter(Boolean).join("\n");
  const isReady = !isBusy && !isOld && requests.length > 0 && (!plan.isAsked || !!plan.answer.data) && values.text(CONFIRM) === loses?.name;

  async function submit(event: FormEvent): Promise<void> {
    const shown = overlay.value;
    event.preventDefault();
    if (!isReady) return;
    setAttempt({ isBusy: true });
    try {
      await props.before?.(values);
      await plan.confirm();
      if (overlay.value !== shown) return;
      const outcomes = await submitter.sendAll(requests);
      announce(
        values.text("name") && !title.endsWith(values.needed("name")) ? `${title}: ${values.needed("name")}` : title,
        outcomes,
        (plan.answer.data && planner?.predictedMs?.(plan.answer.data)) || undefined,
      );
      if (overlay.value === shown) {
        close();
        props.after?.(outcomes[0], values);
      }
    } catch (error) {
      setAttempt({ failure: asProblem(error).message });
      if (overlay.value !== shown) notify({ title, messages: [asProblem(error).message], hasFailed: true });
    }
    reloadAll();
  }

  function change({ target }: FormEvent): void {
    setTyping(!["radio", "checkbox", "select-one"].includes((target as HTMLInputElement).type));
    reread();
  }

  return (
    <Dialog title={title}>
      <form ref={form} onSubmit={(event) => void submit(event)} onChange={change}>
        <Reread.Provider value={reread}>
          <div className="stack">
            {of(props.children, values)}
            {planner && plan.isAsked && !isOld && (
              <div className="plan" aria-live="polite">
                <Loaded answer={plan.answer}>{planner.show}</Loaded>
              </div>
            )}
            {plan.answer.error && (
              <p>
                <button type="button" onClick={plan.again}>
                  Plan again
                </button>
              </p>
            )}
            {loses && (
              <>
                <Callout kind="warning">{loses.what}</Callout>
                <Input label={`Type ${loses.name} to confirm`} name={CONFIRM} />
              </>
            )}
            {commands && (
              <details>
                <summary>Show the command</summary>
                <Copyable text={commands} />
              </details>
            )}
          </div>
        </Reread.Provider>
        <div className="dialog-foot">
          {isOld && <Callout kind="warning">This host cannot take a request now.</Callout>}
          {failure && <Callout kind="bad">{failure}</Callout>}
          <button type="button" onClick={leave}>
            {isBusy ? "Close" : "Cancel"}
          </button>
          <button className={loses ? "danger" : "main"} aria-disabled={!isReady}>
            {isBusy ? "Working…" : props.verb}
          </button>
        </div>
      </form>
    </Dialog>
  );
}

/** For what is told only once, such as a token. */
export function tell(title: string, content: ReactNode): void {
  open(
    <Dialog title={title}>
      <div className="stack">{content}</div>
      <div className="dialog-foot">
        <button className="main" onClick={close}>
          Done
        </button>
      </div>
    </Dialog>,
  );
}
