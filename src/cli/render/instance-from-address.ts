/**
 * @module Derives the circuit, step and host of an instance from its address.
 */
import { getInstanceSubject, type InstanceIdentity } from "../../engine/index.ts";
import { formatAddress, type InstanceAddress, parseAddress } from "../../values/address.ts";

/**
 * Derives the circuit, step and host from an address that is no longer in the configuration, such as the source of a
 * move. Returns undefined if the address is invalid.
 */
export function instanceFromAddress(
  address: string,
): (InstanceIdentity & Pick<InstanceAddress, "name" | "key">) | undefined {
  const parsed = parseAddress(address);
  if (parsed === undefined) return undefined;
  const { name, key } = parsed;
  return { ...getInstanceSubject(undefined, formatAddress({ ...parsed, key: undefined }), key), name, key };
}
