/**
 * @module Builds a comparison key from the jump hosts or proxy command that are used to reach a host. Private networks
 * reuse addresses, so the same address behind two different bastions refers to two different hosts.
 */

import { getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isPlainObject, toPlain } from "../../values/plain-data.ts";
import type { Value } from "../../values/value.ts";

/** Caches the result of `getJumpPathKey` for each `ssh` block, because all resources on a host share the same block. */
const keyCache = new WeakMap<Value, string>();

/**
 * Returns a string that identifies the route to a host: the `bastion`, `proxy_jump` or `proxy_command` setting of its
 * `ssh` block, without credentials. Returns an empty string if none of them is set.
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
