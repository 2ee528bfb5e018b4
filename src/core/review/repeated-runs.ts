/** @module Reports a command, reboot or playbook that a direct run of OpenTofu or Terraform would repeat (rule C26). */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getFields, getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { describeStoredHost } from "../objects/describe-stored-host.ts";
import { identifyMachine, identifyRun, parseStepAddress } from "../objects/work-identity.ts";
import { listStrings } from "../provider-settings.ts";
import type { Change } from "./change.ts";

/**
 * Returns a function to call for each change of a plan. It reports the second one of an equal deletion and creation.
 *
 * @param config the provider's configuration
 */
export function createRepeatedRunCheck(config: Value): (change: Change) => readonly Diagnostic[] {
  const repeatable = new Set<string | undefined>(listStrings(getFields(config)?.get("circuit_ready_made")));
  const planned = new Map<string, Set<string | undefined>>();
  return ({ type, decision: { action }, before, after }) => {
    if (action !== "create" && action !== "delete") return [];
    const object = action === "create" ? after : before;
    if (repeatable.has(getStringAt(object, at("loop_lock")))) return [];
    const opposite = action === "create" ? "delete" : "create";
    const run = identifyRun(type, object);
    const machine = identifyMachine(object);
    if (run === undefined || machine === undefined) return [];
    const keys = findLoopKeys(object);
    planned.getOrInsertComputed(action + run + machine, () => new Set()).add(keys);
    const others = planned.get(opposite + run + machine);
    if (others === undefined) return [];
    const mayHaveSameKeys = keys === undefined || others.has(keys) || others.has(undefined);
    if (!mayHaveSameKeys) return [];
    const detail = `This plan destroys a ${type} instance that has already run on ${describeStoredHost(object)}, and creates another one that does the same. If you renamed its step, module, circuit or host, add a moved block. "conn3x plan" prints the block. For a renamed host or a new for_each key, run "conn3x apply -engine=tofu" (or -engine=terraform) once instead. To run it again, forget the old instance with "state rm" or with a removed block that sets destroy = false.`;
    return [errorDiagnostic("renamed-step-would-run-again", "Renamed step would run again", detail)];
  };
}

/** Returns the `for_each` keys of an instance, or undefined if they are unknown. */
function findLoopKeys(object: Change["after"]): string | undefined {
  const { keys } = parseStepAddress(object);
  if (keys !== undefined) return keys;
  // Only `loop_lock` shows that a command has unknown keys, as in a handwritten loop or an older state.
  const isInLoop = getStringAt(object, at("loop_lock")) !== undefined;
  return isInLoop ? undefined : "";
}
