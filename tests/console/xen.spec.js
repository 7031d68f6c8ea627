// SPDX-License-Identifier: Apache-2.0
// A PV guest is offered only what Xen can do with it. This cluster has the guard, and no fence devices.
const { test, expect, domus, lab, button, choose, link, region, row, submit, visit } = require("./kit");

test("a Xen guest", async ({ page }) => {
  await expect(region(page, "n2")).toContainText("Xen");
  await expect(region(page, "n2").getByRole("listitem")).toHaveAttribute("draggable", "false");
  await link(page, "pv").click();
  await expect(region(page, "Details")).toContainText(/Xen PV.*cannot migrate live/);
  await expect(page.locator(".page-head").getByRole("button")).toHaveText(["Shut down", "More"]);
  await link(page, "Screen").click();
  await expect(page.getByText("pv has no screen")).toBeVisible();
  await link(page, "Snapshots").click();
  await expect(page.getByText("No snapshot can be taken now")).toBeVisible();
  await expect(button(page, "Take snapshot")).toHaveCount(0);
});

test("the guard is switched, and proves a failure", async ({ page }) => {
  await visit(page, "/hosts");
  await choose(page, "the cluster", "Turn the guard off");
  await submit(page, "Turn off");
  await expect(row(page, "missing")).toHaveCount(3);
  await page.reload();
  await choose(page, "the cluster", "Turn the guard on");
  await submit(page, "Turn on");
  await link(page, "n2").click();
  await expect(region(page, "Details")).toContainText(/armed, with .*guests restart after \d/);
  await expect.poll(async () => (await domus("guard status")).nodes.every(({ guard }) => guard.armed && guard.settled)).toBe(true);
  await visit(page, "/timeline");
  await lab("crash", "n2");
  await expect(page.locator(".story li > .state")).toContainText(["lost", "fenced", "restarted"]);
});
