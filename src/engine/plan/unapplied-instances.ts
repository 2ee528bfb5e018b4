/** @module Handles dependencies on instances that a targeted run excludes. */

import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { getMaintenancePhase } from "../../revision/handlers/maintenance-action.ts";
import { listTriggers } from "../../revision/handlers/triggers.ts";
import { isSkippedByCondition, planSkippedFields } from "../../revision/skipped-instances.ts";
import { getFields, getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { objectOfSchema } from "../../values/schema/schema.ts";
import { displayName, stepPath } from "../../values/step-name.ts";
import { boolValue, nullValue, objectValue, unknownValue, type Value } from "../../values/value.ts";
import type { LoadedConfiguration, ResourceTypeInfo } from "../evaluate/load-configuration.ts";
import type { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import type { PlannedChange } from "../plan.ts";
import { subjectFromAddress } from "../step-address.ts";
import { evaluateInstanceConfig } from "./instance-config.ts";
import type { InstanceToPlan } from "./plan-instance.ts";
import { markedObject, type PlannedInstance } from "./planned-instance.ts";

/**
 * Tracks the instances that are excluded from this run and have never been applied, so their attributes cannot be
 * referenced.
 */
export class NeverAppliedInstances {
  /** The instances, indexed by resource address and then by host. */
  readonly #instances = new Map<string, Map<string | undefined, InstanceToPlan[]>>();

  /** The `run_once` instances whose `when` is false, with their values. Other hosts do not need to wait for them. */
  readonly skipped = new Map<InstanceToPlan, Value>();

  add(instance: InstanceToPlan, scopes: ScopeFactory, values: ResourceValueStore): void {
    const { address, origin } = instance.loaded.resource;
    const skipped =
      origin?.runOnce && origin.role === "step" ? evaluateIfSkipped(instance, scopes) : undefined;
    if (skipped !== undefined) {
      this.skipped.set(instance, skipped);
      values.set(address, instance.key, skipped);
    }
    const onHosts = this.#instances.getOrInsertComputed(address, () => new Map());
    const { host } = instance.subject;
    onHosts.getOrInsert(host, []).push(instance);
  }

  all(): readonly InstanceToPlan[] {
    return [...this.#instances.values()].flatMap((onHosts) => [...onHosts.values()].flat());
  }

  /** Returns an error if the given instance refers to an excluded instance that is not in the state yet. */
  neededBy({ loaded, subject }: InstanceToPlan, { resources }: LoadedConfiguration): Diagnostic | undefined {
    for (const address of loaded.uses) {
      const onHosts = this.#instances.get(address);
      const runsOnce = resources.get(address)?.resource.origin?.runOnce === true;
      const candidates = runsOnce ? onHosts?.values().next().value : onHosts?.get(subject.host);
      const needed = candidates?.find((one) => !this.skipped.has(one));
      if (needed === undefined) continue;
      const [user, used] = [subject.member ?? loaded.resource.address, needed.subject.member ?? address];
      const advice = runsOnce
        ? `It runs only once, on ${needed.subject.host}. Add that host to the selection, or pass -run-once-on=${subject.host ?? "HOST"} to run it there instead.`
        : `Add it to the selection, or use -exclude=${used} to also skip the steps that refer to it.`;
      return errorDiagnostic(
        "dependency-excluded",
        `"${user}" depends on "${used}", which is not selected`,
        `"${used}" has never been applied, so its attributes have no values yet. ${advice}`,
        { range: loaded.resource.range },
      );
    }
    return undefined;
  }

  /** Returns an error if an instance reads the facts of an excluded host, and the state does not contain them. */
  findMissingFacts({ accesses, subject, loaded }: PlannedInstance): Diagnostic | undefined {
    const hosts = accesses.flatMap(({ resource, key }) => {
      const [facts] = this.#instances.get(resource)?.get(String(key)) ?? [];
      return facts?.loaded.resource.origin?.sharesFacts ? [String(key)] : [];
    });
    if (hosts.length === 0 || loaded === undefined) return undefined;
    const all = [...new Set(hosts)];
    const names = `${all.slice(0, 5).join(", ")}${all.length > 5 ? ` and ${all.length - 5} more` : ""}`;
    return errorDiagnostic(
      "dependency-excluded",
      "Missing facts of an excluded host",
      `"${subject.member ?? loaded.resource.address}" reads the facts of hosts that this run excludes or skips, and no earlier apply has stored them: ${names}. Include these hosts in the run, or use -exclude to skip the step.`,
      { range: loaded.resource.range },
    );
  }

  /** Returns an error if a step waits for the result of another circuit on an excluded host that has never had it. */
  findMissingResults({ accesses, subject, loaded, config }: PlannedInstance): Diagnostic | undefined {
    if (subject.role !== "step" || this.#instances.size === 0 || isWhollyKnown(config)) return undefined;
    const missing = accesses.flatMap(({ resource, of, key, host }) => {
      const onHosts = this.#instances.get(resource);
      // All instances of a resource have the same circuit and role, so most accesses need no scan.
      const first = onHosts?.values().next().value?.[0]?.subject;
      if (first?.role !== "step" || first.circuit === subject.circuit) return [];
      return [...onHosts!.values()]
        .flat()
        .filter((one) => (of === "one" ? one.key === key : (host ?? one.subject.host) === one.subject.host))
        .filter((one) => !this.skipped.has(one));
    });
    if (missing.length === 0) return undefined;
    const hosts = formatNameList([...new Set(missing.map((one) => one.subject.host!))]);
    return errorDiagnostic(
      "dependency-excluded",
      "Missing result of an excluded host",
      `"${subject.member}" reads the result of ${stepPath(missing[0]!.subject)} on ${hosts}, where that step has never been applied. Add ${hosts} to -limit, or skip the step with -exclude=${subject.member}.`,
      { range: loaded!.resource.range },
    );
  }

  /**
   * Returns the steps that would notify the given handler, but are excluded from the run and have never been applied.
   */
  notifying({ loaded, subject }: Pick<PlannedInstance, "loaded" | "subject">): readonly InstanceToPlan[] {
    return (loaded?.notifiers ?? []).flatMap((address) => {
      const onHosts = this.#instances.get(address);
      return (subject.isShared ? [...(onHosts?.values() ?? [])].flat() : onHosts?.get(subject.host)) ?? [];
    });
  }
}

/** Returns the attributes of a new instance whose `when` is false, or undefined if the instance may have to run. */
function evaluateIfSkipped(instance: InstanceToPlan, scopes: ScopeFactory): Value | undefined {
  const { type } = instance.loaded;
  const evaluated = evaluateInstanceConfig(instance, scopes, [], (problems) => !hasErrors(problems));
  const config = evaluated && getFields(evaluated.config);
  if (config === undefined || isSkippedByCondition(config) !== true) return undefined;
  const fields = planSkippedFields(type.schema, config, undefined);
  for (const name of ["id", "revision"]) fields.set(name, nullValue(fields.get(name)!.type));
  return markedObject(type, objectOfSchema(type.schema, fields), evaluated!.marks);
}

/**
 * Sets a placeholder value for an excluded step that has never been applied, so that the handlers it notifies can still
 * be evaluated. The placeholder has `applied = false` and a null `revision`, so it does not trigger them.
 */
export const setUnappliedValue = (values: ResourceValueStore, { loaded, key }: InstanceToPlan): void =>
  values.set(loaded.resource.address, key, unappliedValue(loaded.type));

function unappliedValue({ objectType }: ResourceTypeInfo): Value {
  const attributes = objectType.kind === "object" ? Object.entries(objectType.attributes) : [];
  return objectValue(
    new Map(
      attributes.map(([name, type]) => [
        name,
        name === "applied" ? boolValue(false) : name === "revision" ? nullValue(type) : unknownValue(type),
      ]),
    ),
  );
}

/**
 * An instance that was removed from the configuration but stays in the state, because options such as `-target` exclude
 * it from this run.
 */
export type ExcludedInstanceRemoval = Pick<PlannedChange, "address" | "member" | "before">;

/**
 * Returns an error if the run includes a handler but excludes the deletion of a step that notifies it. The handler
 * would run too early, before the step's object is removed.
 */
export function checkMissedNotifications(
  changes: readonly PlannedChange[],
  removals: readonly ExcludedInstanceRemoval[],
): readonly Diagnostic[] {
  if (removals.length === 0) return [];
  const byRevision = new Map(removals.map((one) => [getPath(one.before, at("revision"))?.data, one]));
  const errors = new Map<string, Diagnostic>();
  for (const change of changes) {
    const { role, member, decision, before } = change;
    if (role !== "handler" || decision.action === "none") continue;
    if (decision.action === "delete" && decideHandlerRun(change).cause !== "final_run") continue;
    for (const revision of listTriggers(before)) {
      const removal = byRevision.get(revision);
      if (removal === undefined) continue;
      const summary = `Handler "${member}" would miss the removal of "${removal.member}"`;
      // Excluding a maintenance action would change the host while it is in service.
      const postpone = getMaintenancePhase(before) ? "" : `, or postpone the handler with -exclude=${member}`;
      const detail = `${displayName(subjectFromAddress(removal.address))} is no longer in the configuration. Removing it would notify the handler, but this run does not include the removal. Add -step=${removal.member} to include it${postpone}.`;
      if (!errors.has(summary))
        errors.set(summary, errorDiagnostic("handler-would-miss-removal", summary, detail));
    }
  }
  return [...errors.values()];
}
