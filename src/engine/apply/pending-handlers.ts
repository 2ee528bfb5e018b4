/**
 * @module Finds steps that failed while a handler was still pending on their host. A step that needs the handler to run
 * first, such as a health check, fails in every run until the user adds the handler to its `depends_on`.
 */
import { formatModulePath, parseAddress, resourceAddress } from "../../values/address.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import { getPath } from "../../values/walk.ts";
import type { ApplyOutcome, PendingHandler } from "../apply-outcome.ts";
import type { LoadedConfiguration } from "../evaluate/load.ts";
import { listCallers } from "../evaluate/modules/module-instance.ts";
import type { Plan, PlannedChange } from "../plan.ts";

/** Adds the pending handlers to the outcome of an apply. This works for any engine. */
export function withPendingHandlers(
  outcome: ApplyOutcome,
  { changes }: Plan,
  loaded: LoadedConfiguration,
): ApplyOutcome {
  if (outcome.failed.length === 0) return outcome;
  const failed = new Set(outcome.failed.map(({ address }) => address));
  const notDone = new Set(outcome.notDone);
  const onHosts = groupBy(changes, ({ host }) => host);
  const pendingHandlers = changes
    .filter(
      ({ address, role, decision }) => failed.has(address) && role === "step" && decision.action !== "delete",
    )
    .flatMap((step) => {
      const onHost = onHosts.get(step.host)!;
      const done = onHost.filter(({ address }) => !notDone.has(address) && !failed.has(address));
      return onHost
        .filter((handler) => notDone.has(handler.address) && wasPending(handler, step, done, loaded))
        .map((handler): PendingHandler => ({ step: step.address, handler: handler.address }));
    });
  return pendingHandlers.length === 0 ? outcome : { ...outcome, pendingHandlers };
}

/**
 * Checks whether an earlier step notified the handler, and whether the failed step or an enclosing module could depend
 * on that handler.
 */
function wasPending(
  handler: PlannedChange,
  step: PlannedChange,
  done: readonly PlannedChange[],
  { resources }: LoadedConfiguration,
): boolean {
  const { action } = handler.decision;
  if (handler.role !== "handler" || handler.circuit !== step.circuit) return false;
  if ((action !== "create" && action !== "replace") || getPath(handler.after, at("skipped"))?.data === true)
    return false;
  const [handlerResource, stepResource] = [
    resources.get(getResourceAddress(handler)),
    resources.get(getResourceAddress(step)),
  ];
  if (handlerResource === undefined || stepResource === undefined) return false;
  const enclosingModules = [
    stepResource.module,
    ...listCallers(stepResource.module).map(({ module }) => module),
  ];
  if (!enclosingModules.includes(handlerResource.module)) return false;
  const { notifiers, allPredecessors } = handlerResource;
  if (notifiers.includes(getResourceAddress(step)) || !allPredecessors.includes(getResourceAddress(step)))
    return false;
  // A handler that is missing from the state has been pending since an earlier run.
  return done
    .filter(({ decision }) => action === "create" || decision.action !== "none")
    .map(getResourceAddress)
    .some((resource) => notifiers.includes(resource) && stepResource.allPredecessors.includes(resource));
}

const getResourceAddress = ({ address, type, name }: PlannedChange): string =>
  resourceAddress({ module: formatModulePath(parseAddress(address) ?? { modules: [] }), type, name });
