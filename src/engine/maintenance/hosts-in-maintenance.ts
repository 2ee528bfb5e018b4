/**
 * @module Finds the hosts that are in maintenance. A host is in maintenance from the moment when its `after` actions
 * are deleted from the state until the last of them has succeeded.
 */

import {
  getMaintenancePhase,
  maintenanceRecordType,
  withTarget,
} from "../../revision/handlers/maintenance-action.ts";
import { type ActionChange, getActionPhase } from "../../revision/handlers/maintenance-change.ts";
import { getPath, isElements } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { StepIdentity } from "../../values/step-name.ts";
import { isNull } from "../../values/value.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { PlannedChange } from "../plan.ts";

/** Identifies a step, handler or action on one host. */
type MemberOnHost = Pick<StepIdentity, "circuit" | "member" | "host"> & {
  readonly ownKey?: string | undefined;
};

/** An instance with its stored object, which is null if the instance is not in the state. */
type StoredOnHost = MemberOnHost & Pick<ActionChange, "type" | "before">;

/** The parts of a planned change that show whether its host is in maintenance. */
export type ChangeOnHost = ActionChange & MemberOnHost;

/**
 * Returns a predicate that checks whether an `after` action that is missing from the state is pending rather than new.
 * That is the case if the record of its block lists it. The removal of a host deletes the record first, so it is also
 * the case if the state has a `before` action of the block and no record.
 *
 * @param changes the changes of a plan, which include the records of the `maintenance` blocks
 */
export function createHasRunPredicate(changes: readonly StoredOnHost[]): (action: MemberOnHost) => boolean {
  const recorded = new Set(listRecordedActions(changes).map(getMemberKey));
  const unrecorded = new Set(listUnrecordedBlocks(changes).map(getMaintenanceKey));
  return (action) =>
    (recorded.size > 0 && recorded.has(getMemberKey(action))) ||
    (unrecorded.size > 0 &&
      listHostsOfActions([action]).some((one) => unrecorded.has(getMaintenanceKey(one))));
}

/** Returns the `after` actions that the stored records list. */
const listRecordedActions = (changes: readonly StoredOnHost[]): readonly MemberOnHost[] =>
  changes
    .filter(({ type }) => type === maintenanceRecordType)
    .flatMap(({ circuit, host, before }) => {
      const names = getPath(before, at("actions"))?.data ?? null;
      return isElements(names) ? names.map(({ data }) => ({ circuit, host, member: String(data) })) : [];
    });

/** Returns the blocks that have a stored `before` action on a host, but no record. */
function listUnrecordedBlocks(changes: readonly StoredOnHost[]): readonly HostInMaintenance[] {
  const stored = selectStoredHandlers(changes);
  const records = new Set(stored.filter(({ type }) => type === maintenanceRecordType).map(getMemberKey));
  return listHostsOfActions(stored.filter(({ before }) => getMaintenancePhase(before) === "before")).filter(
    (one) => !records.has(getMaintenanceKey(one)),
  );
}

const selectStoredHandlers = (changes: readonly StoredOnHost[]): readonly StoredOnHost[] =>
  changes.filter(({ type, before }) => type.endsWith("_action") && !isNull(before));

/** Returns the hosts that the state shows to be in maintenance, even if their actions are no longer configured. */
export function findHostsInMaintenance(changes: readonly StoredOnHost[]): readonly HostInMaintenance[] {
  const stored = new Set(selectStoredHandlers(changes).map(getMemberKey));
  const missing = listRecordedActions(changes).filter((action) => !stored.has(getMemberKey(action)));
  return [...listHostsOfActions(missing), ...listUnrecordedBlocks(changes)];
}

/** Returns a string that identifies a `maintenance` block on a host. */
export const getMaintenanceKey = ({ circuit, block, host }: HostInMaintenance): string =>
  getMemberKey({ circuit, member: block, host });

/** Returns a string that identifies a step, handler or action on a host, and on its target if it has several. */
const getMemberKey = ({ circuit, member = "", host, ownKey }: MemberOnHost): string =>
  `${circuit} ${withTarget(member, ownKey)} ${host}`;

/** Returns the `after` actions that an earlier run left pending. */
export function findPendingAfterActions(changes: readonly ChangeOnHost[]): readonly ChangeOnHost[] {
  const hasRun = createHasRunPredicate(changes);
  return changes.filter(
    (change) => isNull(change.before) && hasRun(change) && getActionPhase(change) === "after",
  );
}

/** Returns each combination of a host and a `maintenance` block that the given actions belong to. */
export function listHostsOfActions(actions: readonly MemberOnHost[]): readonly HostInMaintenance[] {
  const found = new Map<string, HostInMaintenance>();
  for (const { circuit, member, host } of actions) {
    if (circuit === undefined || member === undefined || host === undefined) continue;
    const block = member.split("/")[0]!;
    found.set(getMemberKey({ circuit, member: block, host }), { circuit, block, host });
  }
  return [...found.values()];
}

/** Gives each `after` action that is missing from the state its true reason, which is either `maintenance` or `create`. */
export function withMaintenanceReasons(changes: readonly PlannedChange[]): readonly PlannedChange[] {
  const hasRun = createHasRunPredicate(changes);
  return changes.map((change) => {
    if (change.decision.action !== "create" || getActionPhase(change) === undefined) return change;
    const kind = getActionPhase(change) === "after" && hasRun(change) ? "maintenance" : "create";
    return { ...change, decision: { ...change.decision, reasons: [{ kind }] } };
  });
}
