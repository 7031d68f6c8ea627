// SPDX-License-Identifier: Apache-2.0
// BUILD/pictures: every scene in both themes and at both widths. axe checks each, and none is wider than its window.
const { test, expect, region, violations } = require("./kit");
const { eachScene } = require("./scenes");

const pathOf = (name) => `${process.env.BUILD}/pictures/${name}.png`;

test("README", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await expect(region(page, "n1").getByRole("listitem").first()).toContainText("%");
  await expect(region(page, "n1")).toContainText("survives");
  // The first measurement has the start of the browser in it.
  for (let round = 0; round < 2; round++) await page.waitForResponse(/nodes\?usage/);
  await page.screenshot({ path: pathOf("README") });
});

for (const colorScheme of ["light", "dark"]) {
  for (const width of [1280, 360]) {
    test(`${colorScheme} ${width}`, async ({ page }) => {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 800 });
      await eachScene(page, async (name) => {
        await page.screenshot({
          path: pathOf(`${colorScheme}-${width}/${name}`),
          fullPage: !(await page.getByRole("dialog").count()),
          clip: { x: 0, y: 0, width, height: 1600 },
        });
        expect.soft(await page.evaluate(() => document.documentElement.scrollWidth), name).toBeLessThanOrEqual(width);
        expect.soft(await violations(page), name).toEqual([]);
      });
    });
  }
}
