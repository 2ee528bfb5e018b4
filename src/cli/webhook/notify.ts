/** @module Reports an apply or a drift check to the webhook. A problem with the webhook is only a warning. */
import { hash } from "node:crypto";
import { hostname } from "node:os";
import { join } from "node:path";
import * as v from "valibot";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { type CheckSummary, findingStates, withLastKnownDrift } from "../../engine/history/index.ts";
import { localDirectory } from "../../engine/index.ts";
import {
  BackendError,
  listHostsByState,
  type NotifiedHosts,
  postHostChanges,
  postRunEvent,
  readWebhookUrl,
} from "../../fleet/index.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";
import { getLocalUser } from "../../platform/process/local-user.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import type { UnmanagedOption } from "../command-line/unmanaged-options.ts";
import { getSelectionNames } from "../engine-requests.ts";

export interface EndedRun {
  readonly operation: string;
  /** It is null if the run has no plan. */
  readonly id: string | null;
  readonly code: ExitCode;
}

/** Sends the outcome of a run. The message contains no diagnostics, because they can quote hosts. */
export function notifyRun(
  { engine }: CommandContext,
  { operation, id, code }: EndedRun,
): Promise<readonly Diagnostic[]> {
  const user = `${getLocalUser().name}@${hostname()}`;
  const run = { workspace: engine.workspace(), id, operation, user, schedule: null };
  const reference = id === null ? "" : ` Its ID is ${id}.`;
  const event = code === 0 ? "run_succeeded" : "run_failed";
  return withWebhook((url) => postRunEvent(url, event, run, `${describeOutcome(code)}${reference}`));
}

function describeOutcome(code: ExitCode): string {
  if (code === 0) return "has applied its changes.";
  return code === 4 ? "has left out hosts that need attention." : "has failed.";
}

/** Sends the differences from the last message about the same selection of hosts and steps. */
export function notifyCheck(
  context: CommandContext<UnmanagedOption>,
  id: string,
  summary: CheckSummary,
): Promise<readonly Diagnostic[]> {
  const { engine, options } = context;
  const workspace = engine.workspace();
  const state = options.declaring<StateOption>("state")?.value("state");
  const scope = JSON.stringify([workspace, state, getSelectionNames(options), options.flag("unmanaged")]);
  const path = join(localDirectory, `webhook-${hash("sha256", scope).slice(0, 12)}.json`);
  return withWebhook(async (url) => {
    const previous = await readNotifiedHosts(path);
    const lastFindings = findingStates.map((state) => ({
      state,
      circuit: "",
      reason: "",
      hosts: previous?.[state] ?? [],
    }));
    const result = { ...withLastKnownDrift(summary, lastFindings), id, finished: new Date().toISOString() };
    const failure = await postHostChanges(url, { workspace, schedule: null }, result, previous);
    if (failure !== undefined) return failure;
    makeDirectory(localDirectory);
    await replaceFile(path, JSON.stringify(listHostsByState(result)));
    return undefined;
  });
}

const notifiedSchema = v.object(v.entriesFromList(findingStates, v.array(v.string())));

/** Without a usable file, all findings are sent again. */
const readNotifiedHosts = (path: string): Promise<NotifiedHosts | undefined> =>
  readRegular(path)
    .then((content) => v.parse(notifiedSchema, JSON.parse(String(content))))
    .catch(() => undefined);

/** @param send returns the reason for a failure as a clause */
async function withWebhook(send: (url: URL) => Promise<string | undefined>): Promise<readonly Diagnostic[]> {
  const warn = (detail: string) => [
    warningDiagnostic("webhook-failed", "Failed to call the webhook", detail),
  ];
  try {
    const failure = await send(readWebhookUrl(process.env)!);
    if (failure === undefined) return [];
    return warn(
      `The webhook did not accept the message, because ${failure}. Check its URL. The run itself was not affected.`,
    );
  } catch (error) {
    if (error instanceof BackendError) return warn(error.message);
    return warn(
      `The next check may repeat its message, because ${localDirectory} is not writable: ${systemErrorSentence(error)}`,
    );
  }
}
