/** @module Tracks the handlers that restore files during one run, and finds those that restore together (rule C24). */
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { RestoreMarker } from "../../host/shell/restore/restore-markers.ts";
import { listMarkers, printReturned, type Stores } from "../../host/shell/restore/restore-store.ts";
import type { Script } from "../../host/shell/script.ts";
import type { ReadOnlySession, RequestPipeline } from "../../host/ssh/index.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { ActionKind, Kind } from "../../resources/framework/kind.ts";
import { quickScript } from "../../resources/framework/operation.ts";
import type { ServiceRestart } from "../../resources/framework/service-restart.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { computeShortHash } from "../../values/sha256.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { getEffectiveUser } from "../hosts/effective-user.ts";
import { hasUndeclaredSecrets } from "../hosts/undeclared-secrets.ts";
import {
  getMarkerName,
  getReleaseMarkerName,
  getRestoreName,
  getStoreName,
  isOfSameCircuit,
  listRestoringHandlers,
} from "../objects/restorable-step.ts";
import { queueOperations } from "../operations/perform-operations.ts";
import type { ApplyRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import type { HandlerRequest, RestoringHandler } from "./restore-records.ts";

/**
 * Records a planned or applied handler. External engines delete a replaced handler before its steps, so the provider knows
 * its stored settings in time.
 *
 * @returns undefined for any other instance, and if the handler's login is not known
 */
export function recordHandler(
  context: ProviderContext,
  kind: Kind,
  request: HandlerRequest & Pick<ApplyRequest, "login" | "findSharedChange">,
): RestoringHandler | undefined {
  if (kind.role !== "action") return undefined;
  const { prior, planned, config, sensitivePaths, login } = request;
  const isDeletion = isNull(planned);
  const name = getRestoreName(isDeletion ? prior : planned);
  if (!name) return undefined;
  const session = findSession(context, isDeletion ? (login ?? getSshBlock(prior)) : getSshBlock(planned));
  if (session === undefined) return undefined;
  const handler = context.restores.getHandler(session, getStoreName(name));
  if (!isDeletion || handler.declared === undefined)
    handler.declared = { kind, prior, planned, config, sensitivePaths: sensitivePaths ?? [] };
  if (!isNull(prior)) handler.lastRun ??= prior;
  handler.isReplaced = isDeletion || isNull(prior);
  handler.session = session;
  handler.findSharedChange ??= request.findSharedChange;
  return handler;
}

/** The settings with which a handler checks and recovers its service. */
export interface HandlerAction {
  readonly kind: ActionKind;
  /** The object that the settings come from. It lacks the write-only ones. */
  readonly object: Value;
  readonly settings: PlainObject;
  readonly service: ServiceRestart | undefined;
  readonly hidesOutput: boolean;
}

/** The settings that may be unknown although the action is known. */
const schedulingSettings = ["triggers", "when", "suppressed"];

/** Returns the planned settings of a handler if they are known, and otherwise the stored ones, if there are any. */
export function findAction({ declared, lastRun }: RestoringHandler): HandlerAction | undefined {
  if (declared === undefined) return undefined;
  const { kind, planned, config } = declared;
  const isCurrent =
    !isNull(planned) &&
    !isSkipped(planned) &&
    [...getFields(config)!].every(
      ([name, value]) => schedulingSettings.includes(name) || isWhollyKnown(value),
    );
  const object = isCurrent ? planned : lastRun;
  if (object === undefined) return undefined;
  const settings = isCurrent ? withWriteOnly(kind.schema, plainObject(object), config) : plainObject(object);
  const service = kind.restarts?.(toObjectRequest(kind, settings));
  // Stored settings may contain a sensitive value that has left the configuration, and can no longer be masked.
  return {
    kind,
    object,
    settings,
    service,
    hidesOutput: !isCurrent || hasUndeclaredSecrets(kind.schema, declared),
  };
}

/**
 * Returns the markers in which a restore has recorded the services of its handlers. An external engine drops a pending handler
 * from the state, so the provider does not see that handler before its turn.
 */
const listServiceMarkers = (
  { engine, machines }: ProviderContext,
  session: ReadOnlySession,
): readonly RestoreMarker[] =>
  engine === "embedded" ? [] : machines.getRestoreMarkers(session).filter(({ state }) => state === "service");

/** Checks whether the host has such a marker for a service, from a handler that this run has not reached. */
export const hasRestoredService = (
  context: ProviderContext,
  session: ReadOnlySession,
  serviceKey: string,
): boolean =>
  listServiceMarkers(context, session).some(
    ({ store, step }) =>
      step === computeShortHash(serviceKey) &&
      context.restores.getHandler(session, store).progress.outcome === undefined,
  );

/** Returns the hash of a handler's service, or undefined for a command and if the service is not known. */
export function findServiceHash(context: ProviderContext, handler: RestoringHandler): string | undefined {
  const action = findAction(handler);
  if (action === undefined)
    return listServiceMarkers(context, handler.session).find(({ store }) => store === handler.store)?.step;
  return action.service && computeShortHash(action.service.serviceKey);
}

/** Returns the unfinished handlers that act on a service as the same user. */
export const listServiceHandlers = (
  context: ProviderContext,
  session: ReadOnlySession,
  serviceHash: string | undefined,
): readonly RestoringHandler[] =>
  context.restores
    .listHandlers(session)
    .filter(
      (one) =>
        serviceHash !== undefined &&
        one.progress.outcome !== "finished" &&
        getEffectiveUser(one.session.login) === getEffectiveUser(session.login) &&
        findServiceHash(context, one) === serviceHash,
    );

/** Returns a handler, followed by the others that restore with it. A command handler stands alone. */
export function listGroup(context: ProviderContext, handler: RestoringHandler): readonly RestoringHandler[] {
  const { session } = handler;
  for (const { store } of listServiceMarkers(context, session))
    if (isOfSameCircuit(store, handler.store)) context.restores.getHandler(session, store);
  return [...new Set([handler, ...listServiceHandlers(context, session, findServiceHash(context, handler))])];
}

/**
 * Returns the directories of some handlers on one host, with the evidence that distinguishes their markers from those of another
 * configuration. No engine reports which state it uses, but revisions are unique.
 */
export function describeStores(
  { plannedChanges, engine }: ProviderContext,
  handlers: readonly RestoringHandler[],
): Stores {
  const steps = plannedChanges
    .on(getRoute(handlers[0]!.session))
    .instances.flatMap(({ kind, prior, planned }) =>
      [prior, planned].flatMap((one) => {
        if (listRestoringHandlers(one) === undefined) return [];
        const id = getFields(one)!.get("id")!.data;
        return [getMarkerName(kind.type, id), getReleaseMarkerName(kind.type, id)];
      }),
    );
  const listPastTriggers = (lastRun: Value | undefined): readonly string[] => {
    if (lastRun !== undefined) return listTriggers(lastRun);
    // An external engine drops a pending handler from the state, and with it the revisions of removed steps.
    return engine === "embedded" ? [] : ["gone"];
  };
  const evidence = handlers.flatMap(({ progress, declared, lastRun }) => [
    ...progress.savedSteps,
    ...(declared ? listTriggers(declared.planned) : []),
    ...listPastTriggers(lastRun),
  ]);
  return { stores: handlers.map(({ store }) => store), owned: [...new Set([...steps, ...evidence])] };
}

/** Returns the markers that a handler's directory had when this run identified the host, apart from migrations. */
export const listInitialMarkers = (
  { machines }: ProviderContext,
  { session, store }: RestoringHandler,
): readonly RestoreMarker[] =>
  machines.getRestoreMarkers(session).filter((one) => one.store === store && one.state !== "kept");

export const hasSavedFiles = (context: ProviderContext, handler: RestoringHandler): boolean =>
  handler.progress.saving !== undefined ||
  handler.progress.hasInheritedFiles ||
  listInitialMarkers(context, handler).length > 0;

/** Checks whether a group of handlers has one with `restore_on_failure = true`. */
export const isRestoreRequested = (group: readonly RestoringHandler[]): boolean =>
  group.some(({ declared }) => {
    if (declared === undefined) return false;
    const object = isNull(declared.planned) ? declared.prior : declared.planned;
    return getFields(object)!.get("restore_on_failure")?.data === true;
  });

/** Checks whether a handler restores by default, and no step has saved a file for its service. It then costs no request. */
export function hasNothingToRestore(context: ProviderContext, handler: RestoringHandler): boolean {
  const group = listGroup(context, handler);
  if (isRestoreRequested(group) || !context.machines.isIdentified(handler.session)) return false;
  return group.every((one) => one.declared !== undefined && !hasSavedFiles(context, one));
}

/** Checks whether this run or an earlier one has recorded a migration for a handler. */
export const hasMigrationRecord = (
  { machines }: ProviderContext,
  { session, store, progress }: RestoringHandler,
): boolean =>
  progress.hasMigrationRecord ||
  machines.getRestoreMarkers(session).some((one) => one.store === store && one.state === "kept");

/** Returns the output of `c3x_print_returned`, or undefined if the host had no removal when this run identified it. */
export async function queryReturned(
  context: ProviderContext,
  handler: RestoringHandler,
): Promise<string | undefined> {
  if (!listInitialMarkers(context, handler).some(({ to }) => to === "gone")) return undefined;
  const query = printReturned(describeStores(context, [handler]));
  return (await handler.session.query(query, { purpose: "list the restored files" })).stdout.toString("utf8");
}

/** Records that this run changes the files of a handler. */
export function recordSaving(context: ProviderContext, handler: RestoringHandler): void {
  const isContinued = listInitialMarkers(context, handler).some(({ state }) => state === "saved");
  handler.progress.saving ??= isContinued ? "continued" : "first";
}

/** Returns the current markers of all handlers, in the form that `parseRestoreMarkers` reads. */
export const queryMarkers = async (session: ReadOnlySession): Promise<string> =>
  (await session.query(listMarkers, { purpose: "list the saved files" })).stdout.toString("utf8");

/** Runs a script on the saved files and returns its output. It does not count as progress of a step or handler. */
export async function sendStoreRequest(
  session: ReadOnlySession,
  purpose: string,
  body: Script,
  pipeline?: RequestPipeline,
): Promise<string> {
  const job = { operations: [quickScript(purpose, body)], progress: { done: 0 } };
  const [responses] = queueOperations(getHousekeepingWriter(session), [job], pipeline);
  const [response] = await responses!;
  return response!.stdout.toString("utf8");
}
