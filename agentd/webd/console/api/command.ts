// SPDX-License-Identifier: Apache-2.0
// The domus command that does the same as a request.
import routes from "routes";
import type { Request } from "./routes";

export function quote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

export function settings(values: object): string[] {
  return Object.entries(values)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}=${value ?? ""}`);
}

/** A file's content is never shown: it may be a password. An upload is a local file to the command line. */
function fill(word: string, { params, body }: Request): string[] {
  const [, before = "", name, isFile] = /(.*){(\w+)(:file)?}/.exec(word) ?? [];
  if (!name) return [word];
  const value = params[name] ?? body?.[name];
  if (value === undefined || value === false) return [];
  if (value === true) return [before.slice(0, -1)];
  if (isFile) return [`${before}${name.replace(/_file$/, "")}.txt`];
  if (Array.isArray(value)) return value.map(String);
  return value instanceof Object ? settings(value) : [before + String(value).replace(/^\/uploads\//, "./")];
}

function argumentsOf(one: Request): string[] {
  const { words, verb } = routes[one.operation];
  if (!words) return [...Object.values(one.params).map(String), ...settings(one.body ?? {})];
  const named = verb === "PATCH" ? { ...one, body: { settings: one.body, facts: one.body } } : one;
  const filled: string[] = [];
  for (const word of words) filled.push(...(/^[/@]/.test(word) ? [filled.pop() + fill(word, named).join("")] : fill(word, named)));
  return filled;
}

/** Empty if there is none. Without --yes, so that a pasted command asks as the dialog does. */
export function commandOf(one: Request): string {
  const { command } = routes[one.operation];
  return command ? ["domus", command.replace(" --yes", ""), ...(one.words ?? argumentsOf(one)).map(quote)].join(" ") : "";
}
