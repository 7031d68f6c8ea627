// SPDX-License-Identifier: Apache-2.0
// What the browser tests share. Each fails on an exception in the page, a breach of its security policy, or a request to another host.
const { execFile } = require("node:child_process");
const { promisify } = require("node:util");
const { test: base, expect } = require("@playwright/test");
const axe = require("axe-core");

/** The nodes see it as /srv. */
const SRV = `${process.env.BUILD}/lab/${process.env.LAB_NAME}/srv`;

/** A lab's commands must not begin in its own network. */
async function lab(...words) {
  const command = [`--net=/proc/${process.env.LAB_PID}/ns/net`, `${__dirname}/../lab/lab`, "--name", process.env.LAB_NAME, ...words];
  return (await promisify(execFile)("nsenter", command, { maxBuffer: 1 << 26 })).stdout;
}

const domus = async (line, ...more) => JSON.parse(await lab("exec", "n1", "domus", ...line.split(" "), ...more, "--json")).result;

async function logIn(page, user = "admin") {
  await page.goto(`/login#${(await domus(`web login ${user}`)).secret}`);
  await expect(page.getByText(/^Live/)).toBeAttached();
}

const test = base.extend({
  context: async ({ context }, use) => {
    const faults = [];
    context.on("weberror", (error) => faults.push(error.error().stack || error.error().message));
    context.on("console", (message) => message.text().includes("Content Security Policy") && faults.push(message.text()));
    context.on("request", (request) => request.url().startsWith(process.env.LAB_URL) || faults.push(request.url()));
    await use(context);
    expect(faults).toEqual([]);
  },
  page: async ({ page }, use) => {
    await logIn(page);
    await use(page);
  },
});

const byRole = (role) => (place, name) => place.getByRole(role, { name, exact: true });
const [button, link, region] = ["button", "link", "region"].map(byRole);
const dialog = (page) => page.getByRole("dialog");
const row = (place, text) => place.getByRole("row").filter({ hasText: text });
const field = (page, label) => dialog(page).getByLabel(label, { exact: true });
const notice = (page, text) => page.locator(".notice").filter({ hasText: text }).last();
const settled = (page) => expect(page.locator("[aria-busy]")).toHaveCount(0);

/** As a link does, without loading the page again. */
async function visit(page, path) {
  await page.evaluate((url) => {
    history.pushState(null, "", url);
    dispatchEvent(new PopStateEvent("popstate"));
  }, path);
  await settled(page);
}

async function choose(page, of, item) {
  await button(page, new RegExp(`^(Actions|More) for ${of}$`))
    .first()
    .click();
  await byRole("menuitem")(page, item).click();
}

async function fill(page, fields) {
  for (const [label, value] of Object.entries(fields)) await field(page, label).fill(value);
}

/** Presses a dialog's button, and waits until it has gone or has failed. */
async function submit(page, verb, fields = {}) {
  await fill(page, fields);
  const pressed = await button(dialog(page), verb).elementHandle();
  await pressed.click();
  const outcome = await page.waitForFunction((one) => (one.isConnected ? one.parentElement.querySelector("[role=alert]")?.textContent : "closed"), pressed);
  expect(await outcome.jsonValue()).toBe("closed");
}

const destroy = (page, verb, name) => submit(page, verb, { [`Type ${name} to confirm`]: name });

/** Runs the dialog's command in a node's shell instead of pressing its button. */
async function runCommand(page) {
  await dialog(page).getByText("Show the command").click();
  await lab("exec", "n1", "sh", "-ec", await dialog(page).locator("details code").innerText());
  await page.keyboard.press("Escape");
}

async function violations(page) {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  return page.evaluate(async () => {
    const { violations } = await window.axe.run({ resultTypes: ["violations"], preload: false });
    return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html.slice(0, 200)}`));
  });
}

module.exports = { SRV, test, expect, lab, domus, logIn, button, link, region, dialog, row, field, notice, settled };
Object.assign(module.exports, { visit, choose, fill, submit, destroy, runCommand, violations });
