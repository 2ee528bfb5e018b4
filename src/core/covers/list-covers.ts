/** @module Calls the `covers` hook of the kinds that mount file systems. */

import type { Key } from "../../model/key.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import type { Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** Checks whether the steps of a resource type can cover a directory, so that the plan must follow the order around them. */
export function mayCover(type: string): boolean {
  const kind = kinds.get(type);
  return kind?.role === "step" && kind.occupies.covers !== undefined;
}

/** Returns the directories that an object covers. With facts, it returns only those that it does not cover yet. */
export function listCovers(type: string, object: Value, facts?: unknown): readonly Key[] {
  const kind = kinds.get(type);
  if (kind?.role !== "step") return [];
  return kind.occupies.covers?.({ ...toObjectRequest(kind, plainObject(object)), facts }) ?? [];
}
