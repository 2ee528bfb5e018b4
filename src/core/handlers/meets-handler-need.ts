/** @module Relates a handler to the step that manages the object on which it acts. */

import { isSameKey } from "../../model/key.ts";
import { toConfigRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { listClaims } from "../claims/list-claims.ts";
import type { Change } from "../review/change.ts";
import { plainObject } from "../terraform-value-conversion.ts";

type PlannedObject = Pick<Change, "type" | "after">;

/**
 * Checks whether a step sets a value that a handler needs, as a step that starts a service does for a handler that
 * restarts it. Neither may be a deletion.
 */
export function meetsHandlerNeed(step: PlannedObject, handler: PlannedObject): boolean {
  const [stepKind, handlerKind] = [kinds.get(step.type), kinds.get(handler.type)];
  if (stepKind?.role !== "step" || handlerKind?.role !== "action") return false;
  const needs = handlerKind.needs?.(toConfigRequest(handlerKind, plainObject(handler.after))) ?? [];
  const needed = needs.flatMap(({ claims }) => claims).filter(({ value }) => value !== undefined);
  return listClaims(stepKind, step.after).some(
    ({ role, key, value }) =>
      role === "sets" && needed.some((need) => need.value === value && isSameKey(need.key, key)),
  );
}
