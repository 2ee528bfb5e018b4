/**
 * @module Stores a state on an HTTP server, using the protocol of OpenTofu's `http` backend. GET and POST transfer the
 * state, and LOCK and UNLOCK carry the lock info.
 * Source: https://opentofu.org/docs/language/settings/backends/http/
 */
import { hash } from "node:crypto";
import {
  type Diagnostic,
  type DiagnosticCodeAndSummary,
  errorDiagnostic,
} from "../../../diagnostics/diagnostic.ts";
import type { HttpRequest, HttpResponse } from "../../../platform/http/http-message.ts";
import { formatLockInfo, type LockInfo, parseLockInfo } from "../lock-info.ts";
import { BackendError, requestFailures, type StateBackend } from "../state-backend.ts";
import { isBlank } from "../state-content.ts";
import { listConnectionWarnings } from "./connection-problem.ts";
import { parseRetryAfter, sendRequest } from "./http-request.ts";
import type { HttpSettings } from "./http-settings.ts";
import { createRemoteBackend, type RemoteLockResult, type StateServer } from "./state-server.ts";

export const createHttpBackend = (settings: HttpSettings): StateBackend =>
  createRemoteBackend("http", settings.address.href, createHttpServer(settings));

/** Placeholder lock info for the UNLOCK request that `force-unlock` sends. That command is given only the lock ID. */
const emptyLockInfo = {
  Operation: "",
  Info: "",
  Who: "",
  Version: "",
  Created: "0001-01-01T00:00:00Z",
  Path: "",
};

function createHttpServer(settings: HttpSettings): StateServer {
  const { address, lock, unlock } = settings;
  /** The ID of the lock that this run holds. */
  let lockId: string | undefined;
  return {
    name: formatSafeUrl(address),
    cautions: listConnectionWarnings(
      address.hostname,
      address.protocol === "http:"
        ? "The connection to the backend is not encrypted"
        : settings.transport.skipCertVerification
          ? "The backend's certificate is not verified (skip_cert_verification)"
          : undefined,
      "Use an https:// address with a certificate that can be verified.",
    ),
    async read() {
      const response = await send(settings, { method: "GET", url: address }, requestFailures.read);
      if (response.status === 204 || response.status === 404) return undefined;
      if (response.status !== 200) throw httpStatusError(requestFailures.read, address, response);
      return extractState(response, address);
    },
    async write(content) {
      const url = new URL(address);
      if (lockId !== undefined) url.searchParams.set("ID", lockId);
      const request = { method: settings.updateMethod, url, ...withBodyHeaders(content) };
      const response = await send(settings, request, requestFailures.write);
      if (![200, 201, 204].includes(response.status))
        throw httpStatusError(requestFailures.write, address, response);
    },
    async lock(info): Promise<RemoteLockResult> {
      if (lock === undefined) return { release: async () => undefined };
      const request = {
        method: lock.method,
        url: lock.address,
        ...withBodyHeaders(Buffer.from(JSON.stringify(info))),
      };
      const response = await send(settings, request, requestFailures.lock);
      // A retried LOCK request can conflict with our own lock if the first response was lost. Check the holder's ID,
      // and treat that case as success.
      const isHeld = response.status === 409 || response.status === 423;
      const holder = isHeld ? parseLockInfo(response.body.toString("utf8")) : undefined;
      if (isHeld && holder?.ID !== info.ID) return { held: describeLockHolder(holder, lock.address) };
      if (!isHeld && response.status !== 200)
        throw httpStatusError(requestFailures.lock, lock.address, response);
      lockId = info.ID;
      return { release: () => release(info) };
    },
    async forceUnlock(id) {
      if (unlock === undefined) return lockingUnsupportedError;
      const response = await sendUnlock({ ...emptyLockInfo, ID: id }, requestFailures.forceUnlock);
      return response === undefined || response.status === 200
        ? undefined
        : httpStatusError(requestFailures.forceUnlock, unlock.address, response).diagnostic;
    },
    close: async () => undefined,
  };

  async function release(info: LockInfo): Promise<void> {
    const title = requestFailures.release;
    const response = await sendUnlock(info, title);
    lockId = undefined;
    if (response !== undefined && response.status !== 200) {
      const { detail } = httpStatusError(title, unlock!.address, response).diagnostic;
      throw new BackendError(
        title.code,
        title.summary,
        `${detail} If the state is still locked, run "conn3x force-unlock ${info.ID}".`,
      );
    }
  }

  async function sendUnlock(
    info: LockInfo,
    title: DiagnosticCodeAndSummary,
  ): Promise<HttpResponse | undefined> {
    if (unlock === undefined) return undefined;
    const body = withBodyHeaders(Buffer.from(JSON.stringify(info)));
    return send(settings, { method: unlock.method, url: unlock.address, ...body }, title);
  }
}

