// SPDX-License-Identifier: Apache-2.0
// Measures for tests/bench/bench_console.py, by the page's own clock. A time ends when the frame with the result has been drawn.
const { appendFileSync } = require("node:fs");
const { test, expect, domus, link, region, violations, visit } = require("./kit");
const { eachScene } = require("./scenes");

const note = (name, unit, value) => appendFileSync(process.env.SAMPLES, `${JSON.stringify([name, unit, value])}\n`);

/** Runs in the page. */
function addClock() {
  addEventListener("pointerdown", (event) => (window.pressedAt = event.timeStamp), true);
  window.drawn = (isThere) =>
    new Promise((done) => {
      new MutationObserver((_, observer) => {
        if (!isThere()) return;
        observer.disconnect();
        requestAnimationFrame(() => setTimeout(() => done(performance.now())));
      }).observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
    });
  window.firstView = window.drawn(() => document.querySelector(".guests li") && document.querySelector(".account").textContent.startsWith("Live"));
}

/** Runs in the page. From the request of a change until the overview shows it. */
async function timeChange(verb) {
  const shown = window.drawn(() => document.querySelector(".headline").textContent.includes("disarmed") === (verb === "disarm"));
  const began = performance.now();
  await fetch(`/api/v1/cluster/${verb}`, { method: "POST" });
  return (await shown) - began;
}

async function timeDrag(page) {
  const guest = page.locator(".host .guests a").first();
  await guest.hover();
  const { x, y } = await guest.boundingBox();
  await page.evaluate(() => void (window.costs = window.drawn(() => document.querySelector(".host.target"))));
  await page.mouse.down();
  await page.mouse.move(x + 60, y);
  const ms = await page.evaluate(async () => (await window.costs) - window.pressedAt);
  await page.mouse.up();
  return ms;
}

test("times", async ({ browser, page: first }) => {
  const storageState = await first.context().storageState();
  await first.close();
  for (let run = 0; run < process.env.RUNS; run++) {
    const page = await browser.newPage({ storageState });
    await page.addInitScript(addClock);
    await page.goto("/");
    note("first_view_ms", "ms", await page.evaluate(() => window.firstView));
    await expect(region(page, "Latest events").getByRole("table")).toBeVisible();
    const files = await page.evaluate(() => performance.getEntries().map((entry) => entry.toJSON()));
    const kib = (isData) => files.filter((file) => file.name.includes("/api/") === isData).reduce((sum, file) => sum + (file.encodedBodySize ?? 0), 0) / 1024;
    note("kib", "KiB", kib(false));
    note("data_kib", "KiB", kib(true));
    note("plan_ms", "ms", await timeDrag(page));
    for (const verb of ["disarm", "arm"]) note("event_ms", "ms", await page.evaluate(timeChange, verb));
    await page.close();
  }
});

test("any of many guests is found", async ({ page }) => {
  const guests = await domus("guest list");
  await expect(region(page, "Latest events")).toBeVisible();
  await page.screenshot({ path: `${process.env.BUILD}/pictures/overview-of-${guests.length}.png`, fullPage: true });
  for (const path of ["/", "/guests"]) {
    await visit(page, path);
    await page.getByRole("searchbox").fill("g277");
    await expect(link(page, "g277")).toBeVisible();
  }
});

test("axe", async ({ page }) => {
  test.skip(!process.env.ON_SITE, "the scenes need the site of consolekit.py");
  const found = [];
  await eachScene(page, async () => found.push(...(await violations(page))));
  note("axe_violations", "", found.length);
});
