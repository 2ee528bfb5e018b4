/**
 * @module What the text of an expression shows of a setting of a host or a login, without evaluating it.
 */

import type { Given, GivenEntry } from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/tree.ts";
import { describeLiteral } from "../check/literal-values.ts";
import { isNullLiteral, literalKey, literalString } from "./literal.ts";

export function toValidatorInput(expression: Expression): Given {
  if (expression.kind === "parentheses") return toValidatorInput(expression.inner);
  const called = describeLiteral(expression);
  const common = { called: called ?? "not known", isWritten: true, range: expression };
  if (called === undefined) return { kind: "unknown", ...common };
  if (isNullLiteral(expression)) return { kind: "null", ...common };
  switch (expression.kind) {
    case "tuple":
      return { kind: "list", items: expression.items.map(toValidatorInput), ...common };
    case "object":
      return {
        kind: "object",
        entries: expression.items.map(({ key, value }) => toValidatorEntry(literalKey(key), key, value)),
        ...common,
      };
    case "number":
      return { kind: "other", text: expression.text, ...common };
    default: {
      const text = literalString(expression);
      return text === undefined ? { kind: "other", ...common } : { kind: "string", text, ...common };
    }
  }
}

const toValidatorEntry = (
  name: string | undefined,
  nameRange: Expression,
  value: Expression,
): GivenEntry => ({
  name,
  nameRange,
  value: toValidatorInput(value),
});

/** Settings by name; where their names stand does not matter. */
export const toValidatorEntries = (settings: ReadonlyMap<string, Expression>): readonly GivenEntry[] =>
  [...settings].map(([name, value]) => toValidatorEntry(name, value, value));