const lockingUnsupportedError: Diagnostic = errorDiagnostic(
  "state-unlock-failed",
  "Failed to unlock state",
  'The backend does not set "unlock_address", so it does not support state locking.',
);

/** Formats a URL for messages. Omits the credentials and the query string, which may contain secrets. */
const formatSafeUrl = ({ origin, pathname }: URL): string => `${origin}${pathname}`;

const withBodyHeaders = (body: Uint8Array): Pick<HttpRequest, "headers" | "body"> => ({
  body,
  headers: {
    "Content-Type": "application/json",
    "Content-MD5": hash("md5", body, "base64"),
  },
});

async function send(
  { transport }: HttpSettings,
  request: HttpRequest,
  title: DiagnosticCodeAndSummary,
): Promise<HttpResponse> {
  try {
    return await sendRequest(request, transport);
  } catch (error) {
    throw new BackendError(
      title.code,
      title.summary,
      `${formatSafeUrl(request.url)}: ${(error as Error).message}.`,
    );
  }
}

/**
 * Returns the state in a response, or undefined if the body is blank.
 *
 * @throws BackendError if the body is a web page or does not match its checksum
 */
function extractState({ headers, body }: HttpResponse, address: URL): Buffer | undefined {
  const sum = headers["content-md5"];
  if (typeof sum === "string" && sum !== hash("md5", body, "base64"))
    throw new BackendError(
      "state-read-failed",
      "Failed to read state",
      `The response from ${formatSafeUrl(address)} does not match its Content-MD5 header, so it may have been corrupted in transit. Try again.`,
    );
  if (/^\s*</.test(body.toString("utf8", 0, 1000)))
    throw new BackendError(
      "state-read-failed",
      "Failed to read state",
      `${formatSafeUrl(address)} returned a web page instead of a state. The page may come from a login form or a proxy. Check "address", "username" and "password".`,
    );
  return isBlank(body) ? undefined : body;
}

const describeLockHolder = (info: Partial<LockInfo> | undefined, address: URL) => ({
  lines: formatLockInfo(
    info,
    `The state is locked, but ${formatSafeUrl(address)} did not report the lock holder.`,
  ),
  remedy: `If you are sure that the process is no longer running, run "conn3x force-unlock ${info?.ID ?? "LOCK_ID"}".`,
});

/** Returns the error for an unexpected HTTP status. The response body is omitted because it may contain secrets. */
function httpStatusError(
  title: DiagnosticCodeAndSummary,
  address: URL,
  { status, headers }: HttpResponse,
): BackendError {
  const explainStatus = (): string => {
    if (status === 401)
      return 'The credentials are missing or invalid. Check "username" and "password", or "headers"';
    if (status === 403) return "The configured credentials are not authorized to make this request";
    if (status === 409 || status === 423) return "The state is locked by another process";
    if (status >= 300 && status < 400)
      return `The server redirects to ${redirectTarget(headers.location, address)}, but Conn3x only writes to the configured server. If the new address is correct, set it in the backend configuration`;
    const pause = parseRetryAfter({ headers });
    if (pause !== undefined && (status === 429 || status >= 500))
      return `The server is temporarily unavailable. Wait ${pause} s, then run the command again`;
    if (status >= 500) return "The server reported an internal error";
    if (status === 404 || status === 405)
      return "The server does not support this request. Check the configured address and HTTP method";
    return "The server rejected the request";
  };
  return new BackendError(
    title.code,
    title.summary,
    `${formatSafeUrl(address)} returned HTTP status ${status}. ${explainStatus()}.`,
  );
}

const redirectTarget = (location: string | undefined, base: URL): string =>
  location !== undefined && URL.canParse(location, base.href)
    ? formatSafeUrl(new URL(location, base))
    : "an unknown location";
