// SPDX-License-Identifier: Apache-2.0
// Failures, watched from n1's console.
const { test, expect, domus, lab, button, choose, dialog, link, region, violations } = require("./kit");

test("a lost majority and a lost connection", async ({ page }) => {
  const outage = page.locator(".outage");
  await domus("disarm");
  await expect(page.locator(".headline")).toContainText("has disarmed the cluster");
  await expect(page.getByText("survives its loss")).toHaveCount(0);
  await lab("cut", "n1", "n2");
  await lab("cut", "n1", "n3");
  await expect(outage).toContainText("n1 has no contact with the cluster's majority");
  await expect(link(outage, "Open n2")).toHaveAttribute("href", "https://10.77.0.2:8443/");
  expect(await violations(page)).toEqual([]);
  await page.screenshot({ path: `${process.env.BUILD}/pictures/outage.png` });
  await choose(page, "files", "Pause");
  await expect(button(dialog(page), "Pause")).toBeDisabled();
  await page.keyboard.press("Escape");
  await lab("heal");
  await expect.poll(async () => (await domus("node list --current").catch(() => [])).map((node) => node.state)).toEqual(["online", "online", "online"]);
  await expect(outage).toHaveCount(0);

  await lab("webd", "n1", "kill");
  await expect(outage).toContainText("n1 does not answer");
  await expect(region(page, "n1")).toContainText("files");
  await domus("arm");
  await lab("webd", "n1", "start");
  await expect(page.locator(".headline")).toContainText("All is well");
});

test("a host's crash, live and as a story", async ({ page }) => {
  await expect(region(page, "n3")).toContainText("db1");
  await lab("crash", "n3");
  await expect(page.locator(".headline")).toContainText("n3 is fenced");
  await expect(region(page, "n3")).toContainText("No guests");
  await expect(region(page, "n1")).toContainText("If it fails, the cluster loses its majority");
  await page.screenshot({ path: `${process.env.BUILD}/pictures/crash.png` });
  await link(page, "What happened?").click();
  const story = page.locator(".story").first();
  await expect(story).toContainText(/n3 was lost.*db1 ran again \d/);
  await lab("boot", "n3");
  await expect(story.locator("li > .state")).toContainText(["lost", "fenced", "restarted", "back"]);
  expect(await violations(page)).toEqual([]);
  await domus("guest migrate db1 n3");
});
