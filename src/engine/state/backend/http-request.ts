/**
 * @module Sends an HTTP request to a state server. Like OpenTofu, it retries after connection failures, status 429 and
 * any 5xx status except 501, and it honours `Retry-After`.
 */
import { setTimeout as delay } from "node:timers/promises";
import { sendHttpRequest } from "../../../platform/http/http-client.ts";
import { HttpError } from "../../../platform/http/http-error.ts";
import type { HttpRequest, HttpResponse } from "../../../platform/http/http-message.ts";
import { maxStateResponseBytes } from "../state-backend.ts";
import type { HttpConnectionOptions } from "./http-settings.ts";

/** The maximum size in bytes of a response that does not contain the state. */
const maxMessageBytes = 2 ** 20;

/**
 * The longest `Retry-After` delay to wait for, in seconds. If the server requests a longer delay, the request is not
 * retried.
 */
const maxRetryAfterSeconds = 60;

/**
 * Sends a request, following redirects and retrying after temporary failures.
 *
 * @throws HttpError if no response arrives
 */
export async function sendRequest(
  request: HttpRequest,
  transport: HttpConnectionOptions,
): Promise<HttpResponse> {
  const deadline = Date.now() + transport.total;
  for (let failures = 0; ; failures += 1) {
    let wait = Math.min(transport.retryWait.shortest * 2 ** failures, transport.retryWait.longest);
    const isLast = () => failures >= transport.retries || Date.now() + wait >= deadline;
    try {
      const response = await sendOnce(request, transport, deadline);
      if (!isRetryableStatus(response.status)) return response;
      wait = (parseRetryAfter(response) ?? wait / 1000) * 1000;
      if (isLast() || wait > maxRetryAfterSeconds * 1000) return response;
    } catch (error) {
      if (!(error instanceof HttpError) || error.isPermanent || isLast()) throw error;
    }
    await delay(wait);
  }
}

const isRetryableStatus = (status: number): boolean => status === 429 || (status >= 500 && status !== 501);

/**
 * Returns the delay in seconds from the `Retry-After` header (RFC 9110). Returns undefined if the header is missing or
 * contains a date instead of a number.
 */
export function parseRetryAfter({ headers }: Pick<HttpResponse, "headers">): number | undefined {
  const seconds = Number(headers["retry-after"]);
  return Number.isFinite(seconds) && seconds >= 0 ? seconds : undefined;
}

const sendOnce = (
  request: HttpRequest,
  transport: HttpConnectionOptions,
  deadline: number,
): Promise<HttpResponse> =>
  sendHttpRequest(
    { ...request, headers: { ...transport.headers, ...request.headers } },
    {
      timeLimit: deadline - Date.now(),
      idleTimeout: transport.timeout,
      maxResponseBytes: request.method === "GET" ? maxStateResponseBytes : maxMessageBytes,
      followsRedirects: true,
      tls: {
        ca: transport.ca,
        certificate: transport.certificate,
        privateKey: transport.privateKey,
        skipsVerification: transport.skipCertVerification,
      },
    },
  );
