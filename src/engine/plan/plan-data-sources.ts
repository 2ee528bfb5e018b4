/**
 * @module Plans data sources. As in OpenTofu, a data source is read during planning unless its configuration is partly
 * unknown or one of its dependencies has pending changes. In those cases its value is unknown until it is read during
 * apply. The results are not stored in the state.
 */

import { isUnknown, unknownValue, type Value } from "../../values/value.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { LoadedResource } from "../evaluate/load-configuration.ts";
import { listFleetInstances } from "./foreign-instances.ts";
import { createInstanceReporter } from "./instance-diagnostics.ts";
import type { InstanceToPlan } from "./plan-instance.ts";
import type { PlannedInstance } from "./planned-instance.ts";
import type { PlannerWorkingState } from "./planning-state.ts";
import { readData } from "./read-data-source.ts";

/**
 * Reads each instance of a data source, or defers the read until apply, and records the result in `planning.reads`.
 * @returns false if errors were reported
 */
export async function planData(
  planning: PlannerWorkingState,
  { resource, after }: LoadedResource,
  instances: readonly InstanceToPlan[],
  problems: DiagnosticCollector,
): Promise<boolean> {
  const { loaded, scopes, provider, values, reads } = planning;
  const isDeferred =
    instances.length > 0 &&
    after.some((address) =>
      listFleetInstances(planning, address, true).some(({ decision }) => decision.action !== "none"),
    );
  const results = await Promise.all(
    instances.map(async (instance) => {
      const { subject, key } = instance;
      const known = loaded.evalContext.hostData?.instance(resource.address, key);
      const read =
        known !== undefined && !isUnknown(known)
          ? { object: known, diagnostics: [] }
          : isDeferred
            ? undefined
            : await readData(instance, scopes, provider, loaded);
      if (read?.object !== undefined) values.set(resource.address, key, read.object);
      reads.push({ instance: toPlannedInstance(instance), object: read?.object });
      return createInstanceReporter(
        problems,
        subject,
        resource.body,
        resource.range,
      )(read?.diagnostics ?? []);
    }),
  );
  return results.every(Boolean);
}

/**
 * Wraps a data source instance as a planned instance, so that the apply can order it, skip it and report its failures
 * like any other instance.
 */
function toPlannedInstance({ loaded, subject, key, self }: InstanceToPlan): PlannedInstance {
  const { type, resource } = loaded;
  const unknown: Value = unknownValue(type.objectType);
  return {
    subject,
    resource: resource.address,
    key,
    type,
    loaded,
    self,
    existing: undefined,
    unsettled: false,
    config: unknown,
    planned: unknown,
    priorPrivate: new Uint8Array(),
    plannedPrivate: new Uint8Array(),
    marks: [],
    accesses: [],
    decision: { action: "none", reasons: [], edits: [], drift: [], requiresReplace: [] },
  };
}
