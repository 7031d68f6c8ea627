// SPDX-License-Identifier: Apache-2.0
// Answers that must stand still: what a dialog asks about, and what is too costly to follow.
import { useEffect, useState } from "react";
import { asProblem, send } from "../api/client";
import type { Operation, Request, Result } from "../api/routes";
import type { Answer } from "./store";

export const TYPING_MS = 300;

/** Sends a request once, and again when it or `round` changes. It never returns the answer to an earlier one. */
export function useFetched<O extends Operation>(request: Request<O> | undefined | false, { delayMs = 0, round = 0 } = {}): Answer<Result<O>> {
  const key = request ? JSON.stringify({ ...request, round }) : "";
  const [answer, setAnswer] = useState<Answer<Result<O>> & { key?: string }>({});
  useEffect(() => {
    if (!key) return;
    let isWanted = true;
    const timer = setTimeout(async () => {
      const got = await send(JSON.parse(key) as Request<O>).then(
        (data) => ({ data }),
        (error) => ({ error: asProblem(error) }),
      );
      if (isWanted) setAnswer({ ...got, key });
    }, delayMs);
    return () => {
      isWanted = false;
      clearTimeout(timer);
      setAnswer({});
    };
  }, [key, delayMs]);
  return answer.key === key ? answer : {};
}
