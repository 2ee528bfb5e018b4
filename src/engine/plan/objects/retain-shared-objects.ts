/**
 * @module Prevents the deletion of an object that another instance still manages, for example after a step was renamed
 * or when two steps manage the same file.
 */
import {
  findKeptParts,
  findRetentions,
  type KeptParts,
  type ManagedObject,
  type ObjectRetentionReason,
  type PlannedObjectChange,
} from "../../../core/index.ts";
import { nullValue } from "../../../values/value.ts";
import { objectName, type PlannedInstance } from "../planned-instance.ts";

/**
 * Finds the objects, such as files, that must not be deleted because another resource instance still manages them.
 * @param ending the instances that are deleted, replaced or disabled by `when`
 * @param staying the instances that exist after the apply
 * @param unselected the objects of instances that options such as `-target` exclude
 * @returns the instance that still manages each object and the reason to keep the object, indexed by {@link objectName}
 */
export function findSharedObjects(
  ending: readonly PlannedInstance[],
  staying: readonly PlannedInstance[],
  unselected: readonly ManagedObject[] = [],
): ReadonlyMap<string, ObjectRetentionReason> {
  if (ending.length === 0) return new Map();
  const retentions = findRetentions(
    ending.map((instance) => {
      const { object, realNames } = instance.existing!;
      return {
        ...toManagedObject(instance, realNames),
        planned: object,
        isDeletedLast: isDeletedAfterReplacement(instance),
      };
    }),
    staying.map((one) => toManagedObject(one, one.realNames ?? one.existing?.realNames)),
    unselected,
  );
  return new Map(retentions.flatMap((one, i) => (one ? [[objectName(ending[i]!), one] as const] : [])));
}

/**
 * Finds the changes that must keep parts of their previous objects for other instances.
 * @param changes the deletions, followed by the instances in `staying`
 * @param unselected the objects of instances that options such as `-target` exclude
 * @returns the parts, indexed by {@link objectName}
 */
export function findSharedParts(
  changes: readonly PlannedInstance[],
  staying: readonly PlannedInstance[],
  unselected: readonly ManagedObject[],
): ReadonlyMap<string, KeptParts> {
  const kept = findKeptParts(
    changes.filter(({ decision }) => decision.action !== "none"),
    (instance) => ({
      ...toObjectChange(instance),
      getStored: () => ({
        ...toManagedObject(instance, instance.existing!.realNames),
        planned: instance.existing!.object,
      }),
    }),
    () => staying.map((one) => toManagedObject(one, one.realNames ?? one.existing?.realNames)),
    unselected,
  );
  return new Map([...kept].map(([instance, parts]) => [objectName(instance), parts]));
}

/** Converts an instance to the form of a change that all engines share. */
export const toObjectChange = ({
  type,
  decision,
  existing,
  planned,
}: PlannedInstance): PlannedObjectChange => ({
  type: type.name,
  decision,
  before: existing?.object ?? nullValue(planned.type),
  after: planned,
});

const toManagedObject = (
  { type, planned, decision, subject: { address, host } }: PlannedInstance,
  realNames: PlannedInstance["realNames"],
) => ({
  type,
  planned,
  address,
  host,
  isUnchanged: decision.action === "none",
  ...(realNames && { realNames }),
});

/** Checks whether an object is deleted only after its replacement has been created. */
const isDeletedAfterReplacement = ({ deposed, decision }: PlannedInstance): boolean =>
  deposed !== undefined || decision.createFirst === true;
