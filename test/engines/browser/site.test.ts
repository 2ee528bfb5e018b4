/** Tests the site that `npm run site` builds, using the system's Chromium. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { executablePath, skipBrowserTests } from "./chromium.ts";

const lacksMdbook = spawnSync("mdbook", ["--version"]).status !== 0;
if (lacksMdbook) process.stdout.write("Skipping the site tests because mdbook is not on the PATH.\n");

describe.skipIf(skipBrowserTests || lacksMdbook)("the documentation site", { timeout: 240_000 }, () => {
  let site: string;
  let browser: Browser;

  beforeAll(async () => {
    site = mkdtempSync(join(tmpdir(), "conn3x-site-"));
    execFileSync(process.execPath, [join(import.meta.dirname, "../../../scripts/site/build.mjs"), site], {
      stdio: "pipe",
    });
    browser = await chromium.launch({ executablePath });
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    rmSync(site, { recursive: true });
  }, 60_000);

  async function openPage(): Promise<Page> {
    const page = await browser.newPage({ offline: true });
    onTestFinished(() => page.close(), 60_000);
    page.setDefaultTimeout(120_000);
    return page;
  }

  test("a search leads to a highlighted example without any network request", async () => {
    const page = await openPage();
    const problems: string[] = [];
    page.on("pageerror", ({ message }) => problems.push(message));
    page.on("request", (request) => /^(file|data):/.test(request.url()) || problems.push(request.url()));

    await page.goto(`file://${site}/index.html?search=sudoers`);
    await page.locator('#mdbook-searchresults a[href*="steps/sudoers.html"]').first().click();
    await page.waitForURL(/steps\/sudoers\.html/);
    expect(await page.locator("main h1").textContent()).toBe("Step sudoers");
    expect(await page.locator(".language-hcl .hljs-keyword").first().textContent()).toBe("step");
    expect(problems).toEqual([]);
  });

  test("the table of contents follows the documentation index", async () => {
    const page = await openPage();
    await page.goto(`file://${site}/toc.html`);
    expect(await page.locator(".part-title").allTextContents()).toEqual([
      "Start here",
      "Everyday tasks",
      "Integrate and extend",
      "Reference",
      "Evaluate Conn3x",
      "Contribute",
    ]);
    const firstPages = await page.locator(".part-title + li > span > a[href]").all();
    expect(await Promise.all(firstPages.map((link) => link.getAttribute("href")))).toEqual([
      "docs/guides/install.html",
      "docs/guides/inventory.html",
      "docs/guides/opentofu.html",
      "docs/reference/index.html",
      "docs/guarantees.html",
      "CONTRIBUTING.html",
    ]);
  });

  test.each([
    ["idempotent", "docs/concepts.html"],
    ["rollback", "docs/guides/deploy.html"],
    ["dry run", "docs/concepts.html"],
    ["inventory", "docs/guides/inventory.html"],
    ["role", "docs/guides/migrate-from-ansible.html"],
    ["vault", "docs/guides/secrets.html"],
    ["bastion", "docs/guides/connections.html"],
    ["import", "docs/guides/existing-hosts.html"],
  ])("a search for %j ranks %s first", async (query, expected) => {
    const page = await openPage();
    await page.goto(`file://${site}/index.html?search=${encodeURIComponent(query)}`);
    const firstResult = await page.locator("#mdbook-searchresults a").first().getAttribute("href");
    expect(firstResult?.replace(/[?#].*/, "")).toBe(expected);
  });
});
