/** Tests the `-format=html` report in the system's Chromium. Any network request or page error fails the test. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { reportHtml } from "../../../src/cli/render/html/report-html.ts";
import { planReport } from "../../../src/cli/render/report.ts";
import { change, plan } from "../../../src/cli/render/testing/plan-builders.ts";
import { type Diagnostic, warningDiagnostic } from "../../../src/diagnostics/diagnostic.ts";
import type { PlannedChange } from "../../../src/engine/index.ts";
import { at } from "../../../src/values/path.ts";
import { executablePath, skipBrowserTests } from "./chromium.ts";

const edit = (host: string, member: string, line: string, kind: "config" | "drift" = "config") =>
  change({
    host,
    member,
    before: { path: `/etc/${member}`, content: `# ${host}\nold\n` },
    after: { path: `/etc/${member}`, content: `# ${host}\n${line}\n` },
    decision: { action: "update", reasons: [{ kind, paths: [at("content")] }] },
  });

const small = [
  ...["web1", "web2", "web10"].map((host) => edit(host, "config", "workers = 8")),
  edit("web2", "motd", `welcome ${"x".repeat(300)}`, "drift"),
  change({ host: "db1", after: { path: "/etc/config" }, decision: { action: "none" } }),
  change({ host: "db2", after: { path: "/etc/config" }, unread: true, decision: { action: "none" } }),
];

const renderReport = (changes: readonly PlannedChange[], warnings: readonly Diagnostic[] = []) =>
  reportHtml(planReport(plan(changes)), warnings, new Date(0));
const listVisibleHosts = (page: Page) => page.locator("tbody th").allTextContents();

describe.skipIf(skipBrowserTests)("the HTML report", { timeout: 180_000 }, () => {
  let browser: Browser;
  let directory: string;
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-page-"));
    browser = await chromium.launch({ executablePath });
  }, 180_000);
  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true });
  }, 60_000);

  async function open(
    html: string,
    options: BrowserContextOptions = {},
    expectedErrors: readonly RegExp[] = [],
  ) {
    const file = join(directory, "page.html");
    writeFileSync(file, html);
    const { href } = pathToFileURL(file);
    const page = await browser.newPage(options);
    page.setDefaultTimeout(120_000);
    const noticed: string[] = [];
    page.on("request", (request) => request.url().startsWith(href) || noticed.push(request.url()));
    page.on("console", (message) => noticed.push(message.text()));
    page.on("pageerror", ({ message }) => noticed.push(message));
    onTestFinished(async () => {
      await page.close();
      expect(noticed).toEqual(expectedErrors.map((one) => expect.stringMatching(one)));
    }, 60_000);
    await page.goto(href);
    return page;
  }

  test("filters by host, step, reason, status and text, and shows the number of hidden changes", async () => {
    const page = await open(renderReport(small));
    expect(await listVisibleHosts(page)).toEqual(["db2", "web1", "web2", "web10"]);
    for (const [name, text, hosts] of [
      ["host", "web1", ["web1"]],
      ["host", "web*, !web2", ["web1", "web10"]],
      ["host", "(", []],
      ["text", "WELCOME", ["web2"]],
    ] as const) {
      await page.fill(`[name=${name}]`, text);
      expect(await listVisibleHosts(page), text).toEqual(hosts);
      await page.fill(`[name=${name}]`, "");
    }
    for (const [name, value] of [
      ["step", "motd"],
      ["why", "changed outside Conn3x and will be reverted"],
    ] as const) {
      await page.selectOption(`[name=${name}]`, value);
      expect(await page.textContent("#status")).toBe("1 host shown. The filters hide 3 changes.");
      await page.selectOption(`[name=${name}]`, "");
    }
    await page.getByLabel("Show changes only").uncheck();
    expect(await listVisibleHosts(page)).toContain("db1");
    await page.getByText("1 not read").click();
    await page.reload();
    expect(await listVisibleHosts(page)).toEqual(["db2"]);
  });

  test("opens the diff of a single host using only the keyboard", async () => {
    const page = await open(renderReport(small));
    const focused = () => page.locator(":focus").getAttribute("aria-label");
    await page.getByLabel("Group identical hosts").focus();
    for (const key of ["Tab", "ArrowDown", "ArrowDown", "Enter"]) await page.keyboard.press(key);
    const lines = page.getByRole("dialog", { name: "config on web2" }).locator(".diff > *");
    expect(await lines.allTextContents()).toEqual(["  # web2", "- old", "+ workers = 8"]);
    await page.keyboard.press("Escape");
    expect(await focused()).toBe("config on web2: to update");
    await page.keyboard.press("End");
    expect(await focused()).toBe("motd on web2: to update");
    await page.keyboard.type("//etc/m");
    expect(await listVisibleHosts(page)).toEqual(["web2"]);
  });

  test("gives a step and a handler with the same name separate cells", async () => {
    const handler = change({
      kind: "command_action",
      after: { run: "true" },
      decision: { action: "create" },
    });
    const page = await open(renderReport([edit("web1", "config", "workers = 8"), handler]));
    expect(await page.locator("thead th").allTextContents()).toEqual(["config", "config (handler)"]);
    expect(await page.locator("tbody td").allTextContents()).toEqual(["~", "!"]);
  });

  test("fits a phone screen, supports dark mode, and prints in light colours with full diffs", async () => {
    const long = edit("web1", "long", Array.from({ length: 100 }, (_, i) => `line ${i}`).join("\n"));
    const page = await open(renderReport([...small, long]), {
      viewport: { width: 320, height: 640 },
      colorScheme: "dark",
    });
    const background = () => page.evaluate("getComputedStyle(document.documentElement).backgroundColor");
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(320);
    expect([await background(), await page.getByText("+ line 99").count()]).toEqual(["rgb(20, 23, 28)", 0]);
    await page.emulateMedia({ media: "print" });
    await page.evaluate("dispatchEvent(new Event('beforeprint'))");
    expect([await background(), await page.getByText("+ line 99").count()]).toEqual([
      "rgb(255, 255, 255)",
      1,
    ]);
  });

  test("shows the plan as text if JavaScript is disabled", async () => {
    const page = await open(renderReport(small), { javaScriptEnabled: false });
    expect(await page.textContent("main")).toMatch(
      /~ config +file \/etc\/config +web1 web2 web10 +will be updated because its content changed/,
    );
  });

  test("escapes markup from hosts and blocks an injected script", async () => {
    const attack = '</script></pre></title><!--<script><img src="http://127.0.0.1:1/">';
    const html = renderReport(
      [{ ...edit(attack, attack, attack), circuit: attack, unread: true }],
      [warningDiagnostic("test-problem", attack, attack)],
    );
    const page = await open(html.replace("<main>", "<main><script>document.body.remove()</script>"), {}, [
      /Content Security Policy/,
    ]);
    expect(await page.locator("img").count()).toBe(0);
    expect([await listVisibleHosts(page), await page.textContent("ins")]).toEqual([[attack], `+ ${attack}`]);
  });

  test("stays small and fast with 1,000 hosts × 40 steps that all differ", async () => {
    const fleet = Array.from({ length: 40_000 }, (_, i) =>
      edit(
        `web${i % 1000}`,
        `step${Math.floor(i / 1000)}`,
        `value ${i} of this host alone`,
        i === 7777 ? "drift" : "config",
      ),
    );
    const html = renderReport(fleet);
    expect(Buffer.byteLength(html)).toBeLessThan(15e6);
    const page = await open(html);
    expect(await listVisibleHosts(page)).toEqual(["web777", "web0 and 998 more"]);
    expect(await page.getAttribute(".unusual button", "aria-label")).toBe("step7 on web777: to update");
    await page.getByLabel("Group identical hosts").uncheck();
    // The number of elements is a machine-independent proxy for rendering time.
    expect(await page.evaluate("document.querySelectorAll('*').length")).toBeLessThan(12_000);
    await page.fill("[name=text]", "value 39999 ");
    expect(await listVisibleHosts(page)).toEqual(["web999"]);
  });
});

test("omits diffs that would make the report too large and notes the omission", () => {
  const html = renderReport(
    Array.from({ length: 20 }, (_, i) => edit(`web${i}`, "big", `${i}${"x".repeat(1e6)}`)),
  );
  expect(Buffer.byteLength(html)).toBeLessThan(15e6);
  expect(html).toContain("The diffs of 12 instances are omitted");
});
