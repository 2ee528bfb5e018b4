/** @module Finds the commands that are new to the state, although their hosts show that they have run (rule C18). */

import {
  findEarlierApplyEvidence,
  findsOwnContent,
  identifyObject,
  isUnguardedCommand,
  listMachineIds,
  providerSchema,
  runsOnce,
  storesSecret,
} from "../../../core/index.ts";
import { hasUnknownCondition } from "../../../revision/skipped-instances.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { memoize, once } from "../../../values/memoize.ts";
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
  const getStoredObjects = once(() => new Set(changes.flatMap((one) => listIdentities(one, one.before))));
  // An object that the state has in another circuit or under another address is no trace of a lost state.
  const isInState = (step: OnboardingInput): boolean =>
    listIdentities(step, step.after).some((identity) => getStoredObjects().has(identity));
  /** Returns the steps of a location if the state lacks all of them, without the objects that it has under another name. */
  const listLostSteps = memoize((steps: readonly OnboardingInput[]) =>
    steps.every(isNew) ? steps.filter((step) => !isInState(step)) : [],
  );
  const listEvidence = memoize((steps: readonly OnboardingInput[]) =>
    findEarlierApplyEvidence(steps, adopts).length === 0
      ? []
      : findEarlierApplyEvidence(listLostSteps(steps), adopts),
  );
  const byCircuit = Map.groupBy(byLocation.values(), ([first]) => first!.circuit);
  for (const command of commands) {
    const neighbours = byLocation.get(getLocation(command))!;
    if (!neighbours.every(isNew)) continue;
    const evidence = [...listEvidence(neighbours)];
    if (storesSecret(command.type, command.after)) {
      const isShared = loaded.resources.get(command.resource)?.resource.origin?.runOnce === true;
      const locations = isShared ? byCircuit.get(command.circuit)! : [neighbours];
      evidence.push(...listSecretHolders(command, locations.flatMap(listLostSteps), loaded));
    }
    if (evidence.length > 0) earlierRuns.set(command, evidence);
  }
  return earlierRuns;
}

/** Returns the existing objects that use the secret of a command. Without the secret, they can never be found up to date. */
function listSecretHolders(
  command: OnboardingInput,
  steps: readonly OnboardingInput[],
  { resources }: LoadedConfiguration,
): readonly OnboardingInput[] {
  const usesCommand = ({ resource }: OnboardingInput) =>
    resources.get(resource)?.uses.includes(command.resource);
  return steps.filter((step) => usesCommand(step) && findsOwnContent(step));
}

/** The commands of the ready-made modules are safe to repeat, and a `when` that uses the output of a command is a guard. */
function isUnsafeToRepeat(change: OnboardingInput, { resources }: LoadedConfiguration): boolean {
  if (change.circuit === undefined || !isUnguardedCommand(change)) return false;
  const { resource, uses = [] } = resources.get(change.resource) ?? {};
  const isOutput = (used: string): boolean => runsOnce(resources.get(used)?.resource.type ?? "");
  if (hasUnknownCondition(change.after) && uses.some(isOutput)) return false;
  return resource?.origin?.isReadyMade !== true;
}

/** Identifies an object by its address, and by each known identity of its machine. */
function listIdentities(change: OnboardingInput, object: Value): readonly string[] {
  const schema = providerSchema.resources.get(change.type);
  if (schema === undefined || isNull(object)) return [];
  const { value } = unmarkDeep(object);
  return [undefined, ...listMachineIds(change)].flatMap(
    (machine) => identifyObject({ name: change.type, schema }, value, machine) ?? [],
  );
}
