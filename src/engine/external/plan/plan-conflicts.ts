/**
 * @module Finds instances in an external engine's plan that would undo each other's changes. External engines cannot
 * detect that two instances manage the same object on a host.
 */
import {
  findConflicts,
  type PlannedInstance,
  providerSchema,
  withDeliveredFiles,
} from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isNull } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { PlannedChange } from "../../plan.ts";
import { getResourceAddress } from "../../step-address.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

/**
 * Returns an error for each object on a host, such as a file, that several resource instances configure in conflicting
 * ways.
 */
export const findPlanConflicts = async (
  changes: readonly PlannedChange[],
  log: ProviderSideChannel,
  loaded: Pick<LoadedConfiguration, "resources">,
): Promise<readonly Diagnostic[]> => {
  const instances = changes.flatMap((change) => toPlannedInstances(change, log, loaded));
  return findConflicts(await withDeliveredFiles(instances, log));
};

function toPlannedInstances(
  change: PlannedChange,
  log: ProviderSideChannel,
  { resources }: Pick<LoadedConfiguration, "resources">,
): readonly PlannedInstance[] {
  const { type, decision, after, address, circuit, member, ownKey, host } = change;
  const schema = providerSchema.resources.get(type);
  const configured = resources.get(getResourceAddress(change));
  if (schema === undefined || isNull(after) || configured === undefined) return [];
  const { value: planned, paths: marks } = unmarkDeep(after);
  const wants = log.desiredObject(type, planned);
  // The provider did not plan this instance in this run, so skip it. A later run that targets it will check it for
  // conflicts.
  if (wants === undefined) return [];
  return [
    {
      type: { name: type, schema },
      planned,
      marks,
      subject: { address, circuit, member, ownKey, host },
      loaded: configured,
      decision,
      existing: { object: unmarkDeep(change.before).value },
      ...wants,
    },
  ];
}
