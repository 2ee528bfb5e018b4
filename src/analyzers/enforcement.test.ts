import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { openAnalyzers } from "./analyze.ts";
import { analysisDiagnostics } from "./report/diagnostics.ts";
import { buildCircuitText, compileText, step } from "./testing/lint-text.ts";
import { planText } from "./testing/plan-text.ts";

const directory = mkdtempSync(join(tmpdir(), "conn3x-enforcement-"));
afterAll(() => rmSync(directory, { recursive: true }));

function writePolicy(name: string, expression: string): string {
  const file = join(directory, name);
  const rule = { id: "mode", description: "Open mode", types: ["conn3x_directory"], expression };
  writeFileSync(file, JSON.stringify({ rules: [rule] }));
  return file;
}
const policy = writePolicy("house.yaml", "after.mode != '0777' || has(settings.relaxed)");
const lenient = writePolicy("lenient.yaml", "true");

const openDirectory = (stepArguments = "") => step("directory", 'path = "/x";;mode = "0777"', stepArguments);
const block = (name: string, body: string) => `analyzer "${name}" {\n${body}\n}`;
const houseBlock = (body: string, name = "house") => block(name, `source = "${policy}"\n${body}`);

/** Returns the severity and summary of each diagnostic. */
async function analyze(text: string, name: string, allowsOverrides = false): Promise<readonly string[]> {
  const analyzers = await openAnalyzers(compileText(text), { names: [name], allowsOverrides });
  const analysis = await analyzers.analyze(planText(text));
  await analyzers.close();
  return [...analyzers.problems, ...analysisDiagnostics(analysis)].map(
    ({ severity, summary }) => `${severity}: ${summary}`,
  );
}

const errors = (diagnostics: readonly string[]) => diagnostics.filter((one) => one.startsWith("error"));

describe.each([
  ["turns the rule off", policy, "", houseBlock('severity = { mode = "off" }')],
  ["lowers the severity", policy, "", houseBlock('severity = { mode = "warning" }')],
  [
    "renames the analyzer and turns the rule off",
    policy,
    "",
    houseBlock('severity = { mode = "off" }', "other"),
  ],
  [
    "adds an exception",
    policy,
    "",
    houseBlock('exceptions = { mode = { "conn3x_directory.web__directory" = "No." } }'),
  ],
  ["allows the finding in the step", policy, 'allow_findings = { "house/mode" = "No." }', ""],
  ["passes a setting that relaxes the rule", policy, "", houseBlock("relaxed = true")],
  ["turns a built-in rule off", "security", "", block("security", 'severity = { world-writable = "off" }')],
])("a configuration that %s", (_, name, stepArguments, rest) => {
  const text = buildCircuitText(openDirectory(stepArguments), rest);

  test("does not override the command line", async () => {
    const diagnostics = await analyze(text, name);
    expect(errors(diagnostics)).toEqual([expect.stringMatching(/\/(?:mode|world-writable)\]$/)]);
    expect(diagnostics).toContainEqual(expect.stringMatching(/^warning: Configuration cannot override/));
  });

  test("overrides the command line when -allow-analyzer-overrides is set", async () => {
    expect(errors(await analyze(text, name, true))).toEqual([]);
  });
});

test("does not let a block substitute a file for an executable analyzer named on the command line", async () => {
  const text = buildCircuitText(openDirectory(), block("house", `source = "${lenient}"`));
  expect(await analyze(text, "house")).toEqual(['error: Failed to load analyzer "house"']);
});

test("does not let a block substitute another file through a symlink followed by ..", async () => {
  mkdirSync(join(directory, "checkout/deep"), { recursive: true });
  symlinkSync("checkout/deep", join(directory, "link"));
  writePolicy("checkout/house.yaml", "true");
  const text = buildCircuitText(
    openDirectory(),
    block("house", `source = "${directory}/link/../house.yaml"`),
  );
  expect(errors(await analyze(text, policy))).toEqual([expect.stringContaining("[house/mode]")]);
});

test("lets a block raise the severity of an analyzer named on the command line", async () => {
  const cron = step("cron", 'name = "a";;command = "true";;schedule = "@daily"');
  const text = buildCircuitText(cron, block("reliability", 'severity = { cron-without-mailto = "error" }'));
  expect(errors(await analyze(text, "reliability"))).toEqual([
    expect.stringContaining("cron-without-mailto"),
  ]);
});
