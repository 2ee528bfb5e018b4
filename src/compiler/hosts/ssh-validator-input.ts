/**
 * @module Converts host and SSH settings from HCL expressions to the input format of the SSH settings validator,
 * without evaluating them.
 */

import type { UnvalidatedSshAttribute, UnvalidatedSshSettingValue } from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { describeLiteral } from "../check/literal-values.ts";
import { isNullLiteral, literalKey, literalString } from "./literal-expressions.ts";

/**
 * Converts an HCL expression to the input format of the SSH settings validator. Anything other than a literal is marked
 * as unknown.
 */
export function toValidatorInput(expression: Expression): UnvalidatedSshSettingValue {
  if (expression.kind === "parentheses") return toValidatorInput(expression.inner);
  const description = describeLiteral(expression);
  const common = { description: description ?? "not known", isFromSource: true, range: expression };
  if (description === undefined) return { kind: "unknown", ...common };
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
): UnvalidatedSshAttribute => ({
  name,
  nameRange,
  value: toValidatorInput(value),
});

/**
 * Converts SSH settings to the validator's input format. An error about a setting's name is reported at the source
 * location of its value.
 */
export const toValidatorEntries = (
  settings: ReadonlyMap<string, Expression>,
): readonly UnvalidatedSshAttribute[] =>
  [...settings].map(([name, value]) => toValidatorEntry(name, value, value));
