/** @module Decides whether a step that delivers a file keeps the edit of another step. */

import { isFilePart } from "../../model/claim.ts";
import type { StepClaim } from "../../model/host-model.ts";
import { getProperty } from "../../model/key.ts";
import { hasUnknown } from "../../resources/framework/known-setting-values.ts";
import { parseLaterEdits } from "../../resources/framework/later-edits.ts";
import { getOwnPath, getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { kinds } from "../../resources/index.ts";
import { memoize } from "../../values/memoize.ts";
import type { ModelStep } from "../claims/model-step.ts";
import { plainObject } from "../terraform-value-conversion.ts";

const listLaterEdits = memoize(({ instance }: ModelStep) => {
  const list = plainObject(instance.after).later_edits;
  return hasUnknown(list) ? null : parseLaterEdits(list);
});

/** Checks whether a delivering step applies the edit of another step itself. Returns true if that is not known yet. */
export function isKeptEdit(
  delivered: StepClaim<ModelStep>,
  { step: { instance }, claim }: StepClaim<ModelStep>,
): boolean {
  const { amends, overrides } = getPathTraits(kinds.get(instance.type)!.schema);
  // A later step can neither purge a delivered file nor change its type.
  const property = getProperty(claim.key);
  const isPermission = property !== undefined && property !== "type";
  const setsPermissions = isPermission && (overrides || amends === "permissions");
  if (!isFilePart(claim) && !setsPermissions) return false;
  const own = plainObject(instance.after);
  const names = (kinds.get(instance.type)!.schema.attributes.id?.reveals ?? []).filter(
    (name) => name !== "path",
  );
  const file = getOwnPath(own);
  const edits = listLaterEdits(delivered.step);
  if (edits === null) return true;
  return edits.some(({ type, path, settings }) => {
    if (type !== instance.type || path !== file) return false;
    return !names.some((name) => areDifferentStrings(settings[name], own[name]));
  });
}

function areDifferentStrings(a: unknown, b: unknown): boolean {
  return typeof a === "string" && typeof b === "string" && a !== b;
}
