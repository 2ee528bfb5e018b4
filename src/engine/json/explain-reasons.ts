/** @module Attributes drift to its known cause, so that a restore or a crash is not reported as a change outside Conn3x. */

import { hasRunCondition } from "../../core/index.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import type { Path } from "../../values/path.ts";
import type { PlannedChange } from "../plan.ts";
import { listUserReasons } from "../user-reasons.ts";

const restorableReasons: readonly Reason["kind"][] = ["create", "drift", "gone", "last_apply_failed"];

/** Returns the cause that the kind has found for the drift at a path, such as `crashed (result: signal)`. */
export const getDriftCause = ({ differences }: PlannedChange, path: Path): string | undefined =>
  differences?.[getRootName(path)]?.[0]?.cause;

/** Returns the cause for a command that a refresh has found missing. A command has no object that anybody could delete. */
const getRerunCause = ({ type, before, after }: PlannedChange): string | undefined =>
  [before, after].some((object) => hasRunCondition(type, object))
    ? "is no longer skipped by its run condition"
    : undefined;

/** Returns the reasons of a change for display. Drift with a known cause becomes a reason of its own. */
export const explainReasons = (change: PlannedChange): readonly Reason[] =>
  listUserReasons(change).flatMap((reason): readonly Reason[] => {
    const { kind, paths = [], rebuilt } = reason;
    if (change.decision.isRestored && restorableReasons.includes(kind) && !rebuilt)
      return [{ ...reason, restored: true }];
    const cause = kind === "gone" && !rebuilt ? getRerunCause(change) : undefined;
    if (cause !== undefined) return [{ kind, cause }];
    const explained = paths.find((path) => getDriftCause(change, path) !== undefined);
    if (kind !== "drift" || explained === undefined) return [reason];
    const others = paths.filter((path) => path !== explained);
    const known = { kind, paths: [explained], cause: getDriftCause(change, explained)! };
    return others.length === 0 ? [known] : [known, { kind, paths: others }];
  });
