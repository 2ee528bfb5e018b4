import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { emitHcl } from "./hcl.ts";

function emit(user: string, step = ""): string {
  const text = `circuit "web" {\nhosts = { a = "a" }\nssh { user = ${user} }\nstep "first" {\nuser { name = "deploy" }\n${step}\n}\n}\n`;
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
  expect(configuration.diagnostics).toEqual([]);
  return emitHcl(configuration).get("main.circuit.tf")!;
}

test("a step does not depend on a setting that it overrides", () => {
  expect(emit('conn3x_user.web__first["a"].name', 'ssh { user = "root" }')).not.toContain("conn3x_web_ssh");
});

test("a for expression in a setting does not hide the host's name", () => {
  expect(emit('one([for name in ["x"] : "${name}${each.key}"])')).toContain('"${name}${conn3x_name}"');
});
