// SPDX-License-Identifier: Apache-2.0
// Sends requests. Each failure is a Problem with a sentence for the user.
import routes from "routes";
import { endSession } from "../state/session";
import { urlOf, type Operation, type Request, type Result, type Schemas } from "./routes";

export class Problem extends Error {
  /** The status is 0 if nothing has answered. */
  constructor(
    readonly status: number,
    detail: string,
  ) {
    super(detail);
  }

  /** A write may have happened all the same. */
  get isUncertain(): boolean {
    return [0, 502, 504].includes(this.status);
  }
}

export function asProblem(error: unknown): Problem {
  return error instanceof Problem ? error : new Problem(500, error instanceof Error ? error.message : String(error));
}

interface Options {
  /** Those that the route does not take are left out. */
  headers?: Record<string, string | undefined>;
  bytes?: Blob;
  signal?: AbortSignal;
}

function headersOf(one: Request, wanted: Options["headers"]): [string, string][] {
  const all: Options["headers"] = { ...wanted, "If-Match": one.revision ? `"${one.revision}"` : undefined };
  return routes[one.operation].headers.flatMap((name) => (all[name] ? [[name, all[name]]] : []));
}

export async function send<O extends Operation>(one: Request<O>, { headers, bytes, signal }: Options = {}): Promise<Result<O>> {
  const body = bytes ?? JSON.stringify(one.body);
  const response = await fetch(urlOf(one), { method: routes[one.operation].verb, headers: headersOf(one, headers), body, signal }).catch(() => undefined);
  const answer: unknown = await response?.json().catch(() => undefined);
  if (!response || (response.ok && answer === undefined)) throw new Problem(0, "This host does not answer.");
  if (response.ok) return answer as Result<O>;
  if (response.status === 401 && one.operation !== "login") endSession();
  throw new Problem(response.status, (answer as Schemas["Problem"] | undefined)?.detail ?? `The server answers with status ${response.status}.`);
}
