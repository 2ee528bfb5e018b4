/**
 * @module Derives the circuit, step and host of an instance from its address.
 */
import { getInstanceSubject, type InstanceSubject } from "../../engine/index.ts";
import { formatAddress, type InstanceAddress, parseAddress } from "../../values/address.ts";

/** What can be read from an address that only a state has, such as the one that an instance is moved from. */
export function formerInstance(
  address: string,
): (InstanceSubject & Pick<InstanceAddress, "name" | "key">) | undefined {
  const parsed = parseAddress(address);
  if (parsed === undefined) return undefined;
  const { name, key } = parsed;
  return { ...getInstanceSubject(undefined, formatAddress({ ...parsed, key: undefined }), key), name, key };
}
