/** @module Annotates a planned change with the addresses of the dependencies that caused it (rule X4). */

import { getFields } from "../values/nested-values.ts";
import { compareText } from "../values/set-order.ts";
import type { Value } from "../values/value.ts";
import { getMaintenancePhase } from "./handlers/maintenance-action.ts";
import { isMarkedAsPending } from "./handlers/markers.ts";
import type { Decision, Reason } from "./plan-decision.ts";
import { isSkipped } from "./skipped-instances.ts";

/** A resource instance that another resource depends on, and the change that is planned for it. */
export interface ReferencedInstance {
  readonly address: string;
  readonly decision: Decision;
  /** The planned object. */
  readonly after: Value;
}

/**
 * The dependencies of a resource instance, whether it refers to them directly or through local values and module
 * inputs.
 */
export interface InstanceReferences {
  /** The referenced instances that are updated or replaced. */
  changing(): readonly ReferencedInstance[];
  all(): readonly ReferencedInstance[];
}

/** The reasons for a planned change that can be traced back to a change in a dependency. */
const dependencyReasonKinds: ReadonlySet<Reason["kind"]> = new Set([
  "triggers",
  "unknown_input",
  "dependency_updated",
  "dependency_replaced",
]);

/** Checks whether an instance is updated or replaced, which may cause its dependants to change. */
export const isChanging = ({ decision: { action } }: Pick<ReferencedInstance, "decision">): boolean =>
  action === "update" || action === "replace";

/**
 * Checks whether a referenced instance can cause a change. A module reports the revisions of its handlers in the same
 * output as those of its steps, but they trigger only maintenance actions.
 *
 * @param dependent the role and the planned object of the instance that refers to `cause`
 */
export const mayCause = (
  cause: { readonly address: string; readonly role?: string | undefined },
  dependent: { readonly role: string | undefined; readonly planned: Value },
): boolean =>
  cause.role !== "handler" ||
  dependent.role !== "handler" ||
  !cause.address.startsWith("module.") ||
  getMaintenancePhase(dependent.planned) !== undefined;

/**
 * Adds the addresses of the dependencies that caused a planned change to its reasons. Returns `decision` unchanged if
 * the change was not caused by a dependency.
 *
 * @param stored the stored object of the instance, if it has one
 */
export function withCauses(
  decision: Decision,
  isHandler: boolean,
  references: InstanceReferences,
  stored?: Value,
): Decision {
  const wasPending = () =>
    decision.action === "replace" &&
    decision.reasons[0]?.kind === "triggers" &&
    stored &&
    isMarkedAsPending(stored);
  if (isHandler && (isNew({ decision }) || wasPending()))
    return withHandlerReason(decision, references.all());
  if (!decision.reasons.some(({ kind }) => dependencyReasonKinds.has(kind))) return decision;
  const isNotified = isHandler && decision.reasons.some(({ kind }) => kind === "triggers");
  const changing = references.changing().filter((cause) => !(isNotified && keepsRevision(cause)));
  const created = references.all().filter((cause) => isRecreated(cause) || (isNotified && isNewStep(cause)));
  const dependencies = sortedAddresses([...changing, ...created]);
  if (dependencies.length === 0) return decision;
  const reasons = decision.reasons.map((reason) =>
    dependencyReasonKinds.has(reason.kind) && reason.dependencies === undefined
      ? { ...reason, dependencies }
      : reason,
  );
  return { ...decision, reasons };
}

/**
 * Determines the reason to display for a handler that is new or pending:
 *
 * - `create` if all steps that notify it are new
 * - `triggers` if any of those steps changes
 * - `pending` otherwise, which means that an earlier run ended before the handler ran
 */
function withHandlerReason(decision: Decision, notifying: readonly ReferencedInstance[]): Decision {
  if (notifying.every(isNew)) return decision;
  const dependencies = sortedAddresses(notifying.filter((cause) => !keepsRevision(cause)));
  const reason: Reason = dependencies.length === 0 ? { kind: "pending" } : { kind: "triggers", dependencies };
  return { ...decision, reasons: [reason] };
}

/** Checks whether an instance is unchanged or is only updated in the state, so that it notifies no handler. */
const keepsRevision = ({ decision: { action }, after }: ReferencedInstance): boolean =>
  action === "none" || (action === "update" && typeof getFields(after)?.get("revision")?.data === "string");

const isNew = ({ decision: { action, reasons } }: Pick<ReferencedInstance, "decision">): boolean =>
  action === "create" && reasons.some(({ kind }) => kind === "create");

const isNewStep = (cause: ReferencedInstance): boolean => isNew(cause) && !isSkipped(cause.after);

/**
 * Checks whether a resource will be recreated because it was deleted outside Conn3x or its host was rebuilt. This
 * counts as a change for the resources that depend on it.
 */
const isRecreated = ({ decision: { action, reasons } }: ReferencedInstance): boolean =>
  action === "create" && reasons.some(({ kind }) => kind === "gone");

const sortedAddresses = (causes: readonly ReferencedInstance[]): readonly string[] =>
  causes.map(({ address }) => address).sort(compareText);
