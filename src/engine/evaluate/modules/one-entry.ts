/**
 * @module One entry of a map that passes into or out of a module, evaluated without the others.
 *
 * A value for each host is a map by host name, `{ for name, one in conn3x_command.app__version : name => one.stdout }`. A step
 * that takes its own host's entry refers to that host alone: it neither waits for later batches nor fails with another host,
 * and a thousand hosts do not each go through the instances of all.
 */
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createInnerScope, type Scope } from "../../../lang/eval/scope.ts";
import type { Expression } from "../../../lang/hcl/tree.ts";
import type { PathStep } from "../../../values/path.ts";
import { stringValue, type Value } from "../../../values/value.ts";
import { meaningOf } from "../hosts/host-instances.ts";
import type { Access } from "../resources/resource-values.ts";

/**
 * @param step what follows the name of the value in a reference
 * @param scopeWith gives the scope of the expression, which notes what is looked at
 * @param accesses gets what the entry refers to
 * @returns undefined where only the whole value can tell: for another form than `{ for k, v in … : k => … }`, for marks on the
 *   collection, and for any problem, which is reported with the whole
 */
export function oneEntry(
  written: Expression,
  step: PathStep | undefined,
  scopeWith: (accesses: Access[]) => Scope,
  accesses: Access[] | undefined,
): Value | undefined {
  const map = meaningOf(written);
  if (step === undefined || !("key" in step) || map.kind !== "for" || map.grouped) return undefined;
  const { key, keyName, valueName, collection, condition, file, start, end } = map;
  if (key?.kind !== "variable" || key.name !== keyName) return undefined;
  // A text that is a number would index a list as well, whose keys are numbers in the `for`.
  if (!Number.isNaN(Number(step.key))) return undefined;
  const own: Access[] = [];
  const bound = new Map([[wantedKey, stringValue(step.key)]]);
  const scope = createInnerScope(scopeWith(own), bound);
  const valueFor = (expression: Expression): Value | undefined => {
    const { value, diagnostics } = evaluate(expression, scope);
    return diagnostics.length === 0 ? value : undefined;
  };
  const index = { ...key, name: wantedKey };
  const element = valueFor({ kind: "index", collection, key: index, legacy: false, file, start, end });
  if (!isUnmarked(element) || element.type.kind === "dynamic") return undefined;
  bound.set(keyName, stringValue(step.key)).set(valueName, element);
  const isKept = condition && valueFor(condition);
  if (condition !== undefined && !(isUnmarked(isKept) && isKept.data === true)) return undefined;
  const value = valueFor(map.value);
  if (value !== undefined) for (const access of own) accesses?.push(access);
  return value;
}

/** No identifier, so that it hides nothing that the collection refers to. */
const wantedKey = "wanted key";

const isUnmarked = (value: Value | undefined): value is Value =>
  value !== undefined && (value.marks?.size ?? 0) === 0;
