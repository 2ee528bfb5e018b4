/** @module Compares the `host_id` settings of two `ssh` blocks. The setting names the machine behind an address. */

import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { hasEndpointChanged, type SshEndpoint } from "./endpoint.ts";

const hostIdPath = at("host_id");
const hostKeyPath = at("host_key");

/**
 * Compares the stored `host_id` with the configured one. A configured value that is unknown counts as different.
 * @returns undefined if either block has no `host_id`, so that adding or removing the setting changes nothing
 */
export function compareHostIds(
  stored: Value | undefined,
  configured: Value | undefined,
): "same" | "different" | undefined {
  const before = stored && getPath(stored, hostIdPath);
  const now = configured && getPath(configured, hostIdPath);
  if (before === undefined || now === undefined || isNull(before) || isNull(now)) return undefined;
  return valuesEqual(before, now) ? "same" : "different";
}

/**
 * Checks whether the configuration may point to a clone of the recorded machine. That is the case if the address has
 * changed and `host_id` does not confirm that the machine is the same.
 *
 * @param readAt the endpoint at which the object was last read, if it differs from the stored one
 */
export const mayBeClone = (
  stored: Value | undefined,
  configured: Value | undefined,
  readAt: SshEndpoint | undefined,
): boolean => hasEndpointChanged(stored, configured, readAt) && compareHostIds(stored, configured) !== "same";

/** Checks whether the apply may replace the machine, because its `host_key` or `host_id` is known only after apply. */
export function hasUnknownIdentity(ssh: Value | undefined): boolean {
  const id = ssh && getPath(ssh, hostIdPath);
  const key = ssh && getPath(ssh, hostKeyPath);
  return (id !== undefined && isUnknown(id)) || (key !== undefined && isUnknown(key));
}
