/** @module Wraps one run of a handler, so that a failure restores the files of its steps (rule C24). */
import { getRoute } from "../../host/login/index.ts";
import { keepFiles, markHealthy, markStarted, restoreFiles } from "../../host/shell/restore/restore-store.ts";
import { lines, raw, script } from "../../host/shell/script.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import type { ServiceRestart } from "../../resources/framework/service-restart.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { computeShortHash } from "../../values/sha256.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { settle } from "../concurrency.ts";
import { isMigration } from "../migrations/migration-scope.ts";
import type { HandlerParts } from "../network/load-with-rollback.ts";
import { listStores } from "../objects/restorable-step.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { type HandlerChannels, prepareHandlerChannels } from "../operations/spare-channels.ts";
import { getChangeKey } from "../plan/earlier-changes.ts";
import { InstanceFailure, toDiagnostic } from "../provider-context.ts";
import { isReverted } from "./finish-handler.ts";
import { isFirstStart } from "./first-start.ts";
import { listChangedServices } from "./network-files.ts";
import { withTimeLimit } from "./recover-service.ts";
import { restoreAfterFailure } from "./restore-on-failure.ts";
import type { RestoringHandler } from "./restore-records.ts";
import {
  describeStores,
  findAction,
  findServiceHash,
  hasNothingToRestore,
  listGroup,
  listServiceHandlers,
  sendStoreRequest,
} from "./restoring-handlers.ts";
import { deleteReturnedFiles } from "./returned-files.ts";

/**
 * Prepares the handler that restores a step's files, if the plan has no other change left on the host. The handler's
 * channels and its search for running commands then share the round trips that verify and record the step.
 */
export function prepareNextHandler(
  { context, session, request, action }: HostChange,
  object: PlainObject,
): void {
  const host = getRoute(session);
  const remaining = context.plannedChanges
    .on(host)
    .changes.recordApplied(getChangeKey(request.type, object.id));
  if (action !== "apply" || remaining !== 1) return;
  const [store] = listStores(request.planned);
  if (store === undefined) return;
  const handler = context.restores.getHandler(session, store);
  if (!handler.progress.saving || handler.prepared || handler.stopHolding) return;
  const found = findAction(handler);
  if (found === undefined || found.object !== handler.declared?.planned) return;
  const { kind, settings } = found;
  const run = kind.run({ ...toObjectRequest(kind, settings), started: undefined, restoresFiles: true });
  const checks = kind.listChecks?.(settings, "check") ?? [];
  const channels = prepareHandlerChannels(getHousekeepingWriter(handler.session), checks, run);
  handler.prepared = { channels, changeCount: context.writes.changeCount(host) };
  handler.session.findOrphanedCommand([]).catch(() => undefined);
}

export type HandlerRestore = Awaited<ReturnType<typeof createHandlerRestore>>;

/**
 * Returns the part that restoring takes in a handler's run.
 *
 * @param record undefined if the handler never restores files. Its run is still recorded, because its action also loads
 * the files that are saved for the service's other handlers.
 */
