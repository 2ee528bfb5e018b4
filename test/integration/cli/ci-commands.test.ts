/**
 * Text from hosts must not be interpreted as logging commands by CI runners, in any output format.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

const hostile = [
  "::error::forged",
  "  ::add-mask::forged",
  "##[error]forged",
  "before ##[warning]forged",
  "before ##vso[task.setvariable variable=a]forged",
  "before ##teamcity[buildStatus text='forged']",
];

/** The conditions under which the runners of GitHub Actions, Azure Pipelines and TeamCity parse a line as a command. */
const isCommand = (line: string): boolean =>
  (line.trimStart().startsWith("::") && line.trimStart().includes("::", 2)) ||
  ["##[", "##vso[", "##teamcity["].some((marker) => line.includes(marker));

let program: Program;
let site: Site;
beforeAll(async () => {
  [program, site] = await Promise.all([bundleProgram(), openSite()]);
  mkdirSync(site.path("srv/site"), { recursive: true });
  writeFileSync(site.path("srv/site/page"), `${hostile.join("\n")}\n`);
  writeFileSync(site.path("hostile"), `${hostile.join("\n")}\n`);
  const failing = `step "failing" {\ncommand {\nrun = "cat ${site.path("hostile")} >&2; exit 1"\n}\n}\n`;
  site.write(site.circuit.replace('step "site"', `${failing}step "site"`));
}, 120_000);
afterAll(() => site.remove());

const conn3x = (line: string) =>
  program.run(line.replace("FILE", site.path("hostile")).split(" "), { cwd: site.directory });

test.each([
  "run -- cat FILE",
  "run -json -- cat FILE",
  "plan",
  "plan -format=markdown",
  "plan -format=html",
  "apply -auto-approve",
  "apply -auto-approve -v",
  "apply -auto-approve -json",
  "apply -auto-approve -format=markdown",
  "apply -auto-approve -format=html",
])("conn3x %s shows host output without logging commands", async (line) => {
  const { stdout, stderr } = await conn3x(line);
  expect(stdout + stderr).toContain("forged");
  expect(`${stdout}\n${stderr}`.split("\n").filter(isCommand)).toEqual([]);
});

test("escaping does not change the value of JSON output", async () => {
  const { stdout } = await conn3x("run -json -- cat FILE");
  expect(JSON.parse(stdout).hosts[0].stdout).toBe(`${hostile.join("\n")}\n`);
});

test("IPv6 addresses at the start of a line are unchanged", async () => {
  expect((await conn3x("run -- echo ::1 localhost")).stdout).toContain("\n  ::1 localhost\n");
});
