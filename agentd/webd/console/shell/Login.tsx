// SPDX-License-Identifier: Apache-2.0
// Logs in by link, password or token.
import { useState, type FormEvent } from "react";
import { asProblem, send } from "../api/client";
import { request } from "../api/routes";
import { notices } from "../state/notices";
import { go } from "../state/place";
import { session } from "../state/session";
import { forgetAll } from "../state/store";
import { Input } from "../ui/fields";
import { Icon } from "../ui/Icon";
import { close } from "../ui/Modal";
import { Callout } from "../ui/parts";

/** Without a credential it tries the cookie. Nothing of the user before stays. */
async function logIn(credential?: Record<string, string>): Promise<void> {
  try {
    if (credential) await send(request("login", {}, credential));
    const caller = await send(request("user_whoami"));
    forgetAll();
    notices.set([]);
    close();
    session.set({ caller });
  } catch (error) {
    const { status, message } = asProblem(error);
    session.set({ notice: credential || status !== 401 ? message : undefined });
  }
}

/** A link's secret is in the fragment, which reaches no proxy's log. It leaves the history at once. */
export function beginSession(): Promise<void> {
  const link = location.pathname === "/login" ? location.hash.slice(1) : undefined;
  if (link !== undefined) go("/", "replaceState");
  return logIn(link ? { link } : undefined);
}

export function Login({ notice }: { notice?: string }): JSX.Element {
  const [byToken, setByToken] = useState(false);
  const [isBusy, setBusy] = useState(false);
  function submit(event: FormEvent<HTMLFormElement>): void {
    const fields = [...new FormData(event.currentTarget)].map(([name, value]) => [name, name === "password" ? value : String(value).replace(/\s/g, "")]);
    event.preventDefault();
    setBusy(true);
    void logIn(Object.fromEntries(fields)).finally(() => setBusy(false));
  }
  return (
    <main className="login">
      <h1 className="brand">
        <Icon name="home" />
        Domus
      </h1>
      <form className="panel stack" method="post" onSubmit={submit}>
        {byToken ? (
          <Input label="Token" name="secret" type="password" required autoFocus />
        ) : (
          <>
            <Input label="User" name="user" autoComplete="username" required autoFocus />
            <Input label="Password" name="password" type="password" autoComplete="current-password" required />
            <Input label="One-time code, if you use one" name="code" inputMode="numeric" autoComplete="one-time-code" />
          </>
        )}
        <button className="main" disabled={isBusy}>
          Log in
        </button>
        <button type="button" onClick={() => setByToken(!byToken)}>
          {byToken ? "Use a password" : "Use a token"}
        </button>
        {notice && !isBusy && <Callout kind="bad">{notice}</Callout>}
      </form>
      <p className="quiet">
        No password yet? As root on a host, <code>domus web login</code> prints a link.
      </p>
    </main>
  );
}