export async function createHandlerRestore(
  { context, session, request, progress }: HostChange,
  record: RestoringHandler | undefined,
  service: ServiceRestart | undefined,
) {
  // The markers can name further handlers of the service.
  if (record) await context.machines.getId(session);
  const handler = record && !hasNothingToRestore(context, record) ? record : undefined;
  // The action changes the status of the service, and ends a deferred start.
  const isFirst = handler !== undefined && (await isFirstStart(context, handler));
  /** Returns the handlers whose saved files the action affects. */
  const listAffected = (): readonly RestoringHandler[] =>
    handler
      ? listGroup(context, handler)
      : listServiceHandlers(context, session, service && computeShortHash(service.serviceKey));
  return {
    isEnabled: handler !== undefined,
    /** Checks whether the next handler must wait for the result, because it may be a migration or share a restore. */
    affectsOthers(): boolean {
      if (handler === undefined) return false;
      const sharesStep = (other: RestoringHandler) =>
        !other.progress.savedSteps.isDisjointFrom(handler.progress.savedSteps);
      const mayMigrate = ({ declared, progress }: RestoringHandler) =>
        declared !== undefined && !progress.outcome && isMigration(declared.kind.type, declared.planned);
      const isAffected = (other: RestoringHandler) =>
        listAffected().includes(other) || sharesStep(other) || mayMigrate(other);
      return context.restores.listHandlers(session).some((one) => one !== handler && isAffected(one));
    },
    /** Repeats the removals of files that an earlier restore has undone. */
    async deleteReturnedFiles(): Promise<void> {
      if (handler) await deleteReturnedFiles(context, listAffected(), progress.note);
    },
    /** See {@link isReverted}. */
    isReverted: async () => handler !== undefined && isReverted(context, handler, request),
    /** Returns the channels from {@link prepareNextHandler}, unless the host has changed since they were opened. */
    takeChannels(): HandlerChannels | undefined {
      const { channels, changeCount } = handler?.prepared ?? {};
      if (handler) handler.prepared = undefined;
      if (changeCount === context.writes.changeCount(getRoute(session))) return channels;
      channels?.close();
      return undefined;
    },
    limitTime: (operations: readonly Operation[]) => (handler ? withTimeLimit(operations) : operations),
    /**
     * Records that the service may load the new files from now on, so that a restore repeats the action.
     * @returns the operations of the action. If the first is a built-in script, it writes the record or fails.
     */
    async recordStart(run: readonly Operation[], isRestart: boolean): Promise<readonly Operation[]> {
      const stores = listAffected().flatMap((one) =>
        one === handler || one.progress.saving ? one.store : [],
      );
      const mark = stores.length > 0 ? markStarted({ stores }, isRestart) : undefined;
      const [first, ...rest] = run;
      // Without `work`, the text of a script identifies it in later runs.
      const isJoined = mark !== undefined && first?.do === "script" && first.work !== undefined;
      if (mark && !isJoined) {
        const recording = sendStoreRequest(session, "record the start of the handler", mark);
        // Without an action, nothing depends on the response. The host still writes the record before any later request.
        if (handler && first === undefined) handler.startRecord = settle(recording);
        else await recording;
      }
      if (handler) handler.progress.outcome = "started";
      if (!isJoined) return run;
      const joined = script`(
${mark}
) || { echo 'Failed to record the start of the handler, so its action did not run.' >&2; exit 1; }
${first.script}`;
      return [{ ...first, script: joined }, ...rest];
    },
    /** The network services whose files the action loads. */
    changedServices: record ? listChangedServices(context, record) : [],
    /** Returns the scripts with which the host restores the files itself, in place of {@link recordStart} and of a restore. */
    delegateToHost(isRestart: boolean): Omit<HandlerParts, "verify"> {
      if (!handler) return { prepare: raw(":"), restoreFiles: raw(":"), onRollback() {} };
      const group = listAffected();
      const stores = describeStores(context, group);
      return {
        prepare: lines([markStarted(stores, isRestart, true), keepFiles(stores, false)]),
        restoreFiles: lines([restoreFiles(stores, findServiceHash(context, handler)), markHealthy(stores)]),
        onRollback() {
          for (const one of group) one.progress.outcome = "restored";
          context.machines.forget(session);
        },
      };
    },
    /** Wraps `run`, so that its failure restores the files and adds the outcome to the error. */
    onFailure:
      <T>(run: (writer: HostWriter) => Promise<T>) =>
      (writer: HostWriter): Promise<T> =>
        run(writer).catch(async (error: unknown) => {
          const failure = toDiagnostic(error);
          if (handler === undefined || handler.progress.outcome === "restored") throw error;
          // An interrupt has not found a fault, so the handler counts as unfinished.
          if (failure.code === "run-interrupted") throw error;
          throw new InstanceFailure(await restoreAfterFailure(context, handler, failure, isFirst));
        }),
    /** Remembers the handler's name, because a later restore on the host reports the handlers that it does not repeat. */
    recordSuccess(name: string): void {
      const { hosts, completed } = context.restores;
      const host = getRoute(session);
      if (hosts.has(host)) completed.getOrInsert(host, []).push({ name, serviceKey: service?.serviceKey });
    },
  };
}
