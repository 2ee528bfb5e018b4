/**
 * @module Determines the SSH endpoint (address and port) of a resource, and detects when it changes.
 *
 * The address of a machine that has not been created yet may be unknown, in which case the plan cannot inspect that
 * host.
 */

import { BigFloat } from "../../values/big-float.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields, getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { maskIfSecret } from "../../values/secrets/secret-registry.ts";
import { isUnknown, type Value } from "../../values/value.ts";

/** Returns the `ssh` block of a resource, or undefined if the object is null or has none. */
export const getSshBlock = (object: Value): Value | undefined => getFields(object)?.get("ssh");

/** The address and port of a host, such as `192.0.2.5:22`. */
export type SshEndpoint = string;

/** Returns the endpoint of an `ssh` block, or undefined if the address is not set or the endpoint is not known yet. */
export const getEndpoint = (ssh: Value | undefined): SshEndpoint | undefined => ssh && readEndpoint(ssh);

/** The result is memoized because all instances on a host share their `ssh` block. */
const readEndpoint = memoize((ssh: Value): SshEndpoint | undefined => {
  const [address, port] = ["address", "port"].map((name) => getPath(ssh, at(name))?.data ?? null);
  if (typeof address !== "string") return undefined;
  if (port === null) return `${address}:22`;
  return port instanceof BigFloat ? `${address}:${port.toNumber()}` : undefined;
});

/** Formats an endpoint for messages. The default port is omitted, and a sensitive address is masked. */
export const formatEndpoint = (endpoint: SshEndpoint): string => maskIfSecret(endpoint.replace(/:22$/, ""));

/**
 * Checks whether a resource's SSH address or port has changed since the resource was last read. An address that is
 * known only after apply counts as a change.
 *
 * @param stored the `ssh` block in the prior state
 * @param desired the `ssh` block in the configuration
 * @param readAt the endpoint at which the object was last read, if it differs from the stored one
 */
export function hasEndpointChanged(
  stored: Value | undefined,
  desired: Value | undefined,
  readAt: SshEndpoint | undefined,
): boolean {
  if (stored === desired) return false;
  const before = getEndpoint(stored);
  if (before === undefined || desired === undefined) return false;
  const now = getEndpoint(desired);
  if (now !== undefined) return now !== before && now !== readAt;
  return isUnknown(desired) || ["address", "port"].some((name) => isUnknownAt(desired, name));
}

function isUnknownAt(ssh: Value, name: string): boolean {
  const value = getPath(ssh, at(name));
  return value !== undefined && isUnknown(value);
}
