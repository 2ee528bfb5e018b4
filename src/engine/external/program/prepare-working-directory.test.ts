import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { loadConfiguration } from "../../../compiler/source/load-configuration.ts";
import { kinds } from "../../../resources/index.ts";
import { writeCompiledFiles } from "./prepare-working-directory.ts";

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
  const found = await writeCompiledFiles(await loadConfiguration(directory, { kinds }), [input]);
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
