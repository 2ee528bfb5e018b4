/** The site of `npm run site` in the system's Chromium. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { executablePath, isLeftOut } from "./chromium.ts";

const lacksMdbook = spawnSync("mdbook", ["--version"]).status !== 0;
if (lacksMdbook) process.stdout.write("The site is not tested: there is no mdbook on the PATH.\n");

test.skipIf(isLeftOut || lacksMdbook)(
  "a search leads to a highlighted example, without a request to anybody",
  { timeout: 240_000 },
  async () => {
    const site = mkdtempSync(join(tmpdir(), "conn3x-site-"));
    onTestFinished(() => rmSync(site, { recursive: true }));
    execFileSync(process.execPath, [join(import.meta.dirname, "../../../scripts/site/build.mjs"), site], {
      stdio: "pipe",
    });
    const browser = await chromium.launch({ executablePath });
    onTestFinished(() => browser.close(), 60_000);
    const page = await browser.newPage({ offline: true });
    page.setDefaultTimeout(120_000);
    const problems: string[] = [];
    page.on("pageerror", ({ message }) => problems.push(message));
    page.on("request", (request) => /^(file|data):/.test(request.url()) || problems.push(request.url()));

    await page.goto(`file://${site}/index.html?search=sudoers`);
    await page.locator('#mdbook-searchresults a[href*="steps/sudoers.html"]').first().click();
    await page.waitForURL(/steps\/sudoers\.html/);
    expect(await page.locator("main h1").textContent()).toBe("Step sudoers");
    expect(await page.locator(".language-hcl .hljs-keyword").first().textContent()).toBe("step");
    expect(problems).toEqual([]);
  },
);
