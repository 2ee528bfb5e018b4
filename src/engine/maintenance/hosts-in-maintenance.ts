/**
 * @module Finds the hosts that are in maintenance. A host is in maintenance from the moment when its `after` actions
 * are deleted from the state until the last of them has succeeded.
 */

import { maintenanceRecordType } from "../../compiler/index.ts";
import { type ActionChange, getActionPhase } from "../../revision/maintenance-change.ts";
import { getPath, isElements } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { StepIdentity } from "../../values/step-name.ts";
import { isNull } from "../../values/value.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import type { PlannedChange } from "../plan.ts";

/** Identifies a step, handler or action on one host. */
type MemberOnHost = Pick<StepIdentity, "circuit" | "member" | "host">;

/** The parts of a planned change that show whether its host is in maintenance. */
export type ChangeOnHost = ActionChange & MemberOnHost;

/**
 * Returns a predicate that checks whether an `after` action has succeeded on its host at some time. If such an action is
 * missing from the state, it is pending rather than new.
 *
 * @param changes the changes of a plan, which include the records of the `maintenance` blocks
 */
export function createHasRunPredicate(changes: readonly ChangeOnHost[]): (action: MemberOnHost) => boolean {
  const keys = new Set(
    changes
      .filter(({ type }) => type === maintenanceRecordType)
      .flatMap(({ circuit, host, before }) => {
        const names = getPath(before, at("actions"))?.data ?? null;
        return isElements(names)
          ? names.map(({ data }) => getMemberKey({ circuit, host, member: String(data) }))
          : [];
      }),
  );
  return (action) => keys.size > 0 && keys.has(getMemberKey(action));
}

/** Returns a string that identifies a `maintenance` block on a host. */
export const getMaintenanceKey = ({ circuit, block, host }: HostInMaintenance): string =>
  getMemberKey({ circuit, member: block, host });

/** Returns a string that identifies a step, handler or action on a host. */
export const getMemberKey = ({ circuit, member, host }: MemberOnHost): string =>
  `${circuit} ${member} ${host}`;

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
    const kind = hasRun(change) ? "maintenance" : "create";
    return { ...change, decision: { ...change.decision, reasons: [{ kind }] } };
  });
}
