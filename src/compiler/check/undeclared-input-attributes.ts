/**
 * @module Reports attributes in a module input that the variable's type does not declare. Type conversion drops them
 * silently, so a misspelt optional attribute would get its default.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { parseTypeConstraint } from "../../lang/eval/type-constraint.ts";
import type { Expression, ObjectItem } from "../../lang/hcl/syntax-tree.ts";
import type { Type } from "../../values/type.ts";
import { literalKey } from "../hosts/literal-expressions.ts";
import type { VariableBlock } from "../model.ts";

/**
 * Reports undeclared attributes in a module input. Only object literals in the call are checked, because an object that
 * is defined elsewhere may have extra attributes for other purposes.
 */
export function checkInputAttributes(
  input: Expression,
  variable: VariableBlock,
  report: DiagnosticCallback,
): void {
  function check(expression: Expression, type: Type): void {
    if ("element" in type) for (const element of getElements(expression)) check(element, type.element);
    else if (type.kind === "object" && expression.kind === "object")
      for (const item of expression.items) checkItem(item, type.attributes);
  }

  function checkItem({ key, value }: ObjectItem, attributes: Readonly<Record<string, Type>>): void {
    const name = literalKey(key);
    if (name === undefined) return;
    if (Object.hasOwn(attributes, name)) check(value, attributes[name]!);
    else
      report(
        errorDiagnostic(
          "unsupported-attribute",
          `Unknown attribute ${quoted(name)} in "${variable.name}"`,
          `The type of the variable does not include this attribute, so the module would ignore it. ${suggestOrListChoices(name, Object.keys(attributes))}`,
          { range: key },
        ),
      );
  }

  if (variable.type !== undefined) check(input, parseTypeConstraint(variable.type).type);
}

function getElements(collection: Expression): readonly Expression[] {
  if (collection.kind === "tuple") return collection.items;
  if (collection.kind === "object") return collection.items.map(({ value }) => value);
  return collection.kind === "for" && !collection.grouped ? [collection.value] : [];
}
