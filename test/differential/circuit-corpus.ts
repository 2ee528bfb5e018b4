/** @module Compiles each fixture circuit into a module, so that an engine can process all of them in one run. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Configuration } from "../../src/compiler/model.ts";
import { providerSource } from "../../src/compiler/source/provider-requirement.ts";
import { compileFiles } from "../../src/compiler/testing/compile-files.ts";
import { SourceFile } from "../../src/diagnostics/source.ts";
import { kinds } from "../../src/resources/index.ts";

const fixtures = join(import.meta.dirname, "../fixtures/circuits");

/**
 * The circuits that are excluded because they need another provider, or a reachable host to determine their instances.
 */
const excludedCircuits = new Set(["hosts-of-another-provider", "facts-in-for-each"]);

/** The directory names of the included circuits. */
export const circuitNames: readonly string[] = readdirSync(fixtures)
  .filter((name) => !excludedCircuits.has(name))
  .sort();

/** Values for variables without a default, as HCL, by circuit. */
export const inputs: Readonly<Record<string, { readonly name: string; readonly text: string }>> = {
  "hosts-from-variable": { name: "hosts", text: '{ a = "10.0.4.1" }' },
};

/** Empty stubs for the modules that the circuits call. */
const modules = { "own-dependencies-of-a-first-step/network/main.tf": "" };

export function compileCircuit(name: string): Configuration {
  const text = readFileSync(join(fixtures, name, "main.circuit.hcl"), "utf8");
  return compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
}

/** Returns the files, by path, of a configuration that calls each circuit as a module of the same name. */
export function compileAsModules(
  emit: (configuration: Configuration) => ReadonlyMap<string, string>,
): Readonly<Record<string, string>> {
  const files: Record<string, string> = { ...modules };
  let root = `terraform {\n  required_providers {\n    conn3x = {\n      source = "${providerSource}"\n    }\n  }\n}\n`;
  for (const name of circuitNames) {
    const input = inputs[name];
    const given = input === undefined ? "" : `  ${input.name} = ${input.text}\n`;
    root += `module "${name}" {\n  source = "./${name}"\n${given}}\n`;
    for (const [file, text] of emit(compileCircuit(name))) files[`${name}/${file}`] = text;
  }
  return { ...files, "main.tf": root };
}
