/** @module Reads lists of references, such as `depends_on`. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Attribute, Expression } from "../../lang/hcl/syntax-tree.ts";

/** The names in a reference without its indices, such as `["aws_instance", "web"]`. */
export type ReferencePath = readonly string[];

/**
 * Returns the references in an argument such as `depends_on = […]`, and reports any element that is not a reference.
 */
export function readReferenceList(attribute: Attribute, report: DiagnosticCallback): readonly Expression[] {
  const { name, expression } = attribute;
  if (expression.kind !== "tuple") {
    report(
      errorDiagnostic(
        "invalid-reference-list",
        `"${name}" must be a list`,
        `Put the references in square brackets: ${name} = [ … ].`,
        {
          range: expression,
          replacement: `[${expression.file.text.slice(expression.start, expression.end)}]`,
        },
      ),
    );
    return [];
  }
  return expression.items.filter((item) => {
    if (getReferencePath(item) !== undefined) return true;
    report(
      errorDiagnostic(
        "invalid-reference-list",
        `Invalid reference in "${name}"`,
        "Each element must be an unquoted reference, such as circuit.base, aws_instance.web or module.network.",
        { range: item },
      ),
    );
    return false;
  });
}

/** Returns the path of a reference such as `aws_instance.web[0]`, or undefined for any other expression. */
export function getReferencePath(expression: Expression): ReferencePath | undefined {
  switch (expression.kind) {
    case "variable":
      return [expression.name];
    case "attributeAccess": {
      const object = getReferencePath(expression.object);
      return object === undefined ? undefined : [...object, expression.name];
    }
    case "index":
      return getReferencePath(expression.collection);
    default:
      return undefined;
  }
}
