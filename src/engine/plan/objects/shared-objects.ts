/**
 * @module Keeps an object on a host from being deleted under one address while another address holds it: a step that
 * was renamed, two addresses for one file.
 */
import { findRetentions, type ManagedObject, type Retention } from "../../../core/index.ts";
import { objectName, type PlannedInstance } from "../planned-instance.ts";

/**
 * @param ending instances that are deleted or replaced, and those whose `when` turns false
 * @param staying all that is there after the apply
 * @param unselected the configured objects of instances that a partial run does not plan
 * @returns for each ending object that something else holds, by {@link objectName}: that instance and the reason
 */
export function sharedObjects(
  ending: readonly PlannedInstance[],
  staying: readonly PlannedInstance[],
  unselected: readonly ManagedObject[] = [],
): ReadonlyMap<string, Retention> {
  if (ending.length === 0) return new Map();
  const retentions = findRetentions(
    ending.map((instance) => {
      const { object, realNames } = instance.existing!;
      return {
        ...managedObject(instance, realNames),
        planned: object,
        isDeletedLast: endsAfterwards(instance),
      };
    }),
    [...staying.map((one) => managedObject(one, one.realNames ?? one.existing?.realNames)), ...unselected],
  );
  return new Map(retentions.flatMap((one, i) => (one ? [[objectName(ending[i]!), one] as const] : [])));
}

const managedObject = (
  { type, planned, subject: { address, host } }: PlannedInstance,
  realNames: PlannedInstance["realNames"],
) => ({ type, planned, address, host, ...(realNames && { realNames }) });

/** Whether its replacement is there before it ends. */
const endsAfterwards = ({ deposed, decision }: PlannedInstance): boolean =>
  deposed !== undefined || decision.createFirst === true;
