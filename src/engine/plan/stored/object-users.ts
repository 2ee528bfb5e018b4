/** @module Finds the stored objects that rely on another one, such as the files below a mount point (rules L5 and X7). */

import {
  type Change,
  deletesObject,
  findUsedObjects,
  isKeptOnRemoval,
  mayCover,
} from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { withoutModuleKeys } from "../../../values/address.ts";
import { displayName } from "../../../values/step-name.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { instanceLocation } from "../instance-diagnostics.ts";
import type { PlannerWorkingState } from "../planning-state.ts";
import type { RefreshedInstance } from "./refresh.ts";

/** Checks whether an instance is known to follow another one. The state does not record the order of circuits. */
export function isAppliedAfter(
  { resource, stored, subject }: RefreshedInstance,
  other: Pick<RefreshedInstance, "resource" | "subject">,
  { resources, circuitOrder: { ranks } }: LoadedConfiguration,
): boolean {
  if (resources.get(other.resource)?.allPredecessors.includes(resource)) return false;
  return (
    (ranks.get(subject.circuit ?? "") ?? -1) > (ranks.get(other.subject.circuit ?? "") ?? ranks.size) ||
    resources.get(resource)?.allPredecessors.includes(other.resource) ||
    stored.dependencies?.includes(withoutModuleKeys(other.resource)) === true
  );
}

/** Pairs each instance with those whose objects it uses. A step does not use a mount that follows it. */
export const findObjectUsers = (instances: readonly RefreshedInstance[], loaded: LoadedConfiguration) =>
  findUsedObjects(
    instances.map((instance) => ({ instance, type: instance.type.name, object: instance.object })),
  )
    .map(([user, owner]) => ({ user: user.instance, owner: owner.instance }))
    .filter(({ user, owner }) => !mayCover(owner.type.name) || !isAppliedAfter(owner, user, loaded));

/** Refuses to unmount below an unselected step, whose later removal would delete the file that the mount hides. */
export function checkUnselectedBelowMounts(
  { selection, refreshed, loaded }: PlannerWorkingState,
  changes: readonly Change[],
): readonly Diagnostic[] {
  const unmounts = changes.filter((one) => selection.isPartial && mayCover(one.type) && deletesObject(one));
  if (unmounts.length === 0) return [];
  const mounts = new Set(unmounts.map(({ subject }) => subject.address));
  const isMount = ({ subject }: RefreshedInstance) => mounts.has(subject.address);
  const isAtRisk = (one: RefreshedInstance) =>
    !selection.includes(one.resource, one.subject) &&
    !isKeptOnRemoval(one.type.name, one.before, one.private);
  const stored = [...refreshed.values()].flatMap((instances) => [...instances.values()]);
  return findObjectUsers(
    stored.filter((one) => isMount(one) || isAtRisk(one)),
    loaded,
  )
    .filter(({ user, owner }) => isMount(owner) && !isMount(user))
    .map(({ user, owner }) =>
      errorDiagnostic(
        "mount-point-in-use",
        "Mount point is already in use",
        `The plan unmounts the file system below ${displayName(user.subject)}, which is not selected. A later apply could then change or delete the files that the mount hides. Select that step as well.`,
        instanceLocation(owner.subject),
      ),
    );
}
