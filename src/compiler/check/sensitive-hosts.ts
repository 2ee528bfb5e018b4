/**
 * @module Reports an error if the entire `hosts` map is sensitive. The map is used in `for_each`, which does not accept
 * sensitive values because it would reveal their keys.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { sensitiveHostsError } from "../../host/login/index.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { isDecryptionFunction, isVaultedInventoryCall } from "../../secrets/index.ts";
import type { VariablesAndLocals } from "../hosts/infer-shape.ts";
import { memoiseLocalAnalysis } from "../hosts/local-value-analysis.ts";

/** Reports a `hosts` expression that is known to be sensitive. Returns false if it reported an error. */
export function checkNotSensitive(
  hosts: Expression,
  values: VariablesAndLocals,
  report: DiagnosticCallback,
): boolean {
  const names: SensitivityContext = {
    variables: values.variables,
    isSensitiveLocal: memoiseLocalAnalysis(values.locals, (local) => isSensitive(local, names), false),
  };
  if (!isSensitive(hosts, names)) return true;
  report(sensitiveHostsError({ range: hosts }));
  return false;
}

interface SensitivityContext extends Pick<VariablesAndLocals, "variables"> {
  isSensitiveLocal(name: string): boolean;
}

/**
 * Checks, without evaluating the expression, whether its entire value is sensitive. A sensitive attribute alone does
 * not count.
 */
function isSensitive(expression: Expression, names: SensitivityContext): boolean {
  const isPartSensitive = (part: Expression): boolean => isSensitive(part, names);
  switch (expression.kind) {
    case "parentheses":
      return isPartSensitive(expression.inner);
    case "attributeAccess":
      return isSensitiveName(expression.object, expression.name, names) || isPartSensitive(expression.object);
    case "index":
      return isPartSensitive(expression.collection) || isPartSensitive(expression.key);
    case "conditional":
      return (
        isPartSensitive(expression.condition) ||
        (isPartSensitive(expression.then) && isPartSensitive(expression.otherwise))
      );
    case "object":
      return expression.items.some(({ key }) => key.kind !== "variable" && isPartSensitive(key));
    case "for":
      return isPartSensitive(expression.collection);
    case "call":
      if (expression.name === "sensitive" || isDecryptionFunction(expression.name)) return true;
      if (isVaultedInventoryCall(expression)) return false;
      return expression.name !== "nonsensitive" && expression.args.some(isPartSensitive);
    default:
      return false;
  }
}

/** Checks whether `var.NAME` or `local.NAME` refers to a sensitive value. */
function isSensitiveName(root: Expression, name: string, names: SensitivityContext): boolean {
  if (root.kind !== "variable") return false;
  if (root.name === "var") return names.variables.get(name)?.sensitive ?? false;
  return root.name === "local" && names.isSensitiveLocal(name);
}
