/** @module Relates a handler to the step that manages the object on which it acts. */

import type { Claim } from "../../model/claim.ts";
import { isSameKey } from "../../model/key.ts";
import { toConfigRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { listClaims } from "../claims/list-claims.ts";
import { findDeclaredRoute } from "../forecast/instance-transition.ts";
import type { Change } from "../review/change.ts";
import { plainObject } from "../terraform-value-conversion.ts";

type PlannedObject = Pick<Change, "type" | "after">;

/**
 * Checks whether a step sets a value that a handler needs, as a step that starts a service does for a handler that
 * restarts it. For an earlier handler, it checks whether both need the same value. Neither may be a deletion.
 */
export function meetsHandlerNeed(earlier: PlannedObject, handler: PlannedObject): boolean {
  const kind = kinds.get(earlier.type);
  if (
    kind === undefined ||
    findDeclaredRoute(earlier.type, earlier.after) !== findDeclaredRoute(handler.type, handler.after)
  )
    return false;
  const needed = listNeededValues(handler);
  const claims =
    kind.role === "step"
      ? listClaims(kind, earlier.after).filter(({ role }) => role === "sets")
      : listNeededValues(earlier);
  return claims.some(({ key, value }) =>
    needed.some((need) => need.value === value && isSameKey(need.key, key)),
  );
}

function listNeededValues({ type, after }: PlannedObject): readonly Claim[] {
  const kind = kinds.get(type);
  const needs = kind?.role === "action" ? kind.needs?.(toConfigRequest(kind, plainObject(after))) : undefined;
  return needs?.flatMap(({ claims }) => claims).filter(({ value }) => value !== undefined) ?? [];
}
