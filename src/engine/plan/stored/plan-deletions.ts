/** @module Plans the deletion of stored instances that were removed from the configuration or are being destroyed. */

import type { Configuration } from "../../../compiler/index.ts";
import { asStoppedService, isDelegated } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Decision, KeepOnHostReason, Reason } from "../../../revision/plan-decision.ts";
import { isNull, type Value } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import type { PlannedChange } from "../../plan.ts";
import type { PlannedInstance } from "../planned-instance.ts";
import type { PlannerWorkingState } from "../planning-state.ts";
import { sortForDestroy } from "./destroy-order.ts";
import { goneTargetAdvice } from "./gone-target-advice.ts";
import { planDelete } from "./plan-instance-deletion.ts";
import type { RefreshedInstance } from "./refresh.ts";
import { createHostRemovalTest } from "./removal-cause.ts";
import { instanceRemovalReason, isHostListed, resourceRemovalReason } from "./removal-reason.ts";
import { collectRemovedBlocks, type DeclaredRemovedBlock, matchesRemovedBlock } from "./removed-blocks.ts";
import { findRetainedInstances, overridesDecision } from "./retained-instances.ts";
import { findRetiredInstances } from "./retired-instances.ts";

/**
 * Plans the deletion of objects that are no longer needed, including deposed objects. Objects that options such as
 * `-target` exclude are skipped. The result is in destroy order.
 */
export async function planDeletes(
  planning: PlannerWorkingState,
  problems: DiagnosticCollector,
): Promise<readonly PlannedInstance[]> {
  const { loaded, mode, refreshed, provider } = planning;
  const toDelete: RefreshedInstance[] = [];
  // Objects from an interrupted create are also managed by Conn3x, so they are deleted like any other object.
  for (const [address, instances] of [...refreshed, ...planning.interruptedCreates]) {
    const kept = new Set(planning.planned.get(address)?.map(({ key }) => key));
    for (const [key, instance] of instances) {
      const { subject } = instance;
      const isObsolete = !kept.has(key) && !isNull(instance.object);
      if (isObsolete && planning.selection.includes(address, subject)) toDelete.push(instance);
    }
  }
  for (const instance of planning.deposed) {
    const exists = !isNull(instance.object);
    if (exists && planning.selection.includes(instance.resource, instance.subject)) toDelete.push(instance);
  }
  const removed = collectRemovedBlocks(loaded.configuration);
  const reasons = new Map(toDelete.map((instance) => [instance, deleteReason(planning, instance, mode)]));
  const retained = findRetainedDeletions(planning, reasons);
  const isHostRemoved = createHostRemovalTest(loaded, () => [
    ...[...planning.planned.values()].flat().map(({ subject, planned: object }) => ({ subject, object })),
    // Outside circuits, only the stored instances show the hosts of the resources that `-target` leaves out.
    ...[...refreshed.values()]
      .flatMap((instances) => [...instances.values()])
      .filter((one) => one.subject.circuit === undefined && !reasons.has(one))
      .map(({ subject, before: object }) => ({ subject, object })),
  ]);
  const retired = findRetiredInstances(planning, toDelete);
  const deletes = await Promise.all(
    toDelete.map(async (instance) => {
      const stopped = retired.stopped.has(instance)
        ? asStoppedService(instance.type.name, instance.object)
        : undefined;
      // A module's `on_remove` protects its data, but must not keep the service of a retired host running.
      const keeps = stopped === undefined ? retained.get(instance) : undefined;
      const isForgotten = skipsDestroy(planning, removed, instance);
      const deletion = await planDelete(
        stopped === undefined ? instance : { ...instance, object: stopped },
        loaded.resources.get(instance.resource),
        reasons.get(instance)!,
        provider,
        problems,
        {
          forgets: keeps !== undefined || isForgotten,
          keepsAccess: mode === "destroy" || isHostRemoved(instance),
        },
      );
      if (deletion && isForgotten) return withKeptObject(deletion, "forgotten");
      return deletion && keeps && overridesDecision(keeps, deletion.decision)
        ? withKeptObject(deletion, keeps)
        : deletion;
    }),
  );
  const planned = deletes
    .map((one, i) => (one && retired.late.has(toDelete[i]!) ? asRetired(one) : one))
    .filter((instance) => instance !== undefined)
    .map((one) => (planning.isUnsettled(one.resource, one.key) ? { ...one, unsettled: true } : one));
  for (const instance of planned)
    if (planning.refresh && isOnGoneHost(instance) && !isHostListed(loaded, instance.subject))
      problems.report(goneHostWarning(instance.subject, instance.existing!.object));
  return sortForDestroy(planned, loaded);
}

function findRetainedDeletions(
  { loaded, refreshed, planned }: PlannerWorkingState,
  reasons: ReadonlyMap<RefreshedInstance, Reason>,
) {
  if (reasons.size === 0) return new Map<RefreshedInstance, never>();
  const stored = [...refreshed.values()].flatMap((instances) => [...instances.values()]);
  return findRetainedInstances(
    loaded,
    [...new Set([...stored, ...reasons.keys()])],
    (one) => ({
      subject: one.subject,
      object: one.before,
      isConfigured: !reasons.has(one),
      reason: reasons.get(one),
    }),
    [...planned.values()].flat().map(({ subject, planned: object }) => ({ subject, object })),
  );
}

