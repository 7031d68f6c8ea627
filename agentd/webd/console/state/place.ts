// SPDX-License-Identifier: Apache-2.0
// The URL, which holds the view and its filters.
import { Cell, useCell } from "./cell";

export const place = new Cell(new URL(location.href));

export function go(url: string, how: "pushState" | "replaceState" = "pushState"): void {
  history[how](null, "", url);
  place.set(new URL(location.href));
}

/** A parameter of the query; empty if it is not there. */
export function useParam(name: string): [string, (value: string) => void] {
  const set = (value: string): void => {
    const url = new URL(location.href);
    if (value) url.searchParams.set(name, value);
    else url.searchParams.delete(name);
    go(url.href, "replaceState");
  };
  return [useCell(place).searchParams.get(name) ?? "", set];
}

/** Lets plain links change the view without loading the page. */
export function followLinks(): void {
  addEventListener("popstate", () => place.set(new URL(location.href)));
  addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a") : null;
    const isModified = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (link?.origin !== location.origin || link.hash || link.pathname.startsWith("/api/") || isModified) return;
    event.preventDefault();
    go(link.href);
  });
}
