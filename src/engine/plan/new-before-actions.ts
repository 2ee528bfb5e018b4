/**
 * @module Finds the `before` actions that are new or newly enabled while the plan changes a step that they watch. They
 * have no stored instance whose deletion would run them (rule C16).
 */

import { isIdle } from "../../revision/forecast.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import { getActionPhase } from "../../revision/handlers/maintenance-change.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, isUnknown } from "../../values/value.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { listBarriers } from "../evaluate/modules/list-barriers.ts";
import {
  findPendingAfterActions,
  getMaintenanceKey,
  listHostsOfActions,
} from "../maintenance/hosts-in-maintenance.ts";
import type { PlannedChange } from "../plan.ts";
import { getResourceAddress } from "../step-address.ts";
import { getRevision } from "./idle-revisions.ts";

type Resources = Pick<LoadedConfiguration, "resources">;

/** The new `before` actions that a plan triggers, by the condition of their hosts. */
export interface NewBeforeActions {
  /** The actions that must run, because the circuit has been applied to the host. */
  readonly inService: readonly PlannedChange[];
  /** The actions of hosts whose first apply may not have finished. They could fail for lack of the service. */
  readonly unfinished: readonly PlannedChange[];
}

/** @param changes the changes of a plan, in dependency order */
export function findNewBeforeActions(changes: readonly PlannedChange[], loaded: Resources): NewBeforeActions {
  const candidates = changes.filter((change) => isActiveBeforeAction(change) && isNew(change));
  if (candidates.length === 0) return { inService: [], unfinished: [] };
  // A maintenance that has begun has deleted its `before` actions, but not its record.
  const records = changes.filter(({ type, before }) => type === maintenanceRecordType && !isNull(before));
  const drained = listBlocks(findPendingAfterActions(changes)).intersection(listBlocks(records));
  const undrained = candidates.filter((action) => listBlocks([action]).isDisjointFrom(drained));
  const members = Map.groupBy(changes.filter(isConfiguredMember), getCircuitOnHost);
  const { inService = [], unfinished = [] } = Object.groupBy(
    selectTriggered(undrained, changes, loaded),
    (action) => {
      const own = members.get(getCircuitOnHost(action)) ?? [];
      const isInService = hasFinishedAnApply(own) || own.some((one) => predatesHandlers(one, loaded));
      return isInService ? "inService" : "unfinished";
    },
  );
  return { inService, unfinished };
}

export const isActiveBeforeAction = (change: PlannedChange): boolean =>
  getActionPhase(change) === "before" && !isNull(change.after) && !wasSkipped(getFields(change.after));

const isNew = ({ before }: PlannedChange): boolean => isNull(before) || wasSkipped(getFields(before));

const listBlocks = (actions: Parameters<typeof listHostsOfActions>[0]): ReadonlySet<string> =>
  new Set(listHostsOfActions(actions).map(getMaintenanceKey));

export const getCircuitOnHost = ({ circuit, host }: Pick<PlannedChange, "circuit" | "host">): string =>
  `${circuit} ${host}`;

const isConfiguredMember = (change: PlannedChange): boolean =>
  !isNull(change.after) && change.type !== maintenanceRecordType && getActionPhase(change) === undefined;

const isStored = ({ before, prior }: PlannedChange): boolean => !isNull(before) && !prior?.tainted;

/** Checks whether the state has a handler of the circuit or its last member, which an apply only reaches at its end. */
function hasFinishedAnApply(members: readonly PlannedChange[]): boolean {
  const isOwnHandler = ({ role, address }: PlannedChange) =>
    role === "handler" && !address.startsWith("module.");
  return [...members.filter(isOwnHandler), ...members.slice(-1)].some(isStored);
}

/**
 * Checks whether a step was applied before its circuit had handlers, so that their absence from the state does not
 * indicate a failure. Only the steps of a circuit with handlers depend on its barrier (rule C23).
 */
function predatesHandlers(step: PlannedChange, { resources }: Resources): boolean {
  const module = resources.get(getResourceAddress(step))?.module;
  if (module === undefined || step.prior === undefined || !isStored(step)) return false;
  const [barrier] = listBarriers(module, `${step.type}.${step.name}`);
  if (barrier === undefined) return false;
  // Stored dependencies omit the keys of module instances.
  const getName = (address: string) => address.split(".").at(-1);
  return !step.prior.dependencies.map(getName).includes(getName(barrier));
}

/** Returns the actions for which the plan changes a watched object that already exists on their host. */
export function selectTriggered(
  actions: readonly PlannedChange[],
  changes: readonly PlannedChange[],
  { resources }: Resources,
): readonly PlannedChange[] {
  if (actions.length === 0) return [];
  const changed = new Set(
    changes
      .filter(({ before, after, decision }) => {
        const revision = getRevision(after);
        return !isNull(before) && !isIdle(decision) && revision !== undefined && isUnknown(revision);
      })
      .map((change) => `${getResourceAddress(change)} ${change.host}`),
  );
  return actions.filter((action) =>
    resources
      .get(getResourceAddress(action))
      ?.notifiers.some((watched) => changed.has(`${watched} ${action.host}`)),
  );
}
