/** @module Runs the action of a handler between its `check` and `verify` blocks. */

import { appendDetail } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { ActionKind } from "../../resources/framework/kind.ts";
import { type Operation, parseSkipReason } from "../../resources/framework/operation.ts";
import type { ServiceRestart } from "../../resources/framework/service-restart.ts";
import type { Route } from "../../values/host-identifiers.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { stepPath } from "../../values/step-name.ts";
import type { Value } from "../../values/value.ts";
import { changeHost, getHousekeepingWriter } from "../change/change-host.ts";
import type { ChangeProgress, HostChange } from "../change/host-change.ts";
import { rollBackAbandoned } from "../guards/abandoned-change.ts";
import { controlsNetworkService, leavesHostUnchanged } from "../guards/kind-safeguards.ts";
import { isConnectionFailure } from "../hosts/host-diagnostics.ts";
import { imageObstacle, isSkippedInImage } from "../hosts/image-hosts.ts";
import { adoptHold } from "../network/adopt-hold.ts";
import { confirmAfterStep } from "../network/confirm-after-step.ts";
import { withHeldAddress } from "../network/file-holds.ts";
import { loadWithRollback } from "../network/load-with-rollback.ts";
import { checkRepeatable, findNetworkLoad, type NetworkLoad } from "../network/network-load.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { prepareHandlerChannels, withSpareChannel } from "../operations/spare-channels.ts";
import { waitForEarlierCommands } from "../operations/still-running-commands.ts";
import { assertSafePaths } from "../path-rule/check-paths.ts";
import { assertHostUnchanged } from "../preflight/preflight-check.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { getSession, InstanceFailure, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { createHandlerRestore, type HandlerRestore, type RestoringHandler } from "../restore/index.ts";
import { precedesHandler } from "./deferred-start.ts";
import { noVerification, selectVerification, type Verification } from "./verification.ts";

/** The part of the response of a handler whose action did not have to run. */
export type SkippedAction = Pick<ApplyResponse, "idle" | "skipReason">;

interface ActionOptions {
  readonly settings: PlainObject;
  readonly login: Value | undefined;
  /** The handler's record, if it restores files. */
  readonly restoring?: RestoringHandler | undefined;
  /** Whether this is a final run, which is not verified (rule C22). */
  readonly isFinal?: boolean;
}

/** One run of a handler on its host. */
interface ActionRun extends HostChange, Required<Pick<ActionOptions, "settings" | "isFinal">> {
  readonly kind: ActionKind;
  readonly host: Route;
  /** The service that the action restarts or reloads. A command has none. */
  readonly service: ServiceRestart | undefined;
  readonly restore: HandlerRestore;
}

/** The operations of an action that is not skipped entirely. */
interface ActionOperations {
  readonly run: readonly Operation[];
  /** Watches the service after `run`, while the next handler may already start. */
  readonly watch: readonly Operation[];
  /** Checks only that the service has not crashed. */
  readonly probe: readonly Operation[];
  readonly verification: Verification;
  readonly isRestart: boolean;
  /** Whether a step has left the start of the service to this handler. */
  readonly mustStart: boolean;
  /** Set if only the `check` and `verify` blocks run. */
  readonly skipReason: string | undefined;
  /** Set if the action runs under the rollback timer. */
  readonly load: NetworkLoad | undefined;
}

const skipped = (skipReason: string): SkippedAction => ({ idle: "not_needed", skipReason });

/**
 * Runs a handler, and returns the reason if its action turned out to have nothing to do.
 *
 * @throws InstanceFailure if a check, the action or a verification fails
 * @throws HostError if the connection or the host fails
 */
