/**
 * @module Restores files after a failure under OpenTofu or Terraform (rule C24). They report neither which changes
 * remain nor which of them a failure prevents, so a failure on a host makes every unfinished change there incomplete.
 */

import { errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { Route } from "../../values/host-identifiers.ts";
import { isNull } from "../../values/value.ts";
import { failureResponse } from "../apply/apply-response.ts";
import { isIsolated } from "../objects/is-isolated.ts";
import { listStores } from "../objects/restorable-step.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { restoreUnfinished } from "./restore-on-failure.ts";

type Apply = (request: ApplyRequest) => Promise<ApplyResponse>;

/** The work on one host. The engine goes on with independent instances after a failure, and they must not run during a restore. */
interface HostActivity {
  readonly running: Set<Promise<unknown>>;
  restoring?: Promise<unknown>;
}

/** Wraps the function that applies an instance. */
export function watchFailures(context: ProviderContext, apply: Apply): Apply {
  const hosts = new Map<Route, HostActivity>();
  return async (request) => {
    const kind = context.kinds.get(request.type)!;
    const object = isNull(request.planned) ? request.prior : request.planned;
    const session = findSession(context, request.login ?? getSshBlock(object));
    if (session === undefined) return apply(request);
    const activity = hosts.getOrInsertComputed(getRoute(session), () => ({ running: new Set() }));
    // Another restore may start during the wait.
    let awaited: Promise<unknown> | undefined;
    while (awaited !== activity.restoring) {
      awaited = activity.restoring;
      await awaited;
    }
    const notified = listStores(object).map((store) => context.restores.getHandler(session, store));
    if (notified.some(({ progress }) => progress.outcome === "restored"))
      return failureResponse(request, alreadyRestoredError(session.login.host));

    const applying = apply(request);
    for (const handler of notified)
      handler.runningSteps = Promise.allSettled([handler.runningSteps, applying]).then();
    activity.running.add(applying);
    const response = await applying.finally(() => activity.running.delete(applying));
    const hasFailed = hasErrors(response.diagnostics) && !isIsolated(context, kind, request);
    if (!hasFailed && !context.stopping.aborted) return response;
    if (context.restores.listHandlers(session).length === 0) return response;

    const diagnostics = [...response.diagnostics];
    activity.restoring = Promise.allSettled([activity.restoring, ...activity.running]).then(async () => {
      for (const handler of context.restores.listHandlers(session))
        diagnostics.push(...(await restoreUnfinished(context, handler, { isIncomplete: true })));
    });
    await activity.restoring;
    return { ...response, diagnostics };
  };
}

const alreadyRestoredError = (host: string) =>
  errorDiagnostic(
    "restored-change-not-applied",
    "Step was not applied after a restore",
    `${host}: an earlier failure has restored the other files of this step's handler, so this step was skipped. Correct that failure, and apply again.`,
  );
