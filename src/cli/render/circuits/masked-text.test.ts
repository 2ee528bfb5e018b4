import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { wrapTemplateFunction } from "../../../engine/evaluate/names/wrap-template-function.ts";
import { jinjaFunctions } from "../../../host/inventory/jinja-functions.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createFunctionTable } from "../../../lang/eval/functions/function-table.ts";
import { parseTestExpression } from "../../../lang/eval/testing.ts";
import { withMark } from "../../../values/marks.ts";
import { stringValue } from "../../../values/value.ts";
import { maskChange, maskText } from "./masked-text.ts";

const directory = mkdtempSync(join(tmpdir(), "conn3x-masked-"));
afterAll(() => rmSync(directory, { recursive: true }));

const jinja = wrapTemplateFunction(jinjaFunctions[0]!, directory);
const functions = new Map([...createFunctionTable({ baseDirectory: directory }), [jinja.name, jinja]]);

/** Evaluates an expression in which `s` is a secret. */
function render(source: string, secret: string) {
  const lookup = (name: string) => (name === "s" ? withMark(stringValue(secret), "sensitive") : undefined);
  const { value, diagnostics } = evaluate(parseTestExpression(source), {
    lookup,
    names: () => ["s"],
    functions,
  });
  expect(diagnostics).toEqual([]);
  return value;
}

// The secrets share their characters with the public text, so that a search could not tell them apart.
const secret = fc.string({ unit: fc.constantFrom("a", "=", " ", "\n"), maxLength: 9 });
const literal = fc.constantFrom("a", "a=", " ", "\\n", "");

const { expression } = fc.letrec<{ expression: string; part: string }>((tie) => ({
  part: fc.oneof(
    { maxDepth: 3 },
    literal,
    tie("expression").map((one) => `\${${one}}`),
    fc
      .tuple(fc.constantFrom("true", "false", "length(s) > 3"), tie("part"), tie("part"))
      .map(([condition, a, b]) => `%{if ${condition}}${a}%{else}${b}%{endif}`),
    fc
      .tuple(fc.constantFrom('["a", s]', 'split("=", s)', "{ a = s }"), tie("part"))
      .map(([items, body]) => `%{for item in ${items}}\${item}${body}%{endfor}`),
  ),
  expression: fc.oneof(
    { maxDepth: 3 },
    fc.constant("s"),
    fc.array(tie("part"), { minLength: 2, maxLength: 4 }).map((parts) => `"${parts.join("")}"`),
    fc
      .tuple(
        fc.constantFrom(
          "upper(X)",
          "sensitive(X)",
          "jsonencode([X])",
          "indent(2, X)",
          "indent(length(s), X)",
          'join("=", [X, "a"])',
          'join(s, [X, "a"])',
          'join("", [for item in split("=", s) : "${item}a${X}"])',
          '[for item in split("=", s) : "${item}a${X}"][0]',
          '[X, "a"][min(length(s), 1)]',
          'lookup({ a = X }, s, "a${s}")',
          '(length(s) > 3 ? X : "a")',
          'chomp("${X}a\\n")',
          'trimspace(" a${X}a ")',
        ),
        tie("expression"),
      )
      .map(([outer, inner]) => outer.replace("X", () => inner)),
  ),
}));

/** Checks that the displayed text is the same for all secrets, and that an edit of the public text is all that it shows. */
function checkIndependence(source: string, secrets: readonly string[]) {
  const views = secrets.map((one) => {
    const [before, after] = [4, 16].map((workers) => render(`"\${${source}}\${s}\\nW=${workers}"`, one));
    return [maskText(before!), maskChange(before!, after!)];
  });
  expect(views[0]![0]).toMatch(/\(sensitive\)\nW=4$/);
  for (const view of views) expect(view).toEqual(views[0]);
}

const secrets = fc.array(secret, { minLength: 3, maxLength: 3 });

it("shows the same text for an HCL expression, whatever its secret is", () => {
  fc.assert(fc.property(expression, secrets, checkIndependence), { numRuns: 300 });
});

it("shows the same text for templatefile, whatever its secret is", () => {
  fc.assert(
    fc.property(expression, secrets, (source, values) => {
      writeFileSync(join(directory, "t.tftpl"), `a=\${${source}}\n`);
      checkIndependence('templatefile("t.tftpl", { s = s })', values);
    }),
  );
});

const jinjaPart = fc.constantFrom(
  "a=",
  "\n",
  "{{ s }}",
  "{{ s | upper }}",
  "{{ s | length }}",
  "{{ s | default('a', true) }}",
  "{{ 'a' if s else none }}",
  "{{ m }}",
  "{{ m | to_json }}",
  "{{ m.a }}{{ m.s }}",
  "{{ m.values() | join('=') }}",
  "{{ m.values() | select | list | length }}",
  "{{ m.values() | unique | list | length }}",
  "{{ 'a' in m.values() }}",
  "{{ m.s is string }}",
  "{% set t = 'a' ~ s %}{{ t }}",
  "{% macro f(x) %}a{{ x }}{% endmacro %}{{ f(s) }}",
  "{% filter upper %}a{{ s }}{% endfilter %}",
  "{% if s is defined %}a{% endif %}",
  "{% if s | length > 3 %}a{% else %}={% endif %}",
  "{% for c in s %}a{% endfor %}",
  "{% for k, v in m.items() %}{{ k }}={{ v }}\n{% endfor %}",
  "{% for k, v in m | dictsort(by='value') %}{{ k }}{% endfor %}",
  "{% for one in m | dict2items %}{{ one.key }}={{ one.value }}{% endfor %}",
);

it("shows the same text for a Jinja template, whatever its secret is", () => {
  fc.assert(
    fc.property(fc.array(jinjaPart, { maxLength: 5 }), secrets, (parts, values) => {
      writeFileSync(join(directory, "t.j2"), `a=${parts.join("")}\n`);
      checkIndependence('provider::conn3x::jinja("t.j2", { s = s, m = { a = "a", s = s } })', values);
    }),
    { numRuns: 300 },
  );
});

it("states whether the secret in an edited line has changed", () => {
  const old = render('"URL=db://u:${s}@one\\n"', "first");
  const change = (password: string) => maskChange(old, render('"URL=db://u:${s}@two\\n"', password));
  expect(change("first")).toEqual([
    "URL=db://u:(sensitive, unchanged)@one\n",
    "URL=db://u:(sensitive, unchanged)@two\n",
  ]);
  expect(change("second")).toEqual(["URL=db://u:(sensitive)@one\n", "URL=db://u:(sensitive, changed)@two\n"]);
});
