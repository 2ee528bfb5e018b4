/** @module Tracks the rollback timers of the network and firewall files that a run has changed (rule C27). */
import { getRoute } from "../../host/login/index.ts";
import { addServices, beginHold } from "../../host/shell/network-hold.ts";
import { type Script, script } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { HostChange } from "../change/host-change.ts";
import { withRollbackLock } from "../guards/protect-change.ts";
import { renewCountdown } from "../guards/renew-countdown.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { FileHold, HostHolds } from "./host-holds.ts";

export const getHostHolds = ({ fileHolds }: ProviderContext, session: ReadOnlySession): HostHolds =>
  fileHolds.getOrInsertComputed(getRoute(session), () => ({
    byDirectory: new Map(),
    paths: new Set(),
    snapshotCount: 0,
    testCount: 0,
    isLoaded: false,
    settledAt: 0,
    hasFailedStep: false,
  }));

/** Returns the settings of a step or handler, with the `new_address` of a changed file unless they have their own. */
export function withHeldAddress(
  { context, session }: Pick<HostChange, "context" | "session">,
  settings: PlainObject,
): PlainObject {
  const address = context.fileHolds.get(getRoute(session))?.newAddress;
  if (address === undefined || typeof settings.new_address === "string") return settings;
  return { ...settings, new_address: address };
}

export const listActiveHolds = ({ byDirectory }: HostHolds): readonly FileHold[] =>
  [...byDirectory.values()].filter((hold) => !hold.isOver());

/** Restarts the countdown of a hold regularly from now on. It replaces the hold with the same directory, and keeps its services. */
export function renewHold(context: ProviderContext, hold: Omit<FileHold, "stopRenewing">): FileHold {
  const { session, pending, isOver } = hold;
  const holds = getHostHolds(context, session);
  const previous = holds.byDirectory.get(pending.directory);
  previous?.stopRenewing();
  const stopRenewing = renewCountdown(session, pending, (renew) => {
    if (isOver() || holds.lockout) return stopRenewing();
    if (holds.testCount > 0) return undefined;
    return withRollbackLock({ context, session }, renew);
  });
  const services = [...new Set([...(previous?.services ?? []), ...hold.services])];
  const renewed = { ...hold, services, stopRenewing };
  holds.byDirectory.set(pending.directory, renewed);
  return renewed;
}

/** Stops renewing a hold, and forgets it. */
export function dropHold({ byDirectory }: HostHolds, { pending }: FileHold): void {
  byDirectory.get(pending.directory)?.stopRenewing();
  byDirectory.delete(pending.directory);
}

/** Returns the script that starts a hold on the host. */
export const buildHoldStart = (
  { pending, services }: Pick<FileHold, "pending" | "services">,
  restoreFiles: Script,
): Script => script`(${beginHold(pending, restoreFiles)}
) || exit
${addServices(pending, services)}`;

/** Lists the changed files of a host for a message. */
export const formatHeldPaths = ({ paths }: HostHolds): string =>
  [...paths].map((path) => `\n  ${path}`).join("");
