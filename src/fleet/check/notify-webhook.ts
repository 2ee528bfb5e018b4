/** @module Reports changes in the sets of drifted, pending, unreachable and failed hosts to a webhook. */
import { setTimeout as delay } from "node:timers/promises";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { countHosts, type FindingState, findingStates, listHosts } from "../../engine/history/index.ts";
import { BackendError } from "../../engine/state/state-backend.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { sendHttpRequest } from "../../platform/http/http-client.ts";
import { HttpError } from "../../platform/http/http-error.ts";
import type { CheckResult, CheckStore, NotifiedHosts } from "./check-store.ts";

/** The time limit of each attempt and the delays before the retries, in milliseconds. */
const timeLimit = 10_000;
const retryDelays = [1000, 4000];

/** The maximum number of names in each list of a message. */
const maxNames = 100;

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
    text = (literal || readRegularSync(path!).toString()).trim();
  } catch (error) {
    throw fail(`The file in CONN3X_WEBHOOK_URL_FILE could not be read: ${systemErrorSentence(error)}`);
  }
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return new URL(text);
  const source = literal ? "CONN3X_WEBHOOK_URL" : "The file in CONN3X_WEBHOOK_URL_FILE";
  throw fail(`${source} must contain one URL that starts with https:// or http://.`);
}

/**
 * Sends the differences from the last message that the webhook has accepted. The next check therefore repeats a change
 * that could not be delivered.
 *
 * @returns a warning if the message was not delivered
 */
export async function notifyWebhook(
  url: URL,
  store: CheckStore,
  workspace: string,
  result: CheckResult,
): Promise<Diagnostic | undefined> {
  const previous = await store.read("notified");
  const list = (state: FindingState) => listHosts(result.findings.filter((one) => one.state === state));
  const current: NotifiedHosts = {
    drifted: list("drifted"),
    pending: list("pending"),
    unreachable: list("unreachable"),
    failed: list("failed"),
  };
  const changes = findingStates.map((state) => ({
    state,
    added: subtract(current[state], previous?.[state] ?? []),
    removed: subtract(previous?.[state] ?? [], current[state]),
  }));
  const sentences = changes.flatMap(({ state, added, removed }) => [
    ...(added.length > 0 ? [`Now ${state}: ${formatNameList(added)}.`] : []),
    ...(removed.length > 0 ? [`No longer ${state}: ${formatNameList(removed)}.`] : []),
  ]);
  if (sentences.length === 0) return undefined;
  const counts = countHosts(result);
  const totals = findingStates.map((state) => `${counts[state]} ${state}`).join(", ");
  const failure = await post(url, {
    // Slack and compatible services display this field, and ignore the others.
    text: `Conn3x check "${store.name}" in the workspace "${workspace}": ${totals} of ${counts.hosts} hosts. ${sentences.join(" ")}`,
    ...{
      format_version: "1.0",
      workspace,
      schedule: store.name,
      id: result.id,
      finished: result.finished,
      counts,
    },
    changes: Object.fromEntries(
      changes.map(({ state, added, removed }) => [
        state,
        { added: added.slice(0, maxNames), removed: removed.slice(0, maxNames) },
      ]),
    ),
    truncated: changes.some(({ added, removed }) => Math.max(added.length, removed.length) > maxNames),
  });
  if (failure === undefined) return void (await store.write("notified", current));
  return warningDiagnostic(
    "webhook-failed",
    "Failed to call the webhook",
    `The webhook did not accept the changes, because ${failure}. The next check sends them again. Check the URL on the workers.`,
  );
}

function subtract(names: readonly string[], others: readonly string[]): readonly string[] {
  const excluded = new Set(others);
  return names.filter((name) => !excluded.has(name));
}

/** Returns the reason for the last failure as a clause, or undefined after a success. */
async function post(url: URL, message: object, delays = retryDelays): Promise<string | undefined> {
  const body = Buffer.from(JSON.stringify(message));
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
  return post(url, message, delays.slice(1));
}
