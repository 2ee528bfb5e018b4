/** @module Reports changes in the sets of drifted, pending, unreachable and failed hosts to a webhook. */
import { isDeepStrictEqual } from "node:util";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import {
  type CheckSummary,
  countHosts,
  type FindingState,
  findingStates,
  listHosts,
} from "../../engine/history/index.ts";
import { postToWebhook } from "../webhook.ts";
import type { CheckResult, CheckStore, NotifiedHosts } from "./check-store.ts";

/** The maximum number of names in each list of a message. */
const maxNames = 100;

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
  const current = listHostsByState(result);
  if (isDeepStrictEqual(current, previous)) return undefined;
  const failure = await postHostChanges(url, { workspace, schedule: store.name }, result, previous);
  if (failure === undefined) return void (await store.write("notified", current));
  return warningDiagnostic(
    "webhook-failed",
    "Failed to call the webhook",
    `The webhook did not accept the changes, because ${failure}. The next check sends them again. Check the URL on the workers.`,
  );
}

export function listHostsByState({ findings }: CheckSummary): NotifiedHosts {
  const list = (state: FindingState) => listHosts(findings.filter((one) => one.state === state));
  return {
    drifted: list("drifted"),
    pending: list("pending"),
    unreachable: list("unreachable"),
    failed: list("failed"),
  };
}

/** Sends the differences from `previous`, if there are any. Returns the reason for a failure as a clause. */
export async function postHostChanges(
  url: URL,
  { workspace, schedule }: { readonly workspace: string; readonly schedule: string | null },
  result: CheckSummary & Pick<CheckResult, "id" | "finished">,
  previous: NotifiedHosts | undefined,
): Promise<string | undefined> {
  const current = listHostsByState(result);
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
  const check = schedule === null ? "drift check" : `check "${schedule}"`;
  return postToWebhook(url, {
    event: "hosts_changed",
    text: `Conn3x ${check} in the workspace "${workspace}": ${totals} of ${counts.hosts} hosts. ${sentences.join(" ")}`,
    workspace,
    schedule,
    id: result.id,
    finished: result.finished,
    counts,
    changes: Object.fromEntries(
      changes.map(({ state, added, removed }) => [
        state,
        { added: added.slice(0, maxNames), removed: removed.slice(0, maxNames) },
      ]),
    ),
    truncated: changes.some(({ added, removed }) => Math.max(added.length, removed.length) > maxNames),
  });
}

function subtract(names: readonly string[], others: readonly string[]): readonly string[] {
  const excluded = new Set(others);
  return names.filter((name) => !excluded.has(name));
}
