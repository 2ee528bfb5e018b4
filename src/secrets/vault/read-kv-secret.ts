/** @module Reads one secret from a KV version 2 secrets engine. Source: "KV secrets engine - version 2 (API)". */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { impliedValue } from "../../values/json/implied-value.ts";
import { tryParseJson } from "../../values/json/json-text.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { collectStrings, registerDocumentValues } from "../../values/secrets/secret-registry.ts";
import { stringType } from "../../values/type.ts";
import { mapValue, numberValue, stringValue, type Value } from "../../values/value.ts";
import type { VaultConnection } from "./vault-connection.ts";
import { VaultError } from "./vault-error.ts";
import {
  describeResponse,
  getMember,
  requestError,
  sendVaultRequest,
  type VaultResponse,
} from "./vault-request.ts";

export interface KvSecretRequest {
  readonly mount: string;
  readonly path: string;
  /** The version to read, or null for the latest. */
  readonly version: number | null;
  readonly token: string;
  readonly signal: AbortSignal;
}

/**
 * Reads a secret, registers its values for masking, and returns the computed attributes of `conn3x_vault_secret`.
 *
 * @throws VaultError
 */
export async function readKvSecret(
  connection: VaultConnection,
  request: KvSecretRequest,
): Promise<Readonly<Record<string, Value>>> {
  const { mount, path, token, signal } = request;
  const query = request.version === null ? undefined : `?version=${request.version}`;
  const response = await sendVaultRequest(connection, {
    path: `${mount}/data/${path}`,
    query,
    token,
    signal,
  });
  const metadata = getMember(response.json, "data", "metadata");
  const version = getMember(metadata, "version");
  if (response.status !== 200 || !Number.isSafeInteger(version) || !getMember(response.json, "data", "data"))
    throw await explainFailure(connection, request, response);
  // The text is parsed again, because `JSON.parse` rounds large numbers.
  const json = tryParseJson(response.text);
  const data = json === undefined ? undefined : getPath(impliedValue(json), at("data", "data"));
  if (data === undefined)
    throw requestError(connection, "the secret is nested too deeply or contains a number that is too large");
  registerDocumentValues(collectStrings(data));
  const custom = Object.entries(getMember(metadata, "custom_metadata") ?? {});
  return {
    data,
    version: numberValue(version as number),
    custom_metadata: mapValue(
      stringType,
      new Map(
        custom.map(([name, value]) => [
          name,
          stringValue(typeof value === "string" ? value : JSON.stringify(value)),
        ]),
      ),
    ),
  };
}

async function explainFailure(
  connection: VaultConnection,
  request: KvSecretRequest,
  response: VaultResponse,
): Promise<VaultError> {
  const { mount, path, version, token, signal } = request;
  const { status, json } = response;
  if (json === undefined || ![200, 403, 404].includes(status))
    return requestError(connection, describeResponse(response));
  const secret = `secret "${path}" in mount "${mount}" on ${connection.address}`;
  const metadata = getMember(json, "data", "metadata");
  if (status === 404 && metadata) return deletedError(request, secret, metadata);
  // Vault's own client detects the engine's version with this endpoint, which any token with access to the mount may read.
  const mounted = await sendVaultRequest(connection, {
    path: `sys/internal/ui/mounts/${mount}`,
    token,
    signal,
  });
  const type = getMember(mounted.json, "data", "type");
  if (typeof type === "string" && getMember(mounted.json, "data", "options", "version") !== "2") {
    const problem = ["kv", "generic"].includes(type)
      ? `is a KV version 1 secrets engine. Upgrade it with "vault kv enable-versioning ${mount}", which also requires changes to its policies`
      : 'is not a KV secrets engine. Check the "mount" setting';
    const detail = `Conn3x reads KV version 2, but mount "${mount}" on ${connection.address} ${problem}.`;
    return new VaultError(
      errorDiagnostic("vault-mount-unsupported", "Unsupported Vault mount", detail, {
        attribute: at("mount"),
      }),
    );
  }
  if (status === 403) {
    const detail = `Access to ${secret} was denied: ${describeResponse(response)}. Check that the token has not expired, and that its policies grant the "read" capability on ${mount}/data/${path}.`;
    return new VaultError(errorDiagnostic("vault-permission-denied", "Permission denied by Vault", detail));
  }
  const advice =
    type === undefined
      ? 'The mount was not found either. Check the "mount" and "namespace" settings.'
      : path.startsWith("data/") || path.startsWith(`${mount}/`)
        ? 'The path must not include the mount or "data/".'
        : `Check the path and the version with "vault kv metadata get -mount=${mount} ${path}".`;
  const detail = `There is no ${version === null ? "" : `version ${version} of `}${secret}. ${advice}`;
  return new VaultError(
    errorDiagnostic("vault-secret-not-found", "Vault secret not found", detail, { attribute: at("path") }),
  );
}

function deletedError({ mount, path }: KvSecretRequest, secret: string, metadata: unknown): VaultError {
  const reported = getMember(metadata, "version");
  const version = typeof reported === "number" ? reported : "N";
  const advice = getMember(metadata, "destroyed")
    ? 'was destroyed and cannot be restored. Write a new version, or select another one with "version"'
    : `was deleted. Restore it with "vault kv undelete -mount=${mount} -versions=${version} ${path}", or select another one with "version"`;
  const detail = `Version ${version} of ${secret} ${advice}.`;
  return new VaultError(
    errorDiagnostic("vault-secret-deleted", "Vault secret was deleted", detail, { attribute: at("path") }),
  );
}
