/**
 * @module Makes the objects in an engine's messages share one value for the login of each host. The core caches its
 * work on a login by identity, but every message decodes to a new copy.
 */
import { isEntries, withEntry } from "../../../src/values/compact-entries.ts";
import { getPath, isWhollyKnown } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import type { Value } from "../../../src/values/value.ts";
import { valuesEqual } from "../../../src/values/value-equality.ts";

/** The most recent login for each address. A configuration, which may omit `bastion`, has its own entry. */
const recentLogins = new Map<string, Value>();

/** Returns an equal object whose `ssh` is the same value as in earlier objects, if it is equal. */
export function shareLogin(object: Value): Value {
  if (!isEntries(object.data)) return object;
  const login = object.data.get("ssh");
  const address = login && getPath(login, at("address"))?.data;
  if (login === undefined || typeof address !== "string") return object;
  const key = `${getPath(login, at("bastion"))?.data === null} ${address}`;
  const recent = recentLogins.get(key);
  if (recent !== undefined && valuesEqual(recent, login))
    return { ...object, data: withEntry(object.data, "ssh", recent) };
  // Unknown values compare as equal even if their refinements differ.
  if (isWhollyKnown(login)) recentLogins.set(key, login);
  return object;
}
