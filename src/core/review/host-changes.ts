/**
 * @module Refuses a direct run of OpenTofu or Terraform that would destroy an instance and create it again under another
 * host name, where the embedded engine keeps it (rule C26).
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { createListedHostCheck, getSshBlock } from "../../host/login/index.ts";
import { kinds } from "../../resources/index.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { getFields, getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { isDelegated } from "../host-lifecycle/removal-evidence.ts";
import { describeStoredHost } from "../objects/describe-stored-host.ts";
import { repeatsResult } from "../objects/kept-result.ts";
import {
  identifyMachine,
  identifyObject,
  identifyRun,
  isAmong,
  parseStepAddress,
} from "../objects/work-identity.ts";
import { listRunOncePaths, listStrings } from "../provider-settings.ts";
import type { Change } from "./change.ts";

/**
 * Returns a function to call for each change of a plan. It reports the first deletion and creation that belong together.
 *
 * @param config the provider's configuration
 */
export function createHostChangeCheck(config: Value): (change: Change) => readonly Diagnostic[] {
  const settings = getFields(config);
  const isListed = createListedHostCheck(settings?.get("circuit_hosts"));
  const staying = listStrings(settings?.get("circuit_run_once"));
  const runOnce = listRunOncePaths(config);
  // An address is undefined if the configuration does not reveal it.
  const renamed = listStrings(settings?.get("circuit_renamed_hosts")).map((name) =>
    getStringAt(config, at("circuit_hosts", ...name.split("/"))),
  );
  const planned = new Map<string, Value[]>();
  let isDone = runOnce.length === 0 && renamed.length === 0;
  const isRenamed = (added: Value): boolean =>
    renamed.some(
      (one) => one === undefined || isDelegated(added) || one === getStringAt(added, at("ssh", "address")),
    );
  const check = (type: string, old: Value, added: Value, isRun: boolean): Diagnostic | undefined => {
    const { step, keys } = parseStepAddress(added);
    const stored = parseStepAddress(old).step ?? step;
    const isSameMachine = identifyMachine(old) === identifyMachine(added);
    const listed = isListed(getSshBlock(old));
    const isMoved = isAmong(runOnce, added) && stored === step && !isSameMachine;
    if (isMoved && isAmong(staying, added) && listed !== false) return runOnceError(step!, old, added);
    const hasSameKeys = (parseStepAddress(old).keys ?? keys) === keys;
    if (isMoved && hasSameKeys && repeatsResult(type, old, added)) return lostResultError(step!, old, added);
    // On one machine, `createRepeatedRunCheck` distinguishes a renamed command from a new key.
    const isPair = isSameMachine ? !isRun || isDelegated(added) : listed !== true;
    return isPair && isRenamed(added) ? renamedHostError(added) : undefined;
  };
  return ({ type, decision: { action }, before, after }) => {
    if (isDone || (action !== "create" && action !== "delete")) return [];
    const object = action === "create" ? after : before;
    const opposite = action === "create" ? "delete" : "create";
    const kind = kinds.get(type);
    if (kind?.role !== "step" || isSkipped(object)) return [];
    if (action === "create" && !isAmong(runOnce, after) && !isRenamed(after)) return [];
    const run = identifyRun(type, object);
    // An older state has no `step_address`, and neither have most steps that manage an object.
    const work = run ?? identifyObject({ name: type, schema: kind.schema }, object, "");
    const isRun = run !== undefined;
    const checkAgainst = (other: Value) =>
      action === "create" ? check(type, other, object, isRun) : check(type, object, other, isRun);
    for (const key of [getStringAt(object, at("step_address")), work].filter((one) => one !== undefined)) {
      planned.getOrInsert(action + key, []).push(object);
      for (const other of planned.get(opposite + key) ?? []) {
        const error = checkAgainst(other);
        if (error === undefined) continue;
        isDone = true;
        return [error];
      }
    }
    return [];
  };
}

const runOnceError = (step: string, old: Value, added: Value): Diagnostic =>
  errorDiagnostic(
    "run-once-host-changed",
    "Step with run_once would move to another host",
    `${step} has run on ${describeStoredHost(old)}, and this plan would remove it there and run it again on ${describeStoredHost(added)}, because OpenTofu and Terraform always use the first host of the circuit. Add rollout { first = ["HOST"], batch = "100%" } to the circuit, with one argument per line and the name of the host that is to have its run_once steps. If you have renamed or removed that host, run "conn3x apply" once instead, with -engine=tofu or -engine=terraform.`,
  );

const lostResultError = (step: string, old: Value, added: Value): Diagnostic =>
  errorDiagnostic(
    "run-once-host-changed",
    "Step with run_once would lose its result",
    `${step} has run on ${describeStoredHost(old)}, and this plan would discard its result and run it again on ${describeStoredHost(added)}. To move the result, run "conn3x apply" once instead, with -engine=tofu or -engine=terraform. To run it again, forget the old instance with "state rm".`,
  );

const renamedHostError = (added: Value): Diagnostic =>
  errorDiagnostic(
    "host-move-incomplete",
    "Cannot move all instances of a renamed host",
    `This plan would destroy an instance and create it again on ${describeStoredHost(added)}, because OpenTofu and Terraform cannot apply the moved block of a host to a computed for_each. Run "conn3x apply -engine=tofu" (or -engine=terraform) once, which moves all instances. Alternatively, add a moved block outside the circuits for each such instance, as from TYPE.NAME["OLD/KEY"] to TYPE.NAME["NEW/KEY"]. If the rename has already been applied, delete its moved block.`,
  );
