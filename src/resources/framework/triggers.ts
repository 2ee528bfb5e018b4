/**
 * @module Implements the `triggers` setting, whose values make a step or handler run again when they change (rules C7,
 * C9, C13).
 */

import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { skippedRevision } from "../../revision/skipped-instances.ts";
import { splitHostKey } from "../../values/address.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../values/plain-data.ts";
import { bool, dynamic, stringMap } from "../../values/schema/schema.ts";
import { Unknown } from "../../values/value.ts";
import type { ModifyRequest } from "./step-definition.ts";

export { skippedRevision };

/**
 * The schema of a handler's `triggers` setting. The compiler generates its value from the `notify` lists of the steps.
 */
export const actionTriggers = dynamic({
  optional: true,
  description:
    "A list of values that cause the action to run again when they change. It contains the `revision` attribute of each step that notifies this action on the same host. For a step with several instances, the entry is a map with the `revision` of each instance.",
});

/** The schema of the setting that distinguishes a handler's own `when` from the absence of notifying steps. */
export const suppressedSetting = bool({
  optional: true,
  hostEffect: false,
  description:
    "Whether the handler's own `when` condition is false. The action then does not even run for the removal of its last notifying step.",
});

/** The declaration of the `triggers` setting for steps that run a command or similar operation. */
export const stepTriggers = stringMap({
  optional: true,
  anyCharacter: true,
  description:
    "A map of arbitrary values, such as `{ config = step.config.revision }`. The step runs again whenever one of the values changes. The `revision` attribute of a step changes whenever that step modifies the host, including when it corrects drift.",
});

/**
 * The `plan.modify` hook for handlers. A handler runs when its resource is created, so changed triggers force
 * replacement (rule C9). The exception is the removal of its last notifying step. The replacement would then be
 * skipped, so an in-place update runs the handler one final time.
 */
export function runAgainOnTriggers<S extends { readonly triggers: typeof actionTriggers }>(
  request: ModifyRequest<S>,
): void {
  // The cast gives access to `when`, `skipped` and `revision`, which are added to every resource type and are not part
  // of `S`.
  const diff = request.diff as unknown as ResourceDiff;
  if (diff.creating || !diff.hasChange("triggers")) return;
  const [before, after] = [diff.prior("triggers"), diff.get("triggers")];
  if (areTriggersEquivalent(before, after)) return;
  const maintenance = diff.config("maintenance");
  const phase = isPlainObject(maintenance) ? maintenance.phase : undefined;
  // A skipped `after` action is replaced too, because its new revision triggers the next action. A skipped `before`
  // action is not, because deleting the stored instance would run it.
  const when = diff.config("when");
  const isInPlace =
    when === false ? phase !== "after" : phase === undefined && hasDisabledStep(before, after);
  if (!isInPlace) diff.forceReplace("triggers");
  else if (
    phase === undefined &&
    runsInPlace(
      { triggers: before, skipped: diff.prior("skipped") },
      {
        triggers: after,
        when,
        suppressed: diff.get("suppressed"),
        disable_in_place: diff.config("disable_in_place"),
      },
    )
  ) {
    diff.setNewComputed("revision");
  }
}

/** Checks whether a handler must run one final time because the last step that notified it has been removed. */
const needsFinalRun = (before: PlainObject, after: PlainObject): boolean =>
  after.when === false &&
  mayRun(before, after) &&
  hasRemovedTrigger(before.triggers ?? null, after.triggers ?? null);

/** The handler of a disabled module is left to rule C22. */
const mayRun = (before: PlainObject, after: PlainObject): boolean =>
  after.suppressed !== true &&
  (after.when !== false || (before.skipped !== true && after.disable_in_place !== true));

/** Checks whether any trigger entry in `before`, including entries of nested maps, is missing from `after`. */
function hasRemovedTrigger(before: Plain, after: Plain): boolean {
  if (before === null || after instanceof Unknown) return false;
  if (Array.isArray(before)) {
    if (!Array.isArray(after) || after.length < before.length) return true;
    return before.some((entry, i) => hasRemovedTrigger(entry, after[i]!));
  }
  if (!isPlainObject(before)) return after === null;
  if (!isPlainObject(after)) return true;
  const now = withoutHosts(after);
  return [...withoutHosts(before)].some(([key, value]) => hasRemovedTrigger(value, now.get(key) ?? null));
}

/** Checks whether the update of a handler runs it. */
export function runsInPlace(before: PlainObject, after: PlainObject): boolean {
  const [stored, now] = [before.triggers ?? null, after.triggers ?? null];
  if (areTriggersEquivalent(stored, now)) return false;
  return needsFinalRun(before, after) || (mayRun(before, after) && hasDisabledStep(stored, now));
}

/**
 * Checks whether an external engine replaces a notifying step by a skipped instance (rule L5). The handler must then stay
 * in the state, because a failure between the two halves loses the step's `applied`, on which the handler's `when` rests.
 */
const hasDisabledStep = (before: Plain, after: Plain): boolean => countSkipped(after) > countSkipped(before);

const countSkipped = (entry: Plain): number =>
  Array.isArray(entry) || isPlainObject(entry)
    ? Object.values(entry).reduce((sum: number, one) => sum + countSkipped(one), 0)
    : Number(entry === skippedRevision);

/**
 * Checks whether two `triggers` values are equivalent. Map keys have the form `HOST/KEY`, and the host part is ignored
 * so that renaming a host does not run the handler. Null entries and `skippedRevision` are ignored because their
 * steps have no object.
 */
export function areTriggersEquivalent(before: Plain, after: Plain): boolean {
  if (before instanceof Unknown || after instanceof Unknown) return false;
  if (Array.isArray(before) && Array.isArray(after)) {
    const [old, now] = [before.filter(hasRevision), after.filter(hasRevision)];
    return old.length === now.length && old.every((entry, i) => areTriggersEquivalent(entry, now[i]!));
  }
  if (isPlainObject(before) && isPlainObject(after)) {
    const old = withoutHosts(before);
    const now = withoutHosts(after);
    return (
      old.size === now.size &&
      [...old].every(([key, value]) => now.has(key) && areTriggersEquivalent(value, now.get(key)!))
    );
  }
  return before === after;
}

const hasRevision = (entry: Plain): boolean =>
  Array.isArray(entry) || isPlainObject(entry)
    ? Object.values(entry).some(hasRevision)
    : entry !== null && entry !== skippedRevision;

const withoutHosts = (map: PlainObject): ReadonlyMap<string, Plain> =>
  new Map(
    Object.entries(map).flatMap(([key, value]) =>
      hasRevision(value) ? [[parseInstanceKey(key), value]] : [],
    ),
  );

/**
 * Extracts the `for_each` key from a trigger key of the form `HOST/KEY`. Returns the host name if there is no
 * `for_each` key.
 */
function parseInstanceKey(key: string): string {
  const { host, own } = splitHostKey(key);
  return own ?? host;
}
