/** @module Evaluates the example on a resource's page, so that other sections can refer to the same object. */
import { SourceFile } from "../../../diagnostics/source.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createScope } from "../../../lang/eval/scope.ts";
import { parseFile } from "../../../lang/hcl/parse/parse.ts";
import type { Kind } from "../../../resources/framework/kind.ts";
import { type Plain, type PlainObject, toPlain } from "../../../values/plain-data.ts";
import { objectValue, stringValue } from "../../../values/value.ts";
import { convertToResources } from "./resource-example.ts";

/** Returns the first instance of a type in its example. Settings that are omitted or are not literals are null. */
export function evaluateExample(kind: Kind): { readonly address: string; readonly settings: PlainObject } {
  const text = convertToResources(kind.example ?? "");
  const { labels, body } = parseFile(new SourceFile("", text))
    .body.items.filter((item) => item.kind === "block")
    .find((block) => block.labels[0]!.value === kind.type)!;
  // In the examples, `for_each` is a literal set or a map with quoted keys.
  const key = /\bfor_each\b[^"]*"([^"]+)"/.exec(text.slice(body.start, body.end))?.[1];
  const scope = createScope({ each: objectValue(new Map([["key", stringValue(key ?? "")]])) });
  const settings: Record<string, Plain> = {};
  for (const name of Object.keys(kind.schema.attributes)) {
    const argument = body.items
      .filter((item) => item.kind === "attribute")
      .find((item) => item.name === name);
    const result = argument && evaluate(argument.expression, scope);
    settings[name] = result?.diagnostics.length === 0 ? toPlain(result.value) : null;
  }
  return { address: `${kind.type}.${labels[1]!.value}${key === undefined ? "" : `["${key}"]`}`, settings };
}
