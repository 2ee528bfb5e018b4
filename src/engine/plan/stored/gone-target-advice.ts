/** @module Describes the deletions that must connect to an unreachable target of `run_on`. */

import { describeStoredHost } from "../../../core/index.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import type { Value } from "../../../values/value.ts";

/** Returns the next step for an object with `run_on` that cannot be destroyed, because its target is unreachable. */
export function goneTargetAdvice(stored: Value): string {
  const address = getPath(stored, at("ssh", "address"));
  const isPublic = address !== undefined && !containsAnyMark(address);
  const value = isPublic ? describeStoredHost(stored) : "its address";
  return `If the run_on target no longer exists, set the environment variable CONN3X_FORGET_HOSTS to ${value} and apply again. Otherwise, restore access to it, or undo the removal until it is back.`;
}
