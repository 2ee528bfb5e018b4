/**
 * @module Refuses a plan that adds a `maintenance` block together with a change that it watches. OpenTofu and Terraform
 * only run a `before` action that is in the state (rule C16). They plan the record of a block after all other members.
 *
 * A member's login names its circuit and host only if the circuit has a rollout or a login secret. Other members are
 * grouped by their route, which the members of several circuits can share.
 */
import { errorDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { getDeclaredRoute, parseLoginName } from "../../src/host/login/index.ts";
import {
  getMaintenanceField,
  getMaintenancePhase,
  maintenanceRecordType,
} from "../../src/revision/handlers/maintenance-action.ts";
import { isSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields, getStringAt, isElements, isWhollyKnown } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import type { ObservedPlan, PlanCheck } from "./plan-check.ts";

/** The members that have been planned on one host so far. */
interface PlannedMembers {
  /** The number of members that are not in the state. A replacement is planned twice, the second time as a creation. */
  created: number;
  readonly storedRevisions: Set<string | undefined>;
  hasStoredHandler?: true;
  changesStoredObject?: true;
}

/** A `before` action that would run if it were in the state. */
interface MissedAction {
  /** The name in the form `CIRCUIT/BLOCK/ACTION`. */
  readonly name: string;
  readonly host: string;
  /** The circuit in the action's login, if that names one. */
  readonly circuit: string;
  /** The revisions of the watched members. */
  readonly triggers: readonly Value[];
}

export function createNewMaintenanceCheck(): PlanCheck {
  const hosts = new Map<string | undefined, PlannedMembers>();
  const storedActions = new Set<string>();
  const missedByBlock = new Map<string, MissedAction[]>();

  function recordBeforeAction({ ssh, prior, planned }: ObservedPlan): void {
    const name = getMaintenanceField(planned, "name")!;
    const host = getMaintenanceField(planned, "host")!;
    if (!isNull(prior)) storedActions.add(`${name} ${host}`);
    if (storedActions.has(`${name} ${host}`) || isSkipped(planned)) return;
    const triggers = getFields(planned)!.get("triggers")!;
    if (isWhollyKnown(triggers)) return;
    const { circuit } = parseLoginName(ssh);
    const action = { name, host, circuit, triggers: isElements(triggers.data) ? triggers.data : [triggers] };
    missedByBlock.getOrInsert(getBlockName(name), []).push(action);
  }

  return (plan) => {
    const { type, ssh, prior, planned } = plan;
    if (isNull(planned)) return undefined;
    const phase = getMaintenancePhase(planned);
    if (phase === "before") recordBeforeAction(plan);
    if (phase !== undefined) return undefined;
    const { circuit, host } = parseLoginName(ssh);
    const key = host === undefined ? getDeclaredRoute(ssh) : `${circuit} ${host}`;
    const members = hosts.getOrInsertComputed(key, () => ({ created: 0, storedRevisions: new Set() }));
    if (type !== maintenanceRecordType) {
      recordMember(members, plan);
      return undefined;
    }
    // A host whose first apply has not finished is not in service.
    const isInService = members.hasStoredHandler || members.created <= 0;
    if (!isNull(prior) || !members.changesStoredObject || !isInService) return undefined;
    const belongsHere = (action: MissedAction): boolean => {
      if (host === undefined) return watchesStoredMember(action, members);
      return action.host === host && action.circuit === circuit;
    };
    const missed = missedByBlock.get(getRecordedBlock(planned))?.findLast(belongsHere);
    return missed && newMaintenanceError(missed);
  };
}

/** Returns the block in the name of an action, with or without its circuit. */
const getBlockName = (action: string): string => action.split("/").at(-2) ?? "";

function getRecordedBlock(record: Value): string {
  const actions = getFields(record)!.get("actions")!.data;
  return isElements(actions) ? getBlockName(String(actions[0]?.data)) : "";
}

function recordMember(
  members: PlannedMembers,
  { type, prior, requiresReplace, changesHost }: ObservedPlan,
): void {
  if (isNull(prior)) {
    members.created++;
    return;
  }
  members.storedRevisions.add(getStringAt(prior, at("revision")));
  if (requiresReplace.length > 0) members.created--;
  if (type.endsWith("_action")) members.hasStoredHandler = true;
  if (changesHost) members.changesStoredObject = true;
}

/** Checks whether the triggers prove that an action does not belong to a new circuit, whose members are all created. */
function watchesStoredMember(
  { triggers }: MissedAction,
  { created, storedRevisions }: PlannedMembers,
): boolean {
  const hasStoredRevision = triggers.some(
    ({ data }) => typeof data === "string" && storedRevisions.has(data),
  );
  const changedCount = triggers.filter((trigger) => !isWhollyKnown(trigger)).length;
  return hasStoredRevision || changedCount > created;
}

const newMaintenanceError = ({ name, host }: MissedAction) =>
  errorDiagnostic(
    "before-action-cannot-run",
    "Cannot take hosts out of service",
    `This plan changes steps on ${host} that the new action ${name} watches, but OpenTofu and Terraform only run a "before" action that is in the state. Apply the maintenance block first and the other changes in a second apply, or run "conn3x apply".`,
  );
