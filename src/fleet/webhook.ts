/** @module Locates the webhook, and sends messages to it. */

import { setTimeout as delay } from "node:timers/promises";
import { decodeText } from "../diagnostics/decode-text.ts";
import { systemErrorSentence } from "../diagnostics/system-error.ts";
import { BackendError } from "../engine/state/state-backend.ts";
import { readRegularSync } from "../platform/files/read-regular.ts";
import { sendHttpRequest } from "../platform/http/http-client.ts";
import { HttpError } from "../platform/http/http-error.ts";

/** The time limit of each attempt and the delays before the retries, in milliseconds. */
const timeLimit = 10_000;
const retryDelays = [1000, 4000];

/**
 * Returns the URL in `CONN3X_WEBHOOK_URL`, or in the file that `CONN3X_WEBHOOK_URL_FILE` names.
 * @throws BackendError, which never quotes the value
 */
export function readWebhookUrl(environment: NodeJS.ProcessEnv): URL | undefined {
  const { CONN3X_WEBHOOK_URL: literal, CONN3X_WEBHOOK_URL_FILE: path } = environment;
  if (!literal && !path) return undefined;
  const fail = (detail: string) => new BackendError("invalid-webhook-url", "Invalid webhook URL", detail);
  let text: string;
  try {
    text = (literal || decodeText(readRegularSync(path!))).trim();
  } catch (error) {
    throw fail(`The file in CONN3X_WEBHOOK_URL_FILE could not be read: ${systemErrorSentence(error)}`);
  }
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return new URL(text);
  const source = literal ? "CONN3X_WEBHOOK_URL" : "The file in CONN3X_WEBHOOK_URL_FILE";
  throw fail(`${source} must contain one URL that starts with https:// or http://.`);
}

interface WebhookMessage extends Readonly<Record<string, unknown>> {
  readonly event: "hosts_changed" | "run_failed" | "run_succeeded" | "approval_waiting";
  /** Slack and compatible services display this field, and ignore the others. */
  readonly text: string;
}

interface ReportedRun {
  readonly workspace: string;
  readonly id: string | null;
  readonly operation: string;
  readonly user: string;
  readonly schedule: string | null;
}

/**
 * Sends a message about a run, like {@link postToWebhook}.
 * @param outcome the rest of the text, whose subject is the run
 */
export function postRunEvent(
  url: URL,
  event: Exclude<WebhookMessage["event"], "hosts_changed">,
  run: ReportedRun,
  outcome: string,
): Promise<string | undefined> {
  const origin = run.schedule === null ? run.user : `the schedule "${run.schedule}"`;
  const text = `Conn3x ${run.operation} by ${origin} in the workspace "${run.workspace}" ${outcome}`;
  return postToWebhook(url, { event, text, ...run });
}

/** Sends a message. Returns the reason for the last failure as a clause, or undefined after a success. */
export async function postToWebhook(
  url: URL,
  message: WebhookMessage,
  delays = retryDelays,
): Promise<string | undefined> {
  // Slack interprets angle brackets as links and mentions.
  const text = message.text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
  const body = Buffer.from(JSON.stringify({ ...message, text, format_version: "1.0" }));
  const request = { method: "POST", url, headers: { "Content-Type": "application/json" }, body };
  const failure = await sendHttpRequest(request, {
    timeLimit,
    maxResponseBytes: "discard",
    followsRedirects: true,
  }).then(
    ({ status }) => (status >= 200 && status < 300 ? undefined : `the server returned HTTP status ${status}`),
    (error: unknown) => (error instanceof HttpError ? error.message : "the request could not be sent"),
  );
  if (failure === undefined || delays.length === 0) return failure;
  await delay(delays[0]);
  return postToWebhook(url, message, delays.slice(1));
}
