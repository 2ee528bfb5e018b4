/** @module Determines which optional parts of the module interface the calls of a module use. */
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import {
  callVariable,
  driftVariable,
  notifyVariable,
  whenVariable,
} from "../../calls/module-interface-names.ts";
import type { ModuleCall } from "../../model.ts";

/** The optional parts of the module interface. Each is true if at least one call uses it. */
export interface CallerFeatures {
  /** The call or an enclosing call has a `when`. */
  readonly hasCondition: boolean;
  /** The per-host arguments need facts or steps, so the call omits the hosts that `-target` excludes. */
  readonly omitsHosts: boolean;
  /** The call or an enclosing call has a `drift` block. */
  readonly hasDriftMode: boolean;
  /** The module's changes trigger a handler or a maintenance action outside the module. */
  readonly notifiesCaller: boolean;
  /** A handler outside the module restores the module's files (rule C24). */
  readonly isRestoredByCaller: boolean;
  /** The module's commands affect other handlers than those on their host (rule C24). */
  readonly hasMigrationScope: boolean;
  /** The caller notifies a handler that the module exposes. */
  readonly isNotified: boolean;
}

/**
 * Reads the features from the generated arguments of calls in circuits.
 *
 * @param calls all calls of one module. If the caller is a private copy itself, its constants must be folded already.
 */
export const readCallerFeatures = (calls: readonly ModuleCall[]): CallerFeatures => ({
  hasCondition: calls.some(({ inputs }) => !isUnset(inputs.get(whenVariable))),
  omitsHosts: calls.some(({ inputs }) => isFiltered(inputs.get(whenVariable))),
  hasDriftMode: calls.some(({ inputs }) => inputs.has(driftVariable) && !isUnset(inputs.get(driftVariable))),
  notifiesCaller: calls.some((call) => !isKeyword(findCallAttribute(call, "notifies"), false)),
  isRestoredByCaller: calls.some((call) => !isKeyword(findCallAttribute(call, "restored_by"), null)),
  hasMigrationScope: calls.some((call) => {
    const scope = findCallAttribute(call, "migration_scope");
    return scope !== undefined && !isKeyword(scope, null);
  }),
  isNotified: calls.some(({ inputs }) => inputs.has(notifyVariable)),
});

/** Checks whether an expression is the given literal. */
export const isKeyword = (node: Expression | undefined, value: boolean | null): boolean =>
  node?.kind === "keyword" && node.value === value;

/** Checks whether a map by host name is null or empty for every host. */
const isUnset = (map: Expression | undefined): boolean =>
  map?.kind === "meant"
    ? isUnset(map.written)
    : map?.kind === "for" && (isKeyword(map.value, null) || isEmptyList(map.value));

const isFiltered = (map: Expression | undefined): boolean =>
  map?.kind === "meant" ? isFiltered(map.written) : map?.kind !== "for" || map.condition !== undefined;

/** Checks whether an expression is the literal `[]`. */
export const isEmptyList = (node: Expression | undefined): boolean =>
  node?.kind === "tuple" && node.items.length === 0;

function findCallAttribute({ inputs }: ModuleCall, name: string): Expression | undefined {
  const call = inputs.get(callVariable);
  if (call?.kind !== "object") return undefined;
  return call.items.find(({ key }) => key.kind === "variable" && key.name === name)?.value;
}