export async function runAction(
  context: ProviderContext,
  kind: ActionKind,
  request: ApplyRequest,
  { settings, login, restoring, isFinal = false }: ActionOptions,
  progress: ChangeProgress,
): Promise<SkippedAction | undefined> {
  if (isSkippedInImage(kind, settings)) return skipped(imageObstacle.reason);
  const session = getSession(context, login);
  const host = getRoute(session);
  await assertHostUnchanged(context, session, request);
  await adoptHold(context, session);
  const service = kind.restarts?.(toObjectRequest(kind, settings));
  const change = { context, session, request, progress, action: "apply", changeRecord: undefined } as const;
  const restore = await createHandlerRestore(change, restoring, service);
  const handler: ActionRun = { ...change, kind, settings, isFinal, host, service, restore };

  const mustStart = service !== undefined && context.restarts.getDeferred(host).has(service.serviceKey);
  if (mustStart && precedesHandler(context, session, request))
    return skipped("a later handler starts the service");
  // The decision comes second, because an earlier start no longer counts as recent after a deletion.
  await restore.deleteReturnedFiles();
  const operations = await decideAction(handler, mustStart);
  if (!("run" in operations)) return operations;
  const changeCount = context.writes.changeCount(host);
  let channels = restore.takeChannels();
  const { load } = operations;
  const unrepeatable = load && checkRepeatable(kind, request);
  const checkActVerify = async (writer: HostWriter) => {
    const checks = kind.listChecks?.(settings, "check") ?? [];
    if (unrepeatable) throw new InstanceFailure(unrepeatable);
    if (load) {
      // An open channel would keep the session on its old connection.
      channels?.close();
      await check(handler, writer, checks);
      return loadAndVerify(handler, writer, { ...operations, load }, changeCount);
    }
    if (checks.length > 0) channels ??= prepareHandlerChannels(writer, checks, operations.run);
    await check(handler, withSpareChannel(writer, channels?.check), checks);
    const skipReason = await act(
      handler,
      withSpareChannel(writer, channels?.action),
      operations,
      changeCount,
    );
    await verify(handler, writer, operations);
    return skipReason;
  };
  const perform = (writer: HostWriter) =>
    load || mayLoadFiles(handler)
      ? confirmAfterStep(change, settings, () => checkActVerify(writer), load !== undefined)
      : checkActVerify(writer);
  const skipReason = await changeHost([change], restore.onFailure(perform), service === undefined).finally(
    async () => {
      channels?.close();
      if (restoring?.progress.outcome === "restored")
        await findFault(handler, operations.verification.forget);
    },
  );
  if (skipReason !== undefined) return skipped(skipReason);
  restore.recordSuccess(
    request.instance ? stepPath(request.instance) : `${kind.name} ${formatId(kind, settings)}`,
  );
  return undefined;
}

/**
 * Decides whether the action is needed, and returns its operations once the host is ready for them. It is not needed if
 * the service was just started, or if it already runs with the restored files.
 */
async function decideAction(
  handler: ActionRun,
  mustStart: boolean,
): Promise<SkippedAction | ActionOperations> {
  const { context, session, request, progress, kind, settings, isFinal, host, service, restore } = handler;
  const { restarts } = context;
  const isJustStarted = !mustStart && restarts.isRedundant(host, service, isFinal);
  const runRequest = {
    ...toObjectRequest(kind, settings),
    started: mustStart ? undefined : restarts.recentStart(host, service),
    restoresFiles: restore.isEnabled,
    isRestart: mustStart || service?.isRestart,
  };
  const verification = isFinal
    ? noVerification
    : await selectVerification(handler, kind, settings, !isJustStarted);
  const mayOverlap =
    request.onWatching !== undefined && verification.operations.length === 0 && !restore.affectsOthers();
  const { run, watch, load } = isJustStarted
    ? noOperations
    : buildOperations(handler, runRequest, mayOverlap);

  // That restores the files of a killed run, which the next check then reports.
  if (load) await rollBackAbandoned(handler);
  const mayBeReverted = !isFinal && !mustStart;
  const [isReverted] = await Promise.all([
    mayBeReverted ? restore.isReverted() : false,
    waitForEarlierCommands(session, run, progress),
    assertSafePaths(context, session, kind.schema, settings),
  ]);
  const probe = service ? kind.run({ ...runRequest, started: { ...service, isComplete: true } }) : [];
  if (isReverted && (await findFault(handler, [...probe, ...verification.operations])) === undefined)
    return skipped("the service already runs with the restored files");
  const skipReason = isJustStarted ? "the service was just started" : undefined;
  const isRestart = runRequest.isRestart ?? true;
  return { run, watch, probe, verification, isRestart, mustStart, skipReason, load };
}

/** Checks whether an action may load network or firewall files that do not notify it. */
function mayLoadFiles({ kind, settings, service }: ActionRun): boolean {
  if (service === undefined) return !leavesHostUnchanged(kind.type);
  return controlsNetworkService(settings);
}

