/** @module Sends one request to the HTTP API of Vault or OpenBao, and reports the failures that all endpoints share. */
import { setTimeout as sleep } from "node:timers/promises";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { createRedactor } from "../../diagnostics/redactor.ts";
import { stripControlSequences } from "../../diagnostics/terminal-text.ts";
import { sendHttpRequest } from "../../platform/http/http-client.ts";
import { HttpError } from "../../platform/http/http-error.ts";
import type { HttpResponse } from "../../platform/http/http-message.ts";
import { parseJsonOrUndefined } from "../../values/json/json-tree.ts";
import type { VaultConnection } from "./vault-connection.ts";
import { VaultError } from "./vault-error.ts";

export interface VaultRequest {
  /** The path after `/v1/`. Its segments are percent-encoded when it is sent. */
  readonly path: string;
  readonly query?: string | undefined;
  readonly token?: string | undefined;
  /** The JSON body. A request with a body uses POST, and any other uses GET. */
  readonly body?: object | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface VaultResponse {
  readonly status: number;
  readonly text: string;
  /** The parsed body, or undefined if it is not JSON. */
  readonly json: unknown;
}

/** Vault rejects larger secrets by default (`max_request_size`). */
const maxResponseBytes = 32 * 2 ** 20;

/** The pauses before the two retries that Vault's client also makes, in milliseconds. */
const retryPauses = [500, 1000];

/**
 * Sends a request and returns the response. A read is repeated after a temporary failure. A login is not, because it
 * could use up a secret ID.
 *
 * @throws VaultError if the server is unreachable or sealed, or responds with a server error
 */
export async function sendVaultRequest(
  connection: VaultConnection,
  request: VaultRequest,
): Promise<VaultResponse> {
  const pauses = request.body === undefined ? [...retryPauses] : [];
  for (;;) {
    let reason: string;
    try {
      const { status, body } = await sendWithRedirect(connection, request);
      const response = { status, text: body.toString(), json: parseJsonOrUndefined(body.toString()) };
      // A standby node responds with 412 until it has replicated a new token.
      if (status < 500 && status !== 412 && status !== 429) return response;
      reason = describeResponse(response);
      if (status === 503 && /\bis sealed\b/.test(response.text)) throw sealedError(connection);
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      reason = error.message;
      if (/CERT|SELF_SIGNED|UNABLE_TO_/.test(error.code))
        reason += '. Check "ca_certificate" or VAULT_CACERT';
      if (error.isPermanent || error.code === "ETIMEDOUT") pauses.length = 0;
    }
    const pause = pauses.shift();
    if (pause === undefined) throw requestError(connection, reason);
    await sleep(pause);
  }
}

/** Follows one redirect with the token, as Vault's client does, because a standby node redirects to the active node. */
async function sendWithRedirect(
  { address, namespace, tls, timeLimit }: VaultConnection,
  { path, query = "", token, body, signal }: VaultRequest,
): Promise<HttpResponse> {
  const headers = {
    "X-Vault-Request": "true",
    ...(token !== undefined && { "X-Vault-Token": token }),
    ...(namespace !== undefined && { "X-Vault-Namespace": namespace }),
    ...(body !== undefined && { "Content-Type": "application/json" }),
  };
  const send = (url: URL) =>
    sendHttpRequest(
      { method: body ? "POST" : "GET", url, headers, body: body && Buffer.from(JSON.stringify(body)) },
      { timeLimit, idleTimeout: timeLimit, maxResponseBytes, tls, signal },
    );
  const segments = path.split("/").filter((segment) => segment !== "");
  const url = new URL(`${address}/v1/${segments.map(encodeURIComponent).join("/")}${query}`);
  const response = await send(url);
  const { location } = response.headers;
  if (![301, 302, 307].includes(response.status) || !location || !URL.canParse(location, url.href))
    return response;
  const target = new URL(location, url);
  if (target.protocol !== "https:" && target.protocol !== url.protocol)
    throw new HttpError("the server redirected to an unencrypted address", "ERR_INVALID_REDIRECT");
  return send(target);
}

/** Returns a nested member of parsed JSON, or undefined if it is missing. */
export const getMember = (json: unknown, ...names: readonly string[]): unknown =>
  names.reduce((value, name) => (value as Record<string, unknown> | null | undefined)?.[name], json);

/** Describes a response as a clause, such as `the server responded with status 403 (permission denied)`. */
export function describeResponse({ status, json, text }: VaultResponse): string {
  const errors = getMember(json, "errors");
  // Go's HTTP server sends this message as plain text. Other bodies are not quoted, because they could hold a secret.
  const messages = Array.isArray(errors)
    ? errors.filter((message) => typeof message === "string")
    : (/^Client sent an HTTP request to an HTTPS server/.exec(text) ?? []);
  const lines = messages.flatMap((message) => message.replace(/^\d+ errors? occurred:/, "").split("\n"));
  const quoted = lines.map((line) => line.replace(/^\s*\*?\s*/, "")).filter((line) => line !== "");
  // A server or a proxy may quote the token of the request.
  const masked = createRedactor("(sensitive value)").conceal(quoted.join("; "));
  const details = masked === "" ? "" : ` (${stripControlSequences(masked.slice(0, 500), "message")})`;
  return `the server responded with status ${status}${details}`;
}

/** Creates the error for a request that failed for a reason that has no more specific message. */
export const requestError = ({ address }: VaultConnection, reason: string): VaultError =>
  new VaultError(
    errorDiagnostic(
      "vault-request-failed",
      "Vault request failed",
      `The request to ${address} failed: ${reason}.`,
    ),
  );

const sealedError = ({ address }: VaultConnection): VaultError =>
  new VaultError(
    errorDiagnostic(
      "vault-sealed",
      "Vault is sealed",
      `The server ${address} is sealed and cannot serve secrets. Unseal it with "vault operator unseal" and try again.`,
    ),
  );
