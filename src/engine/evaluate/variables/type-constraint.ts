/** @module Parses the type constraints of input variables. */
import { applyDefaults } from "../../../lang/eval/optional-attribute-defaults.ts";
import { parseTypeConstraint } from "../../../lang/eval/type-constraint.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { dynamicType, type Type } from "../../../values/type.ts";
import type { Value } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";

export interface VariableTypeConstraint {
  readonly type: Type;
  /** Fills in the default values of `optional()` attributes. */
  readonly withDefaults: (value: Value) => Value;
}

/** The constraint of a variable that declares no type. */
export const anyTypeConstraint: VariableTypeConstraint = {
  type: dynamicType,
  withDefaults: (value) => value,
};

/** Parses a type expression, and reports an error if it is not a valid type constraint. */
export function readConstraint(
  expression: Expression,
  problems: DiagnosticCollector,
): VariableTypeConstraint {
  const { type, defaults, diagnostics } = parseTypeConstraint(expression);
  problems.reportAll(diagnostics);
  return { type, withDefaults: (value) => applyDefaults(value, defaults) };
}
