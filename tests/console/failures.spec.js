// SPDX-License-Identifier: Apache-2.0
// Failures, watched from n1's console.
const { test, expect, domus, lab, button, choose, dialog, field, link, region, violations, visit } = require("./kit");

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

const PIECE = 8 << 20;
const SIZE = PIECE + 4096;

/** Uploads a file of two pieces. Just before the second, the host gets another piece, with `id` or ours. Returns the offsets that the page sends. */
async function disturbUpload(page, name, { at, length, id }) {
  const offsets = [];
  const range = `bytes ${at}-${at + length - 1}/${SIZE}`;
  const put = async (piece) => (await fetch(piece.url, { method: "PUT", headers: { "Content-Range": piece.range }, body: new Uint8Array(piece.length) })).ok;
  await page.route(`**/uploads/${name}?id=*`, async (route) => {
    const sent = route.request().headers()["content-range"];
    if (sent === range) return route.continue();
    offsets.push(Number(/\d+/.exec(sent)));
    const url = route
      .request()
      .url()
      .replace(/\d+$/, (ours) => id ?? ours);
    if (offsets.length === 2) expect(await page.evaluate(put, { url, range, length })).toBe(true);
    return route.continue();
  });
  await visit(page, "/storage");
  await button(page, "Upload ISO or image").click();
  await field(page, "Upload from this computer").setInputFiles({ name, mimeType: "application/octet-stream", buffer: Buffer.alloc(SIZE) });
  return offsets;
}

test("an upload goes on when the browser repeats a broken piece", async ({ page }) => {
  const offsets = await disturbUpload(page, "repeated.raw", { at: PIECE, length: 1000 });
  await expect(field(page, "File")).toHaveValue("/uploads/repeated.raw");
  expect(offsets).toEqual([0, PIECE, PIECE + 1000]);
});

test("an upload ends when another sender replaces it", async ({ page }) => {
  const offsets = await disturbUpload(page, "replaced.raw", { at: 0, length: PIECE + 1000, id: 7 });
  await expect(dialog(page).getByRole("alert")).toContainText("replaced.raw is now another sender's upload");
  expect(offsets).toEqual([0, PIECE]);
});
