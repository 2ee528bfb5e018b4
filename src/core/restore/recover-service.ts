/** @module Checks a service and repeats its action after its files have been restored (rule C24). */
import { isDeepStrictEqual } from "node:util";
import { defaultMinMaskLength } from "../../diagnostics/string-masker.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import {
  type CommandResponse,
  type Operation,
  parseSkipReason,
} from "../../resources/framework/operation.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import type { Value } from "../../values/value.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { toDiagnostic } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { concealOldSecrets, type PrivateFiles } from "./conceal-old-secrets.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { findAction, type HandlerAction } from "./restoring-handlers.ts";

/** The result of a handler's `check` blocks. It is `missing` if there are none. */
export type CheckResult =
  { readonly status: "passed" | "missing" } | { readonly status: "failed"; readonly detail: string };

/** The state of a service after its action was repeated, and the sentences for the handler's error. */
export interface Recovery {
  readonly health: "healthy" | "failed" | "unknown";
  readonly text: string;
}

/** The time in seconds for an action without a limit of its own. With its defaults, systemd ends a restart within 180 s. */
const defaultTimeLimit = 300;

/** Limits the duration of an action, because the files cannot be restored while it hangs. */
export const withTimeLimit = (operations: readonly Operation[]): readonly Operation[] =>
  operations.map((one) =>
    one.do === "script" || one.do === "command" ? { fallbackTimeout: defaultTimeLimit, ...one } : one,
  );

/**
 * Runs operations of a handler. They have no signal, so the first Ctrl-C does not end them.
 * @param settings the settings of the operations, if they may contain a secret that the run does not know
 */
async function perform(
  { session }: RestoringHandler,
  operations: readonly Operation[],
  files: PrivateFiles,
  settings: Value | undefined,
): Promise<readonly CommandResponse[]> {
  const hidesOutput = files.length > 0 || settings !== undefined;
  try {
    return await performOperations(getHousekeepingWriter(session), operations, { done: 0, hidesOutput });
  } catch (error) {
    if (!hidesOutput) throw error;
    await concealOldSecrets(session, toDiagnostic(error).detail, {
      files,
      settings: (settings ? collectStrings(settings) : []).filter(
        (one) => one.length >= defaultMinMaskLength,
      ),
      publicText: operations.map((one) => (one.do === "script" ? one.purpose : "")).join(" "),
    });
    throw error;
  }
}

const getPrivateSettings = ({ hidesOutput, object }: HandlerAction): Value | undefined =>
  hidesOutput ? object : undefined;

/**
 * Runs the `check` blocks of a handler, and of the others in its group that have changed files.
 *
 * @param privateFiles the restored files that may contain a secret
 * @returns the first failure, or `missing` if there is no check
 */
export async function runChecks(
  group: readonly RestoringHandler[],
  privateFiles: PrivateFiles = [],
): Promise<CheckResult> {
  const seen: unknown[] = [];
  for (const handler of group) {
    if (handler !== group[0] && !handler.progress.saving) continue;
    const action = findAction(handler);
    if (action === undefined) continue;
    if (seen.some((check) => isDeepStrictEqual(check, action.settings.check))) continue;
    const checks = action.kind.listChecks?.(action.settings, "check") ?? [];
    if (checks.length > 0) seen.push(action.settings.check);
    const failure = await perform(group[0]!, checks, privateFiles, getPrivateSettings(action)).then(
      () => undefined,
      toDiagnostic,
    );
    if (failure) return { status: "failed", detail: failure.detail };
  }
  return { status: seen.length > 0 ? "passed" : "missing" };
}

/** The circumstances in which an action is repeated. */
interface Repetition {
  readonly isRestart: boolean | undefined;
  /** See {@link runChecks}. */
  readonly privateFiles: PrivateFiles;
  /** Whether the action has exceeded its time limit, so that the init system may still be working on it. */
  readonly hasTimedOut: boolean;
}

/** Repeats the action of a handler and verifies the result. */
export async function recoverService(
  handler: RestoringHandler,
  { isRestart, privateFiles, hasTimedOut }: Repetition,
): Promise<Recovery> {
  const action = findAction(handler);
  if (action === undefined)
    return {
      health: "unknown",
      text: "The service may have loaded the new files. If it does not work, restart it.",
    };
  const { kind, settings, service } = action;
  const run = (operations: readonly Operation[], stored?: Value) =>
    perform(handler, operations, privateFiles, stored ?? getPrivateSettings(action));
  const request = { ...toObjectRequest(kind, settings), started: undefined, restoresFiles: true, isRestart };
  try {
    if (hasTimedOut) {
      const responses = await run(kind.checkBusy?.(request) ?? []);
      const obstacle = parseSkipReason(responses.at(-1));
      if (obstacle)
        return {
          health: "unknown",
          text: `The action was not repeated, because ${obstacle}. It may be recovering its data, so Conn3x did not stop it. Before the next apply restarts it, wait until it has started, or stop it yourself.`,
        };
    }
    await run(withTimeLimit(kind.run(request)));
    const restored = findRestoredVerification(handler, action);
    const verified = restored ?? settings;
    const stored = verified === settings ? undefined : handler.lastRun;
    const verifying = run(kind.listChecks?.(verified, "verify") ?? [], stored);
    const doubt = await verifying.then(
      () => undefined,
      (error) => (restored ? Promise.reject(error) : toDiagnostic(error)),
    );
    if (doubt === undefined)
      return {
        text: "The action ran again, and the service is healthy again.",
        health: "healthy",
      };
    // The action of a service that has just started only checks that it has not crashed.
    if (service) await run(kind.run({ ...request, started: { ...service, isComplete: true } }));
    return {
      health: "unknown",
      text: `The action ran again. Check the service yourself, because only the verification of the new configuration is known, and it still fails:\n${doubt.detail}`,
    };
  } catch (error) {
    return {
      health: "failed",
      text: `The action ran again, but the service is still not healthy:\n${toDiagnostic(error).detail}`,
    };
  }
}

/** Repeats the action of a handler with the new files, which may at least let the service start. Returns a sentence. */
export async function repeatAction(handler: RestoringHandler, { isRestart }: Repetition): Promise<string> {
  const { kind, settings } = findAction(handler)!;
  const run = kind.run({
    ...toObjectRequest(kind, settings),
    started: undefined,
    restoresFiles: true,
    isRestart,
  });
  const progress = { done: 0, hidesOutput: true };
  return performOperations(getHousekeepingWriter(handler.session), withTimeLimit(run), progress).then(
    () => "The action has loaded them again.",
    () => "The action still fails with them.",
  );
}

/** Returns the settings whose `verify` blocks belong to the restored files, or undefined if they are not known. */
function findRestoredVerification(
  { lastRun }: RestoringHandler,
  { object, settings }: HandlerAction,
): PlainObject | undefined {
  if (lastRun === undefined || isSkipped(lastRun)) return undefined;
  const before = plainObject(lastRun);
  const now = plainObject(object);
  if (isDeepStrictEqual(before.verify, now.verify)) return settings;
  // If the blocks need a write-only setting, their stored version lacks it and would fail.
  return isDeepStrictEqual(settings.verify, now.verify) ? before : undefined;
}