function deleteReason(
  planning: PlannerWorkingState,
  instance: RefreshedInstance,
  mode: PlannerWorkingState["mode"],
): Reason {
  if (instance.stored.deposed !== undefined) return { kind: "deposed" };
  return mode === "destroy" ? { kind: "destroy" } : removalReason(planning, instance);
}

/**
 * Determines why an instance is being deleted: its host was removed from the `hosts` argument, or its resource or
 * `for_each` key was removed from the configuration.
 */
function removalReason(
  { loaded, planned }: PlannerWorkingState,
  { resource, subject }: RefreshedInstance,
): Reason {
  if (!loaded.resources.has(resource)) return resourceRemovalReason(loaded, resource);
  const hostStays = planned.get(resource)?.some((other) => other.subject.host === subject.host) ?? false;
  return instanceRemovalReason(loaded, subject, hostStays);
}

/**
 * Checks whether `destroy = false` applies to an instance. As in OpenTofu, a `removed` block takes precedence, and
 * otherwise it is enough that either the configuration or the state has the setting.
 */
export function skipsDestroy(
  { loaded }: PlannerWorkingState,
  removed: readonly DeclaredRemovedBlock[],
  instance: RefreshedInstance,
): boolean {
  const block = removed.find((one) => matchesRemovedBlock(one, instance));
  if (block !== undefined) return !block.destroy;
  return (
    instance.stored.skipDestroy ?? loaded.resources.get(instance.resource)?.lifecycle.skipDestroy ?? false
  );
}

/** Checks whether the engine removes an instance from the state itself, so that the provider cannot connect to its host. */
export const isLeftUntouched = ({ keeps }: Pick<Decision, "keeps">): boolean =>
  keeps === "host_gone" || keeps === "host_removed" || keeps === "module_kept" || keeps === "forgotten";

const asRetired = (instance: PlannedInstance): PlannedInstance => ({
  ...instance,
  decision: {
    ...instance.decision,
    isRetired: true,
    reasons: instance.decision.reasons.map((reason) => ({
      ...reason,
      cause: "is on a host that is retired after all other changes",
    })),
  },
});

const withKeptObject = (instance: PlannedInstance, keeps: KeepOnHostReason): PlannedInstance => ({
  ...instance,
  decision: { ...instance.decision, keeps },
});

/**
 * Checks whether an instance is being deleted from a host that was removed from the configuration and is unreachable.
 */
export const isOnGoneHost = ({ subject, existing, decision }: PlannedInstance): boolean =>
  isChangeOnGoneHost({ host: subject.host, unread: existing?.unread, decision });

/**
 * Checks whether a planned change deletes an object from an unreachable host that is no longer in the configuration.
 * An object that is kept on the host does not count, because its removal needs no connection.
 */
export const isChangeOnGoneHost = ({
  host,
  unread,
  decision: { action, reasons, keeps },
}: Pick<PlannedChange, "host" | "decision"> & { readonly unread: boolean | undefined }): boolean =>
  host !== undefined &&
  unread === true &&
  action === "delete" &&
  keeps === undefined &&
  reasons.some(({ kind }) => kind === "host_removed" || kind === "removed");

/** Returns the next step for a removed host whose objects cannot be destroyed. It also works for a deleted circuit. */
export const goneHostAdvice = ({ host }: Pick<InstanceIdentity, "host">): string =>
  `If ${host} no longer exists, set the environment variable CONN3X_FORGET_HOSTS to its address and apply again. Otherwise, restore access to it first.`;

/** Returns the next step for a failed deletion. With `run_on`, the unreachable machine is the target and not the host. */
export const failedDeletionAdvice = (subject: Pick<InstanceIdentity, "host">, stored: Value): string =>
  isDelegated(stored) ? goneTargetAdvice(stored) : goneHostAdvice(subject);

/** Returns the warning for an object of a host that was removed from the configuration, if it cannot be read. */
export const goneHostWarning = (subject: InstanceIdentity, stored: Value): Diagnostic =>
  warningDiagnostic(
    "removed-host-unreachable",
    isDelegated(stored)
      ? "Failed to read the run_on target of a removed host"
      : "Failed to read a removed host",
    `${subject.host} is no longer in the configuration, and the apply is likely to fail to destroy its objects. ${failedDeletionAdvice(subject, stored)}`,
    { host: subject.host! },
  );

/**
 * Returns an error for each `circuit` block in the root module that has instances in the state but no `hosts` argument.
 * The argument is optional, so without this check, deleting it by mistake would destroy everything that the block
 * manages.
 */
export const checkMissingHosts = (
  { circuits }: Pick<Configuration, "circuits">,
  instances: readonly Pick<InstanceIdentity, "circuit">[],
): readonly Diagnostic[] =>
  circuits
    .filter(({ name, isCalled }) => isCalled && instances.some(({ circuit }) => circuit === name))
    .map(({ name, range }) =>
      errorDiagnostic(
        "circuit-hosts-missing",
        `Missing hosts in circuit "${name}"`,
        "The circuit no longer has a hosts argument, but the state still contains the circuit's objects, which would all be destroyed. Restore the hosts argument, or set hosts = {} if you intend to destroy them.",
        { range },
      ),
    );
