/**
 * @module Parses a resource address such as `conn3x_file.web__config["web1"]` into its circuit name (`web`), step
 * (`config`) and host (`web1`).
 */
import { getInstanceSubject, type InstanceIdentity } from "../../engine/index.ts";
import { formatResourceAddress, type InstanceAddress, parseAddress } from "../../values/address.ts";

/**
 * Extracts the step, host and `circuit` block name from a resource address that is no longer in the configuration, such
 * as the old address of a moved resource. Returns undefined if the address is invalid.
 */
export function instanceFromAddress(
  address: string,
): (InstanceIdentity & Pick<InstanceAddress, "name" | "key">) | undefined {
  const parsed = parseAddress(address);
  if (parsed === undefined) return undefined;
  const { name, key } = parsed;
  return { ...getInstanceSubject(undefined, formatResourceAddress(parsed), key), name, key };
}
