// SPDX-License-Identifier: Apache-2.0
// Who is logged in, and what to offer them. The agent checks each request itself.
import routes from "routes";
import type { Operation, Schemas } from "../api/routes";
import { Cell } from "./cell";

export const ROLES = ["viewer", "user", "operator", "admin"];

/** What the console uses of the routes that are open to a user who is limited to groups. */
const WITHIN_GROUPS: Operation[] = [
  "guest_list",
  "guest_show",
  "guest_top",
  "guest_console",
  "guest_start",
  "guest_stop",
  "guest_reboot",
  "guest_reset",
  "guest_pause",
  "guest_resume",
  "events",
  "task_list",
  "task_show",
  "token_list",
  "token_create",
  "token_delete",
  "user_password",
  "user_totp",
  "user_whoami",
  "logout",
];

/** Undefined until the server has answered. `notice` is for the login form. */
export const session = new Cell<{ caller?: Schemas["Caller"]; notice?: string } | undefined>(undefined);

export function endSession(): void {
  if (session.value?.caller) session.set({ notice: "Your session has ended. Log in again to go on here." });
}

export function may(operation: Operation): boolean {
  const caller = session.value?.caller;
  return !!caller && ROLES.indexOf(caller.role) >= ROLES.indexOf(routes[operation].role) && (!caller.groups || WITHIN_GROUPS.includes(operation));
}
