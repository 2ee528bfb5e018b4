import type { FileDiff } from "../../revision/file-diff.ts";
import type { Plan, PlannedChange } from "../plan.ts";
import { objectName } from "./planned-instance.ts";

/** The file diffs that a plan shows, by {@link objectName}. */
export type FileDiffsByObject = Readonly<Record<string, readonly FileDiff[]>>;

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
