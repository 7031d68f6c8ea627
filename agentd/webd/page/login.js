// SPDX-License-Identifier: Apache-2.0
// Logs in by a link or a password. A link's secret is in the fragment, which reaches no proxy's log.
const { login, logout } = document.forms;
const message = document.getElementById("message");

async function request(method, body) {
  try {
    const response = await fetch("/api/v1/session", { method, body: JSON.stringify(body) });
    const answer = await response.json();
    const isIn = method === "DELETE" ? !response.ok && response.status !== 401 : response.ok;
    const isExpected = method !== "POST" && response.status === 401;
    login.hidden = isIn;
    logout.hidden = !isIn;
    login.password.value = login.code.value = "";
    if (answer.role) message.textContent = `You are logged in as ${answer.user ?? answer.name}, with the role ${answer.role}.`;
    else message.textContent = isExpected ? "" : answer.detail ?? "";
  } catch {
    message.textContent = "This node does not answer.";
  }
}

function begin() {
  const link = location.hash.slice(1);
  history.replaceState(null, "", "/");
  return link ? request("POST", { link }) : request("GET");
}

login.addEventListener("submit", (event) => {
  event.preventDefault();
  request("POST", Object.fromEntries(new FormData(login)));
});
logout.addEventListener("submit", (event) => {
  event.preventDefault();
  request("DELETE");
});
window.addEventListener("hashchange", begin);
begin();
