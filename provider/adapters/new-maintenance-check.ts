/**
 * @module Refuses a plan that adds a `maintenance` block together with a change that it watches. OpenTofu and Terraform
 * only run a `before` action that is in the state (rule C16). They plan the record of a block after all other members.
 */
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { parseLoginName } from "../../src/host/login/index.ts";
import {
  getMaintenanceField,
  getMaintenancePhase,
  maintenanceRecordType,
} from "../../src/revision/handlers/maintenance-action.ts";
import { isSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../src/values/nested-values.ts";
import { isNull } from "../../src/values/value.ts";
import type { ObservedPlan, PlanCheck } from "./plan-check.ts";

/** The members of one circuit that have been planned on one host so far. */
interface PlannedMembers {
  /** The number of members that are not in the state. A replacement is planned twice, the second time as a creation. */
  created: number;
  /** The names of the `before` actions that are in the state. */
  readonly storedActions: Set<string>;
  hasStoredHandler?: true;
  changesStoredObject?: true;
  /** The name of a `before` action of the current block that would run if it were in the state. */
  missedAction?: string | undefined;
}

export function createNewMaintenanceCheck(): PlanCheck {
  const hosts = new Map<string, PlannedMembers>();
  return (plan) => {
    const { type, ssh, prior, planned } = plan;
    if (isNull(planned)) return undefined;
    const login = parseLoginName(ssh);
    // The login of an action with `run_on` names its target.
    const host = getMaintenanceField(planned, "host") ?? login.host;
    const members = hosts.getOrInsert(`${login.circuit} ${host}`, { created: 0, storedActions: new Set() });
    if (type !== maintenanceRecordType) {
      const phase = getMaintenancePhase(planned);
      if (phase === undefined) recordMember(members, plan);
      if (phase === "before") recordBeforeAction(members, plan);
      return undefined;
    }
    const { missedAction, changesStoredObject, hasStoredHandler, created } = members;
    members.missedAction = undefined;
    if (!isNull(prior) || missedAction === undefined || !changesStoredObject) return undefined;
    // A host whose first apply has not finished is not in service.
    const isInService = hasStoredHandler || created <= 0;
    return isInService ? newMaintenanceError(missedAction, host) : undefined;
  };
}

function recordMember(
  members: PlannedMembers,
  { type, prior, requiresReplace, changesHost }: ObservedPlan,
): void {
  if (isNull(prior)) {
    members.created++;
    return;
  }
  if (requiresReplace.length > 0) members.created--;
  if (type.endsWith("_action")) members.hasStoredHandler = true;
  if (changesHost) members.changesStoredObject = true;
}

function recordBeforeAction(members: PlannedMembers, { prior, planned }: ObservedPlan): void {
  const name = getMaintenanceField(planned, "name")!;
  if (!isNull(prior)) members.storedActions.add(name);
  if (members.storedActions.has(name) || isSkipped(planned)) return;
  if (!isWhollyKnown(getFields(planned)!.get("triggers")!)) members.missedAction = name;
}

const newMaintenanceError = (action: string, host: string | undefined) =>
  errorDiagnostic(
    "before-action-cannot-run",
    "Cannot take hosts out of service",
    `This plan changes steps on ${host} that the new action ${action} watches, but OpenTofu and Terraform only run a "before" action that is in the state. Apply the maintenance block first and the other changes in a second apply, or run "conn3x apply".`,
  );
