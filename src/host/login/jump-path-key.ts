/**
 * @module Serializes a login's jump path for comparison. Private networks reuse addresses, so the same address behind
 * two different bastions belongs to two different hosts.
 */

import { getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isPlainObject, toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";

/** A cache of jump path keys. It is effective because all instances on a host share the same `ssh` value. */
const keyCache = new WeakMap<Value, string>();

/**
 * Returns a string that identifies the jump path of an `ssh` block, ignoring bastion credentials. It is empty if no
 * jump path is set.
 */
export function getJumpPathKey(ssh: Value | undefined): string {
  if (ssh === undefined) return "";
  const known = keyCache.get(ssh);
  if (known !== undefined) return known;
  const jumpPath = computeJumpPathKey(ssh);
  keyCache.set(ssh, jumpPath);
  return jumpPath;
}

function computeJumpPathKey(ssh: Value): string {
  const known = (name: string) => {
    const value = getPath(ssh, at(name));
    return value !== undefined && isWhollyKnown(value) ? toPlain(value) : null;
  };
  const bastions = known("bastion");
  const jumpHosts = Array.isArray(bastions)
    ? bastions.map((jumpHost) =>
        isPlainObject(jumpHost) ? [jumpHost.address ?? null, jumpHost.port ?? 22] : null,
      )
    : [];
  const jumpPath = [known("proxy_jump"), known("proxy_command"), jumpHosts.length === 0 ? null : jumpHosts];
  return jumpPath.every((part) => part === null) ? "" : JSON.stringify(jumpPath);
}
