/** Checks that `conn3x lint` reports nothing in the ready-made circuits and the examples, which users cannot or need not edit. */
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { getUnallowedFindings } from "../../src/analyzers/finding.ts";
import { lint } from "../../src/cli/analysis/lint.ts";
import { loadConfiguration } from "../../src/compiler/index.ts";
import { kinds } from "../../src/resources/index.ts";

const root = join(import.meta.dirname, "../..");
const modules = readdirSync(join(root, "circuits")).filter((name) => name !== "README.md");

/** Returns the problems and the findings of a directory. Its variables have their defaults, or are unknown. */
async function lintDirectory(directory: string) {
  const configuration = await loadConfiguration(directory, { kinds });
  const source = { configuration, variables: [], diagnostics: configuration.diagnostics };
  const analysis = await lint(source, { names: [] });
  return [
    ...analysis.problems.map(({ summary, detail }) => `${summary}: ${detail}`),
    ...getUnallowedFindings(analysis).map(
      ({ rule, instances, message }) => `${rule.id} ${instances[0]?.address}: ${message}`,
    ),
  ];
}

function lintCall(name: string, call: string) {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-lint-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(
    join(directory, "main.circuit.hcl"),
    `variable "unknown" {}
    variable "secret" {
      default   = "https://valid-in-every-module.example.org"
      sensitive = true
      ephemeral = true
    }
    ${["patch", "postgresql_switchover"].includes(name) ? "procedure" : "circuit"} "site" {
      hosts = { web1 = "192.0.2.1" }
      ${call}
    }\n`,
  );
  return lintDirectory(directory);
}

test.each(modules)("the example in the README of conn3x//%s is clean", async (name) => {
  const readme = readFileSync(join(root, "circuits", name, "README.md"), "utf8");
  const call = /^( *)module ".*?^\1\}$/ms
    .exec(readme)![0]
    .replace(/var\.\w*(?:password|passphrase|key|url)\b/g, "var.secret")
    .replace(/circuit\.\w+\.hosts/g, "circuit.site.hosts")
    .replace(
      /var\.(?!secret)\w+|(?:module|step|host\.vars)\.[\w.]+|file\("[^"]*"\)|"[^"]*\.tar\.gz"/g,
      "var.unknown",
    );
  expect(await lintCall(name, call)).toEqual([]);
});

// An unknown input leaves every condition open, so the optional steps are checked too.
test.each(modules)("conn3x//%s is clean if all of its inputs are unknown", async (name) => {
  const inputs = globSync(join(root, "circuits", name, "*.circuit.hcl"))
    .flatMap((file) => readFileSync(file, "utf8").match(/(?<=^variable ")\w+/gm) ?? [])
    .map((input) => `${input} = var.unknown\n`);
  expect(await lintCall(name, `module "m" {\nsource = "conn3x//${name}"\n${inputs.join("")}}`)).toEqual([]);
});

// The example of a plug-in has a kind that must be built first.
const examples = globSync("examples/**/*.circuit.hcl", {
  cwd: root,
  exclude: ["**/modules", "**/node_modules", "examples/plugin"],
}).map(dirname);

test.each([...new Set(examples)])("%s is clean", async (directory) => {
  expect(await lintDirectory(join(root, directory))).toEqual([]);
});
