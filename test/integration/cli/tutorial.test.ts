/**
 * Verifies the tutorial by writing its files, running its commands in order against an in-process host, and checking
 * the documented output.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { DemoHost } from "../../../src/host/demo/demo-host.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { followPage } from "./follow-page.ts";
import { startNginxHost } from "./nginx-host.ts";

let program: Program;
let host: DemoHost;
let directory: string;

beforeAll(async () => {
  program = await bundleProgram();
  host = await startNginxHost();
  directory = mkdtempSync(join(tmpdir(), "conn3x-tutorial-"));
  writeFileSync(join(directory, "key"), host.privateKey, { mode: 0o600 });
}, 180_000);

afterAll(async () => {
  await host?.close();
  if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
});

/** Replaces the tutorial's host with the test host, and moves its paths under the test host's root directory. */
const substitute = (text: string): string =>
  text
    .replace(
      'web1 = "192.0.2.5"',
      `web1 = { address = "${host.address}", port = ${host.port}, host_key = "${host.hostKey}" }`,
    )
    .replace(
      /ssh \{[^}]*\}/,
      `ssh {\n    user             = "${host.user}"\n    private_key_file = "key"\n    agent            = false\n  }`,
    )
    .replaceAll("/srv/site", join(host.root, "srv/site"))
    .replaceAll("/etc/nginx", join(host.root, "etc/nginx"))
    .replaceAll("/etc/site.key", join(host.root, "site.key"));

test("the commands in the tutorial print the documented output", async () => {
  const env: Record<string, string> = {};
  const commands = await followPage("tutorial.md", {
    // test/e2e/examples/tutorial.test.ts runs this section, which needs a real nginx.
    except: "Open the page",
    directory,
    ours: substitute,
    async run(args) {
      const { stdout, stderr } = await program.run(args, { cwd: directory, env, input: "yes\n" });
      expect(stderr, args.join(" ")).toBe("");
      const statePath = join(directory, "terraform.tfstate");
      const state = existsSync(statePath) ? readFileSync(statePath, "utf8") : "";
      expect(stdout + state).not.toMatch(/(first|second)-secret/);
      return stdout;
    },
    programs: {
      async export([assignment = ""]) {
        const [name = "", value = ""] = assignment.split("=");
        env[name] = value;
        return "";
      },
    },
  });
  expect(commands).toBeGreaterThan(10);
}, 120_000);
