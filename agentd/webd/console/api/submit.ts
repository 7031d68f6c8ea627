// SPDX-License-Identifier: Apache-2.0
// Sends a dialog's requests. When the user tries again, nothing happens twice.
import { asProblem, Problem, send } from "./client";
import { request, type Request, type Task } from "./routes";

/** A task checks its arguments first. If it fails so soon, the dialog is still there to correct them. */
const EARLY_FAILURE_MS = 1500;

export interface Outcome {
  /** Null: accepted, and it has no task. */
  task?: Task | null;
  messages?: string[];
}

async function checkStart(task: Task): Promise<void> {
  const later = await send(request("task_wait", { id: task.id, timeout_ms: EARLY_FAILURE_MS })).catch(() => task);
  if (later.state === "failed") throw new Problem(422, later.result);
}

function explain(problem: Problem): string {
  if (problem.status === 412) return "This guest has changed since the dialog was opened, so nothing was done. Close it, and look again.";
  return problem.isUncertain ? `${problem.message}\nThe request may have been carried out all the same.` : problem.message;
}

export class Submitter {
  private readonly keys = new Map<string, string>();
  private readonly done = new Map<string, Outcome>();

  /** Without `waits` a long request answers at once; a browser has only six connections. */
  constructor(private readonly waits: boolean) {}

  private async sendOne(one: Request, id: string): Promise<Outcome> {
    if (!this.keys.has(id)) this.keys.set(id, crypto.randomUUID());
    const outcome = (await send(one, { headers: { "Idempotency-Key": this.keys.get(id), Prefer: this.waits ? undefined : "respond-async" } })) as Outcome;
    if (outcome.task?.node) await checkStart(outcome.task);
    this.done.set(id, outcome);
    return outcome;
  }

  /** A refusal does not stop the other requests. It throws one Error with all of them. */
  async sendAll(requests: Request[]): Promise<Outcome[]> {
    const outcomes: Outcome[] = [];
    const failures: string[] = [];
    for (const one of requests) {
      const id = JSON.stringify(one);
      try {
        outcomes.push(this.done.get(id) ?? (await this.sendOne(one, id)));
      } catch (error) {
        const problem = asProblem(error);
        failures.push(explain(problem));
        if (!problem.isUncertain) this.keys.delete(id);
        if (problem.isUncertain || [401, 503].includes(problem.status)) break;
      }
    }
    if (failures.length) throw new Error([...(outcomes.length ? [`${outcomes.length} of ${requests.length} went through.`] : []), ...failures].join("\n"));
    return outcomes;
  }
}
