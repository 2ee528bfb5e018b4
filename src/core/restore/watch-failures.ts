/**
 * @module Restores files after a failure under OpenTofu or Terraform (rule C24). They report neither which changes
 * remain nor which of them a failure prevents, so a failure on a host makes every unfinished change there incomplete. They also
 * skip the dependent instances on all other hosts, whose changes are incomplete too if their handlers do not follow.
 */

import { appendDetail, type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { formatHostList } from "../../diagnostics/name-list.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Route } from "../../values/host-identifiers.ts";
import { isNull } from "../../values/value.ts";
import { failureResponse } from "../apply/apply-response.ts";
import { listReplacedHandlers } from "../handlers/replaced-handlers.ts";
import type { RequestTracker } from "../host-lifecycle/request-tracker.ts";
import { isIsolated } from "../objects/is-isolated.ts";
import { listStores } from "../objects/restorable-step.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { restoreUnfinished } from "./restore-on-failure.ts";
import type { RestoringHandler } from "./restore-records.ts";

type Apply = (request: ApplyRequest) => Promise<ApplyResponse>;

/** The work on one host. The engine goes on with independent instances after a failure, and they must not run during a restore. */
interface HostActivity {
  readonly session: ReadOnlySession;
  readonly running: Set<Promise<unknown>>;
  restoring?: Promise<unknown>;
}

/**
 * Wraps the function that applies an instance.
 *
 * @param requests tracks the engine's plans. The applies are added to it.
 */
export function watchFailures(context: ProviderContext, apply: Apply, requests: RequestTracker): Apply {
  const hosts = new Map<Route, HostActivity>();
  /** The directories of the handlers that a failure has blocked. With little parallelism, some of their steps still follow. */
  const blocked = new Set<string>();
  let isWaiting = false;

  /** Delays a failure until the engine has finished all work that does not depend on it. Any handler left is blocked. */
  async function restoreOtherHosts(failed: HostActivity, response: ApplyResponse): Promise<ApplyResponse> {
    // One request is enough, and the others must leave the engine its parallel operations.
    if (isWaiting) return response;
    isWaiting = true;
    if (hosts.size > 1) await requests.waitForPause();
    isWaiting = false;
    for (const { session } of hosts.values())
      for (const { store } of listUnfinished(context, session)) blocked.add(store);
    const others = [...hosts.values()].filter((one) => one !== failed && hasPendingHandler(context, one));
    const warnings = await Promise.all(others.map((one) => restoreHost(context, one)));
    return {
      ...response,
      diagnostics: [...namePendingHosts(response.diagnostics, others), ...warnings.flat()],
    };
  }

  return async (request) => {
    const kind = context.kinds.get(request.type)!;
    const object = isNull(request.planned) ? request.prior : request.planned;
    const session = findSession(context, request.login ?? getSshBlock(object));
    if (session === undefined) return apply(request);
    const activity = hosts.getOrInsertComputed(getRoute(session), () => ({ session, running: new Set() }));
    // Another restore may start during the wait.
    let awaited: Promise<unknown> | undefined;
    while (awaited !== activity.restoring) {
      awaited = activity.restoring;
      await awaited;
    }
    const notified = listStores(object).map((store) => context.restores.getHandler(session, store));
    if (notified.some(({ progress }) => progress.outcome === "restored"))
      return failureResponse(request, alreadyRestoredError(session.login.host));

    const applying = requests.track(apply(request));
    for (const handler of notified)
      handler.runningSteps = Promise.allSettled([handler.runningSteps, applying]).then();
    activity.running.add(applying);
    const response = await applying.finally(() => activity.running.delete(applying));
    const hasFailed = hasErrors(response.diagnostics) && !isIsolated(context, kind, request);
    const isInterrupted = context.stopping.aborted;
    if (!hasFailed && !isInterrupted && !notified.some(({ store }) => blocked.has(store))) return response;

    const warnings = await requests.track(restoreHost(context, activity));
    const restored = { ...response, diagnostics: [...response.diagnostics, ...warnings] };
    const stopsOtherHosts = isInterrupted || (hasFailed && !request.finishesOtherHosts);
    return stopsOtherHosts ? restoreOtherHosts(activity, restored) : restored;
  };
}

/** Restores the files of the unfinished handlers on a host, once its running instances have ended. */
async function restoreHost(context: ProviderContext, activity: HostActivity): Promise<readonly Diagnostic[]> {
  const { session, running } = activity;
  if (context.restores.listHandlers(session).length === 0) return [];
  const warnings: Diagnostic[] = [];
  activity.restoring = Promise.allSettled([activity.restoring, ...running]).then(async () => {
    for (const handler of context.restores.listHandlers(session))
      warnings.push(...(await restoreUnfinished(context, handler, { isIncomplete: true })));
  });
  await activity.restoring;
  return warnings;
}

/** Returns the handlers on a host for which this run has saved files, and that have not succeeded. */
const listUnfinished = (
  { restores }: ProviderContext,
  session: ReadOnlySession,
): readonly RestoringHandler[] =>
  restores.listHandlers(session).filter(({ progress }) => progress.saving && progress.outcome !== "finished");

const hasPendingHandler = (context: ProviderContext, { session }: HostActivity): boolean =>
  listUnfinished(context, session).length > 0 || listReplacedHandlers(context, session).length > 0;

/** Adds the other hosts that have pending handlers to the first error. */
function namePendingHosts(
  diagnostics: readonly Diagnostic[],
  hosts: readonly HostActivity[],
): readonly Diagnostic[] {
  const index = diagnostics.findIndex(({ severity }) => severity === "error");
  if (index < 0 || hosts.length === 0) return diagnostics;
  const names = formatHostList(hosts.map(({ session }) => session.login.host).sort());
  const note = `\nHandlers are also pending on ${names}. The engine skips the later steps on all hosts until the next apply.`;
  return diagnostics.with(index, appendDetail(diagnostics[index]!, note));
}

const alreadyRestoredError = (host: string) =>
  errorDiagnostic(
    "restored-change-not-applied",
    "Step was not applied after a restore",
    `${host}: an earlier failure has restored the other files of this step's handler, so this step was skipped. Correct that failure, and apply again.`,
  );