type BuiltOperations = Pick<ActionOperations, "run" | "watch" | "load">;

const noOperations: BuiltOperations = { run: [], watch: [], load: undefined };

/**
 * Builds the operations of an action. An action that runs under the rollback timer is never split.
 *
 * @param mayOverlap whether the next handler may start while this one watches its service
 */
function buildOperations(
  { context, session, kind, settings, restore }: ActionRun,
  request: Parameters<ActionKind["run"]>[0],
  mayOverlap: boolean,
): BuiltOperations {
  const findLoad = (operations: readonly Operation[]): NetworkLoad | undefined => {
    // A step that has just started the service has confirmed that with a new login.
    if (request.started) return undefined;
    const effective = withHeldAddress({ context, session }, settings);
    return findNetworkLoad(session, effective, operations, restore.changedServices);
  };
  const parts = mayOverlap ? kind.runInParts?.(request) : undefined;
  if (parts !== undefined && findLoad(parts.run) === undefined) return { ...parts, load: undefined };
  const run = kind.run(request);
  return { run, watch: [], load: findLoad(run) };
}

async function check(
  { progress, restore }: ActionRun,
  writer: HostWriter,
  checks: readonly Operation[],
): Promise<void> {
  await performOperations(writer, checks, progress).catch((error: unknown) => {
    const note = `\nThe handler's check failed, so its action did not run.${describeNextStep(restore)}`;
    throw new InstanceFailure(appendDetail(toDiagnostic(error), note));
  });
}

/**
 * Restarts or reloads the service, or runs the command. Returns the reason if there was nothing to do.
 *
 * @param changeCount the host's change counter before the checks. The service loads at least the changes up to it.
 */
async function act(
  handler: ActionRun,
  writer: HostWriter,
  operations: ActionOperations,
  changeCount: number,
): Promise<string | undefined> {
  const { request, progress, restore } = handler;
  const { run, watch, isRestart, skipReason } = operations;
  const recorded = await restore.recordStart(run, isRestart);
  const responses = await performOperations(writer, restore.limitTime(recorded), progress);
  progress.mayHaveWorked = true;
  recordRestart(handler, operations, changeCount);
  if (watch.length > 0) request.onWatching?.();
  await performOperations(writer, watch, progress);
  return skipReason ?? parseSkipReason(responses.at(-1));
}

/** Performs {@link act} and {@link verify} for an action that can cut the connection. */
async function loadAndVerify(
  handler: ActionRun,
  writer: HostWriter,
  operations: ActionOperations & { readonly load: NetworkLoad },
  changeCount: number,
): Promise<string | undefined> {
  const responses = await loadWithRollback(handler, writer, operations.load, operations.run, {
    ...handler.restore.delegateToHost(operations.isRestart),
    verify: () => verify(handler, writer, operations),
  });
  recordRestart(handler, operations, changeCount);
  return parseSkipReason(responses.at(-1));
}

function recordRestart(
  { context: { restarts }, host, service }: ActionRun,
  { mustStart }: ActionOperations,
  changeCount: number,
): void {
  if (service === undefined) return;
  if (mustStart) restarts.getDeferred(host).delete(service.serviceKey);
  restarts.recordRestart(host, service, changeCount);
}

async function verify(
  handler: ActionRun,
  writer: HostWriter,
  { probe, verification }: ActionOperations,
): Promise<void> {
  await performOperations(writer, verification.operations, handler.progress).catch(async (error: unknown) => {
    const failure = toDiagnostic(error);
    const crash = isConnectionFailure(failure) ? undefined : await findFault(handler, probe);
    const cause = crash ? `\n${crash.detail}` : "";
    const note = `\nThe handler's action succeeded, but its verification did not.${describeNextStep(handler.restore)}`;
    throw new InstanceFailure(appendDetail(failure, cause + note));
  });
}

/** Performs operations that change nothing, and returns their failure, if any. */
const findFault = ({ session, progress }: ActionRun, operations: readonly Operation[]) =>
  performOperations(getHousekeepingWriter(session), operations, { ...progress }).then(
    () => undefined,
    toDiagnostic,
  );

/** If the handler has saved files, the outcome of their restore gives the next step. */
const describeNextStep = ({ isEnabled }: HandlerRestore): string =>
  isEnabled ? "" : " The handler stays pending, so the next apply runs it again.";
