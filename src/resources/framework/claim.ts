/** @module Helps kinds to build their claims. */

import type { Claim } from "../../model/claim.ts";
import { propertyKey } from "../../model/key.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { isPlainObject, type Plain } from "../../values/plain-data.ts";
import type { RealNames } from "./fact-query.ts";
import { hasUnknown } from "./known-setting-values.ts";

/**
 * The hierarchical name of an object on a host, from the outermost object inwards. Each segment has the form
 * `TYPE:NAME`, as in `["group:adm", "member:alice"]`. Keys are compared across all kinds.
 */
export type ClaimKey = readonly string[];

/** Returns the key of the object at a path, such as `virtual environment:/opt/shop`, with symbolic links resolved. */
export const getPathKey = (type: string, path: string, realNames: RealNames | undefined): ClaimKey => [
  `${type}:${removeExtraSlashes(realNames?.[path] ?? path)}`,
];

/**
 * Returns claims that require all steps on one object to agree on settings that cannot be read back from the host,
 * such as the URL of a download. Lists are compared without regard to their order.
 *
 * @param values the values by setting. Null is a value of its own. Undefined and unknown values are not claimed.
 */
export const claimSettings = (
  key: ClaimKey,
  values: Readonly<Record<string, Plain | undefined>>,
): readonly Claim[] =>
  Object.entries(values).flatMap(([setting, value]): readonly Claim[] =>
    value === undefined || hasUnknown(value)
      ? []
      : [{ key: propertyKey(key, setting), role: "sets", value: formatUnordered(value), setting }],
  );

function formatUnordered(value: Plain): string {
  const parts = isPlainObject(value) ? Object.entries(value) : value;
  if (!Array.isArray(parts)) return value === null ? "" : JSON.stringify(String(value));
  return [...new Set(parts.map((part) => JSON.stringify(part)))].sort().join();
}
