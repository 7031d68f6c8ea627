// SPDX-License-Identifier: Apache-2.0
// Guests from ISOs and other products, broken uploads, and what a guest itself supplies. real_console.py has made the files.
const { readFile } = require("node:fs/promises");
const { SRV, test, expect, domus, lab, button, choose, dialog, field, fill, link, notice, region, row, submit, violations, visit } = require("./kit");

const pick = (page, ...names) => field(page, "Upload from this computer").setInputFiles(names.map((name) => `${SRV}/${name}`));

test("an ISO is uploaded, installed from, inserted and ejected", async ({ page }) => {
  await visit(page, "/storage");
  await button(page, "Upload ISO or image").click();
  await pick(page, "installer.iso");
  await expect(field(page, "File")).toHaveValue("/uploads/installer.iso");
  await submit(page, "Add to the pool");
  await expect(row(region(page, "ISOs"), "default/installer")).toContainText("ready");

  await visit(page, "/guests");
  await button(page, "New guest").click();
  await field(page, "Installer").selectOption("/uploads/installer.iso");
  await submit(page, "Create", { Name: "uploaded", "Memory (MiB)": "128", "Disk (GiB)": "0,1" });
  await expect(page.getByText("Connected to")).toBeVisible();
  await domus("guest destroy uploaded");
  await visit(page, "/guests");
  await button(page, "New guest").click();
  await field(page, "Installer").selectOption("default/installer");
  await submit(page, "Create", { Name: "installed", "Memory (MiB)": "128", "Disk (GiB)": "0,1" });
  await expect(page.getByText("Connected to")).toBeVisible();
  await domus("guest destroy installed");

  await visit(page, "/guests/wiki/hardware");
  await button(page, "Insert ISO").click();
  await field(page, "ISO").selectOption("default/installer");
  await submit(page, "Insert");
  await choose(page, "cdrom0", "Eject");
  await submit(page, "Eject");
  await expect(row(page, "cdrom0")).toContainText("empty");
});

test("a guest of xl is imported with its disk", async ({ page }) => {
  await button(page, "New guest").click();
  await dialog(page).getByLabel("Import").check();
  await pick(page, "old.cfg");
  await fill(page, { Name: "old" });
  await expect(dialog(page).locator(".callout.warning")).toContainText("old disk.raw is not on this node");
  await pick(page, "old disk.raw");
  await expect(row(dialog(page), "old_disk.raw")).toContainText("1 MiBjust now");
  await expect(dialog(page)).toContainText("gets 32 MiB of memory, 1 vCPU and 1 disk");
  await submit(page, "Create");
  await expect(notice(page, "New guest")).toContainText("done");
  await button(page, "Start").click();
  await submit(page, "Start");
  await expect(page.locator(".about")).toContainText("running");
});

test("an upload goes on after a reload, and after a restart of the server", async ({ page }) => {
  const ranges = [];
  const isPiece = (request) => request.method() === "PUT";
  page.on("request", (request) => isPiece(request) && ranges.push(request.headers()["content-range"]));
  page.on("dialog", (question) => question.accept());
  const network = await page.context().newCDPSession(page);
  await network.send("Network.emulateNetworkConditions", { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 2 << 20 });
  for (const round of ["first", "resumed"]) {
    await page.goto("/storage");
    await button(page, "Upload ISO or image").click();
    await pick(page, "large.raw");
    await expect(dialog(page), round).toContainText(/Uploading: \d+ MiB of 48 MiB/);
  }
  await lab("webd", "n1", "restart");
  await expect(field(page, "File")).toHaveValue("/uploads/large.raw");
  await submit(page, "Add to the pool");
  await expect(notice(page, "Upload")).toContainText("done");
  expect(ranges.filter((range) => range.startsWith("bytes 0-"))).toHaveLength(1);
  await lab("exec", "n1", "cmp", "/srv/large.raw", "/srv/domus/large.raw");
});

test("a guest's own texts stay text, and its restart is told up to ready", async ({ page }) => {
  await visit(page, "/guests/talker");
  await expect(region(page, "Details")).toContainText("<img src=x onerror=alert(1)>");
  await expect(page.locator("main img")).toHaveCount(0);
  await lab("exec", "n1", "kill", "-9", String((await domus("guest show ready")).domain.pid));
  await visit(page, "/timeline");
  await expect(page.locator(".story").first()).toContainText("ready ran again");
  await expect(() => lab("exec", "switch", "curl", "-sfm3", "--noproxy", "*", process.env.READY_URL)).toPass();
  await expect(page.locator(".story").first().locator("li > .state")).toHaveText(["crashed", "restarted", "ready"]);
  await domus("guest set talker on_crash=stop");
  await lab("exec", "n1", "kill", "-9", String((await domus("guest show talker")).domain.pid));
  await expect(page.locator(".story").first()).toContainText("talker stayed stopped");
});

test("single files of a backup", async ({ page }) => {
  await visit(page, "/guests/docs/backups");
  await choose(page, "the backup of .*", "Browse files");
  await link(page, "etc/").click({ timeout: 0 });
  const [download] = await Promise.all([page.waitForEvent("download"), link(page, "<b>a & b #?%.txt").click()]);
  expect(await readFile(await download.path(), "utf8")).toBe("kept");
  expect(await violations(page)).toEqual([]);
  await page.screenshot({ path: `${process.env.BUILD}/pictures/files.png` });
});
