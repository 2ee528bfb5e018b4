/**
 * @module Annotates a planned change with the addresses of the dependencies that caused it (rule X4). All engines share
 * this logic.
 */
import { compareText } from "../values/set-order.ts";
import type { Decision, Reason } from "./plan-decision.ts";

/** An instance that another instance refers to, together with its planned decision. */
export interface ReferencedInstance {
  readonly address: string;
  readonly decision: Decision;
}

/**
 * The instances that an instance's configuration refers to, either directly or through local values and module inputs.
 */
export interface InstanceReferences {
  /** The referenced instances that are updated or replaced. */
  changing(): readonly ReferencedInstance[];
  all(): readonly ReferencedInstance[];
}

/** The kinds of reason that are caused by a change to a referenced instance. */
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
 * Annotates the reasons for a planned change with the addresses of the dependencies that caused it. If no dependency
 * did, the decision is returned unchanged.
 */
export function withCauses(decision: Decision, isHandler: boolean, references: InstanceReferences): Decision {
  if (isHandler && isNew({ decision })) return withHandlerReason(decision, references.all());
  if (!decision.reasons.some(({ kind }) => dependencyReasonKinds.has(kind))) return decision;
  const dependencies = sortedAddresses([...references.changing(), ...references.all().filter(isRecreated)]);
  if (dependencies.length === 0) return decision;
  const reasons = decision.reasons.map((reason) =>
    dependencyReasonKinds.has(reason.kind) && reason.dependencies === undefined
      ? { ...reason, dependencies }
      : reason,
  );
  return { ...decision, reasons };
}

/**
 * Determines the reason to display for a handler that is not in the state yet:
 *
 * - `create` if all steps that notify it are new
 * - `triggers` if any of those steps changes
 * - `pending` otherwise, which means that an earlier run ended before the handler ran
 */
function withHandlerReason(decision: Decision, notifying: readonly ReferencedInstance[]): Decision {
  if (notifying.every(isNew)) return decision;
  const dependencies = sortedAddresses(notifying.filter((cause) => cause.decision.action !== "none"));
  const reason: Reason = dependencies.length === 0 ? { kind: "pending" } : { kind: "triggers", dependencies };
  return { ...decision, reasons: [reason] };
}

const isNew = ({ decision: { action, reasons } }: Pick<ReferencedInstance, "decision">): boolean =>
  action === "create" && reasons.some(({ kind }) => kind === "create");

/**
 * Checks whether an object is recreated because it was deleted or its host was rebuilt. A recreated object gets a new
 * revision.
 */
const isRecreated = ({ decision: { action, reasons } }: ReferencedInstance): boolean =>
  action === "create" && reasons.some(({ kind }) => kind === "gone");

const sortedAddresses = (causes: readonly ReferencedInstance[]): readonly string[] =>
  causes.map(({ address }) => address).sort(compareText);
