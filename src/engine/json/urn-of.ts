/**
 * @module The `urn` of an address.
 */
import { parseAddress } from "../../values/address.ts";
import { defaultWorkspace, formatUrn } from "../../values/urn.ts";

/** The name of an address; undefined for what is none: a part of a state that is kept aside (`… (deposed 1a2b3c4d)`). */
export type UrnOf = (address: string) => string | undefined;

/** Names of what a workspace has; the embedded engine stores everything in `default`. */
export const urnsIn =
  (workspace: string = defaultWorkspace): UrnOf =>
  (address) => {
    const parsed = parseAddress(address);
    return parsed && formatUrn({ namespace: workspace, address: parsed });
  };
