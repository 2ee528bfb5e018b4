/**
 * @module Gives the steps that edit one file the diffs that they have after each other. This needs the content of the
 * file, which a saved plan must not store, so a saved plan stores the resulting diffs instead.
 */
import { diffEditsInSequence, type KeptParts } from "../../core/index.ts";
import type { FileDiff } from "../../revision/file-diff.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import { toObjectChange } from "./objects/retain-shared-objects.ts";
import { objectName, type PlannedInstance } from "./planned-instance.ts";

/** The file diffs that a plan shows, by {@link objectName}. */
export type FileDiffsByObject = Readonly<Record<string, readonly FileDiff[]>>;

/**
 * Returns the instances with diffs that take the earlier edits of the same file into account.
 *
 * @param instances the deletions, followed by the other instances in dependency order, with shared objects marked as kept
 */
export function sequenceFileDiffs(
  instances: readonly PlannedInstance[],
  getKeptParts: (instance: PlannedInstance) => KeptParts | undefined,
): readonly PlannedInstance[] {
  const changes = instances.flatMap((instance) => {
    const { currentFiles, addSecrets, priorPrivate, existing, realNames } = instance;
    if (currentFiles === undefined) return [];
    const leavesPrior = getKeptParts(instance)?.shared.isWhole === true;
    return {
      ...toObjectChange(instance),
      ...{ instance, currentFiles, addSecrets, priorPrivate, leavesPrior },
      realNames: { ...existing?.realNames, ...realNames },
    };
  });
  const diffs = new Map([...diffEditsInSequence(changes)].map(([{ instance }, own]) => [instance, own]));
  return instances.map((instance) => withFileDiffs(instance, diffs.get(instance)));
}

const withFileDiffs = <C extends Pick<PlannedChange, "decision">>(
  change: C,
  fileDiffs: readonly FileDiff[] | undefined,
): C => (fileDiffs === undefined ? change : { ...change, decision: { ...change.decision, fileDiffs } });

const getName = (change: PlannedChange): string => objectName({ ...change, subject: change });

/** Returns the diffs that a saved plan must store. */
export const collectFileDiffs = ({ changes }: Plan): FileDiffsByObject =>
  Object.fromEntries(
    changes.flatMap((change) =>
      change.decision.fileDiffs ? [[getName(change), change.decision.fileDiffs]] : [],
    ),
  );

/** Returns a plan that was recomputed from a saved plan, with the diffs that were shown when it was saved. */
export const restoreFileDiffs = (plan: Plan, saved: FileDiffsByObject): Plan => ({
  ...plan,
  changes: plan.changes.map((change) => withFileDiffs(change, saved[getName(change)])),
});
