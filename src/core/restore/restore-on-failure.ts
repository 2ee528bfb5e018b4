/** @module Restores the files of a handler's steps if the handler fails, and otherwise discards their old versions (rule C24). */
import { appendDetail, type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity, getSshBlock } from "../../host/login/index.ts";
import { hasStarted, parseRestoreMarkers } from "../../host/shell/restore/restore-markers.ts";
import {
  discardStore,
  listMarkers,
  markHealthy,
  markStarted,
  restoreFiles,
  toStoreName,
} from "../../host/shell/restore/restore-store.ts";
import type { Script } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { quickScript } from "../../resources/framework/operation.ts";
import { pendingTrigger, skippedRevision } from "../../revision/handlers/markers.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { settle } from "../concurrency.ts";
import { performOperations } from "../operations/perform-operations.ts";
import type { ApplyRequest } from "../provider.ts";
import {
  findSession,
  getSession,
  InstanceFailure,
  type ProviderContext,
  toDiagnostic,
} from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** Returns the name under which a handler's steps save their files, or undefined without `restore_on_failure`. */
export const getRestoreName = ({ restore_on_failure, restore_name }: PlainObject): string | undefined =>
  restore_on_failure === true && typeof restore_name === "string" ? restore_name : undefined;

/** Returns the revisions that stand for changes in the triggers of a handler. */
const listChanges = (handler: Value): readonly string[] =>
  listTriggers(handler).filter((one) => one !== pendingTrigger && one !== skippedRevision);

/**
 * The operations of a handler that follow a restore. `isPrivate` is set if a restored file may contain a secret, which
 * cannot be masked if it has left the configuration.
 */
export interface Recovery {
  /**
   * Repeats the action and verifies it. It is called if the action may have run with the new files.
   *
   * @returns the failure of a verification that may not apply to the restored files
   * @throws if the service is known to be unhealthy
   */
  repeat(isPrivate: boolean): Promise<Diagnostic | undefined>;
  /** Runs the `check` blocks again, and throws if one fails. It is missing if the handler has none. */
  readonly check?: ((isPrivate: boolean) => Promise<unknown>) | undefined;
}

/** Runs a script on the saved files and returns its output. It does not count as progress of a step or handler. */
export async function sendStoreRequest(
  session: ReadOnlySession,
  purpose: string,
  body: Script,
): Promise<string> {
  const [response] = await performOperations(getHousekeepingWriter(session), [quickScript(purpose, body)], {
    done: 0,
  });
  return response!.stdout.toString("utf8");
}

const discard = (session: ReadOnlySession, name: string) =>
  sendStoreRequest(session, "delete the old versions of the handler's files", discardStore(name));

/** The saved files of one handler on its host. All methods throw if a request to the host fails. */
export class SavedFiles {
  constructor(
    private readonly context: ProviderContext,
    private readonly session: ReadOnlySession,
    private readonly name: string,
  ) {}

  /**
   * Checks whether the handler has nothing to do, because the configuration has returned to the restored files and the
   * service is known to run with them.
   *
   * @throws InstanceFailure if a restored change has been neither applied again nor reverted
   */
  async isReverted({ planned, lastRun }: ApplyRequest): Promise<boolean> {
    const { stdout } = await this.session.query(listMarkers, { purpose: "list the saved files" });
    const [output, handler] = [stdout.toString("utf8"), toStoreName(this.name)];
    const markers = parseRestoreMarkers(output).filter((marker) => marker.handler === handler);
    const now = new Set(listChanges(planned));
    if (markers.some(({ state, to }) => state === "restored" && now.has(to)))
      throw new InstanceFailure(unappliedError(this.session));
    const before = lastRun && new Set(listChanges(lastRun));
    return (
      before?.size === now.size &&
      [...now].every((revision) => before.has(revision)) &&
      markers.length > 0 &&
      markers.every(({ state }) => state !== "saved") &&
      !hasStarted(output, handler)
    );
  }

  /** Records that the action is about to run, so that a restore after a kill still repeats it. */
  async markStarted(): Promise<void> {
    await sendStoreRequest(this.session, "record the start of the handler", markStarted(this.name));
  }

