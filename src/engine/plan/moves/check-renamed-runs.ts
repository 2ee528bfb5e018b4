/** @module Refuses a plan that would repeat a command, reboot or playbook because its step has a new name (rule C26). */

import { identifyMachine, identifyRun, isDelegated, isReboot } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { isRecordedWithoutRunning } from "../../../revision/onboarding-decision.ts";
import { instanceAddress, withoutModuleKeys } from "../../../values/address.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { displayName } from "../../../values/step-name.ts";
import type { Value } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import { formatHint } from "../objects/retained-object-warnings.ts";
import { collectRemovedBlocks, matchesRemovedBlock } from "../stored/removed-blocks.ts";
import { createMoveSuggester, identifyMove, splitName } from "./suggest-moved-block.ts";

export type RemovedInstance = Pick<
  PlannedChange,
  "address" | "type" | "name" | "key" | "circuit" | "member" | "host" | "ownKey" | "before"
>;

/**
 * Returns one error for all instances that the same `moved` block would cover.
 *
 * @param excluded the deletions that options such as `-step` leave out
 */
export function checkRenamedRuns(
  changes: readonly PlannedChange[],
  excluded: readonly RemovedInstance[],
  { configuration, resources }: LoadedConfiguration,
): readonly Diagnostic[] {
  const blocks = collectRemovedBlocks(configuration);
  const removed = [
    ...changes.filter(({ decision, deposed }) => decision.action === "delete" && !deposed),
    ...excluded,
  ]
    .flatMap((one) => toRun(one, one.before))
    .filter((one) => !blocks.some((block) => matchesRemovedBlock(block, one)));
  if (removed.length === 0) return [];
  const [byPlace, unpaired] = [Map.groupBy(removed, ({ run, place }) => run + place), new Set(removed)];
  const suggest = createMoveSuggester(changes.filter(({ decision }) => decision.action !== "delete"));
  // The commands of the ready-made modules can safely run again if they have not been moved.
  const isRepeatable = (change: PlannedChange): boolean =>
    resources.get(getResourceAddress(change))?.resource.origin?.isReadyMade === true &&
    !isReboot(change.type);
  const pairs = changes
    .filter(({ decision }) => decision.action === "create" && !isRecordedWithoutRunning(decision))
    .filter((one) => !isRepeatable(one))
    .flatMap((one) => toRun(one, one.after))
    .flatMap((now) => {
      // A `run_once` step with a new name may be assigned to another host.
      const isAnywhere =
        resources.get(now.resource)?.resource.origin?.runOnce && !byPlace.has(now.run + now.place);
      const found = isAnywhere
        ? removed.filter(({ run, resource }) => run === now.run && !resources.has(resource))
        : (byPlace.get(now.run + now.place) ?? []);
      // Another key of a module call is a new run.
      if (found.some((old) => old.resource !== now.resource && old.block === now.block)) return [];
      const free = found.filter((one) => unpaired.has(one));
      // Deletions are in reverse order, so the last one is the earliest step.
      const old = free.find(({ step }) => step === now.step) ?? free.at(-1);
      unpaired.delete(old!);
      const move =
        old && suggest(old.address, isAnywhere ? instanceAddress(now.resource, old.key) : now.address);
      return move ? { old, now, move } : [];
    });
  return [...Map.groupBy(pairs, ({ move }) => identifyMove(move)).values()].map((group) => {
    const { old, now } = group[0]!;
    const moves = group.map(({ move }) => move);
    const names = new Set(group.map(({ now }) => displayName({ ...now, host: undefined })));
    const sources = new Set(group.map(({ old }) => (resources.has(old.resource) ? old.address : old.block)));
    const removals = [...sources].map(
      (from) => `  removed {\n    from = ${from}\n    lifecycle {\n      destroy = false\n    }\n  }`,
    );
    return errorDiagnostic(
      "renamed-step-would-run-again",
      "Renamed step would run again",
      `${displayName(old)} has already run, and the new ${displayName(now)} does the same.${formatHint(moves, [...names])}\n\nTo run it again, add this outside the circuits instead:\n\n${removals.join("\n")}`,
    );
  });
}

/** Describes the run of a step that acts once. The result is empty for any other instance. */
function toRun(instance: RemovedInstance, marked: Value) {
  const object = unmarkDeep(marked).value;
  const [run, machine] = [identifyRun(instance.type, object), identifyMachine(object)];
  if (run === undefined || machine === undefined) return [];
  const resource = getResourceAddress(instance);
  // With `run_on`, unrelated hosts perform the same action on one machine.
  const place = JSON.stringify([machine, instance.ownKey, isDelegated(object) && instance.host]);
  const step = splitName(instance.address).at(-1);
  return [{ ...instance, run, place, step, resource, block: withoutModuleKeys(resource) }];
}
