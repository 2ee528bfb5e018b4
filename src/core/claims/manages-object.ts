/** @module Determines whether a stored instance manages an object, for `state list -id`. */

import { type Claim, expandEntries } from "../../model/claim.ts";
import { containsKey, getFileKey, isSameKey, pathKey, splitSegment } from "../../model/key.ts";
import { getStringAt } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";
import { listStoredClaims } from "./list-claims.ts";

/**
 * Checks whether an instance manages an object or a part of it. An instance that only needs the object does not.
 *
 * @param id an absolute path, the name of an object such as a package, user or unit, or the `id` of an instance
 */
export function managesObject(type: string, object: Value, id: string): boolean {
  if (getStringAt(object, at("id")) === id) return true;
  const matches = id.startsWith("/") ? isOnPath : hasName;
  return listStoredClaims(type, object).some((claim) => claim.role !== "needs" && matches(claim, id));
}

function isOnPath(claim: Claim, path: string): boolean {
  const wanted = pathKey(path);
  const claims = containsKey(claim.key, wanted) ? [claim, ...expandEntries(claim)] : [claim];
  return claims.some(({ key }) => isSameKey(getFileKey(key), wanted));
}

/** As in systemctl, the name of a service may omit its suffix. */
const withoutSuffix = (name: string): string => name.replace(/\.service$/, "");

const hasName = ({ key: [first = ""] }: Claim, name: string): boolean =>
  withoutSuffix(splitSegment(first)[1]) === withoutSuffix(name);