  /** Restores the files after a failure, and returns the handler's error with the outcome. */
  async restore(error: unknown, recovery: Recovery): Promise<InstanceFailure> {
    const failure = toDiagnostic(error);
    // An interrupted verification has not found a fault.
    const outcome = failure.code === "run-interrupted" ? undefined : await settle(this.#restore(recovery));
    // A later run of this provider must read the new markers.
    this.context.machines.forget(this.session);
    const cause = outcome?.status === "rejected" ? `${toDiagnostic(outcome.reason).detail}\n` : "";
    const text =
      outcome?.status === "fulfilled"
        ? outcome.value
        : `${cause}The old files are still saved. The next apply runs the handler again, and restores them if it fails.`;
    return new InstanceFailure(appendDetail(failure, text));
  }

  async #restore({ repeat, check }: Recovery): Promise<string> {
    const output = (
      await sendStoreRequest(this.session, "restore the old files", restoreFiles(this.name))
    ).split("\n");
    const list = (word: string) =>
      output.flatMap((line) => (line.startsWith(`${word} `) ? line.slice(word.length + 1) : [])).sort();
    const { unrestorable } = this.context.plannedChanges.on(getHostIdentity(this.session));
    const restored = [
      ...list("restored"),
      ...list("deleted").map((path) => `${path} (deleted, because it was new)`),
    ].sort();
    const left = new Set([
      ...list("foreign").map((path) => `${path}, because something else has changed it since`),
      ...list("moved").map((path) => `${path}, because its directory has been replaced`),
      ...list("failed").map((path) => `${path}, because it could not be written`),
      ...unrestorable.flatMap(({ handler, change }) => (handler === this.name ? change : [])),
    ]);
    const isPrivate = output.includes("private");
    const health = output.includes("started")
      ? await this.#recover(repeat(isPrivate))
      : restored.length > 0 && "The service has not loaded the new files.";
    const nextStart = check && describeNextStart(await settle(check(isPrivate)));
    const risk = "If one of them is the cause, the service may fail at its next start.";
    return [
      restored.length > 0 ? `Conn3x restored these files:${formatList(restored)}` : "No file was restored.",
      left.size > 0 &&
        `${restored.length > 0 ? "The restore is partial. " : ""}These changes remain:${formatList([...left])}${check ? "" : `\n${risk}`}`,
      health,
      nextStart,
      "The handler stays pending. Fix or revert the change, then apply again.",
    ]
      .filter(Boolean)
      .join("\n");
  }

  async #recover(recovery: ReturnType<Recovery["repeat"]>): Promise<string> {
    const result = await settle(recovery);
    if (result.status === "rejected")
      return `The action ran again, but the service is still not healthy:\n${toDiagnostic(result.reason).detail}`;
    if (result.value !== undefined)
      return `The action ran again and succeeded. Check the service yourself, because only the verification of the new configuration is known, and it still fails:\n${result.value.detail}`;
    await sendStoreRequest(this.session, "record the recovery of the service", markHealthy(this.name));
    return "The action ran again and succeeded, so the service is healthy again.";
  }
}

/**
 * Deletes the old versions that a handler's steps have saved. A skipped handler does so too, because a later failure must
 * not restore them (rule C24).
 */
export async function discardSavedFiles(
  context: ProviderContext,
  { prior, planned }: ApplyRequest,
  wasPending: boolean,
): Promise<void> {
  const name = getRestoreName(plainObject(planned));
  if (name === undefined) return;
  const seen = isNull(prior) ? [] : listChanges(prior);
  if (wasPending || listChanges(planned).some((revision) => !seen.includes(revision)))
    await discard(getSession(context, getSshBlock(planned)), name);
}

/**
 * Deletes the old versions of a handler that is deleted, renamed or loses `restore_on_failure` while it is pending. The
 * host is contacted only if this run has seen them there, and a failure is harmless.
 */
export async function discardAbandonedFiles(
  context: ProviderContext,
  request: ApplyRequest,
  isFinalRun: boolean,
): Promise<void> {
  const { planned, decision, lastRun: stored = request.prior } = request;
  if (isNull(stored)) return;
  const name = getRestoreName(plainObject(stored));
  // Any other deletion may be part of a replacement, whose creation needs the files.
  const isGone = isFinalRun || decision?.action === "delete";
  const isRenamed = !isNull(planned) && name !== getRestoreName(plainObject(planned));
  if (name === undefined || !(isGone || isRenamed)) return;
  const session = findSession(context, request.login ?? getSshBlock(stored));
  if (
    session &&
    context.machines.getRestoreMarkers(session).some(({ handler }) => handler === toStoreName(name))
  )
    await settle(discard(session, name));
}

const describeNextStart = (check: PromiseSettledResult<unknown>): string =>
  check.status === "fulfilled"
    ? "The handler's check passes now, so the service would start."
    : `The handler's check still fails, so the service may fail at its next start:\n${toDiagnostic(check.reason).detail}`;

const maxListed = 10;

const formatList = (items: readonly string[]): string =>
  (items.length > maxListed ? [...items.slice(0, maxListed), `and ${items.length - maxListed} more`] : items)
    .map((item) => `\n  ${item}`)
    .join("");

const unappliedError = ({ login }: ReadOnlySession) =>
  errorDiagnostic(
    "restored-change-not-applied",
    "Restored change has not been applied again",
    `${login.host}: this handler has restored the files of a step after a failure, and that step has not been applied since. The handler did not run. Apply again with a refresh, and include the step. If the step tolerates drift, add -replace=STEP.`,
  );
