/** Checks that every variable of the ready-made circuits can be set per host. */
import { expect, test } from "vitest";
import { loadConfiguration } from "../../src/compiler/source/load-configuration.ts";
import { readyMadeDirectory, readyMadeNames } from "../../src/compiler/source/module-source.ts";
import { compileFiles } from "../../src/compiler/testing/compile-files.ts";
import { SourceFile } from "../../src/diagnostics/source.ts";
import { kinds } from "../../src/resources/index.ts";

test.each(await readyMadeNames())("%s accepts per-host values for all variables", async (name) => {
  const module = await loadConfiguration(readyMadeDirectory(name), { kinds, isModule: true });
  const inputs = [...module.variables.values()].flatMap((one) => (one.isGenerated ? [] : one.name));
  const call = `module "m" {\nsource = "./m"\n${inputs.map((one) => `${one} = host.vars.${one}\n`).join("")}}`;
  const main = new SourceFile("main.circuit.hcl", `circuit "web" {\nhosts = {}\n${call}\n}\n`);
  const compiled = compileFiles([main], { directory: ".", kinds, modules: new Map([["./m", module]]) });
  expect(compiled.diagnostics.map(({ summary }) => summary)).toEqual([]);
  expect(compiled.modules.get("web__m")?.configuration?.original).toBe(module);
});
