// SPDX-License-Identifier: Apache-2.0
// Numbers and lists as text.

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

export function bytes(number: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(number, 1)) / 10), UNITS.length - 1);
  const value = number / 1024 ** power;
  return `${Number(value.toFixed(value < 10 ? 1 : 0))} ${UNITS[power]}`;
}

export const mib = (number: number): string => bytes(number * 2 ** 20);
export const percent = (share: number): string => `${Math.round(100 * share)} %`;
export const count = (number: number, noun: string): string => `${number.toLocaleString("en")} ${noun}${number === 1 ? "" : "s"}`;
export const compare: (a: string, b: string) => number = new Intl.Collator("en", { numeric: true }).compare;

/** "a, b, c and 4 more" */
export function listed(names: string[], most = 3): string {
  const parts = names.length > most + 1 ? [...names.slice(0, most), `${names.length - most} more`] : names;
  return parts.length > 1 ? `${parts.slice(0, -1).join(", ")} and ${parts.at(-1)}` : parts.join("");
}

/** Whether each word of the search is in one of the texts. */
export function matches(search: string, ...texts: (string | null | undefined)[]): boolean {
  const all = texts.join(" ").toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => all.includes(word));
}

/** A value of a definition, a fact or a request. */
export function plain(value: unknown): string {
  if (Array.isArray(value)) return value.map(plain).join(", ");
  return value instanceof Object
    ? Object.entries(value)
        .map(([key, one]) => `${key}=${plain(one)}`)
        .join(" ")
    : String(value ?? "");
}

/** The ledger signs with "ordered by USER on NODE". */
export const signer = ({ by }: { by: string }): string => by.replace(/^ordered by /, "");
