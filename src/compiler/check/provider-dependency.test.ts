import { expect, it } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseExpression } from "../../lang/hcl/parse/parse.ts";
import { dependsOnProvider } from "./provider-dependency.ts";

const parse = (text: string) => parseExpression(new SourceFile("x", text)).expression;

it.each<[text: string, locals: Readonly<Record<string, string>>, ours: boolean]>([
  ["conn3x_file.a.path", {}, true],
  ["aws_instance.a.ip", {}, false],
  ["local.x", { x: "conn3x_file.a.path" }, true],
  ["local.x", { x: "local.y", y: "conn3x_file.a.path" }, true],
  // An input variable is unrelated to a local value with the same name.
  ["var.x", { x: "conn3x_file.a.path" }, false],
  ["local.x", { x: "var.y", y: "conn3x_file.a.path" }, false],
  // A `for` variable named "local" does not refer to local values, and a self-reference must not cause an endless loop.
  ["[for local in [1] : local.x]", { x: "conn3x_file.a.path" }, false],
  ["local.x", { x: "local.x" }, false],
])("for %s with the local values %j, returns %s", (text, locals, expected) => {
  const values = new Map(Object.entries(locals).map(([name, value]) => [name, parse(value)]));
  expect(dependsOnProvider(parse(text), values)).toBe(expected);
});
