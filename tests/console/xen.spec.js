// SPDX-License-Identifier: Apache-2.0
// A PV guest is offered only what Xen can do with it.
const { test, expect, button, link, region } = require("./kit");

test("a Xen guest", async ({ page }) => {
  await expect(region(page, "n1")).toContainText("Xen");
  await expect(region(page, "n1").getByRole("listitem")).toHaveAttribute("draggable", "false");
  await link(page, "pv").click();
  await expect(region(page, "Details")).toContainText(/Xen PV.*cannot migrate live/);
  await expect(page.locator(".page-head").getByRole("button")).toHaveText(["Shut down", "More"]);
  await link(page, "Screen").click();
  await expect(page.getByText("pv has no screen")).toBeVisible();
  await link(page, "Snapshots").click();
  await expect(page.getByText("No snapshot can be taken now")).toBeVisible();
  await expect(button(page, "Take snapshot")).toHaveCount(0);
});
