/**
 * X11: plants secrets in every setting that can hold one, and searches the output of every command for them. As in
 * OpenTofu, the state, saved plans, `-plan-json`, `show -json` and `output -json` contain sensitive values by design.
 * Login secrets must not appear in the state or in `show -json`.
 */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleProgram, type Outcome, type Program } from "../../support/program.ts";
import { readUnpacked } from "../../support/secret-traces.ts";
import {
  allSecrets,
  circuit,
  driftedContent,
  environment,
  expectNoSecrets,
  loginSecrets,
  secrets,
} from "./planted-secrets.ts";
import { openSite, type Site } from "./site.ts";

/** Each test runs about a dozen commands. */
vi.setConfig({ testTimeout: 90_000 });

let program: Program;
let site: Site;
beforeAll(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
  site.write(circuit(site));
});
afterAll(async () => {
  await site?.remove();
});

const run = (...args: string[]) => program.run(args, { cwd: site.directory, env: environment });

async function runWithoutLeaks(status: number, ...args: string[]): Promise<Outcome> {
  const outcome = await run(...args);
  expect([args.join(" "), outcome.status, outcome.stderr]).toEqual([
    args.join(" "),
    status,
    status === 1 ? expect.any(String) : expect.not.stringContaining("Error"),
  ]);
  expectNoSecrets(outcome, args.join(" "));
  return outcome;
}

test("Markdown and HTML reports contain no secrets", { timeout: 60_000 }, async () => {
  for (const format of ["markdown", "html"]) {
    const outcome = await runWithoutLeaks(0, "plan", `-format=${format}`);
    expect(outcome.stdout).toContain("(sensitive)");
    const decoded = outcome.stdout.replace(/&#(\d+);/g, (_, code: string) =>
      String.fromCodePoint(Number(code)),
    );
    expectNoSecrets({ ...outcome, stdout: decoded }, format);
  }
});

test("the output of validate, plan and the first apply contains no secrets", async () => {
  for (const args of [
    ["validate"],
    ["validate", "-json"],
    ["graph"],
    ["compile"],
    ["plan"],
    ["plan", "-json"],
  ])
    await runWithoutLeaks(0, ...args);
  await runWithoutLeaks(0, "plan", "-out=saved");
  await runWithoutLeaks(0, "show", "saved");
  await runWithoutLeaks(0, "apply", "-json", "-auto-approve");
  expect(readFileSync(site.path("srv/content"), "utf8")).toBe(
    `${secrets.content} ${secrets.nested} ${secrets.nested}`,
  );
});

test("the output of commands that read the state contains no secrets", async () => {
  for (const args of [["show"], ["state", "list"], ["output"], ["drift"], ["drift", "-json"], ["plan"]])
    await runWithoutLeaks(0, ...args);
  const shown = await runWithoutLeaks(
    0,
    "state",
    "show",
    "conn3x_file.web__content",
    "conn3x_command.web__command",
  );
  expect(shown.stdout).toContain("(sensitive value)");
  const asked = await program.run(["console"], {
    cwd: site.directory,
    env: environment,
    input: `var.content\nlocal.nested\nconn3x_file.web__content["web1"]\nconn3x_command.web__command["web1"].stdout\n"x \${var.line}"\n`,
  });
  expect(asked.status).toBe(0);
  expectNoSecrets(asked, "console");
});

test("the output for drift and updates contains no secrets", { timeout: 180_000 }, async () => {
  writeFileSync(site.path("srv/content"), driftedContent);
  await runWithoutLeaks(2, "drift");
  await runWithoutLeaks(2, "drift", "-json");
  await runWithoutLeaks(2, "drift", "-format=html");
  await runWithoutLeaks(0, "plan");
  await runWithoutLeaks(0, "plan", "-json", "-replace", 'conn3x_file.web__content["web1"]');
  await runWithoutLeaks(0, "plan", "-refresh-only");
  await runWithoutLeaks(0, "plan", "-destroy", "-json");
  await runWithoutLeaks(0, "apply", "-refresh-only", "-auto-approve");
  await runWithoutLeaks(0, "apply", "-auto-approve", "-format=html");
});

test("error messages contain no secrets", async () => {
  const failing = (body: string) => `  step "failing" {\n    ${body}\n  }\n`;
  const cases: readonly [string, number][] = [
    ['command {\n run = "echo ${var.command} >&2; exit 3"\n }', 1],
    [
      `file {\n path = "${site.host.root}/srv/v"\n content = var.content\n validate = "cat %s >&2; false"\n }`,
      1,
    ],
    ['file {\n path = var.content\n content = "x"\n }', 1],
    [`file {\n path = "${site.host.root}/srv/m"\n content = "x"\n mode = var.content\n }`, 1],
    [`file {\n path = "${site.host.root}/srv/o"\n content = "x"\n owner = var.content\n }`, 1],
    ['wait_for {\n command = "echo ${var.command} >&2; false"\n timeout = 1\n interval = 1\n }', 1],
  ];
  for (const [body, status] of cases) {
    site.write(circuit(site, failing(body)));
    for (const args of [
      ["apply", "-auto-approve"],
      ["apply", "-auto-approve", "-json"],
    ])
      await runWithoutLeaks(status, ...args);
  }
  site.write(circuit(site, "  nonsense = var.content\n"));
  await runWithoutLeaks(1, "plan");
  site.write(circuit(site));
  const missing = await program.run(
    ["plan", "-var", `content=${secrets.content}`, "-var", `unknown=${secrets.line}`],
    {
      cwd: site.directory,
    },
  );
  expect(missing).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("Value for undeclared variable"),
  });
  expectNoSecrets(missing, "plan with variables");
});

