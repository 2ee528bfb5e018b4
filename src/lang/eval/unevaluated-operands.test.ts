import { expect, test } from "vitest";
import { fromPlain } from "../../values/plain-data.ts";
import { dynamicType } from "../../values/type.ts";
import { evaluate } from "./evaluate.ts";
import { createFunctionTable } from "./functions/function-table.ts";
import { createScope } from "./scope.ts";
import { parseTestExpression } from "./testing.ts";

const later = {
  conn3x_unevaluated: { template: "{{ x }}", file: "all.yml", line: 3, error: '"later" needs "x"' },
};
const scope = createScope(
  { vars: fromPlain({ later, known: 1 }, dynamicType) },
  createFunctionTable({ baseDirectory: "/nonexistent" }),
);
const getDiagnostics = (text: string) => evaluate(parseTestExpression(text), scope).diagnostics;

test.each([
  '"a${vars.later}"',
  '"%{ for one in vars.later }a%{ endfor }"',
  "vars.later.name",
  "vars.later[0]",
  "vars[vars.later]",
  "vars.later[*]",
  'vars.later == "a"',
  "vars.later + 1",
  "vars.later && true",
  "vars.later ? 1 : 2",
  'true ? vars.later : "a"',
  "[for one in vars.later : 1]",
  "[for one in [vars.later] : try(one.name, null)]",
  "length(vars.later)",
  "merge(vars.later, {})",
  "flatten([[vars.later]])",
  'join(",", [vars.later])',
  "jsonencode(vars)",
  "can(vars.later.name)",
])("rejects %s even inside try", (text) => {
  expect(getDiagnostics(`try(${text}, "default")`)).toMatchObject([
    { code: "unevaluated-variable", detail: expect.stringContaining('all.yml:3: "later" needs "x"') },
  ]);
});

test.each([
  "vars.known + 1",
  "try(vars.later, 1)",
  "merge(vars, { a = vars.later })",
  'lookup(vars, "a", vars.later)',
  "[keys(vars), flatten([vars])]",
  "can(vars.later.conn3x_unevaluated)",
  'true ? "a" : "a${vars.later}"',
])("allows %s, which does not compute with the unevaluated value", (text) => {
  expect(getDiagnostics(text)).toEqual([]);
});

test.each([
  ['try(provider::other::echo("off"), "strict")', "unknown-function"],
  ['try(can(bcrypt("a")), false)', "unsupported-feature"],
])("does not hide that only an external engine can evaluate %s", (text, code) => {
  expect(getDiagnostics(text)).toMatchObject([{ code }]);
});
