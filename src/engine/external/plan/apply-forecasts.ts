/**
 * @module Marks the changes in an external engine's plan that do nothing on their host, and finds those that cannot
 * succeed (rule P6). Handlers are not marked, because OpenTofu and Terraform run every planned handler.
 */
import { amendsFile, confirmForecasts, withBlockedRemoval } from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { withoutSecrets } from "../../evaluate/redact-diagnostics.ts";
import { withInstanceLocation } from "../../plan/instance-diagnostics.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

/** Returns the plan with its idle changes marked, and the errors that no earlier change can resolve. */
export function applyExternalForecasts(
  plan: Plan,
  log: ProviderSideChannel,
  { resources }: Pick<LoadedConfiguration, "resources">,
): { readonly plan: Plan; readonly errors: readonly Diagnostic[] } {
  const sequence = plan.changes
    .filter(({ decision, type }) => decision.action !== "none" || amendsFile(type))
    .map((change) => {
      const { type, decision } = change;
      const [before, { value: after, paths: marks }] = [
        unmarkDeep(change.before).value,
        unmarkDeep(change.after),
      ];
      const resource = getResourceAddress(change);
      const loaded = resources.get(resource);
      const desired = log.desiredObject(type, after);
      return {
        ...{ change, loaded, marks, type, decision, before, after, resource },
        predecessors: loaded?.allPredecessors,
        realNames: { ...log.realNames(type, before), ...desired?.realNames },
        deferredErrors: loaded && desired?.deferredErrors,
        removalErrors: log.removalErrors(type, before),
      };
    });
  const { idle, failing, blocked } = confirmForecasts(sequence);
  const marked = new Set([...idle].map(({ change }) => change));
  const staying = new Set([...blocked].map(({ change }) => change));
  const mark = (change: PlannedChange): PlannedChange => {
    const decision = staying.has(change) ? withBlockedRemoval(change.decision) : change.decision;
    if (marked.has(change)) return { ...change, decision: { ...decision, isIdle: true } };
    return staying.has(change) ? { ...change, decision } : change;
  };
  return {
    plan: { ...plan, changes: plan.changes.map(mark) },
    errors: [...failing].flatMap(([{ change, loaded, after, marks }, errors]) =>
      withoutSecrets(errors, after, marks).map((error) =>
        withInstanceLocation(change, loaded?.resource, error),
      ),
    ),
  };
}
