/**
 * @module Separates a user's edits from the changes of internal settings (rule D8). Plans, the history and `-drift-only`
 * all use this distinction. A plain resource has no such changes, because its author has written all of its settings.
 */

import { providerSchema } from "../core/index.ts";
import type { PropertyChange, Reason } from "../revision/plan-decision.ts";
import { unmarkDeep } from "../values/marks.ts";
import { getPath } from "../values/nested-values.ts";
import type { Path } from "../values/path.ts";
import { type Plain, toPlain } from "../values/plain-data.ts";
import { getGeneratedSetting } from "../values/schema/attribute-flags.ts";
import type { AttributeSchema, BlockSchema } from "../values/schema/schema.ts";
import type { Value } from "../values/value.ts";
import { type PlannedChange, updatesOnlyState } from "./plan.ts";

/** An attribute that is internal or that an upgrade may just have added, with its path in the resource. */
interface InternalAttribute {
  readonly attribute: AttributeSchema;
  readonly path: Path;
}

/** Returns the internal attribute that contains a path, or undefined if users know the path. */
function findInternalAttribute(
  { type, role, before }: PlannedChange,
  path: Path,
): InternalAttribute | undefined {
  let block: BlockSchema | undefined = role === undefined ? undefined : providerSchema.resources.get(type);
  for (const [index, step] of path.entries()) {
    if (!("attribute" in step)) continue;
    const attribute = block?.attributes[step.attribute];
    const ownPath = path.slice(0, index + 1);
    const isAdded = attribute?.addedByUpgrade && getPath(before, ownPath)?.data === null;
    if (attribute?.internal || isAdded) return { attribute, path: ownPath };
    block = block?.blocks[step.attribute];
  }
  return undefined;
}

/** Returns the reason for the edit behind the change of an internal attribute, or undefined if it shows no edit. */
function findEditReason(change: PlannedChange, { attribute, path }: InternalAttribute): Reason | undefined {
  if (attribute.addedByUpgrade) return undefined;
  const generated = getGeneratedSetting(attribute);
  if (generated === undefined) return { kind: "config" };
  const read = (object: Value): Plain => {
    const value = getPath(object, path);
    return value === undefined ? null : toPlain(unmarkDeep(value).value);
  };
  const aspect = generated.describeEdit?.(read(change.before), read(change.after));
  return aspect === undefined ? undefined : { kind: "config", aspect };
}

/** Returns the edits of a change, without the generated settings that may have changed although the user has edited nothing. */
export const listUserEdits = (change: PlannedChange): readonly PropertyChange[] =>
  change.decision.edits.filter(({ path }) => {
    const internal = findInternalAttribute(change, path);
    return internal === undefined || findEditReason(change, internal) !== undefined;
  });

/** Checks whether a change includes a new value for a setting that repeats the settings of other steps. */
export const copiesOtherSteps = (change: PlannedChange): boolean =>
  change.decision.edits.some(
    ({ path }) => getGeneratedSetting(findInternalAttribute(change, path)?.attribute)?.from === "other_steps",
  );

/** Returns the reasons for a change without the names of internal settings. A change that has reasons keeps at least one. */
export function listUserReasons(change: PlannedChange): readonly Reason[] {
  const { reasons } = change.decision;
  const stated = reasons.flatMap((reason) => withoutInternalPaths(change, reason));
  if (stated.length > 0 || reasons.length === 0) return stated;
  if (updatesOnlyState(change)) return [{ kind: "bookkeeping" }];
  return [{ kind: reasons[0]!.kind, ...(copiesOtherSteps(change) && { aspect: "another step" }) }];
}

function withoutInternalPaths(change: PlannedChange, reason: Reason): Reason | [] {
  const { paths = [], ...withoutPaths } = reason;
  const internal = paths.flatMap((path) => findInternalAttribute(change, path) ?? []);
  if (internal.length === 0) return reason;
  if (internal.length < paths.length)
    return { ...reason, paths: paths.filter((path) => findInternalAttribute(change, path) === undefined) };
  if (reason.kind === "unknown_input") return [];
  if (reason.kind !== "config") return withoutPaths;
  return internal.map((one) => findEditReason(change, one)).find((one) => one !== undefined) ?? [];
}
