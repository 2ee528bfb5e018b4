/** @module Determines from the syntax whether the value of an expression may contain a sensitive value. */

import { printExpression } from "../../lang/hcl/print/print.ts";
import { forEachSubexpression, type LoopVariableNames, noBoundNames } from "../../lang/hcl/subexpressions.ts";
import { type AttributeAccess, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { isDecryptionFunction, isVaultedInventoryCall } from "../../secrets/index.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { memoiseLocalAnalysis } from "../hosts/local-value-analysis.ts";
import type { Configuration, ModuleCall } from "../model.ts";
import { findKind, findResource } from "./find-resource.ts";

/** Returns false only if the value cannot be sensitive. `forEach` is the source of `each.value`. */
export type SensitivityTest = (expression: Expression | undefined, forEach?: Expression) => boolean;

/** The references that hold an instance key or a part of a host that must not be sensitive. */
const publicReference =
  /^(?:each\.key|each\.value\.(?:key|(?:host\.)?name)|count\.index|(?:path|terraform)\.\w+)$/;

/**
 * Creates the test for the expressions of a module.
 * @param isSensitiveInput checks whether a caller may pass a sensitive value to a variable
 */
export function createSensitivityTest(
  { variables, locals, modules, resources, circuits, isModule, sensitiveInputs }: Configuration,
  isSensitiveInput = (name: string): boolean =>
    sensitiveInputs?.has(name) ?? (isModule || circuits.some(({ isCalled }) => isCalled)),
): SensitivityTest {
  const expressions = new Map([...locals].map(([name, { expression }]) => [name, expression]));
  const isSensitiveLocal = memoiseLocalAnalysis(expressions, (local) => test(local), true);
  const results = new Map<Expression | ModuleCall, boolean>();
  /** Remembers a result, and ends a cycle of references. */
  const once = (key: Expression | ModuleCall, compute: () => boolean): boolean => {
    const known = results.get(key);
    if (known !== undefined) return known;
    results.set(key, true);
    const result = compute();
    results.set(key, result);
    return result;
  };

  function hasSensitiveOutput(call: ModuleCall): boolean {
    if (call.configuration === undefined) return true;
    const inner = createSensitivityTest(call.configuration, (name) =>
      test(call.inputs.get(name), call.forEach),
    );
    const outputs = [...call.configuration.outputs.values()];
    return outputs.some((one) => !one.isGenerated && (one.sensitive || inner(one.expression)));
  }

  /** Returns undefined unless the node reads an attribute of a Conn3x resource. */
  function isSensitiveResult({ object, name }: AttributeAccess): boolean | undefined {
    const address = findResource(object, new Map());
    const attribute = findKind(address)?.schema.attributes[name];
    const resource = attribute && resources.find((one) => one.address === address);
    if (attribute === undefined || resource === undefined) return undefined;
    const setting = findAttribute(resource.body, name)?.expression;
    if (attribute.sensitive || attribute.concealed) return true;
    return setting !== undefined && once(setting, () => test(setting, resource.forEach));
  }

  /** Checks a whole Conn3x resource, such as the collection of a loop. */
  function isSensitiveResource(address: string): boolean {
    const resource = resources.find((one) => one.address === address);
    const attributes = findKind(address)?.schema.attributes;
    if (resource === undefined || attributes === undefined) return true;
    return Object.entries(attributes).some(([name, { computed, sensitive }]) => {
      const setting = findAttribute(resource.body, name)?.expression;
      if (setting === undefined) return computed && sensitive && !("sensitive" in attributes);
      return name === "sensitive" || sensitive || once(setting, () => test(setting, resource.forEach));
    });
  }

  function test(
    node: Expression | undefined,
    forEach?: Expression,
    bound: LoopVariableNames = noBoundNames,
  ): boolean {
    if (node === undefined) return false;
    if (
      node.kind === "call" &&
      (node.name === "sensitive" || isDecryptionFunction(node.name) || isVaultedInventoryCall(node))
    )
      return true;
    const result = node.kind === "attributeAccess" ? isSensitiveResult(node) : undefined;
    if (result !== undefined) return result;
    // The key of an index can be sensitive too, so only a reference without one is resolved here.
    const path =
      getReferencePath(node) && !printExpression(node).includes("[") ? getReferencePath(node) : undefined;
    if (path === undefined) {
      let found = false;
      forEachSubexpression(node, bound, (part, inner) => {
        found ||= test(part, forEach, inner);
      });
      return found;
    }
    const [root = "", name = ""] = path;
    // A loop variable is covered by its collection.
    if (bound.has(root) || publicReference.test(path.join("."))) return false;
    if (root === "var") return variables.get(name)?.sensitive === true || isSensitiveInput(name);
    if (root === "local") return isSensitiveLocal(name);
    if (root === "each") return test(forEach);
    const call = root === "module" ? modules.get(name) : undefined;
    if (call !== undefined) return once(call, () => hasSensitiveOutput(call));
    return root !== "conn3x_facts" && isSensitiveResource(`${root}.${name}`);
  }
  return test;
}
