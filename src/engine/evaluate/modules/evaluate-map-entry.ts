/**
 * @module Evaluates one entry of a map in a module input or output, without evaluating the other entries.
 *
 * Per-host values are passed as maps keyed by host name, such as `{ for name, one in conn3x_command.app__version : name
 * => one.stdout }`. A step that reads only its own host's entry then depends only on that host. It does not wait for
 * later host batches or fail when another host fails, and evaluation does not become quadratic in the number of hosts.
 */
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createInnerScope, type Scope } from "../../../lang/eval/scope.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import type { PathStep } from "../../../values/path.ts";
import { stringValue, type Value } from "../../../values/value.ts";
import { toDirectLookups } from "../hosts/optimize-step-references.ts";
import type { RecordedResourceReference } from "../resources/resource-values.ts";

/**
 * Evaluates a single entry of a map expression such as `{ for k, v in … : k => … }`, skipping the other entries.
 *
 * @param step the index that selects the entry, such as `["web1"]` in `var.ports["web1"]`
 * @param scopeWith creates the evaluation scope, which records resource reads in the given array
 * @param accesses receives the resources that the entry reads
 * @returns the entry, or undefined if the caller must evaluate the whole map. This happens if the expression has a
 *   different form, the collection is sensitive or ephemeral, or evaluation produces a diagnostic.
 */
export function evaluateMapEntry(
  written: Expression,
  step: PathStep | undefined,
  scopeWith: (accesses: RecordedResourceReference[]) => Scope,
  accesses: RecordedResourceReference[] | undefined,
): Value | undefined {
  const map = toDirectLookups(written);
  if (step === undefined || !("key" in step) || map.kind !== "for" || map.grouped) return undefined;
  const { key, keyName, valueName, collection, condition, file, start, end } = map;
  if (key?.kind !== "variable" || key.name !== keyName) return undefined;
  // Fall back to full evaluation for keys such as "0". The collection could be a list, whose `for` keys are numbers
  // instead of strings.
  if (!Number.isNaN(Number(step.key))) return undefined;
  const own: RecordedResourceReference[] = [];
  const bound = new Map([[keyVariableName, stringValue(step.key)]]);
  const scope = createInnerScope(scopeWith(own), bound);
  const valueFor = (expression: Expression): Value | undefined => {
    const { value, diagnostics } = evaluate(expression, scope);
    return diagnostics.length === 0 ? value : undefined;
  };
  const index = { ...key, name: keyVariableName };
  const element = valueFor({ kind: "index", collection, key: index, legacy: false, file, start, end });
  if (!isUnmarked(element) || element.type.kind === "dynamic") return undefined;
  bound.set(keyName, stringValue(step.key)).set(valueName, element);
  const isKept = condition && valueFor(condition);
  if (condition !== undefined && !(isUnmarked(isKept) && isKept.data === true)) return undefined;
  const value = valueFor(map.value);
  if (value !== undefined) for (const access of own) accesses?.push(access);
  return value;
}

/**
 * The name of the temporary variable that holds the map key being looked up. The space prevents collisions with
 * user-defined names.
 */
const keyVariableName = "wanted key";

const isUnmarked = (value: Value | undefined): value is Value =>
  value !== undefined && (value.marks?.size ?? 0) === 0;
