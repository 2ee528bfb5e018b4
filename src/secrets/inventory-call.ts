/** @module Recognises the calls of `ansible_inventory` that may decrypt data, which the compiler treats specially. */
import type { Expression, FunctionCall } from "../lang/hcl/syntax-tree.ts";

/**
 * The number of levels in the result of `ansible_inventory` that can mix sensitive and other values: the hosts, a host,
 * its `vars`, and five levels within a variable. A deeper collection that contains a secret is sensitive as a whole.
 */
export const inventoryLayoutDepth = 8;

/** Checks whether a call of `ansible_inventory` has options that may contain `vault_password`. */
export function isVaultedInventoryCall({ name, args, expandFinal }: FunctionCall): boolean {
  if (name !== "provider::conn3x::ansible_inventory" || args.length !== 2 || expandFinal) return false;
  const options = args[1]!;
  return options.kind !== "object" || options.items.some(({ key }) => mayBePasswordKey(key));
}

const mayBePasswordKey = (key: Expression): boolean =>
  key.kind === "variable"
    ? key.name === "vault_password"
    : key.kind !== "template" ||
      key.parts.some((part) => part.kind !== "literal" || part.value === "vault_password");
