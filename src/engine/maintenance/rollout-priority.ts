/** @module Finds the hosts that a `maintenance` block moves to the front of a rollout. */

import { providerSchema } from "../../core/index.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import { drainsRemovedHost, runsBeforeAction } from "../../revision/handlers/maintenance-change.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { isNull } from "../../values/value.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import { type ChangeOnHost, findPendingAfterActions, listHostsOfActions } from "./hosts-in-maintenance.ts";

/**
 * Returns the hosts that leave a circuit, and those that are already out of service. Finishing the latter first keeps
 * a rollout from taking more hosts out of service than one batch.
 *
 * @param changes the planned changes of one circuit
 * @param runsOnce checks whether a change belongs to a `run_once` step. Later steps on every host rely on such a step,
 *   so its host must stay first, unless the step is skipped.
 * @param drainedElsewhere the hosts that procedures and other circuits have left in maintenance
 */
export function findPriorityHosts<C extends ChangeOnHost>(
  changes: readonly C[],
  runsOnce: (change: C) => boolean,
  drainedElsewhere: readonly HostInMaintenance[],
): {
  readonly leaving: readonly string[];
  readonly priority: readonly string[];
  readonly overridesFirst: boolean;
} {
  const toHosts = (some: readonly ChangeOnHost[]) => some.flatMap(({ host }) => host ?? []);
  const runOnceChanges = changes.filter((change) => runsOnce(change) && isApplied(change));
  const pending = toHosts([...findPendingAfterActions(changes), ...selectUnfinishedRecords(changes)]);
  // A host whose `before` action has failed may still be the last one in service, so drained and stopped hosts precede it.
  const undrained = new Set(toHosts(changes.filter(runsBeforeAction)));
  const changing = new Set(toHosts(changes.filter(({ decision }) => decision.action !== "none")));
  const refused = pending.filter((host) => undrained.has(host));
  const stopped = undrained.size === 0 ? [] : toHosts(changes.filter(startsStoppedObject));
  const drained = [
    ...pending.filter((host) => !undrained.has(host)),
    ...drainedElsewhere.map(({ host }) => host).filter((host) => changing.has(host)),
  ];
  // A host that stays is also drained on a target that it no longer lists.
  const staying = new Set(toHosts(changes.filter(({ after }) => !isNull(after))));
  const outOfService = [...drained, ...stopped, ...refused];
  return {
    leaving: toHosts(changes.filter(drainsRemovedHost)).filter((host) => !staying.has(host)),
    priority: outOfService.length === 0 ? [] : [...toHosts(runOnceChanges), ...outOfService],
    // A stopped service alone is no reason to bypass a canary.
    overridesFirst: drained.length > 0 || stopped.length === 0,
  };
}

/** Checks whether a change starts a service that has stopped or disappeared. */
function startsStoppedObject(change: ChangeOnHost): boolean {
  const { type, before, after, decision } = change;
  const schema = isApplied(change) ? providerSchema.resources.get(type) : undefined;
  if (schema === undefined) return false;
  const isGone = decision.reasons.some(({ kind }) => kind === "gone");
  return attributeEntries(schema).some(
    ([name, attribute]) =>
      attribute.showsAvailability &&
      (getFields(after)?.get(name)?.data ?? attribute.default) === true &&
      (isGone || getFields(before)?.get(name)?.data === false),
  );
}

/** Returns the hosts that are in maintenance in any circuit except the named one. */
export const findHostsDrainedByOthers = (
  circuit: string,
  changes: readonly ChangeOnHost[],
): readonly HostInMaintenance[] =>
  listHostsOfActions(findPendingAfterActions(changes.filter((change) => change.circuit !== circuit)));

/**
 * Returns the new records of the hosts that have some stored instances, if other hosts already have that record. The
 * removal or the first apply of such a host has failed, so it is out of service.
 */
function selectUnfinishedRecords(changes: readonly ChangeOnHost[]): readonly ChangeOnHost[] {
  const records = changes.filter(({ type }) => type === maintenanceRecordType);
  const isStored = ({ before }: ChangeOnHost) => !isNull(before);
  const blocks = new Set(records.filter(isStored).map(({ member }) => member));
  const hosts = new Set(changes.filter(isStored).map(({ host }) => host));
  return records.filter((one) => !isStored(one) && blocks.has(one.member) && hosts.has(one.host));
}

/** Checks whether a change creates, updates or replaces an instance that is not skipped. */
export const isApplied = (change: Pick<ChangeOnHost, "decision" | "after">): boolean =>
  !["none", "delete"].includes(change.decision.action) && !isPlannedAsSkipped(change);

/** Checks whether the `when` condition of a change is known to be false. */
export const isPlannedAsSkipped = ({ after }: Pick<ChangeOnHost, "after">): boolean =>
  wasSkipped(getFields(after));
