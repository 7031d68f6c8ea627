// SPDX-License-Identifier: Apache-2.0
// The web console. docs/console.md says how it is built and tested.
import { createRoot } from "react-dom/client";
import { beginSession, Login } from "./shell/Login";
import { Shell } from "./shell/Shell";
import { useCell } from "./state/cell";
import { followLinks } from "./state/place";
import { session } from "./state/session";
import { leave } from "./ui/Modal";
import "./style/variables.css";
import "./style/elements.css";
import "./style/components.css";
import "./style/views.css";
import "./style/shell.css";

function Console(): JSX.Element | undefined {
  const now = useCell(session);
  return now && (now.caller ? <Shell caller={now.caller} /> : <Login notice={now.notice} />);
}

document.documentElement.style.colorScheme = localStorage.getItem("theme") ?? "";
followLinks();
addEventListener("popstate", leave);
void beginSession();
createRoot(document.getElementById("root") as HTMLElement).render(<Console />);
