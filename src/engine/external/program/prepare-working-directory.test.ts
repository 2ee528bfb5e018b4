import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { withHeader } from "../../../compiler/outputs/generated-file-header.ts";
import { loadConfiguration } from "../../../compiler/source/load-configuration.ts";
import { createSessionPool } from "../../../host/ssh/index.ts";
import { kinds } from "../../../resources/index.ts";
import { openSession } from "./engine-session.ts";
import { compileFiles } from "./prepare-working-directory.ts";

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-prepare-"));
  const circuit = `variable "hosts" {
  type    = map(object({ address = string, port = optional(number) }))
  default = { web1 = { address = "a" } }
}
circuit "web" {
  hosts = var.hosts
  step "root" {
    directory {
      path = "/srv"
    }
  }
}
`;
  writeFileSync(join(directory, "main.circuit.hcl"), circuit);
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

const compileWithHosts = async (hosts: string) => {
  const input = { name: "hosts", text: hosts, form: "expression", source: "-var" } as const;
  const found = await compileFiles(await loadConfiguration(directory, { kinds }), [input])();
  return found.map(({ summary, host }) => `${summary} | ${host}`);
};

test("validates hosts that come from variables before a plan, and writes no files if they are invalid", async () => {
  const wrong = '{ web1 = { address = "a", port = 70000 }, web2 = { address = "b", prt = 1 } }';
  expect(await compileWithHosts(wrong)).toEqual(["Invalid value | web1", 'Unknown setting "prt" | web2']);
  expect(readdirSync(directory)).toEqual(["main.circuit.hcl"]);
  expect(await compileWithHosts('{ web1 = { address = "a", port = 7000 } }')).toEqual([]);
  expect(readdirSync(directory).sort()).toEqual([
    "conn3x_override.tf",
    "main.circuit.hcl",
    "main.circuit.tf",
  ]);
});

const validHosts = '{ web1 = { address = "a" } }';

test("validates the hosts of a configuration that is also searched for secrets", async () => {
  appendFileSync(join(directory, "main.circuit.hcl"), 'locals {\n  token = sensitive("abcd")\n}\n');
  expect(await compileWithHosts('{ web1 = { address = "a", port = 70000 } }')).toEqual([
    "Invalid value | web1",
  ]);
  expect(await compileWithHosts(validHosts)).toEqual([]);
});

test("reports an edit of a generated file even if it changes only the indentation", async () => {
  await compileWithHosts(validHosts);
  const path = join(directory, "main.circuit.tf");
  writeFileSync(path, readFileSync(path, "utf8").replace("  path", "   path"));
  expect(await compileWithHosts(validHosts)).toEqual([expect.stringMatching(/modified|edited/i)]);
});

test.each([
  ["keeps a generated file that differs only in its layout", ' "/srv"', true],
  ["replaces a generated file that differs in a value", '" /srv"', false],
])("%s", async (_, replacement, isKept) => {
  await compileWithHosts(validHosts);
  const path = join(directory, "main.circuit.tf");
  const original = readFileSync(path, "utf8");
  const other = withHeader(
    "main.circuit.hcl",
    original.slice(original.indexOf("\n\n") + 2).replace('"/srv"', replacement),
  );
  expect(other).not.toBe(original);
  writeFileSync(path, other);
  expect(await compileWithHosts(validHosts)).toEqual([]);
  expect(readFileSync(path, "utf8")).toBe(isKept ? other : original);
});

test("writes no files if the engine is unsuitable", async () => {
  const configuration = await loadConfiguration(directory, { kinds });
  const { problems } = await openSession(
    { engine: "true", configuration, sessions: createSessionPool(), statePath: undefined },
    { prepare: () => compileFiles(configuration), reads: false },
  );
  expect(problems?.map(({ code }) => code)).toEqual(["unknown-engine"]);
  expect(readdirSync(directory)).toEqual(["main.circuit.hcl"]);
});
