// SPDX-License-Identifier: Apache-2.0
// How a task is shown: state, progress, time and log.
import { useEffect, useRef, useState } from "react";
import { asProblem, send } from "../api/client";
import { request, type Task } from "../api/routes";
import { duration, pause } from "../logic/time";
import { useMigrated } from "../state/cluster";
import { predictedMs } from "../state/notices";
import { Callout, State } from "./parts";

const LOG_MS = 1000;

export const taskTitle = (task: Task): string => `${task.kind} ${[task.object?.pool, task.object?.name].filter(Boolean).join("/")}`.trim();

export function TaskState({ task: { state, progress, kind, object } }: { task: Task }): JSX.Element {
  const perCent = useMigrated(state === "running" && kind === "migrate" && object?.name) ?? progress?.per_cent;
  return state === "running" ? <State is="working">running{perCent !== undefined && `, ${perCent} %`}</State> : <State is={state} />;
}

export function taskTime(task: Task): string {
  const predicted = predictedMs(task.began_us);
  const actual = duration(((task.ended_us || Date.now() * 1000) - task.began_us) / 1000);
  return predicted ? `${actual} (predicted: ${duration(predicted)})` : actual;
}

export function TaskLog({ task }: { task: Task }): JSX.Element {
  const [log, setLog] = useState({ text: "", failure: "" });
  const box = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  const { id, state } = task;
  useEffect(() => {
    let isWanted = true;
    async function follow(): Promise<void> {
      for (let at = 0, text = ""; isWanted;) {
        const part = await send(request("task_log", { id, at })).catch(asProblem);
        if ("next" in part) [at, text] = [part.next, text + part.text];
        if (isWanted) setLog({ text, failure: "next" in part ? "" : part.message });
        if ("more" in part && part.more) continue;
        if (state !== "running") return;
        await pause(LOG_MS);
      }
    }
    void follow();
    return () => void (isWanted = false);
  }, [id, state]);
  useEffect(() => void (isAtEnd.current && box.current?.scrollTo(0, box.current.scrollHeight)), [log.text]);
  return (
    <>
      <pre
        ref={box}
        className="log"
        role="log"
        aria-label="Log"
        tabIndex={0}
        onScroll={({ currentTarget: pre }) => (isAtEnd.current = pre.scrollHeight - pre.scrollTop - pre.clientHeight < 8)}
      >
        {log.text || "Nothing was printed."}
      </pre>
      {log.failure && <Callout kind="warning">{log.failure}</Callout>}
    </>
  );
}
