/** @module Runs an example with HTTPS sites against Pebble, and opens the sites in Chromium. */
import { hash } from "node:crypto";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { expect, onTestFinished } from "vitest";
import { executablePath } from "../../engines/browser/chromium.ts";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { createLabProject, repositoryRoot } from "../circuits/lab-project.ts";
import { startPebble } from "../circuits/pebble.ts";

/** Copies the example for the current test. It runs on the first host, and Pebble runs on the second. */
export async function openHttpsExample(
  { lab, hosts: [web, authority] }: { lab: Lab; hosts: readonly [LabHost, LabHost] },
  name: string,
  domains: readonly string[],
  variables?: object,
  warnings: readonly string[] = [],
) {
  const pebble = await startPebble(authority, web, domains);
  const directory = mkdtempSync(join(tmpdir(), "conn3x-example-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  cpSync(join(repositoryRoot, "examples", name), directory, { recursive: true });
  const project = createLabProject(directory, lab, variables, warnings);

  function edit(from: string | RegExp, to: string): void {
    const text = project.read("main.circuit.hcl");
    expect(text).toMatch(from);
    project.write("main.circuit.hcl", text.replace(from, to));
  }
  edit("192.0.2.5", web.address);
  edit('"conn3x//acme"', `$&\nserver = "${pebble.directoryUrl}"`);

  // Chromium aborts its requests with ERR_NETWORK_CHANGED when any interface changes, as it does on the controller
  // whenever another test starts a lab. The second host's interfaces do not change.
  const launcher = join(directory, "chromium");
  const command = `exec nsenter --net=${authority.networkNamespace()} '${executablePath}' "$@"`;
  writeFileSync(launcher, `#!/bin/sh\n${command}\n`, { mode: 0o755 });

  // Chromium accepts only chains that contain Pebble's intermediate key.
  const key = pebble.intermediate.publicKey.export({ type: "spki", format: "der" });
  const browser = await chromium.launch({
    executablePath: launcher,
    args: [
      "--no-proxy-server",
      `--host-resolver-rules=MAP *.example.org ${web.address}, MAP * ~NOTFOUND`,
      `--ignore-certificate-errors-spki-list=${hash("sha256", key, "base64")}`,
    ],
  });
  onTestFinished(() => browser.close(), 60_000);

  /** Opens the site over HTTP without cached responses or connections, and expects a redirect to HTTPS. */
  async function visit(domain: string, path = "/") {
    const page = await browser.newPage();
    page.setDefaultTimeout(60_000);
    const response = await page.goto(`http://${domain}${path}`);
    expect([response?.status(), new URL(page.url()).origin]).toEqual([200, `https://${domain}`]);
    return page;
  }

  /** Renews the certificates, and expects every site to serve a new one. */
  async function expectRenewal(): Promise<void> {
    const serials = await Promise.all(domains.map(pebble.readSerial));
    await pebble.renew();
    for (const [index, domain] of domains.entries())
      await expect.poll(() => pebble.readSerial(domain), { timeout: 30_000 }).not.toBe(serials[index]);
  }

  return { project, edit, visit, expectRenewal };
}
