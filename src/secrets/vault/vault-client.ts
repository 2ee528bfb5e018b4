/** @module The parts of the Vault client that the `openbao` key provider for state encryption loads on demand. */
export { findDefaultToken, resolveConnection } from "./vault-connection.ts";
export { VaultError } from "./vault-error.ts";
export { describeResponse, sendVaultRequest } from "./vault-request.ts";
