/** @module Stops the apply of a step whose paths have not passed their check. */
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { isLiveRead, type StepKind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { asRefusal } from "../../resources/framework/setting-diagnostics.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { type CheckedPath, findRefusal, unsafePathError } from "./check-paths.ts";

interface DecidedStep {
  readonly kind: StepKind;
  readonly found: ReadResult<unknown>;
  readonly operations: readonly Operation[];
  readonly isNew: boolean;
  /** Whether the update only changes the state, in which case the plan has not checked the paths either. */
  readonly keepsRevision: boolean;
}

/** Returns the operations of a step, or a refusal instead. An update that leaves its object alone is never refused. */
export function enforcePathRule(step: DecidedStep, paths: readonly CheckedPath[]): readonly Operation[] {
  const { kind, operations, isNew, keepsRevision } = step;
  const isUnchanged = !isNew && operations.length === 0 && (keepsRevision || isObservable(kind.schema));
  if (isUnchanged && !isLiveRead(kind)) return operations;
  const refusal = findRefusal(paths) ?? findUncheckedObject(step, paths);
  return refusal === undefined ? operations : [asRefusal(unsafePathError(refusal))];
}

/** The read and the check are separate scripts, so a user could show an object to one and hide it from the other. */
function findUncheckedObject(
  { kind, found, operations }: DecidedStep,
  paths: readonly CheckedPath[],
): string | undefined {
  const unseen = paths.find(
    ({ setting, vacantIn, isBlocked }) => setting === "path" && (vacantIn ?? isBlocked),
  );
  if (unseen === undefined || operations.some((one) => one.do === "refuse")) return undefined;
  const wasFound =
    kind.read.absent === undefined
      ? getPathTraits(kind.schema).amends === "permissions" && operations.length > 0
      : found.state === "present";
  return wasFound ? `${unseen.path} changed while it was being checked. Apply again` : undefined;
}
