/**
 * @module Steps that failed while a handler was still due on their host. A step that needs the handler, such as a health
 * check, fails in every run until it says so.
 */
import { moduleText, parseAddress, resourceAddress } from "../../values/address.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import { getPath } from "../../values/walk.ts";
import type { ApplyOutcome, DueHandler } from "../apply-outcome.ts";
import type { Loaded } from "../evaluate/load.ts";
import { callersOf } from "../evaluate/modules/module-instance.ts";
import type { Plan, PlannedChange } from "../plan.ts";

/** The outcome of an apply by any engine, with its {@link ApplyOutcome.dueHandlers}. */
export function withDueHandlers(outcome: ApplyOutcome, { changes }: Plan, loaded: Loaded): ApplyOutcome {
  if (outcome.failed.length === 0) return outcome;
  const failed = new Set(outcome.failed.map(({ address }) => address));
  const notDone = new Set(outcome.notDone);
  const onHosts = groupBy(changes, ({ host }) => host);
  const dueHandlers = changes
    .filter(
      ({ address, role, decision }) => failed.has(address) && role === "step" && decision.action !== "delete",
    )
    .flatMap((step) => {
      const onHost = onHosts.get(step.host)!;
      const done = onHost.filter(({ address }) => !notDone.has(address) && !failed.has(address));
      return onHost
        .filter((handler) => notDone.has(handler.address) && wasDue(handler, step, done, loaded))
        .map((handler): DueHandler => ({ step: step.address, handler: handler.address }));
    });
  return dueHandlers.length === 0 ? outcome : { ...outcome, dueHandlers };
}

/** Whether an earlier step notified the handler, and the step, or a module that it is in, could wait for it. */
function wasDue(
  handler: PlannedChange,
  step: PlannedChange,
  done: readonly PlannedChange[],
  { resources }: Loaded,
): boolean {
  const { action } = handler.decision;
  if (handler.role !== "handler" || handler.circuit !== step.circuit) return false;
  if ((action !== "create" && action !== "replace") || getPath(handler.after, at("skipped"))?.data === true)
    return false;
  const [ofHandler, ofStep] = [resources.get(resourceOf(handler)), resources.get(resourceOf(step))];
  if (ofHandler === undefined || ofStep === undefined) return false;
  const around = [ofStep.module, ...callersOf(ofStep.module).map(({ module }) => module)];
  if (!around.includes(ofHandler.module)) return false;
  const { notifiers, allAfter } = ofHandler;
  if (notifiers.includes(resourceOf(step)) || !allAfter.includes(resourceOf(step))) return false;
  // A handler that is not stored has been due since an earlier run.
  return done
    .filter(({ decision }) => action === "create" || decision.action !== "none")
    .map(resourceOf)
    .some((resource) => notifiers.includes(resource) && ofStep.allAfter.includes(resource));
}

const resourceOf = ({ address, type, name }: PlannedChange): string =>
  resourceAddress({ module: moduleText(parseAddress(address) ?? { modules: [] }), type, name });
