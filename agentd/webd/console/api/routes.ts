// SPDX-License-Identifier: Apache-2.0
// Requests as data, typed by the OpenAPI description.
import type { components, operations } from "openapi";
import routes from "routes";

export type Schemas = components["schemas"];
export type Cluster = Schemas["Cluster"];
export type Guest = Schemas["Guest"];
export type GuestDetails = Schemas["GuestDetails"];
export type Host = Schemas["Node"];
export type Task = Schemas["Task"];
export type Plan = Schemas["Plan"];
export type ClusterEvent = Schemas["Event"];

export type Operation = keyof operations;
type Json<T> = T extends { content: { "application/json": infer J } } ? J : never;
type Given<T> = [NonNullable<T>] extends [never] ? unknown : NonNullable<T>;
type Params<O extends Operation> = Given<operations[O]["parameters"]["path"]> & Given<operations[O]["parameters"]["query"]>;
export type Result<O extends Operation> = operations[O]["responses"] extends { 200: infer R } ? Json<R> : never;

export interface Route {
  verb: string;
  path: string;
  role: string;
  /** The optional headers that it takes; any other is refused. */
  headers: string[];
  command: string | null;
  words: string[] | null;
}

export interface Request<O extends Operation = Operation> {
  operation: O;
  /** Of the path and of the query. */
  params: Record<string, unknown>;
  body?: Record<string, unknown>;
  /** The guest's, as the user saw it. */
  revision?: number;
  /** The command's arguments, where they do not follow from the route. */
  words?: string[];
}

export function request<O extends Operation>(operation: O, params?: Params<O>, body?: Json<operations[O]["requestBody"]>): Request<O> {
  return { operation, params: (params ?? {}) as Request["params"], body: body as Request["body"] };
}

export function planOf<O extends Operation>(one: Request<O>): Request<O> {
  return { ...one, params: { ...one.params, plan: true } };
}

export function urlOf({ operation, params }: Request): string {
  const { path } = routes[operation];
  const rest = Object.entries(params).filter(([name, value]) => value !== undefined && !path.includes(`{${name}}`));
  const query = rest.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`).join("&");
  return `/api/v1${path.replace(/{(\w+)}/g, (_, name: string) => encodeURIComponent(String(params[name])))}${query && `?${query}`}`;
}

export function socketUrlOf(one: Request): string {
  return `wss://${location.host}${urlOf(one)}`;
}
