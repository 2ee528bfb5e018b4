import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { loginsLocalName } from "../generated-names.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { emitHcl } from "./hcl.ts";

function emit(user: string, step = ""): string {
  const text = `circuit "web" {\nhosts = { a = "a" }\nssh { user = ${user} }\nstep "first" {\nuser { name = "deploy" }\n${step}\n}\n}\n`;
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
  expect(configuration.diagnostics).toEqual([]);
  return emitHcl(configuration).get("main.circuit.tf")!;
}

test("a step does not depend on a setting that it overrides", () => {
  const sharedLogin = `local.${loginsLocalName("web")}`;
  const override = 'ssh { user = "root" }';
  // A literal value has no dependencies, so the step can still use the shared login.
  expect(emit('"deploy"', override)).toContain(sharedLogin);
  const compiled = emit('conn3x_user.web__first["a"].name', override);
  expect(compiled).toMatch(/user += "root"/);
  expect(compiled).not.toContain(sharedLogin);
  expect(compiled).not.toContain("conn3x_user.web__first");
});

test("a for expression in a setting does not hide the host's name", () => {
  expect(emit('one([for name in ["x"] : "${name}${each.key}"])')).toContain('"${name}${conn3x_name}"');
});
