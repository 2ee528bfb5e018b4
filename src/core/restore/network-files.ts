/** @module Marks the handlers that load saved network or firewall files, and has the host restore those if the run ends first (rule C27). */

import {
  getHoldDirectory,
  recordNetworkServices,
  restoreFiles,
} from "../../host/shell/restore/restore-store.ts";
import { lines, type Script } from "../../host/shell/script.ts";
import {
  defaultRollbackTimeout,
  type NetworkService,
  networkServices,
} from "../../resources/framework/network-services.ts";
import { computeShortHash } from "../../values/sha256.ts";
import { canLoseHost, createPendingChange } from "../guards/pending-change.ts";
import { buildHoldStart, renewHold } from "../network/file-holds.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { RestoringHandler } from "./restore-records.ts";
import { describeStores, findAction, listGroup, listInitialMarkers } from "./restoring-handlers.ts";

/** Returns the services whose files this run or an earlier one has saved for a handler or its group. */
export function listChangedServices(
  context: ProviderContext,
  handler: RestoringHandler,
): readonly NetworkService[] {
  const hashes = listGroup(context, handler).flatMap((one) => [
    ...(one.progress.networkServices ?? []),
    ...listInitialMarkers(context, one).flatMap(({ state, step }) => (state === "network" ? step : [])),
  ]);
  return hashes.length === 0
    ? []
    : networkServices.filter(({ name }) => hashes.includes(computeShortHash(name)));
}

/** Records that a handler loads the files of some services, and returns the hashes of their names. */
export function recordServices(
  { progress }: RestoringHandler,
  services: readonly NetworkService[],
): readonly string[] {
  const hashes = services.map(({ name }) => computeShortHash(name));
  if (hashes.length > 0) progress.networkServices = [...(progress.networkServices ?? []), ...hashes];
  return hashes;
}

/**
 * Returns the script that follows the saving of such files. It starts a timer, which this run holds up until the handler
 * has its turn.
 */
export function holdNetworkFiles(
  context: ProviderContext,
  handler: RestoringHandler,
  services: readonly NetworkService[],
): Script {
  const { session, store, progress } = handler;
  const record = recordNetworkServices({ stores: [store] }, recordServices(handler, services));
  if (!canLoseHost(session)) return record;
  const seconds = Number(findAction(handler)?.settings.rollback_timeout) || defaultRollbackTimeout;
  const pending = { ...createPendingChange(session, 0), directory: getHoldDirectory(store), seconds };
  const hold = renewHold(context, {
    session,
    pending,
    services,
    isOver: () => progress.outcome !== undefined,
  });
  handler.stopHolding = hold.stopRenewing;
  return lines([record, buildHoldStart(hold, restoreFiles(describeStores(context, [handler]), undefined))]);
}
