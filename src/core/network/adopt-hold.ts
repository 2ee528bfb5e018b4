/**
 * @module Continues the hold of a killed run (rule C27). The next run finds the held files up to date. Without their hold,
 * it would load them untested, and the old timer would then roll back a change that the run has reported as complete.
 */
import { parseResumedHold, resumeStepHold, stepHoldDirectory } from "../../host/shell/network-hold.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { findServicesByPath } from "../../resources/framework/network-services.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { canLoseHost } from "../guards/pending-change.ts";
import type { ProviderContext } from "../provider-context.ts";
import { getHostHolds, renewHold } from "./file-holds.ts";

/**
 * Takes over the timer of the files that a killed run has changed without a handler. Call it before a host is changed. It
 * sends a request only if the host's identity has shown such a timer.
 *
 * @throws HostError if the host cannot be reached
 */
export async function adoptHold(context: ProviderContext, session: ReadOnlySession): Promise<void> {
  const hasHold = await context.machines.hasNetworkHold(session);
  if (!hasHold || !canLoseHost(session)) return;
  const holds = getHostHolds(context, session);
  holds.adoption ??= resumeHold(context, session);
  await holds.adoption;
}

async function resumeHold(context: ProviderContext, session: ReadOnlySession): Promise<void> {
  const { stdout } = await getHousekeepingWriter(session).mutate(resumeStepHold, {
    purpose: "continue the rollback timer of an interrupted run",
  });
  const resumed = parseResumedHold(stdout.toString("utf8"));
  if (resumed === undefined) return;
  const { id, seconds, paths, snapshotCount, isLoaded } = resumed;
  const holds = getHostHolds(context, session);
  for (const path of paths) holds.paths.add(path);
  holds.snapshotCount = snapshotCount;
  holds.isLoaded = isLoaded;
  const pending = { id, seconds, directory: stepHoldDirectory };
  renewHold(context, { session, pending, services: findServicesByPath(paths), isOver: () => false });
}