test("files with sensitive values are readable only by their owner, and the state contains no login secrets", async () => {
  await run("plan", "-out=saved", "-plan-json=plan.json");
  await run("apply", "-auto-approve");
  const withoutData = ["key", "web.circuit.hcl", "terraform.tfstate.history/.gitignore"];
  const names = listFilesBelow(site.directory).filter((name) => !withoutData.includes(name));
  expect(names).toEqual(expect.arrayContaining(["terraform.tfstate", "saved", "plan.json"]));
  for (const name of names) {
    const path = join(site.directory, name);
    const text = readUnpacked(path);
    const stored = name.startsWith("terraform.tfstate");
    if (stored) for (const value of Object.values(loginSecrets)) expect(text, name).not.toContain(value);
    const holds = Object.values(allSecrets).some((value) => text.includes(value));
    if (holds || stored) expect([name, statSync(path).mode & 0o077]).toEqual([name, 0]);
  }
  for (const name of ["terraform.tfstate", "saved"])
    expect(readUnpacked(join(site.directory, name)), name).toContain(secrets.content);
  const json = await run("show", "-json");
  for (const value of Object.values(loginSecrets)) expect(json.stdout).not.toContain(value);
  await runWithoutLeaks(0, "destroy", "-json", "-auto-approve");
});

const hasScript = spawnSync("script", ["--version"]).status === 0;

test.runIf(hasScript)("X11: the live progress display shows no secrets, even when a step fails", async () => {
  const step = (name: string, run: string) =>
    `  step "${name}" {\n    command {\n      run = "${run}"\n    }\n  }\n`;
  site.write(
    circuit(site, step("slow", "sleep 1; : ${var.command}") + step("fails", "echo ${var.stdin} >&2; exit 3")),
  );
  const seen = await program.spawn(
    "script",
    ["-qefc", `stty cols 150; ${process.execPath} ${program.file} apply -auto-approve`, "/dev/null"],
    { cwd: site.directory, env: { ...environment, TERM: "xterm" } },
  );
  expect(seen.status, seen.stdout).toBe(1);
  expect(seen.stdout).toMatch(/ \/ slow on web1 \(/);
  expect(seen.stdout).toContain("use -show-sensitive");
  expectNoSecrets(seen, "a terminal");
  site.write(circuit(site));
  await runWithoutLeaks(0, "destroy", "-auto-approve");
});

test("X11: files left by a killed apply, -log and conn3x run contain no login secrets and are private if sensitive", async () => {
  const slow = '  step "slow" {\n    command {\n      run = "sleep 5"\n    }\n  }\n';
  site.write(circuit(site, slow));
  let isKilled = false;
  const killed = await program.run(["apply", "-expand", "-auto-approve", "-v", "-log=logs"], {
    cwd: site.directory,
    env: environment,
    watch: (stdout) => {
      if (isKilled || !stdout.includes("web / slow on")) return undefined;
      isKilled = true;
      return "SIGKILL";
    },
  });
  expect(killed.status).toBe(undefined);
  expectNoSecrets(killed, "a killed apply with -v");
  const said = await run("run", "-v", "-log=logs", "--", "true");
  expect(said.status).toBe(0);
  expectNoSecrets(said, "run -v");
  // An earlier test created these files. As in OpenTofu, they contain the values of the variables.
  const before = ["saved", "plan.json"];
  const left = readdirSync(site.directory, { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && !["key", "web.circuit.hcl", ...before].includes(entry.name),
  );
  for (const { name, parentPath } of left) {
    const path = join(parentPath, name);
    const text = readUnpacked(path);
    for (const value of Object.values(loginSecrets))
      expect(text.includes(value), `${path} has ${value}`).toBe(false);
    const holds = Object.values(secrets).some((value) => text.includes(value));
    if (parentPath.endsWith("logs")) expect([path, holds]).toEqual([path, false]);
    if (holds && !name.startsWith("terraform.tfstate"))
      expect([path, statSync(path).mode & 0o077]).toEqual([path, 0]);
  }
  expect(left.some(({ parentPath }) => parentPath.endsWith("logs"))).toBe(true);
  site.write(circuit(site));
  await runWithoutLeaks(0, "destroy", "-auto-approve");
});
