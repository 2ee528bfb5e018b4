/** @module Finds the members that were deleted from a JSON body and that a `json_subset` comparison leaves on the server. */
import { isJsonArray, isJsonObject, type Json, jsonText, tryParseJson } from "../../framework/index.ts";

/** Implements `keepsOnHost` for the `body` setting. */
export function findReleasedMembers(before: unknown, after: unknown, setting: (name: string) => unknown) {
  const compare = setting("compare");
  if (compare !== null && compare !== "json_subset") return undefined;
  const [old, now] = [tryParseJson(String(before)), tryParseJson(String(after))];
  if (old === undefined || now === undefined) return undefined;
  const parts: string[] = [];
  const remaining = jsonText(withoutDeletedMembers(old, now, "", parts));
  return { remaining: remaining === jsonText(now) ? String(after) : remaining, parts };
}

/** Returns `before` without the members that `after` lacks, and appends the paths of those members to `paths`. */
function withoutDeletedMembers(before: Json, after: Json | undefined, path: string, paths: string[]): Json {
  if (isJsonArray(before) && isJsonArray(after)) {
    const inner: string[] = [];
    const elements = before.map((one, i) => withoutDeletedMembers(one, after[i], `${path}[${i}]`, inner));
    // An array that differs in any other way is replaced entirely, which does remove the members.
    if (jsonText(elements) !== jsonText(after)) return before;
    paths.push(...inner);
    return elements;
  }
  if (!isJsonObject(before) || !isJsonObject(after)) return before;
  const members: [string, Json][] = [];
  for (const [key, member] of Object.entries(before)) {
    const memberPath = path === "" ? key : `${path}.${key}`;
    if (Object.hasOwn(after, key))
      members.push([key, withoutDeletedMembers(member, after[key], memberPath, paths)]);
    else paths.push(memberPath);
  }
  return Object.fromEntries(members);
}
