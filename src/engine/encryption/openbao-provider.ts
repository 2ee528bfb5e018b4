/**
 * @module The `openbao` key provider, which gets data keys from the transit engine of OpenBao or HashiCorp Vault.
 * Source: https://openbao.org/api-docs/secret/transit/
 */
import { isExecutionForbidden } from "../../platform/process/start.ts";
import { asObject } from "../../values/json/json-tree.ts";
import { registerSecrets } from "../../values/secrets/secret-registry.ts";
import type { BlockArguments } from "./block-arguments.ts";
import { isInEnvironment, KeyMismatchError, keyUnavailableError } from "./encryption-error.ts";
import { decodeBase64 } from "./envelope.ts";
import type { KeyProvider } from "./key-provider.ts";

export const openbaoProvider: KeyProvider = {
  async createKey(settings) {
    const length = settings.integer("key_length", 0, 64) || 32;
    if (![16, 32, 64].includes(length)) throw settings.error("key_length", "must be 16, 32 or 64");
    const { key, ciphertext, failure } = await callTransit(settings, "datakey/plaintext", {
      bits: length * 8,
    });
    if (key === undefined || typeof ciphertext !== "string")
      throw keyUnavailableError(settings.declaration.address, failure);
    return { key, metadata: { ciphertext: Buffer.from(ciphertext).toString("base64") } };
  },

  async recoverKey(settings, metadata) {
    if (metadata === undefined)
      throw new KeyMismatchError("the data was not encrypted with this key provider");
    const ciphertext = decodeBase64(asObject(metadata).ciphertext)?.toString();
    if (!ciphertext) throw new KeyMismatchError("the stored metadata is damaged");
    const { key, status, reason, failure } = await callTransit(settings, "decrypt", { ciphertext });
    if (key !== undefined) return { key };
    // The transit engine responds with 400 if its key did not produce the ciphertext.
    if (status === 400) throw new KeyMismatchError(reason);
    throw keyUnavailableError(settings.declaration.address, failure);
  },
};

async function callTransit(settings: BlockArguments, operation: string, body: object) {
  const name = readPath(settings, "key_name");
  if (!name) throw settings.error("key_name", "is required");
  const path = `${readPath(settings, "transit_engine_path") || "transit"}/${operation}/${name}`.replace(
    /^\/+/,
    "",
  );
  const { findDefaultToken, resolveConnection, sendVaultRequest, describeResponse, VaultError } =
    await import("../../secrets/vault/vault-client.ts");
  try {
    const { address, environment } = selectAddress(settings);
    const connection = await resolveConnection(
      { address, namespace: null, ca_certificate: null },
      environment,
    );
    const token = (settings.string("token") || (await findDefaultToken(process.env))).trim();
    registerSecrets([token]);
    if (!/^[!-~]+$/.test(token))
      throw settings.error("token", "must contain only printable ASCII characters");
    const response = await sendVaultRequest(connection, { path, token, body });
    const { plaintext, ciphertext } = asObject(asObject(response.json).data);
    const reason = describeResponse(response);
    const failure = `The request to ${connection.address}/v1/${path} returned no key: ${reason}. Check that the transit key exists, and that the token has the "update" capability on that path.`;
    return { key: decodeBase64(plaintext), ciphertext, status: response.status, reason, failure };
  } catch (error) {
    if (!(error instanceof VaultError)) throw error;
    throw keyUnavailableError(settings.declaration.address, error.diagnostic.detail);
  }
}

/** Reads a part of the request's path. With `..`, a checkout could use the token for any endpoint, such as `sys/seal`. */
function readPath(settings: BlockArguments, name: string): string | undefined {
  const path = settings.string(name);
  if (path?.split("/").includes("..")) throw settings.error(name, 'must not contain the segment ".."');
  return path;
}

/**
 * Returns the configured address, and an environment that trusts it if appropriate. The client accepts only the address
 * in the environment unless programs may run. Like a backend's address, this one is restricted only by `-no-exec`.
 */
function selectAddress(settings: BlockArguments) {
  const address = settings.string("address") || null;
  if (address === null) return { address, environment: process.env };
  if (!/^https?:\/\//.test(address) || !URL.canParse(address))
    throw settings.error("address", "must be an HTTP or HTTPS URL");
  const isTrusted =
    !isExecutionForbidden() || isInEnvironment(settings.declaration.attributes.get("address")!);
  return { address, environment: isTrusted ? { ...process.env, BAO_ADDR: address } : process.env };
}
