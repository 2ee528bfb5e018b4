/** @module Reports a command, reboot or playbook that a direct run of OpenTofu or Terraform would repeat (rule C26). */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { describeStoredHost } from "../objects/weakened-security.ts";
import { identifyMachine, identifyRun } from "../objects/work-identity.ts";
import type { Change } from "./change.ts";

/** Returns a function to call for each change of a plan. It reports the second one of an equal deletion and creation. */
export function createRepeatedRunCheck(): (change: Change) => readonly Diagnostic[] {
  const loops = new Map<string, string | undefined>();
  return ({ type, decision: { action }, before, after }) => {
    if (action !== "create" && action !== "delete") return [];
    const [object, opposite] = action === "create" ? [after, "delete"] : [before, "create"];
    const [run, machine] = [identifyRun(type, object), identifyMachine(object)];
    if (run === undefined || machine === undefined) return [];
    const loop = getStringAt(object, at("loop_lock"));
    loops.set(action + run + machine, loop);
    if (!loops.has(opposite + run + machine)) return [];
    const other = loops.get(opposite + run + machine);
    // The provider sees no addresses. Only `loop_lock` shows that the difference may be a new `for_each` key.
    const mayBeNewKey = loop && other ? loop === other : loop !== other;
    const detail = `This plan destroys a ${type} instance that has already run on ${describeStoredHost(object)}, and creates another one that does the same. If you renamed its step, module, circuit or host, add a moved block. "conn3x plan" prints the block, or moves a renamed host itself. To run it again, forget the old instance with "state rm" or with a removed block that sets destroy = false.`;
    return mayBeNewKey
      ? [warningDiagnostic("missing-moved-block", "Renamed step or handler will run again", detail)]
      : [errorDiagnostic("renamed-step-would-run-again", "Renamed step would run again", detail)];
  };
}
