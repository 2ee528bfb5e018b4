/**
 * @module Checks the keys in step references such as `step.sites["blog"]`, if the step's keys are known at compile
 * time.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { AttributeAccess, IndexAccess } from "../../lang/hcl/syntax-tree.ts";
import type { StepDeclaration } from "../declare/declaration.ts";
import { literalKey, literalKeys } from "../hosts/literal-expressions.ts";

/**
 * Returns an error if a step reference has an unknown or unexpected instance key.
 *
 * @param node a reference of the form `step.NAME.x` or `step.NAME[x]`
 */
export function checkStepKey(
  step: StepDeclaration,
  node: AttributeAccess | IndexAccess,
): Diagnostic | undefined {
  const isName = node.kind === "attributeAccess";
  const key = isName ? node.name : node.key.kind === "variable" ? undefined : literalKey(node.key);
  if (key === undefined) return undefined;
  const range = isName ? node.nameRange : node.key;
  const isAttribute = Object.keys(step.kind!.schema.attributes).includes(key);
  if (step.forEach === undefined) {
    // `step.NAME["x"]` is valid if x is an attribute. The form `step.NAME.x` is validated later.
    if (isName || isAttribute) return undefined;
    const detail = `The step does not set for_each, so it has a single instance on each host. Use step.${step.name}.NAME.`;
    return errorDiagnostic(
      "unexpected-instance-key",
      `Unexpected instance key for step "${step.name}"`,
      detail,
      { range },
    );
  }
  const keys = literalKeys(step.forEach);
  if (keys === undefined || keys.includes(key)) return undefined;
  return errorDiagnostic(
    "unknown-instance-key",
    `Step "${step.name}" has no key ${quoted(key)}`,
    isName && isAttribute
      ? `The step sets for_each, so the reference must select an instance. Use step.${step.name}[${quoted(keys[0] ?? "KEY")}].${key}.`
      : `The for_each value of the step does not contain this key. ${suggestOrListChoices(key, keys)}`,
    { range },
  );
}
