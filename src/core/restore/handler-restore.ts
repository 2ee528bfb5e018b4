/** @module Wraps one run of a handler, so that a failure restores the files of its steps (rule C24). */
import { appendDetail } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import { markStarted } from "../../host/shell/restore/restore-store.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import type { ServiceRestart } from "../../resources/framework/service-restart.ts";
import { computeShortHash } from "../../values/sha256.ts";
import type { HostChange } from "../change/host-change.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { InstanceFailure, toDiagnostic } from "../provider-context.ts";
import { isReverted } from "./finish-handler.ts";
import { withTimeLimit } from "./recover-service.ts";
import { isFirstStart, keepFirstFiles, restoreAfterFailure } from "./restore-on-failure.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { listGroup, listServiceHandlers, sendStoreRequest } from "./restoring-handlers.ts";
import { deleteReturnedFiles } from "./returned-files.ts";

export type HandlerRestore = ReturnType<typeof createHandlerRestore>;

/**
 * Returns the part that restoring takes in a handler's run.
 *
 * @param handler undefined without `restore_on_failure`. Such a run restores nothing, but it is still recorded, because its
 * action also loads the files that are saved for the service's other handlers.
 */
export function createHandlerRestore(
  { context, session, request, progress }: HostChange,
  handler: RestoringHandler | undefined,
  service: ServiceRestart | undefined,
) {
  /** Returns the handlers whose saved files the action affects. */
  async function listAffected(): Promise<readonly RestoringHandler[]> {
    if (handler === undefined)
      return listServiceHandlers(context, session, service && computeShortHash(service.serviceKey));
    // The markers can name further handlers of the service.
    await context.machines.getId(session);
    return listGroup(context, handler);
  }
  return {
    isEnabled: handler !== undefined,
    /** Repeats the removals of files that an earlier restore has undone. */
    async deleteReturnedFiles(): Promise<void> {
      if (handler) await deleteReturnedFiles(context, await listAffected(), progress.note);
    },
    /** See {@link isReverted}. */
    isReverted: async () => handler !== undefined && isReverted(handler, request),
    limitTime: (operations: readonly Operation[]) => (handler ? withTimeLimit(operations) : operations),
    /** Records that the service may load the new files from now on, so that a restore repeats the action. */
    async recordStart(isRestart: boolean): Promise<void> {
      const stores = (await listAffected()).flatMap((one) =>
        one === handler || one.progress.saving ? one.store : [],
      );
      if (stores.length > 0)
        await sendStoreRequest(
          session,
          "record the start of the handler",
          markStarted({ stores }, isRestart),
        );
      if (handler) handler.progress.outcome = "started";
    },
    /** Wraps `run`, so that its failure restores the files and adds the outcome to the error. */
    onFailure:
      <T>(run: (writer: HostWriter) => Promise<T>) =>
      (writer: HostWriter): Promise<T> => {
        // The action ends a deferred start.
        const recover = handler && isFirstStart(context, handler) ? keepFirstFiles : restoreAfterFailure;
        return run(writer).catch(async (error: unknown) => {
          const failure = toDiagnostic(error);
          // An interrupt has not found a fault, so the handler counts as unfinished.
          if (handler === undefined || failure.code === "run-interrupted") throw error;
          throw new InstanceFailure(appendDetail(failure, await recover(context, handler, failure)));
        });
      },
    /** Remembers the handler's name, because a later restore on the host reports the handlers that it does not repeat. */
    recordSuccess(name: string): void {
      const { hosts, completed } = context.restores;
      const host = getHostIdentity(session);
      if (hosts.has(host))
        completed.set(host, [...(completed.get(host) ?? []), { name, serviceKey: service?.serviceKey }]);
    },
  };
}
