/** @module Defines the parts of an inventory's errors that depend on where the user has named the inventory. */

export interface InventoryAdvice {
  /** The clause that follows "Either" if a decryption fails. */
  readonly wrongPassword: string;
  /** The sentence about a host that Conn3x cannot connect to, without a final period. */
  readonly omitHost: string;
  /** The summary of an error about a login secret that cannot be decrypted. */
  readonly decryptionSummary: string;
  /** The summary of other errors. Without it, they are reported as errors of the function call. */
  readonly readSummary?: string;
}

/** The advice for an inventory that a configuration reads. */
export const configurationInventoryAdvice: InventoryAdvice = {
  wrongPassword: "vault_password is wrong",
  omitHost: "Leave the host out of the circuit",
  decryptionSummary: "Failed to decrypt a secret for the login",
};
