/** @module Describes the access that a removal leaves on a host, from the kind's `removal.leavesAccess` hook. */
import type { PlannedObjectChange } from "./object-removal.ts";

/** Returns one sentence for each way in which a kept account still gives access, unless another step declares it. */
export function describeLeftAccess({ decision }: PlannedObjectChange): readonly string[] {
  const isKeptForAnotherReason = decision.keeps !== undefined && decision.keeps !== "default";
  return isKeptForAnotherReason ? [] : (decision.leavesAccess ?? []);
}

/** The next step for the sentences of {@link describeLeftAccess}. */
export const leftAccessAdvice =
  'To delete the account in one apply, keep a step for it with state = "absent". A user step also needs end_processes = true. To keep the account without this warning, apply its step with on_remove = "keep" before you remove it.';
