/** @module Checks that references to local modules use existing outputs and have an instance key if one is needed. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { AttributeAccess, Expression } from "../../lang/hcl/syntax-tree.ts";
import { isInternalName } from "../calls/module-interface-names.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import type { ModuleCall } from "../model.ts";

/** Returns an error for each module reference that has an unknown output or lacks a required instance key. */
export function findMissingOutputs(
  expressions: readonly Expression[],
  modules: ReadonlyMap<string, ModuleCall>,
): readonly Diagnostic[] {
  const found: Diagnostic[] = [];
  for (const expression of expressions) {
    visitExpression(expression, (node, bound) => {
      if (node.kind !== "attributeAccess" || bound.has("module")) return;
      const problem = checkOutputReference(node, modules);
      if (problem !== undefined) found.push(problem);
    });
  }
  return found;
}

function checkOutputReference(
  node: AttributeAccess,
  modules: ReadonlyMap<string, ModuleCall>,
): Diagnostic | undefined {
  const whole = findModuleCall(node.object, modules);
  if (whole !== undefined && (whole.forEach ?? whole.count) !== undefined) {
    return errorDiagnostic(
      "missing-instance-key",
      `Missing instance key for module.${getDeclaredName(whole)}`,
      `This module has multiple instances, so the reference must select one. Use module.${getDeclaredName(whole)}[KEY].${node.name}.`,
      { range: node },
    );
  }
  const call =
    whole ?? (node.object.kind === "index" ? findModuleCall(node.object.collection, modules) : undefined);
  const { outputs, skipped } = call?.configuration ?? {};
  if (skipped?.blocks.has("anything")) return undefined;
  if (call === undefined || outputs === undefined) return undefined;
  // The generated `revisions` output is empty for a call in a circuit, which uses `notify` instead.
  const names = [...outputs.values()].flatMap(({ name, isGenerated }) =>
    isGenerated && call.member ? [] : name,
  );
  if (names.includes(node.name) || (isInternalName(node.name) && outputs.has(node.name))) return undefined;
  return errorDiagnostic(
    "unknown-output",
    `Module "${getDeclaredName(call)}" has no output "${node.name}"`,
    `The module does not declare an output with this name. ${suggestOrListChoices(node.name, names.filter((name) => !isInternalName(name)).sort())}`,
    { range: node.nameRange },
  );
}

const getDeclaredName = ({ name, member }: ModuleCall): string => member?.name ?? name;

/** Returns the module call that `module.NAME` refers to, or undefined for any other expression. */
const findModuleCall = (
  node: Expression,
  modules: ReadonlyMap<string, ModuleCall>,
): ModuleCall | undefined =>
  node.kind === "attributeAccess" && node.object.kind === "variable" && node.object.name === "module"
    ? modules.get(node.name)
    : undefined;
