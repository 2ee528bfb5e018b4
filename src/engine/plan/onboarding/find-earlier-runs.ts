/** @module Finds the commands that are new to the state, although their hosts show that they have run (rule C18). */

import {
  findEarlierApplyEvidence,
  identifyObject,
  isUnguardedCommand,
  providerSchema,
  runsOnce,
} from "../../../core/index.ts";
import { hasUnknownCondition } from "../../../revision/skipped-instances.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { once } from "../../../values/memoize.ts";
import { isNull, type Value } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getLocation, isNew, type OnboardingInput } from "./onboarding-input.ts";

/**
 * Returns the unguarded commands of the circuits that the state lacks on a host, and that an earlier apply has left there.
 * Each command maps to the steps that are the evidence.
 *
 * @param changes all planned changes, including the unchanged instances
 * @param adopts whether the run uses `-adopt`
 */
export function findEarlierRuns(
  changes: readonly OnboardingInput[],
  loaded: LoadedConfiguration,
  adopts: boolean,
): ReadonlyMap<OnboardingInput, readonly OnboardingInput[]> {
  const earlierRuns = new Map<OnboardingInput, readonly OnboardingInput[]>();
  const commands = changes.filter((change) => isNew(change) && isUnsafeToRepeat(change, loaded));
  if (commands.length === 0) return earlierRuns;
  const byLocation = Map.groupBy(changes, getLocation);
  const getStoredObjects = once(() => new Set(changes.map(({ type, before }) => identify(type, before))));
  // An object that the state has under another name, as in another circuit, is no trace of a lost state.
  const isInState = ({ type, after }: OnboardingInput): boolean => {
    const identity = identify(type, after);
    return identity !== undefined && getStoredObjects().has(identity);
  };
  for (const [location, local] of Map.groupBy(commands, getLocation)) {
    const neighbours = byLocation.get(location)!;
    if (!neighbours.every(isNew)) continue;
    if (findEarlierApplyEvidence(neighbours, adopts).length === 0) continue;
    const evidence = findEarlierApplyEvidence(
      neighbours.filter((step) => !isInState(step)),
      adopts,
    );
    if (evidence.length === 0) continue;
    for (const command of local) earlierRuns.set(command, evidence);
  }
  return earlierRuns;
}

/** The commands of the ready-made modules are safe to repeat, and a `when` that uses the output of a command is a guard. */
function isUnsafeToRepeat(change: OnboardingInput, { resources }: LoadedConfiguration): boolean {
  if (change.circuit === undefined || !isUnguardedCommand(change)) return false;
  const { resource, uses = [] } = resources.get(change.resource) ?? {};
  const isOutput = (used: string): boolean => runsOnce(resources.get(used)?.resource.type ?? "");
  if (hasUnknownCondition(change.after) && uses.some(isOutput)) return false;
  return resource?.origin?.isReadyMade !== true;
}

function identify(name: string, object: Value): string | undefined {
  const schema = providerSchema.resources.get(name);
  if (schema === undefined || isNull(object)) return undefined;
  return identifyObject({ name, schema }, unmarkDeep(object).value);
}
