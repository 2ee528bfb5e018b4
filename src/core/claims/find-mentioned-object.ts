/** @module Relates an error about a missing object to a step that manages the object. */

import { isOnObject } from "../../model/claim.ts";
import { getKeyPath, splitSegment } from "../../model/key.ts";
import type { Value } from "../../values/value.ts";
import { listStoredClaims } from "./list-claims.ts";

/** Matches the words with which Conn3x and common programs report a missing object. */
const missingPattern = /not exist|not found|no such|nonexistent|missing|invalid|unknown/i;

/**
 * Returns the object of a step that an error reports as missing, such as `/opt/app` or `the user app`. It compares the
 * text, because a failed command has no claims.
 *
 * @param isNew whether the step creates its object. A path below the object then counts too.
 */
export function findMentionedObject(
  error: string,
  type: string,
  planned: Value,
  isNew: boolean,
): string | undefined {
  const words = error
    .split("\n")
    .filter((line) => missingPattern.test(line))
    .flatMap((line) => line.split(/[\s'"‘’`:,]+|\.(?=\s|$)/));
  if (words.length === 0) return undefined;
  for (const claim of listStoredClaims(type, planned)) {
    if (claim.role === "needs" || claim.role === "forbids" || !isOnObject(claim)) continue;
    const path = getKeyPath(claim.key);
    if (path !== undefined && words.some((word) => word === path || (isNew && word.startsWith(`${path}/`))))
      return path;
    const [noun, name] = splitSegment(claim.key[0]!);
    if (claim.key.length === 1 && words.includes(noun) && words.includes(name)) return `the ${noun} ${name}`;
  }
  return undefined;
}
