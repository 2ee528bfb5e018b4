import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseExpression } from "../../lang/hcl/parse/parse.ts";
import { printExpression } from "../../lang/hcl/print/print.ts";
import { rewriteExpression } from "./rewrite-expression.ts";

/** Replaces every reference to `host` with `each`, unless a `for` variable shadows it. */
const rewritten = (text: string): string =>
  printExpression(
    rewriteExpression(parseExpression(new SourceFile("test", text)).expression, (node, bound) =>
      node.kind === "variable" && node.name === "host" && !bound.has("host")
        ? { ...node, name: "each" }
        : undefined,
    ),
  );

test.each([
  ["f(host.name)", "f(each.name)"],
  ["{ host = host }", "{ host = each }"],
  ["[for host in host.list : host.name]", "[for host in each.list : host.name]"],
  ["a[*].b[host.name]", "a[*].b[each.name]"],
  ["a[*].b[*][host.name]", "a[*].b[*][each.name]"],
])("rewrites %s to %s", (text, expected) => {
  expect(rewritten(text)).toBe(expected);
});
