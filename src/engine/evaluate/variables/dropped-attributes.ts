/**
 * @module Warns about the attributes of a module argument that the conversion to the variable's type drops. A misspelt
 * optional attribute would otherwise get its default without notice.
 */
import type { VariableBlock } from "../../../compiler/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../../diagnostics/suggestions.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { isElements } from "../../../values/nested-values.ts";
import type { Type } from "../../../values/type.ts";
import type { Value } from "../../../values/value.ts";

interface DroppedAttribute {
  /** The name, or undefined if it is part of a sensitive value. */
  readonly name: string | undefined;
  /** The attributes that the type declares instead. */
  readonly declared: readonly string[];
}

/**
 * Returns one warning for each distinct attribute name in an argument that `type` does not declare.
 *
 * @param argument the value of `expression` before the conversion
 */
export function warnAboutDroppedAttributes(
  variable: VariableBlock,
  type: Type,
  argument: Value,
  expression: Expression,
): readonly Diagnostic[] {
  const dropped = [...findDropped(argument, type, variable.sensitive)];
  return [...new Map(dropped.map(({ name, declared }) => [name, declared]))].map(([name, declared]) =>
    warningDiagnostic(
      "ignored-attribute",
      `Unknown attribute ${name === undefined ? "(sensitive value)" : quoted(name)} in "${variable.name}"`,
      `The type of the variable does not include this attribute, so the module ignores it. Correct its name, or leave it out of the argument. ${suggestOrListChoices(name ?? "", declared)}`,
      // The source of a sensitive argument may contain the secret.
      { range: variable.sensitive || containsAnyMark(argument) ? variable.range : expression },
    ),
  );
}

/** Checks whether a diagnostic comes from {@link warnAboutDroppedAttributes}. */
export const isDroppedAttributeWarning = ({ code }: Diagnostic): boolean => code === "ignored-attribute";

function* findDropped({ data, marks }: Value, type: Type, isInSecret: boolean): Iterable<DroppedAttribute> {
  const isSecret = isInSecret || Boolean(marks?.size);
  if (!isEntries(data) && !isElements(data)) return;
  for (const [key, value] of data.entries()) {
    const inner = getInnerType(type, key);
    if (inner !== undefined) yield* findDropped(value, inner, isSecret);
    else if (type.kind === "object" && typeof key === "string" && value.data !== null)
      yield { name: isSecret ? undefined : key, declared: Object.keys(type.attributes) };
  }
}

function getInnerType(type: Type, key: string | number): Type | undefined {
  if ("element" in type) return type.element;
  if (type.kind === "tuple") return type.elements[Number(key)];
  return type.kind === "object" && Object.hasOwn(type.attributes, key) ? type.attributes[key] : undefined;
}
